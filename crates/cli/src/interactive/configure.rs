//! `configure` and `configure-cli` without a host shell: they write the configurations of the client, in the lab
//! and in its real folder.

use std::thread;

use dojo_cluster::cloudhsm_cli::Environment;
use dojo_lab::{
    host::{ClientPaths, Flavour, Tool},
    lab::{Effect, FIRST_TERMINAL},
};

use super::local_file::locate;
use crate::{
    commands::certificate,
    failure::Failure,
    terminal::{
        screen,
        screen::{Screen, Waiting},
    },
    world::{
        client_folder::TRUST_ANCHOR,
        handle::WorldHandle,
        installation::path_error,
        lab_clock::{Pace, micros_elapsed, run_until_idle},
        settings::Settings,
    },
};

const IN_THE_WAY: &str = "can't update this configuration file because HSM Dojo didn't create it. The simulated tools \
     can read the file but won't overwrite it. Nothing was changed. Run 'hsm-dojo install' to give the lab its own \
     configuration directory";

/// Runs one of them with its arguments and returns its exit status.
pub(crate) fn run(tool: Tool, settings: Settings, args: &[String]) -> Result<i32, Failure> {
    let (mut handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
    let (client, flavour) = (handle.client(), lab.world().instance.flavour);
    let own = if tool == Tool::Configure {
        flavour.cmu_config()
    } else {
        flavour.cli_config()
    };
    // The tools would read that file, and not the one that is written.
    let in_the_way = locate(own, None).filter(|_| handle.folder().is_none());
    let only_asks = args
        .iter()
        .any(|arg| ["-h", "--help", "help", "-V", "--version"].contains(&arg.as_str()));
    let (effects, passed) = handle.update(&mut lab, |lab| {
        let before = lab.world().clock;
        let effects = lab.open_tool(FIRST_TERMINAL, client, tool, args, Environment::default());
        // It waits for nothing but the answer of an HSM.
        let effects = run_until_idle(lab, FIRST_TERMINAL, effects, Pace::Skip);
        match &in_the_way {
            Some(path) if !only_asks && effects.contains(&Effect::Exit(0)) => {
                Err(path_error(path, IN_THE_WAY))
            }
            _ => Ok((effects, micros_elapsed(lab, before))),
        }
    })?;
    thread::sleep(handle.pace().real_duration(passed));
    let Waiting::Exit(status) = Screen::new()
        .strict(handle.is_strict())
        .print_effects(&effects, |_| {})?
    else {
        return Ok(1);
    };
    // `configure --cmu` asks an HSM, and says of a wrong certificate only that it cannot connect.
    if status != 0 && args.iter().any(|arg| arg == "--cmu") {
        handle
            .folder()
            .map_or(Ok(()), |folder| folder.check_size(TRUST_ANCHOR))?;
        let (path, world) = (flavour.customer_ca(), lab.world());
        let shown = handle
            .folder()
            .map_or_else(|| path.into(), |folder| folder.path().join(TRUST_ANCHOR));
        certificate::explain(&shown, world.instance.bytes(path), &world.cluster)
            .inspect(|words| screen::print_notice(words));
    }
    if status == 0 && !only_asks && !handle.is_persistent() {
        screen::print_notice(
            "This configuration won't be saved because you didn't specify a state file. To keep it, use \
            --state FILE or set HSM_DOJO_STATE.",
        );
    }
    Ok(status)
}
