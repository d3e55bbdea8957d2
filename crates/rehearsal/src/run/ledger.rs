//! Records each step's problems, and what it left undone.

use std::{collections::BTreeMap, rc::Rc};

use dojo_world::host::Flavour;

use super::needs::{self, Need};
use crate::{Finding, Status, Step, syntax::Invocation};

/// What a report needs to know about a step beyond its [`Outcome`](crate::Outcome).
#[derive(Clone, Debug, Default)]
pub(crate) struct StepRecord {
    /// The status of each CloudHSM command, by line.
    pub cloudhsm: BTreeMap<usize, Status>,
    pub problems: Vec<Problem>,
    pub warnings: BTreeMap<usize, String>,
    /// The line that should have supplied each thing, or `None` if a later line did supply it.
    gaps: BTreeMap<Need, Option<usize>>,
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
    UnreadLine,
}

/// The records of the steps so far. Finished ones are shared with earlier states.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ledger {
    finished: Vec<Rc<StepRecord>>,
    pub current: StepRecord,
}

impl Ledger {
    pub fn records(&self) -> impl DoubleEndedIterator<Item = &StepRecord> {
        self.finished.iter().map(Rc::as_ref).chain([&self.current])
    }

    pub fn finish_step(&mut self) {
        self.finished
            .push(Rc::new(std::mem::take(&mut self.current)));
    }

    /// Finds the first of `needs` that an earlier line failed to supply, along with that line.
    pub(super) fn find_gap<'n>(&self, needs: &'n [Need]) -> Option<(&'n Need, usize)> {
        needs.iter().find_map(|need| {
            let latest = self
                .records()
                .rev()
                .find_map(|record| record.gaps.get(need));
            Some((need, (*latest?)?))
        })
    }

    pub(super) fn has_failed(&self, line: usize) -> bool {
        let mut problems = self.records().flat_map(|record| &record.problems);
        problems.any(|it| it.finding.line == line && it.finding.status != Status::NotSimulated)
    }

    /// Records that `line` didn't supply `needs`, or with `None`, that they've now been supplied.
    pub(super) fn set_gaps(&mut self, line: Option<usize>, needs: impl IntoIterator<Item = Need>) {
        self.current
            .gaps
            .extend(needs.into_iter().map(|need| (need, line)));
    }

    /// Records that `calls` didn't do their work. `exists` says whether a file is already there, in
    /// which case they presumably only read it.
    pub(super) fn leave_undone(
        &mut self,
        line: usize,
        calls: &[Invocation],
        is_in_tool: bool,
        exists: impl Fn(&str) -> bool,
    ) {
        for call in calls {
            let mut supplies = if is_in_tool || call.is_cloudhsm() {
                needs::of_cloudhsm_command(call)
            } else {
                needs::of_other_program(call)
            };
            supplies.extend(needs::replaced_by(call));
            let is_editor = ["vi", "vim", "nano", "notepad"].contains(&call.program());
            let paths = needs::paths(call).filter(|path| is_editor || !exists(path));
            supplies.extend(
                paths
                    .filter(|path| !is_in_tool || path.contains(['.', '/']))
                    .map(needs::file),
            );
            self.set_gaps(Some(line), supplies);
        }
    }

    /// Records what the rehearsal won't do for `step`: its manual work, its unread lines, and if
    /// it's skipped, its commands.
    pub fn start_step(&mut self, step: &Step, flavour: Flavour, is_skipped: bool) {
        if is_skipped && step.is_on_request {
            return;
        }
        self.set_gaps(Some(step.line), needs::of_remarks(step));
        if step.has_manual_change {
            let prose = format!("{}. {}", step.title, step.text);
            self.set_gaps(Some(step.line), needs::of_prose(&prose));
        }
        for command in step.commands.iter().filter(|_| is_skipped) {
            self.leave_undone(
                command.line,
                &command.invocations(),
                command.is_cloudhsm(),
                |_| false,
            );
        }
        for unread in step.unread_on(flavour) {
            self.leave_undone(
                unread.line,
                &crate::syntax::invocations(&unread.text),
                true,
                |_| false,
            );
            if !is_skipped {
                self.current.problems.push(Problem {
                    finding: Finding {
                        line: unread.line,
                        status: Status::Inconclusive,
                        explanation: unread.reason.to_owned(),
                        output: String::new(),
                    },
                    command: crate::secrets::redact(&unread.text),
                    subject: Subject::UnreadLine,
                    cause: None,
                });
            }
        }
    }
}
