//! Grades a troubleshooting scenario's exam like a task, on the state that the learner leaves.
//!
//! Both points are for the repair, and damage costs one of them.

use std::rc::Rc;

use dojo_lesson::{Lesson, Step, plain_sentence};

use super::{damage::Judge, task_goals::NO_DAMAGE, ticket_goals::problem_in};
use crate::{
    FIRST_TERMINAL, GoalResult, Lab,
    course::{self, Exercise},
    migrate::FIRST_FINAL_STATE_SCENARIO,
};

impl Lab {
    /// Returns `true` in an exam on a built-in scenario that's graded when it ends.
    pub fn is_scenario_exam(&self) -> bool {
        let exercise = self.start.lesson.as_deref().and_then(Exercise::find);
        self.is_exam()
            && self.revision() >= FIRST_FINAL_STATE_SCENARIO
            && exercise.is_some_and(|it| it.entry.is_repair_drill())
    }

    /// Keeps a scenario's repair from being judged until its exam ends.
    pub(crate) fn defer_scenario_verdict(&mut self) {
        if self.is_scenario_exam()
            && let Some(lesson) = &mut self.lesson
            && let Some(repair) = Rc::make_mut(lesson).steps.last_mut()
        {
            repair.needs_confirmation = true;
        }
    }

    /// Returns the two goals and the safeguard of a scenario exam, or nothing for another exercise.
    pub(crate) fn scenario_goals(&self) -> Vec<GoalResult> {
        let Some((lesson, judge)) = (self.lesson())
            .filter(|_| self.is_scenario_exam())
            .and_then(|lesson| Some((lesson, self.judge()?)))
        else {
            return Vec::new();
        };
        let problem = self.remaining_problem(lesson, &judge);
        let is_fixed = problem.is_none();
        // This runs after every input, so clients are started only when that decides the grade.
        let is_harmless = if is_fixed {
            self.damage().is_empty()
        } else {
            !judge.sees_damage(&self.state.damage, self.world())
        };
        let working = format!("Leave the fix working. {}", problem.unwrap_or_default());
        vec![
            GoalResult::goal("Fix the problem.", is_fixed),
            GoalResult::goal(working.trim_end(), is_fixed),
            GoalResult::safeguard(NO_DAMAGE, is_harmless),
        ]
    }

    /// Says why the repair isn't finished or no longer works. Returns `None` if it does work.
    fn remaining_problem(&self, lesson: &Lesson, judge: &Judge) -> Option<String> {
        let (repair, progress): (&Step, _) = lesson.steps.last().zip(self.progress())?;
        let scene = self.state.scene(FIRST_TERMINAL);
        if progress.meets_goal_of(repair, &scene) {
            let failure = judge.retest(self.world())?;
            return Some(failure.description().replace('`', ""));
        }
        let messages = progress.unmet_in(repair, &scene);
        let message = messages.first().copied().unwrap_or_default();
        let message = plain_sentence(&course::expand_sentence(message, &scene));
        Some(problem_in(&message).to_owned())
    }
}
