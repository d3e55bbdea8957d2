//! `hsm-dojo run`, which runs one command in a lab, checks the result, and cleans up.
//!
//! [`lab`] creates the files, [`environment`] replaces the caller's AWS settings, [`mounts`] shows
//! the lab at `/opt/cloudhsm`, and [`guardian`] supervises the command. [`sudo`] is the lab's
//! stand-in for that program.

mod environment;
pub(crate) mod guardian;
mod lab;
mod lease;
mod library_log;
mod mounts;
#[cfg(target_os = "linux")]
mod orphans;
mod process;
pub(crate) mod sudo;

use std::ffi::OsString;

use dojo_store::settings::Settings;

pub(crate) use self::environment::LAB_ENDPOINT;
use self::{
    lab::Lab,
    process::{EXIT_CANNOT_RUN, EXIT_NOT_FOUND, Supervisor},
};
use super::{check, target::Target};
use crate::{
    args::{
        lookup,
        options::{CommandArgs, Subcommand},
    },
    failure::Failure,
    serve::BackgroundServer,
    terminal::screen,
};

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let CommandArgs {
        world_options,
        operands,
        conditions,
        allow_unsimulated,
        ..
    } = command_args;
    let Some((program, args)) = operands.split_first() else {
        return Err(Subcommand::Run.usage_error("missing a command to run"));
    };
    for condition in &conditions {
        check_condition_name(&condition.to_string_lossy())?;
    }

    // This comes first, so that an early signal can't leave the lab's files behind.
    let mut supervisor = Supervisor::new()?;
    let lab = Lab::create(world_options)?;
    let outcome = run_in(&lab, &mut supervisor, program, args).and_then(|status| match status {
        0 => check_result(&lab, conditions, allow_unsimulated),
        status => Ok(status),
    });
    if outcome
        .as_ref()
        .is_ok_and(|status| ![0, EXIT_CANNOT_RUN, EXIT_NOT_FOUND].contains(status))
    {
        explain_failure(&lab);
    }
    let removed = lab.remove();
    let status = outcome?;
    match removed {
        Err(failure) if status != 0 => screen::print_notice(&failure.to_string()),
        removed => removed?,
    }
    Ok(status)
}

fn run_in(
    lab: &Lab,
    supervisor: &mut Supervisor,
    program: &OsString,
    args: &[OsString],
) -> Result<i32, Failure> {
    let mut command = mounts::command(lab)?;
    let server = BackgroundServer::start(Settings::new(lab.options().clone(), None)?)?;
    command.arg(program).args(args);
    environment::isolate(&mut command, lab, server.url())?;

    let status = supervisor.run(&mut command);
    let server_status = server.stop()?;
    Ok(if status == 0 { server_status } else { status })
}

fn explain_failure(lab: &Lab) {
    for cause in lab.log.last_causes() {
        screen::print_notice(&format!("From the PKCS #11 library's log: {cause}"));
    }
    if !lab.keeps_state {
        screen::print_notice("To keep the cluster and the library's log, add --state FILE.");
    }
}

fn check_result(
    lab: &Lab,
    conditions: Vec<OsString>,
    allow_unsimulated: bool,
) -> Result<i32, Failure> {
    let command_args = CommandArgs {
        world_options: lab.options().clone(),
        operands: conditions,
        ..CommandArgs::default()
    };
    check::evaluate(
        &Target::new(Subcommand::Run, command_args)?,
        allow_unsimulated,
    )
}

/// Catches a mistyped condition before the command runs. The rest of a condition can refer to
/// HSMs that don't exist yet, so it's parsed afterward.
fn check_condition_name(condition: &str) -> Result<(), Failure> {
    let names: Vec<_> = check::FORMS
        .iter()
        .filter_map(|(form, _)| form.split(' ').next())
        .collect();
    let mut words = condition.split_whitespace();
    let name = words.find(|word| *word != "not").unwrap_or_default();
    if names.contains(&name) || name == "cluster-state" {
        Ok(())
    } else {
        Err(lookup::unknown_error("condition", name, names))
    }
}
