//! Explains a standalone tool's errors to a person at a terminal, and logs them for `hsm-dojo run`.

use std::io::{IsTerminal, stderr};

use dojo_base::{
    console::{Effect, TIME_SKIPPED},
    event::{Rejection, ToolEvent},
    reason::Reason,
};
use dojo_lab::{FIRST_TERMINAL, Lab, course::Scene};
use dojo_reference::{Diagnosis, diagnose};
use dojo_store::run_log::{Entry, RunLog};

/// Explains the error that a tool exits with, if standard error is a terminal. It says nothing
/// between prompts, where an `expect` script would take the text for the tool's own output.
pub(super) struct Explainer {
    is_terminal: bool,
    run_log: Option<RunLog>,
}

impl Explainer {
    /// Starts watching the lab's events.
    pub(super) fn new(lab: &mut Lab, run_log: Option<&RunLog>) -> Self {
        lab.collect_events();
        Self {
            is_terminal: stderr().is_terminal(),
            run_log: run_log.cloned(),
        }
    }

    /// Logs any rejection since the last call. Returns a notice if `effects` ends the tool with an
    /// error and doesn't already have one.
    pub(super) fn explain(&self, lab: &mut Lab, effects: &[Effect]) -> Option<String> {
        let events = lab.collect_events();
        let diagnosis = || {
            let scene = Scene::new(lab.world(), lab.session(FIRST_TERMINAL));
            diagnose(&events, &scene)
        };
        if let Some(log) = &self.run_log
            && let Some(rejection) = events.iter().find_map(as_rejection)
        {
            log.append(&Entry::Rejected(describe(rejection, diagnosis())));
        }

        let is_explanation = |effect: &Effect| match effect {
            Effect::Notice(text) => !text.starts_with(TIME_SKIPPED),
            other => matches!(other, Effect::NotSimulated(_)),
        };
        let has_failed = matches!(effects.last(), Some(Effect::Exit(1..)));
        if !self.is_terminal || !has_failed || effects.iter().any(is_explanation) {
            return None;
        }
        let diagnosis = diagnosis()?;
        let id = &diagnosis.entry.id;
        let text = diagnosis.text.replace('`', "'");
        Some(format!("{text} For more, run 'hsm-dojo explain {id}'."))
    }
}

fn as_rejection(event: &ToolEvent) -> Option<&Rejection> {
    match event {
        ToolEvent::CommandRejected(it) if it.reason != Reason::NotSimulated => Some(it),
        _ => None,
    }
}

fn describe(rejection: &Rejection, diagnosis: Option<Diagnosis>) -> String {
    // The `configure` tools report their errors as the shell's.
    let names = [rejection.program, &rejection.command];
    let names = names.iter().filter(|name| !["", "shell"].contains(name));
    let operation = names.copied().collect::<Vec<_>>().join(" ");
    match diagnosis {
        Some(Diagnosis { entry, .. }) => format!(
            "{operation}: {} (see 'hsm-dojo explain {}')",
            entry.title.replace('`', "'"),
            entry.id
        ),
        None => format!("{operation}: {}", rejection.reason.id().replace('-', " ")),
    }
}
