//! The tables in `results.toml`, `problems.toml`, and `surprises.toml`, whose headers describe the
//! fields. They're separate from the runbooks so that they load only with a practice lab.

use std::{collections::BTreeMap, sync::LazyLock};

use dojo_base::saved;
use dojo_lesson::{Checkpoint, Goal, WorldChange};
use dojo_machine::Flavour;
use serde::Deserialize;

use crate::Terminal;

static TABLES: LazyLock<Tables> = LazyLock::new(|| {
    saved::read(include_str!(concat!(env!("OUT_DIR"), "/practice.json")))
        .expect("the built-in practice tables should be valid")
});

#[derive(Deserialize)]
struct Tables {
    results: BTreeMap<String, Requirement>,
    problems: Vec<Problem>,
    surprises: Vec<Stretch>,
}

/// Something that has to be true of the lab when practice ends.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Requirement {
    pub goal: Goal,
    /// Whether it's enough that the goal was met at some point.
    #[serde(default)]
    pub once: bool,
    pub missing: String,
}

impl Requirement {
    /// Returns the checkpoint or final check that remembers that the goal was met.
    pub(super) fn checkpoint(&self, owner: &str) -> Checkpoint {
        checkpoint(format!("result of {owner}"), &self.goal)
    }
}

/// Something that the learner has to run in order to know about a problem.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Evidence {
    goal: Goal,
}

fn checkpoint(id: String, goal: &Goal) -> Checkpoint {
    Checkpoint {
        id,
        goal: goal.clone(),
        undone_by: None,
        optional: false,
        since: None,
    }
}

/// A row of `static/runbooks/problems.toml`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[allow(missing_docs, reason = "the table's header describes the fields")]
pub struct Problem {
    pub id: String,
    pub title: String,
    pub runbooks: Vec<String>,
    pub at: String,
    #[serde(default)]
    stage: Vec<Action>,
    stage_on_windows: Option<Vec<Action>>,
    pub mistype: Option<(String, String)>,
    pub noticed_by: String,
    pub shows: Option<String>,
    pub too_late_for: Option<String>,
    pub advice: String,
    pub outcome: Response,
    #[serde(default)]
    remedy: Vec<Action>,
    remedy_on_windows: Option<Vec<Action>>,
    pub continue_at: Option<String>,
    pub(super) handled: Option<Requirement>,
    check: Option<Evidence>,
    lookup: Option<Evidence>,
    pub cost: String,
}

impl Problem {
    /// Returns the checkpoint that's passed once the learner has run what shows the problem.
    pub fn check(&self) -> Option<Checkpoint> {
        Some(checkpoint("check".into(), &self.check.as_ref()?.goal))
    }

    /// Returns the checkpoint for the lookup that the advice depends on, if there is one.
    pub fn lookup(&self) -> Option<Checkpoint> {
        Some(checkpoint("lookup".into(), &self.lookup.as_ref()?.goal))
    }

    /// Returns the actions that cause the problem.
    pub fn stage(&self, flavour: Flavour) -> &[Action] {
        for_host(&self.stage, self.stage_on_windows.as_deref(), flavour)
    }

    /// Returns the actions that follow the runbook's advice.
    pub fn remedy(&self, flavour: Flavour) -> &[Action] {
        for_host(&self.remedy, self.remedy_on_windows.as_deref(), flavour)
    }
}

fn for_host<'a>(usual: &'a [Action], own: Option<&'a [Action]>, flavour: Flavour) -> &'a [Action] {
    own.filter(|_| flavour == Flavour::Windows).unwrap_or(usual)
}

/// What a step's advice tells the reader to do about a [`Problem`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Response {
    /// Fix it, and finish the runbook.
    Recover,
    /// Go no further.
    Stop,
}

/// Something that causes or fixes a [`Problem`].
#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// Changes the world without the reader seeing it. A surprise can use only this.
    Change(WorldChange),
    /// Enters lines in the reader's terminal.
    Type(Vec<String>),
    /// Moves to another terminal.
    Switch(Terminal),
    /// Does the step with this ID, which has to pass.
    Step(String),
    /// Sets a fault on the last HSM.
    Fault(String),
    /// Replaces every shell, and runs the resume block.
    Reconnect {},
}

/// About ten minutes of a runbook, and the problems that can be hidden there.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Stretch {
    runbooks: Vec<String>,
    pub first: Option<String>,
    pub last: Option<String>,
    #[serde(default)]
    pub changes: Vec<WorldChange>,
    pub problems: Vec<String>,
}

/// Returns every known problem, including those that no surprise hides.
pub fn problems() -> &'static [Problem] {
    &TABLES.problems
}

pub(super) fn result_of(step: &str) -> Option<&'static Requirement> {
    TABLES.results.get(step)
}

pub(super) fn stretches(runbook: &str) -> Vec<&'static Stretch> {
    let all = TABLES.surprises.iter();
    all.filter(|it| it.runbooks.iter().any(|id| id == runbook))
        .collect()
}
