//! Procedures that people can follow on a real cluster.
//!
//! The steps are in `static/runbooks/`. They're separate from the lessons because a reader has no
//! simulator to judge their work, so each check has to print its own verdict. A runbook is built
//! without a lab, so it can't contain anything that a learner typed.

mod entry;
mod form;
mod library;
mod markdown;
mod marks;
pub mod migrate;
pub mod practice;
mod resume;
mod secrets;
mod variables;

pub use self::{
    entry::{Entry, Terminal},
    marks::{CHANGED_STEP, ReplacedValues},
    resume::{RESUME_INTRODUCTION, RESUME_TITLE},
    secrets::Secret,
    variables::{Values, Variable},
};
use dojo_lab::course::{COURSES, Course, Exercise, catalog, practice::has_surprises};
use dojo_machine::Flavour;
use serde::Deserialize;

/// The file name of [`CHECK_SCRIPT`].
pub const CHECK_SCRIPT_NAME: &str = "check-cluster.sh";

/// The Bash script that saves what the readiness review needs to know about a real cluster.
pub const CHECK_SCRIPT: &str = include_str!("../../../static/runbooks/check-cluster.sh");

/// The ID of the runbook that runs [`CHECK_SCRIPT`].
pub const CHECK_RUNBOOK: &str = "review-cluster";

/// The warning at the top of every runbook.
pub const NOTICE: &str = "This runbook was tested on HSM Dojo's simulator, not on AWS. Compare it \
    with the current AWS CloudHSM User Guide before you use it. HSM Dojo isn't affiliated with AWS \
    or any other vendor. Never write a password on this runbook.";

/// Introduces [`Runbook::iam_policy`].
pub const IAM_POLICY_NOTICE: &str = "This IAM policy wasn't tested on AWS. If a failed step needs \
    another action, its advice names it.";

/// The labels of the lines to fill in at the end of a runbook.
pub const SIGN_OFF: [&str; 4] = ["Cluster ID", "Performed by", "Witnessed by", "Date"];

/// A procedure with no simulator-specific values in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Runbook {
    /// The ID of the lesson or course that teaches the procedure.
    pub id: String,
    /// The procedure's name.
    pub title: String,
    /// When to use the procedure, in a sentence or two.
    pub purpose: &'static str,
    /// Increases in each release that changes the runbook.
    pub version: u32,
    /// When not to use the procedure. Like all text in a runbook, it marks code with backticks.
    pub warning: Option<String>,
    /// What the reader needs before starting.
    pub prerequisites: Vec<Prerequisite>,
    /// An IAM policy document that allows the runbook's `aws` commands.
    pub iam_policy: Option<&'static str>,
    /// The steps, grouped by stage.
    pub parts: Vec<RunbookPart>,
    /// The operating system, which determines how variables are written.
    pub flavour: Flavour,
}

/// Something for the reader to check before the first step.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Prerequisite {
    /// A stable identifier, which saved check marks refer to.
    pub id: String,
    /// The check box's label.
    pub text: String,
}

/// One stage of a procedure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunbookPart {
    /// The stage's title, or `None` if this is the runbook's only part.
    pub title: Option<String>,
    /// A sentence that says when to skip the part, or `None` if every reader follows it.
    pub condition: Option<String>,
    /// The steps, in order.
    pub steps: Vec<RunbookStep>,
}

/// One step in a [`Runbook`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunbookStep {
    /// A stable identifier, which saved check marks refer to.
    pub id: String,
    /// The step's position in the whole runbook, starting at 1.
    pub number: usize,
    /// What the step does.
    pub title: String,
    /// What to know or do before typing anything.
    pub text: Option<String>,
    /// Why the step can't be undone, if it can't.
    pub irreversible: Option<String>,
    /// The numbers of the earlier steps that confirm this step's target and its safeguards.
    pub requires: Vec<usize>,
    /// The passwords and passphrases that the reader enters in this step.
    pub secrets: Vec<&'static Secret>,
    /// What to type, in order. A manual step has nothing.
    pub entries: Vec<Entry>,
    /// Text that appears in the output only if the step succeeds. Its spacing may differ.
    pub expected: Option<String>,
    /// What the expected text proves.
    pub meaning: Option<String>,
    /// What to do if the step fails.
    pub on_failure: Option<String>,
    /// The URL of the related page in the AWS CloudHSM User Guide.
    pub guide: Option<String>,
    /// Whether each key owner does this step, with their own username as `KEY_OWNER`.
    pub is_for_each_owner: bool,
    /// The ID of the last step that needs the tool or login that this one starts.
    pub lasts_through: Option<String>,
    /// The practice labs' revision that added the step. A lab that began earlier skips it.
    pub since: Option<u32>,
    /// What a check mark approves if it was saved without a [fingerprint](Self::fingerprint).
    pub unversioned_fingerprints: &'static [String],
}

