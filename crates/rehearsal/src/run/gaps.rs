//! Lists what the lab couldn't do as the document's own machine would.
//!
//! Nothing tracks what a gap could affect. After the first one, only a command that's wrong as
//! written can fail.

use dojo_machine::Flavour;

use super::{State, site::opens_tool};
use crate::{Step, secrets};

/// One thing that the lab couldn't do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Gap {
    pub line: usize,
    pub kind: GapKind,
    /// What the lab couldn't do, in sentences that end with the remedy if there is one.
    pub text: String,
    /// Whether `text` says how to remove the gap.
    pub has_remedy: bool,
    /// The command or instruction that wasn't carried out.
    pub(super) source: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GapKind {
    /// The lab lacks a program or a feature.
    Program,
    /// The lab lacks a file, a variable, or a privilege, or it couldn't read a line.
    Input,
    /// The lab may differ, but a pass is still meaningful. An empty lookup and a manual step are
    /// examples.
    Tolerated,
    /// A command failed, so what follows may fail as a result.
    Failure,
}

impl Gap {
    pub(super) fn new(line: usize, kind: GapKind, text: impl Into<String>) -> Self {
        Self {
            line,
            kind,
            text: text.into(),
            has_remedy: false,
            source: String::new(),
        }
    }

    /// Adds how to remove the gap, as the end of a sentence in the imperative.
    pub(super) fn remedy(self, advice: &str) -> Self {
        Self {
            text: format!("{} To test this, {advice}.", self.text),
            has_remedy: true,
            ..self
        }
    }
}

/// Returns `true` if the prose has the reader do something that a later command could need.
fn leaves_work_to_reader(step: &Step, prose: &str) -> bool {
    step.has_manual_change
        || regex!(r"(?i)\b(replac\w+|place|put|save|paste)\b[^.]*\byour\b").is_match(prose)
        || (step.commands.is_empty()
            && regex!(r"(?i)\b(log ?in|security groups?)\b").is_match(prose))
}

impl State {
    /// Records what the rehearsal won't do for `step`: its manual work, its unread lines, and if
    /// it's skipped, its commands.
    pub(crate) fn start_step(&mut self, step: &Step, flavour: Flavour, is_skipped: bool) {
        if is_skipped && step.is_on_request {
            return;
        }
        let tolerated = |text, source| Gap {
            source,
            ..Gap::new(step.line, GapKind::Tolerated, text)
        };
        let prose = format!("{}. {}", step.title, step.text);
        if leaves_work_to_reader(step, &prose) {
            (self.ledger).add_gap(tolerated("This step has work to do by hand.", prose));
        }
        if is_skipped && !step.commands.is_empty() {
            let mut calls = step.commands.iter().flat_map(|it| it.invocations());
            self.has_missed_tool |= calls.any(|it| opens_tool(&it));
            (self.ledger).add_gap(tolerated("You skipped this step.", step.code.clone()));
        }
        for unread in step.unread_on(flavour) {
            let gap = Gap {
                has_remedy: true,
                ..Gap::new(unread.line, GapKind::Input, unread.reason)
            };
            if is_skipped {
                self.ledger.add_gap(gap);
            } else {
                (self.ledger).add_unclear(gap, secrets::mask_written(&unread.text));
            }
        }
    }
}
