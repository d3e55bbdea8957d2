//! Runs `configure`, `configure-cli`, or `configure-pkcs11` as a standalone tool.
//!
//! These tools write the client's configuration files inside the simulation. If the simulated
//! environment has a configuration directory on the real disk, the changes are copied there too.

use std::thread;

use dojo_base::console::Effect;
use dojo_cluster::{aws_cli, cloudhsm_cli::Environment};
use dojo_lab::FIRST_TERMINAL;
use dojo_machine::Flavour;
use dojo_pkcs11::config as pkcs11_config;
use dojo_store::{
    client_directory::TRUST_ANCHOR,
    environment::variable,
    handle::WorldHandle,
    installation::path_error,
    lab_clock::{Pace, micros_elapsed, run_until_idle},
    local_file::locate,
    settings::Settings,
};
use dojo_world::{ClientPaths, Tool};

use super::tool_errors::Explainer;
use crate::{
    args::environment,
    commands::certificate,
    failure::Failure,
    terminal::screen::{self, Screen, Waiting},
};

const SHADOWED_BY_REAL_FILE: &str = "can't update this configuration file because HSM Dojo didn't \
    create it. The simulated tools can read the file but won't overwrite it. Nothing was changed. \
    Run 'hsm-dojo install' to give the lab its own configuration directory";

pub(crate) fn run(tool: Tool, settings: Settings, args: &[String]) -> Result<i32, Failure> {
    let (mut handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
    let explainer = Explainer::new(&mut lab, handle.run_log());
    let client = handle.client();
    let flavour = lab.world().instance.flavour;
    let config_path = match tool {
        Tool::Configure => flavour.cmu_config(),
        Tool::ConfigurePkcs11 => pkcs11_config::PATH,
        _ => flavour.cli_config(),
    };
    if tool == Tool::ConfigurePkcs11 && flavour != Flavour::Linux {
        return Err(Failure::NotSimulated(
            "HSM Dojo doesn't simulate configure-pkcs11 on Windows.".to_owned(),
        ));
    }
    let origin = handle.origin.clone();
    // Without a configuration directory, this tool updates only the lab's copy of the file. If a
    // real file exists at the same path, the other tools would read it and never see the change.
    let shadowing_file = if handle.directory().is_none() {
        locate(config_path, None)
    } else {
        None
    };
    let is_help_or_version = args
        .iter()
        .any(|arg| ["-h", "--help", "help", "-V", "--version"].contains(&arg.as_str()));
    let args = if tool == Tool::Configure || is_help_or_version {
        args
    } else {
        &with_aws_variables(args)
    };

    let (effects, elapsed) = handle.try_update(&mut lab, |lab| {
        if tool == Tool::ConfigurePkcs11 && !is_help_or_version {
            dojo_pkcs11_host::config::add_if_missing(lab, origin.as_ref());
        }
        let before = lab.world().clock;
        let effects = lab.open_tool(FIRST_TERMINAL, client, tool, args, Environment::default());
        // These tools never prompt for input, so they finish once any simulated delay has passed.
        let effects = run_until_idle(lab, FIRST_TERMINAL, effects, Pace::Skip);
        if let Some(path) = &shadowing_file
            && !is_help_or_version
            && effects.contains(&Effect::Exit(0))
        {
            return Err(path_error(path, SHADOWED_BY_REAL_FILE));
        }
        Ok((effects, micros_elapsed(lab, before)))
    })?;
    thread::sleep(handle.pace().real_duration(elapsed));

    let mut screen = Screen::new().strict(handle.is_strict());
    let Waiting::Exit(status) = screen.print_effects(&effects, |_| {})? else {
        return Ok(1);
    };
    let mut explanation = explainer.explain(&mut lab, &effects);

    // `configure --cmu` contacts an HSM. If the CA certificate is wrong, the tool only reports that
    // it can't connect, so explain the cause.
    if status != 0 && args.iter().any(|arg| arg == "--cmu") {
        let world = lab.world();
        let path = flavour.customer_ca();
        let display_path = match handle.directory() {
            Some(directory) => {
                directory.check_size(TRUST_ANCHOR)?;
                directory.path().join(TRUST_ANCHOR)
            }
            None => path.into(),
        };
        let contents = world.instance.read_file(path);
        explanation =
            certificate::explain(&display_path, contents, world.cluster.current()).or(explanation);
    }
    if let Some(message) = explanation {
        screen::print_notice(&message);
    }

    if status == 0 && !is_help_or_version && !handle.is_persistent() {
        screen::print_notice(
            "This configuration won't be saved because you didn't specify a state file. To keep \
             it, use --state FILE or set HSM_DOJO_STATE.",
        );
    }
    Ok(status)
}

/// Adds the variables that decide which Region a Client SDK 5 tool looks for a cluster in.
fn with_aws_variables(args: &[String]) -> Vec<String> {
    let sudo_user = variable("SUDO_USER")
        .map(|user| aws_cli::variable_argument("SUDO_USER", &user.to_string_lossy()));
    let args = environment::aws_arguments(args.to_vec());
    sudo_user.into_iter().chain(args).collect()
}
