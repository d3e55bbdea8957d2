//! Scores each of a ticket's requirements separately, for partial credit.
//!
//! Only replay calls this, which keeps it out of the web app's first download and keeps the misses
//! out of a running exam's saved data.

use dojo_lesson::{DamageKind, EventPattern, Goal, Step, plain_sentence};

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
        let lesson = self.lesson().filter(|lesson| lesson.unaided);
        let Some(([step], progress)) = lesson.map(|it| &it.steps[..]).zip(self.progress()) else {
            return Vec::new();
        };
        let start = self.starting_state(self.revision());
        let grade_in = |terminal| {
            let ticket = Ticket {
                start: start.scene(FIRST_TERMINAL),
                now: self.state.scene(terminal),
                is_complete,
            };
            ticket.goals(step, progress)
        };
        let mut goals = self
            .terminals()
            .map(grade_in)
            .min_by_key(|goals| goals.iter().filter(|goal| !goal.met).count())
            .unwrap_or_default();
        if self.checks_damage() {
            goals.push(GoalResult {
                text: NO_DAMAGE.to_owned(),
                met: is_complete || self.damage().is_empty(),
                safeguard: true,
            });
        }
        goals
    }

    /// Names the users, keys, and clusters that a ticket protects but that have been deleted.
    pub(crate) fn deleted_in_ticket(&self) -> Vec<String> {
        self.damage()
            .iter()
            .filter(|damage| !damage.is_provisional())
            .filter_map(|damage| match damage.kind() {
                DamageKind::Cluster => Some("cluster".to_owned()),
                kind @ (DamageKind::User | DamageKind::Key) => {
                    Some(format!("{kind} {}", damage.subject()))
                }
                _ => None,
            })
            .collect()
    }
}

struct Ticket<'a> {
    start: Scene<'a>,
    now: Scene<'a>,
    is_complete: bool,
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
        let message = course::expand_sentence(message.unwrap_or_default(), &self.now);
        let message = plain_sentence(&message);
        // A message states a problem, and then gives advice that's of no use in a grade.
        let problem = message.split_inclusive(". ").next().unwrap_or_default();
        let problem = problem.trim_end();
        let text = match (met, safeguard) {
            (false, _) => problem.to_owned(),
            (true, false) => format!("Fixed the problem \"{problem}\""),
            (true, true) => format!("Avoided the problem \"{problem}\""),
        };
        GoalResult {
            text,
            met,
            safeguard,
        }
    }
}

/// Splits `goal` into the parts that have their own messages, in source order.
fn conditions(goal: &Goal) -> Vec<&Goal> {
    match goal {
        Goal::AllOf(goals) => goals.iter().flat_map(conditions).collect(),
        goal => vec![goal],
    }
}
