//! Records each step's problems, and the gaps so far.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use super::gaps::{Gap, GapKind};
use crate::{Finding, Status};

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
}

#[derive(Clone, Debug)]
pub(crate) struct Problem {
    pub finding: Finding,
    /// The command, with its passwords masked.
    pub command: String,
    pub subject: Subject,
    /// The gap that this problem is, or else the first one before it.
    pub gap: Option<Gap>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    CloudHsm,
    /// A program that the lab doesn't have, and that has nothing to do with CloudHSM.
    MissingProgram,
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
    /// In the order that they came up.
    gaps: Rc<Vec<Gap>>,
}

impl Ledger {
    pub(crate) fn records(&self) -> impl DoubleEndedIterator<Item = &StepRecord> {
        self.finished.iter().map(Rc::as_ref).chain([&self.current])
    }

    pub(crate) fn finish_step(&mut self) {
        self.finished
            .push(Rc::new(std::mem::take(&mut self.current)));
    }

    pub(super) fn gaps(&self) -> &[Gap] {
        &self.gaps
    }

    /// Returns the first gap that's one of `kinds`.
    pub(super) fn find_gap(&self, kinds: &[GapKind]) -> Option<&Gap> {
        self.gaps.iter().find(|gap| kinds.contains(&gap.kind))
    }

    pub(super) fn add_gap(&mut self, gap: Gap) {
        // A loop repeats its gaps.
        let mut on_line = self.gaps.iter().rev().take_while(|it| it.line == gap.line);
        if !on_line.any(|it| *it == gap) {
            Rc::make_mut(&mut self.gaps).push(gap);
        }
    }

    /// Records why Bash can't run the file at all.
    pub(super) fn add_file_problem(&mut self, explanation: &str) {
        self.current.problems.push(Problem {
            finding: finding(1, Status::Failed, explanation),
            command: String::new(),
            subject: Subject::File,
            gap: None,
        });
    }

    /// Records a line that keeps the rehearsal from passing, but isn't known to be wrong.
    pub(super) fn add_unclear(&mut self, gap: Gap, command: String) {
        self.current.problems.push(Problem {
            finding: finding(gap.line, Status::Inconclusive, &gap.text),
            command,
            subject: Subject::UnreadLine,
            gap: Some(gap.clone()),
        });
        self.add_gap(gap);
    }
}

fn finding(line: usize, status: Status, explanation: &str) -> Finding {
    Finding {
        line,
        status,
        explanation: explanation.to_owned(),
        output: String::new(),
    }
}