/// Returns the name that a lesson's Linux and Windows runbooks share. A course's is its ID.
fn name(id: &str) -> &str {
    if let Some(name) = library::name_for_lesson(id) {
        return name;
    }
    let lesson = catalog().iter().find(|entry| entry.id == id);
    lesson.map_or(id, |entry| entry.name())
}

impl Runbook {
    /// Returns `true` if the built-in lesson or course `id` has a runbook of its own. Unlike
    /// [`Runbook::find`], this doesn't need the runbooks' text.
    pub fn exists(id: &str) -> bool {
        Exercise::find(id).is_some_and(|it| it.entry.has_runbook())
            || Course::find(id).is_some_and(Course::has_runbook)
    }

    /// Returns the runbook for the built-in lesson or course `id`, if it has one. A runbook that
    /// has a name of its own, such as `check-a-cluster`, is also found by that name.
    pub fn find(id: &str) -> Option<Self> {
        let id = library::lesson_for_name(id).unwrap_or(id);
        let (title, flavour) = match Exercise::find(id) {
            Some(it) => (it.title().into_owned(), Flavour::find(it.entry.host)?),
            None => (Course::find(id)?.title.to_owned(), Flavour::Linux),
        };
        library::assemble(id, title, flavour, None)
    }

    /// Returns every built-in runbook.
    pub fn all() -> Vec<Self> {
        let ids = (catalog().iter().map(|it| it.id)).chain(COURSES.iter().map(|it| it.id));
        (ids.filter(|id| Self::exists(id)).filter_map(Self::find)).collect()
    }

    /// Returns the version, followed by [`NOTICE`].
    pub fn notice(&self) -> String {
        format!("Version {}. {NOTICE}", self.version)
    }

    /// Iterates over the steps in every part.
    pub fn steps(&self) -> impl Iterator<Item = &RunbookStep> {
        self.parts.iter().flat_map(|part| &part.steps)
    }

    /// Returns the values that the reader fills in, in order of first use.
    pub fn variables(&self) -> Vec<&'static Variable> {
        let mut all = Vec::new();
        for entry in self.steps().flat_map(|step| &step.entries) {
            if let Entry::Variables(variables) = entry {
                for variable in variables {
                    if !all.contains(variable) {
                        all.push(*variable);
                    }
                }
            }
        }
        all
    }

    /// Suggests practicing the runbook before following it on a real cluster.
    pub fn practice_advice(&self) -> &'static str {
        if has_surprises(&self.id) {
            "The day before, practice this runbook in HSM Dojo's lab: once as it is, and once with \
             a surprise."
        } else {
            "The day before, practice this runbook in HSM Dojo's lab."
        }
    }

    /// Says which shell to use and how to read the checks.
    pub fn conventions(&self) -> String {
        let shell = match self.flavour {
            Flavour::Linux => "Run the commands in Bash.",
            Flavour::Windows => {
                "Run the commands in Command Prompt, not PowerShell. On the client instance, open \
                 it with Run as administrator."
            }
        };
        format!(
            "{shell} Stop at any error, and whenever a check doesn't print its expected text. If \
             you lose your connection, see \"{RESUME_TITLE}\" after the last step."
        )
    }
}

impl RunbookStep {
    /// Returns why the step can't be undone, and which steps must have succeeded first.
    pub fn caution(&self) -> Option<String> {
        let reason = self.irreversible.as_ref()?;
        Some(match name_steps(&self.requires) {
            Some(steps) => format!("{reason} Continue only if {steps} succeeded."),
            None => reason.clone(),
        })
    }

    /// Returns what the reader must see for the step to pass, and what that proves.
    pub fn pass_condition(&self) -> Option<String> {
        let (expected, meaning) = self.expected.as_ref().zip(self.meaning.as_ref())?;
        Some(format!("The output shows `{expected}`. {meaning}"))
    }
}

/// Lists steps by number, as in "steps 2, 4, and 5".
fn name_steps(numbers: &[usize]) -> Option<String> {
    let numbers: Vec<_> = numbers.iter().map(usize::to_string).collect();
    Some(match &numbers[..] {
        [] => return None,
        [only] => format!("step {only}"),
        [first, last] => format!("steps {first} and {last}"),
        [others @ .., last] => format!("steps {}, and {last}", others.join(", ")),
    })
}
