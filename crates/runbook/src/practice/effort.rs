//! Tells whether the learner has run the current step. It doesn't judge the output.

use dojo_lab::Lab;

use super::turns;
use crate::{Entry, Runbook, RunbookStep};

/// Returns a few words that say so if the learner has entered fewer commands than the current
/// `step` has. Any command counts, because they may write their own.
pub fn not_run(runbook: &Runbook, step: &RunbookStep, lab: &Lab) -> Option<&'static str> {
    let turns = turns(runbook, step, lab);
    let prompts = || turns.iter().flat_map(|turn| &turn.prompts);
    let needed = prompts().filter(|it| it.entry.command().is_some()).count();
    let assignments: Vec<_> = prompts()
        .filter(|prompt| matches!(prompt.entry, Entry::Variables(_)))
        .flat_map(|prompt| prompt.code.iter().flat_map(|code| code.lines()))
        .filter_map(variable_set_by)
        .collect();

    let mut entered = lab.commands_in_step()?;
    entered.retain(|line| variable_set_by(line).is_none_or(|it| !assignments.contains(&it)));
    match entered.len() {
        count if count >= needed => None,
        0 => Some("Not run yet"),
        _ => Some("Only partly run"),
    }
}

fn variable_set_by(line: &str) -> Option<&str> {
    line.split_once('=').map(|(name, _)| name)
}
