//! Explains a standalone tool's errors to a person at a terminal.

use std::io::{IsTerminal, stderr};

use dojo_base::console::{Effect, TIME_SKIPPED};
use dojo_lab::{FIRST_TERMINAL, Lab, course::Scene};
use dojo_reference::diagnose;

/// Explains the error that a tool exits with, if standard error is a terminal. It says nothing
/// between prompts, where an `expect` script would take the text for the tool's own output.
pub(super) struct Explainer {
    is_enabled: bool,
}

impl Explainer {
    /// Starts watching the lab's events.
    pub(super) fn new(lab: &mut Lab) -> Self {
        let is_enabled = stderr().is_terminal();
        if is_enabled {
            lab.collect_events();
        }
        Self { is_enabled }
    }

    /// Returns a notice if `effects` ends the tool with an error and doesn't already have one.
    pub(super) fn explain(&self, lab: &mut Lab, effects: &[Effect]) -> Option<String> {
        let events = self.is_enabled.then(|| lab.collect_events())?;
        let is_explanation = |effect: &Effect| match effect {
            Effect::Notice(text) => !text.starts_with(TIME_SKIPPED),
            other => matches!(other, Effect::NotSimulated(_)),
        };
        let has_failed = matches!(effects.last(), Some(Effect::Exit(1..)));
        if !has_failed || effects.iter().any(is_explanation) {
            return None;
        }
        let scene = Scene::new(lab.world(), lab.session(FIRST_TERMINAL));
        let diagnosis = diagnose(&events, &scene)?;
        let id = &diagnosis.entry.id;
        let text = diagnosis.text.replace('`', "'");
        Some(format!("{text} For more, run 'hsm-dojo explain {id}'."))
    }
}
