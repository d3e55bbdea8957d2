//! Decides which steps a surprise has, and which problem it hides.
//!
//! A surprise is a practice lab with a number, which picks a stretch of the runbook and a row of
//! `problems.toml`. The lab saves only the learner's decisions, and the debrief is worked out from
//! those and the world.

use dojo_lab::{
    Lab,
    course::{ExerciseKind, drill::Prng},
};
use dojo_lesson::{Change, WorldChange};

use super::{
    change,
    tables::{self, Action, Problem, Stretch},
};
use crate::{Runbook, RunbookStep, library};

/// One surprise in this many hides nothing.
const CLEAN_ODDS: usize = 4;

/// A practice lab that may hide a problem.
#[derive(Clone, Copy, Debug)]
pub struct Surprise {
    stretch: &'static Stretch,
    problem: Option<&'static Problem>,
}

impl Surprise {
    /// Returns the surprise that `kind` names, if it's one.
    ///
    /// Links and saved labs have only the number, so these draws can never change. The steps are
    /// drawn first, which keeps them from saying whether there's a problem.
    pub fn find(kind: ExerciseKind) -> Option<Self> {
        let ExerciseKind::Practice { runbook, surprise } = kind else {
            return None;
        };
        let mut prng = Prng::new(surprise?.into());
        let stretch = *draw(&mut prng, &tables::stretches(runbook))?;
        let hidden = draw(&mut prng, &stretch.problems).filter(|_| prng.roll(CLEAN_ODDS) != 0);
        let problem = tables::problems().iter().find(|it| Some(&it.id) == hidden);
        Some(Self { stretch, problem })
    }

    /// Returns the surprise that `lab` is, if it's one.
    pub fn of(lab: &Lab) -> Option<Self> {
        Self::find(lab.exercise_kind()?)
    }

    /// Returns the hidden problem, if there is one.
    pub fn problem(self) -> Option<&'static Problem> {
        self.problem
    }

    /// Returns `whole` without the steps after the surprise's last one.
    pub(super) fn excerpt(self, whole: Runbook) -> Option<Runbook> {
        let Stretch { first, last, .. } = self.stretch;
        let mut runbook = library::assemble(&whole.id, whole.title, whole.flavour, first.as_ref())?;
        if let Some(last) = last {
            let last = runbook.steps().find(|step| step.id == *last)?.number;
            for part in &mut runbook.parts {
                part.steps.retain(|step| step.number <= last);
            }
            runbook.parts.retain(|part| !part.steps.is_empty());
        }
        Some(runbook)
    }

    /// Returns the steps that someone else has done. The learner always connects for themselves.
    pub fn steps_done(self, runbook: &Runbook) -> Vec<&RunbookStep> {
        let Some(first) = &self.stretch.first else {
            return Vec::new();
        };
        let later = runbook.steps().skip(1);
        later.take_while(|step| step.id != *first).collect()
    }

    /// Returns the changes that do the earlier work, and then those that cause the problem.
    pub(super) fn changes(self, runbook: &Runbook) -> Vec<Change> {
        let earlier_work = self.stretch.changes.iter().cloned();
        let mut changes: Vec<_> = earlier_work.map(change).collect();
        let Some(problem) = self.problem else {
            return changes;
        };

        let done = self.steps_done(runbook);
        let trigger = (runbook.steps())
            .take_while(|step| step.id != problem.at)
            .last()
            .filter(|step| step.number > 1 && !done.contains(step));
        let stage = problem.stage(runbook.flavour).iter();
        changes.extend(stage.filter_map(unseen).map(|action| Change {
            after: trigger.map(|step| step.id.clone()),
            ..change(action)
        }));
        changes
    }

    /// Puts the problem's wrong value, if it has one, in a block that sets values.
    pub(super) fn miswrite(self, assignments: String) -> String {
        match self.problem.and_then(|problem| problem.mistype.as_ref()) {
            Some((right, wrong)) => assignments.replace(right, wrong),
            None => assignments,
        }
    }
}

fn draw<'a, T>(prng: &mut Prng, items: &'a [T]) -> Option<&'a T> {
    items.get(prng.roll(items.len().max(1)))
}

fn unseen(action: &Action) -> Option<WorldChange> {
    match action {
        Action::Change(change) => Some(change.clone()),
        _ => None,
    }
}
