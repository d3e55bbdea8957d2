//! `hsm-dojo run`, which runs one command in a lab, checks the result, and cleans up.
//!
//! [`lab`] creates the files, [`environment`] replaces the caller's AWS settings, [`mounts`] shows
//! the lab at `/opt/cloudhsm`, and [`guardian`] supervises the command. [`sudo`] is the lab's
//! stand-in for that program. [`summary`] lists what went wrong, and [`sweep`] removes the labs of
//! runs that were killed.

mod environment;
pub(crate) mod guardian;
mod lab;
mod lease;
mod mounts;
#[cfg(target_os = "linux")]
mod orphans;
mod process;
pub(crate) mod sudo;
mod summary;
mod sweep;

use std::ffi::OsString;

use dojo_store::{installation::path_error, settings::Settings};

pub(crate) use self::environment::LAB_ENDPOINT;
use self::{
    lab::Lab,
    process::{EXIT_CANNOT_RUN, EXIT_NOT_FOUND, Supervisor},
    summary::Summary,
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
    sweep::remove_abandoned_labs();
    let lab = Lab::create(world_options)?;
    let outcome = run_in(&lab, &mut supervisor, program, args).and_then(|status| {
        let summary = Summary::read(&lab.log, &lab.state)
            .map_err(|error| path_error(lab.log.path(), &error.to_string()))?;
        summary.print();
        match status {
            0 => check_result(&lab, summary, conditions, allow_unsimulated),
            status => Ok(status),
        }
    });
    if !lab.keeps_state
        && outcome
            .as_ref()
            .is_ok_and(|status| ![0, EXIT_CANNOT_RUN, EXIT_NOT_FOUND].contains(status))
    {
        screen::print_notice("To keep the cluster and the library's log, add --state FILE.");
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
    let mut settings = Settings::new(lab.options().clone(), None)?;
    settings.run_log = Some(lab.log.clone());
    let server = BackgroundServer::start(settings)?;
    command.arg(program).args(args);
    environment::isolate(&mut command, lab, server.url())?;

    let status = supervisor.run(&mut command);
    let server_status = server.stop()?;
    Ok(if status == 0 { server_status } else { status })
}

fn check_result(
    lab: &Lab,
    summary: Summary,
    conditions: Vec<OsString>,
    allow_unsimulated: bool,
) -> Result<i32, Failure> {
    let command_args = CommandArgs {
        world_options: lab.options().clone(),
        operands: conditions,
        ..CommandArgs::default()
    };
    let target = Target::new(Subcommand::Run, command_args)?;
    let status = check::evaluate(&target, Some(summary.unsimulated), allow_unsimulated)?;
    if status == 0 && summary.has_lost_output {
        screen::print_notice(
            "The result is inconclusive, because a process was stopped before its output ended. If \
             it's a daemon, redirect its standard output and standard error.",
        );
        return Ok(check::EXIT_INCONCLUSIVE);
    }
    Ok(status)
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
