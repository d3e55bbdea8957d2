//! Scores each of a ticket's requirements separately, for partial credit.
//!
//! Only replay calls this, which keeps it out of the web app's first download and keeps the misses
//! out of a running exam's saved data.

use dojo_lesson::{
    DamageKind, EventPattern, Fact, FactSource, Goal, Inline, Lesson, Step, plain_sentence,
};
use dojo_world::{damage::Damage, keys};

use super::task_goals::NO_DAMAGE;
use crate::{
    FIRST_TERMINAL, GoalResult, Lab,
    course::{self, Progress, Scene},
};

impl Lab {
    /// Grades an unaided lesson's current state, without counting as a check. The list is empty for
    /// any other exercise. It names the misses, so don't show it during an exam.
    ///
    /// A condition that was true at the start is a safeguard. If the attempt `is_complete`, later
    /// changes don't count against it.
    pub fn ticket_goals(&self, is_complete: bool) -> Vec<GoalResult> {
        let Some(lesson) = self.lesson().filter(|lesson| lesson.unaided) else {
            return Vec::new();
        };
        let ([step], Some(progress)) = (&lesson.steps[..], self.progress()) else {
            return Vec::new();
        };
        let start = self.starting_state(self.revision());
        let damage = if is_complete {
            Vec::new()
        } else {
            self.damage()
        };
        let grade_in = |terminal| {
            let ticket = Ticket {
                start: start.scene(FIRST_TERMINAL),
                now: self.state.scene(terminal),
                is_complete,
                lesson,
                damage: &damage,
            };
            ticket.goals(step, progress)
        };
        let mut goals = self
            .terminals()
            .map(grade_in)
            .min_by_key(|goals| goals.iter().filter(|goal| !goal.met).count())
            .unwrap_or_default();
        if self.checks_damage() {
            goals.push(GoalResult::safeguard(NO_DAMAGE, damage.is_empty()));
        }
        goals
    }

    /// Names the users, keys, and clusters that a ticket protects but that have been deleted.
    pub(crate) fn deleted_in_ticket(&self) -> Vec<String> {
        self.damage()
            .iter()
            .filter_map(Damage::deleted_name)
            .collect()
    }
}

struct Ticket<'a> {
    start: Scene<'a>,
    now: Scene<'a>,
    is_complete: bool,
    lesson: &'a Lesson,
    damage: &'a [Damage],
}

/// The lab as it is now, except that whatever was damaged is as it was at the start.
struct Undamaged<'a>(&'a Ticket<'a>);

impl FactSource for Undamaged<'_> {
    fn is_true(&self, fact: &Fact) -> bool {
        let Ticket {
            start, now, damage, ..
        } = self.0;
        let is_damaged = damage.iter().any(|damage| is_about(fact, damage));
        if is_damaged { start } else { now }.is_true(fact)
    }
}

/// Returns `true` if `fact` describes the thing that was damaged.
fn is_about(fact: &Fact, damage: &Damage) -> bool {
    let subject = damage.subject().split(' ').next().unwrap_or_default();
    match (damage.kind(), fact) {
        (DamageKind::Cluster | DamageKind::LastHsm, _) | (DamageKind::Hsm, Fact::Aws(_)) => true,
        (_, Fact::KeyWith { attributes, .. }) => {
            keys::split_conditions(attributes).iter().any(|it| {
                it.split_once('=')
                    .is_some_and(|(_, value)| value == subject)
            })
        }
        (_, fact) => fact.user() == Some(subject),
    }
}

impl Ticket<'_> {
    fn goals(&self, step: &Step, progress: &Progress) -> Vec<GoalResult> {
        let mut goals = Vec::new();
        for condition in conditions(progress.goal_of(step)) {
            let happened = |pattern: &EventPattern| progress.has_matched(&step.id, pattern);
            let met = self.is_complete || condition.is_met(&self.now, &happened);
            goals.push(self.result(condition, met, &happened));
        }
        for checkpoint in step.required_checkpoints(progress.revision()) {
            let happened = |pattern: &EventPattern| progress.has_matched(&checkpoint.id, pattern);
            // A safeguard isn't recorded as passed until the first input.
            let is_intact = [&self.start, &self.now]
                .iter()
                .all(|scene| checkpoint.goal.is_met(*scene, &|_| false));
            let met = self.is_complete || progress.has_passed(checkpoint) || is_intact;
            goals.push(self.result(&checkpoint.goal, met, &happened));
        }
        goals
    }

    fn result(
        &self,
        goal: &Goal,
        met: bool,
        happened: &dyn Fn(&EventPattern) -> bool,
    ) -> GoalResult {
        let safeguard = goal.is_met(&self.start, &|_| false);
        let unmet = if met {
            Vec::new()
        } else {
            goal.unmet_messages(&self.now, happened)
        };
        let message = unmet.first().copied().or(goal.first_message());
        let message = message.unwrap_or_default();
        let plain = |text: &[Inline]| plain_sentence(&course::expand_sentence(text, &self.now));
        let problem = problem_in(&plain(message)).to_owned();
        let text = match (met, safeguard) {
            (false, _) => problem,
            (true, false) => (self.lesson.achieved_instead_of(message))
                .map_or_else(|| format!("No longer a problem: {problem}"), plain),
            (true, true) => format!("Avoided the problem \"{problem}\""),
        };
        GoalResult {
            text,
            met,
            safeguard,
            is_repeat: safeguard
                && !met
                && !self.damage.is_empty()
                && !goal.is_met(&self.now, happened)
                && goal.is_met(&Undamaged(self), happened),
        }
    }
}

/// Returns a message's first sentence. The rest is advice that's of no use in a grade.
pub(super) fn problem_in(message: &str) -> &str {
    let problem = message.split_inclusive(". ").next().unwrap_or_default();
    problem.trim_end()
}

/// Splits `goal` into the parts that have their own messages, in source order.
fn conditions(goal: &Goal) -> Vec<&Goal> {
    match goal {
        Goal::AllOf(goals) => goals.iter().flat_map(conditions).collect(),
        goal => vec![goal],
    }
}
