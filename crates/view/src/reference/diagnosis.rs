//! Works out which of an error's causes applies in a lab.

use dojo_base::event::ToolEvent;
use dojo_lab::course::Scene;

use super::{Cause, ErrorEntry, errors};

/// Why a command failed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Diagnosis {
    /// The error that the command reported.
    pub entry: &'static ErrorEntry,
    /// The one of its causes that applies.
    pub cause: &'static Cause,
    /// The cause and its fix in a sentence or two, with code in backticks.
    pub text: String,
}

/// Explains the failure in one command's `events`. `scene` is the state right after the command.
pub fn diagnose(events: &[ToolEvent], _scene: &Scene) -> Option<Diagnosis> {
    let reason = events.iter().find_map(|event| match event {
        ToolEvent::CommandRejected(rejection) => Some(rejection.reason),
        _ => None,
    })?;
    errors().iter().find_map(|entry| {
        let cause = entry
            .causes
            .iter()
            .find(|cause| cause.reasons.iter().any(|it| it == reason))?;
        let text = format!("{} {}", cause.cause, cause.fix);
        Some(Diagnosis { entry, cause, text })
    })
}
