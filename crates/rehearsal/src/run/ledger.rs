//! Records each step's problems, and what it left undone.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_machine::Flavour;

use super::needs::{self, Need};
use crate::{Finding, Kind, Status, Step, secrets, syntax};

/// What a report needs to know about a step beyond its [`Outcome`](crate::Outcome).
#[derive(Clone, Debug, Default)]
pub(crate) struct StepRecord {
    /// The status of each CloudHSM command, by its statement's line, its own line, and its words.
    pub cloudhsm: BTreeMap<(usize, usize, Vec<String>), Status>,
    pub problems: Vec<Problem>,
    pub warnings: BTreeMap<usize, String>,
    /// The CloudHSM commands that were only checked for spelling, by line and text, with the reason.
    pub unrun: BTreeMap<(usize, String), &'static str>,
    /// The line of each command that can't be undone, with the reason.
    pub irreversible: BTreeSet<(usize, &'static str)>,
    /// Whether a command worked only because the lab has an HSM type that AWS has retired.
    pub needs_retired_type: bool,
    /// Whether the script lacked something from its caller, such as an argument, or reached a limit.
    /// It can't pass then, even if no CloudHSM command seems to be affected.
    pub cannot_pass: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Problem {
    pub finding: Finding,
    /// The command, with its passwords masked.
    pub command: String,
    pub subject: Subject,
    /// The earlier line that could explain this problem.
    pub cause: Option<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    CloudHsm,
    OtherProgram,
    /// A line, or a variable in one, whose meaning is unclear.
    UnreadLine,
    /// The file as a whole.
    File,
}

/// The records of the steps so far. Finished ones are shared with earlier states.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    finished: Vec<Rc<StepRecord>>,
    pub current: StepRecord,
    /// The line that should have supplied each thing that's missing.
    gaps: Rc<BTreeMap<Need, usize>>,
}

impl Ledger {
    pub(crate) fn records(&self) -> impl DoubleEndedIterator<Item = &StepRecord> {
        self.finished.iter().map(Rc::as_ref).chain([&self.current])
    }

    pub(crate) fn finish_step(&mut self) {
        self.finished
            .push(Rc::new(std::mem::take(&mut self.current)));
    }

    /// Finds the first of `needs` that an earlier line failed to supply, along with that line.
    pub(super) fn find_gap<'n>(&self, needs: &'n [Need]) -> Option<(&'n Need, usize)> {
        needs
            .iter()
            .find_map(|need| Some((need, *self.gaps.get(need)?)))
    }

    pub(super) fn has_failed(&self, line: usize) -> bool {
        let mut problems = self.records().flat_map(|record| &record.problems);
        problems.any(|it| {
            it.subject != Subject::File
                && it.finding.line == line
                && it.finding.status != Status::NotSimulated
        })
    }

    /// Records that `line` didn't supply `needs`, or with `None`, that they've now been supplied.
    pub(super) fn set_gaps(&mut self, line: Option<usize>, needs: impl IntoIterator<Item = Need>) {
        for need in needs {
            if let Some(line) = line {
                Rc::make_mut(&mut self.gaps).insert(need, line);
            } else if self.gaps.contains_key(&need) {
                Rc::make_mut(&mut self.gaps).remove(&need);
            }
        }
    }

    /// Records what the rehearsal won't do for `step`: its manual work, its unread lines, and if
    /// it's skipped, its commands.
    pub(crate) fn start_step(&mut self, step: &Step, flavour: Flavour, is_skipped: bool) {
        if is_skipped && step.is_on_request {
            return;
        }
        self.set_gaps(Some(step.line), needs::of_remarks(step));
        if step.has_manual_change {
            // The title above sample output describes the commands that print it.
            let title = if step.kind == Kind::Output {
                ""
            } else {
                &step.title
            };
            let prose = format!("{title}. {}", step.text);
            self.set_gaps(Some(step.line), needs::of_prose(&prose));
        }
        for command in step.commands.iter().filter(|_| is_skipped) {
            let undone =
                needs::left_undone(&command.invocations(), command.is_cloudhsm(), |_| true);
            self.set_gaps(Some(command.line), undone);
        }
        for unread in step.unread_on(flavour) {
            let undone = needs::left_undone(&syntax::invocations(&unread.text), true, |_| true);
            self.set_gaps(Some(unread.line), undone);
            if !is_skipped {
                self.add_unclear(unread.line, &unread.text, unread.reason);
            }
        }
    }

    /// Records why Bash can't run the file at all.
    pub(super) fn add_file_problem(&mut self, explanation: &str) {
        self.add(Subject::File, Status::Failed, 1, "", explanation);
    }

    /// Records a line that keeps the rehearsal from passing, but isn't known to be wrong.
    pub(super) fn add_unclear(&mut self, line: usize, text: &str, why: &str) {
        self.add(Subject::UnreadLine, Status::Inconclusive, line, text, why);
    }

    fn add(&mut self, subject: Subject, status: Status, line: usize, text: &str, why: &str) {
        self.current.problems.push(Problem {
            finding: Finding {
                line,
                status,
                explanation: why.to_owned(),
                output: String::new(),
            },
            command: secrets::mask_written(text),
            subject,
            cause: None,
        });
    }
}
