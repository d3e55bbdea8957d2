//! Turns lessons into a runbook that learners can follow on a real cluster.
//!
//! The commands come from each step's solution, so the lesson's tests cover them too. A runbook is
//! built without a lab, so it can't contain anything that a learner typed.

mod course;
mod entry;
mod markdown;
mod secrets;
mod variables;

use self::variables::VARIABLES;
pub use self::{
    entry::{Entry, Terminal},
    secrets::Secret,
    variables::Variable,
};
use crate::{
    course::{Document, Inline, Lesson, Step},
    host::Flavour,
};

/// The warning at the top of every runbook.
pub const NOTICE: &str = "HSM Dojo generated this runbook from a simulation and isn't affiliated \
    with AWS or any other vendor. Compare it with the current AWS CloudHSM User Guide before you use \
    it. Never write a password on this runbook.";

/// The labels of the lines to fill in at the end of a runbook.
pub const SIGN_OFF: [&str; 4] = ["Cluster ID", "Performed by", "Witnessed by", "Date"];

/// A procedure with no simulator-specific values in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Runbook {
    /// The procedure's name.
    pub title: String,
    /// What the reader needs before starting, one sentence each.
    pub prerequisites: Vec<Vec<Inline>>,
    /// The steps, in one part per lesson.
    pub parts: Vec<RunbookPart>,
    /// The operating system, which determines how variables are written.
    pub flavour: Flavour,
}

/// The steps that come from one lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunbookPart {
    /// The lesson's title, or `None` if this is the runbook's only part.
    pub title: Option<String>,
    /// The steps, in order.
    pub steps: Vec<RunbookStep>,
}

/// One step in a [`Runbook`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunbookStep {
    /// The step's position in the whole runbook, starting at 1.
    pub number: usize,
    /// What the step does.
    pub title: String,
    /// Why the step can't be undone, if it can't.
    pub irreversible: Option<String>,
    /// The passwords and passphrases that the reader enters in this step.
    pub secrets: Vec<&'static Secret>,
    /// What to type, in order.
    pub entries: Vec<Entry>,
    /// Text that appears in the output if the step succeeds. Its spacing may differ.
    pub expected: Option<String>,
    /// What to do if the step fails.
    pub on_failure: Option<Document>,
}

impl Runbook {
    /// Builds the runbook for `lesson`, or returns `None` if the lesson doesn't have one.
    pub fn of(lesson: &Lesson) -> Option<Self> {
        if !lesson.has_runbook() {
            return None;
        }
        let flavour = Flavour::find(&lesson.host)?;
        let steps = StepWriter::new(flavour).convert(&lesson.steps);
        Some(Self {
            title: lesson.title.clone(),
            prerequisites: lesson.prerequisites.clone(),
            parts: vec![RunbookPart { title: None, steps }],
            flavour,
        })
    }

    /// Iterates over the steps in every part.
    pub fn steps(&self) -> impl Iterator<Item = &RunbookStep> {
        self.parts.iter().flat_map(|part| &part.steps)
    }
}

/// Converts lesson steps in order, so that it can number them and introduce each variable once.
struct StepWriter {
    flavour: Flavour,
    count: usize,
    unset_variables: Vec<&'static Variable>,
}

impl StepWriter {
    fn new(flavour: Flavour) -> Self {
        Self {
            flavour,
            count: 0,
            unset_variables: VARIABLES.iter().collect(),
        }
    }

    /// Converts `steps`, leaving out the ones that make sense only in the lab.
    fn convert<'a>(&mut self, steps: impl IntoIterator<Item = &'a Step>) -> Vec<RunbookStep> {
        steps
            .into_iter()
            .filter(|step| !step.lab_only)
            .map(|step| self.convert_step(step))
            .collect()
    }

    fn convert_step(&mut self, step: &Step) -> RunbookStep {
        let lines: Vec<_> = step
            .solution
            .iter()
            .map(|line| secrets::hide(line))
            .collect();
        self.count += 1;
        RunbookStep {
            number: self.count,
            title: step.title.clone(),
            irreversible: step.irreversible.clone(),
            secrets: secrets::used_in(&lines),
            entries: entry::from_lines(&lines, self.flavour, &mut self.unset_variables),
            expected: step.expected_output.clone(),
            on_failure: step.on_failure.clone(),
        }
    }
}
