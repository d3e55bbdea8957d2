//! `configure` and `configure-cli` without a host shell: they write configurations of the lab's client instance.

use std::{path::Path, thread};

use dojo_cluster::cloudhsm_cli::Environment;

use super::{
    exchange::Exchange,
    failure::Failure,
    lab_clock::{Pace, passed, run_until_idle},
    screen::{Screen, Waiting},
    settings::Settings,
};
use crate::{
    host::{ClientPaths, Flavour, Tool},
    lab::FIRST_TERMINAL,
};

/// Runs one of them with its arguments and returns its exit status.
pub(super) fn run(tool: Tool, settings: Settings, args: &[String]) -> Result<i32, Failure> {
    let (mut exchange, mut lab) = Exchange::open(settings, Flavour::default())?;
    let client = exchange.client();
    let (effects, passed) = exchange.change(&mut lab, |lab, _| {
        let before = lab.world().clock;
        let effects = lab.open_tool(FIRST_TERMINAL, client, tool, args, Environment::default());
        // It waits for nothing but the answer of an HSM.
        Ok((run_until_idle(lab, FIRST_TERMINAL, effects, Pace::Skip), passed(lab, before)))
    })?;
    thread::sleep(exchange.pace().real(passed));
    let mut screen = Screen::new().tools_only().strict(exchange.is_strict());
    let Waiting::Exit(status) = screen.effects(&effects, |_| {})? else { return Ok(1) };
    let flavour = lab.world().instance.flavour;
    let own = if tool == Tool::Configure { flavour.cmu_config() } else { flavour.cli_config() };
    if status == 0 && !exchange.is_kept() {
        screen.notice("There is no state file, so this world and its configuration are not saved.");
    } else if status == 0 && Path::new(own).is_file() {
        screen.notice(&format!(
            "The lab's {own} was written. This machine has a file there, too, which is read first; it was left as it is."
        ));
    }
    Ok(status)
}
