//! Explains a standalone tool's errors to a person at a terminal.

use std::{
    collections::BTreeSet,
    io::{IsTerminal, stderr},
};

use dojo_base::console::TIME_SKIPPED;
use dojo_lab::{
    course::Scene,
    lab::{Effect, FIRST_TERMINAL, Lab},
};
use dojo_view::reference::diagnose;

/// Explains each cause once, and only if standard error is a terminal.
pub(super) struct Explainer {
    is_enabled: bool,
    /// The IDs of the entries and causes that have been explained.
    explained: BTreeSet<(&'static str, &'static str)>,
}

impl Explainer {
    /// Starts watching the lab's events.
    pub fn new(lab: &mut Lab) -> Self {
        let is_enabled = stderr().is_terminal();
        if is_enabled {
            lab.collect_events();
        }
        Self {
            is_enabled,
            explained: BTreeSet::new(),
        }
    }

    /// Returns a notice about any failure since the last call, unless `effects` already has one.
    pub fn explain(&mut self, lab: &mut Lab, effects: &[Effect]) -> Option<String> {
        let events = self.is_enabled.then(|| lab.collect_events())?;
        let is_explanation = |effect: &Effect| match effect {
            Effect::Notice(text) => !text.starts_with(TIME_SKIPPED),
            other => matches!(other, Effect::NotSimulated(_)),
        };
        if effects.iter().any(is_explanation) {
            return None;
        }
        let scene = Scene::new(lab.world(), lab.session(FIRST_TERMINAL));
        let diagnosis = diagnose(&events, &scene)?;
        let id = &diagnosis.entry.id;
        self.explained.insert((id, &diagnosis.cause.id)).then(|| {
            let text = diagnosis.text.replace('`', "'");
            format!("{text} For more, run 'hsm-dojo explain {id}'.")
        })
    }
}
