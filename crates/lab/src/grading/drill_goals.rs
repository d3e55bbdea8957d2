//! Scores each of a repair drill's problems separately, for partial credit.

use dojo_lesson::{Fact, FactSource, Goal, ReviewCheck, plain_sentence};
use dojo_world::damage::Damage;

use super::task_goals::NO_NEW_PROBLEMS;
use crate::{FIRST_TERMINAL, GoalResult, Lab, course::Scene};

const NO_USER_DELETED: &str = "Don't delete a listed user from every HSM.";

/// A scene in which every condition on the terminal's prompt is true. An exam can end at any
/// prompt, and only the state of the cluster is graded.
struct IgnoringPrompts<'a>(Scene<'a>);

impl FactSource for IgnoringPrompts<'_> {
    fn is_true(&self, fact: &Fact) -> bool {
        matches!(fact, Fact::AtPrompt(_)) || self.0.is_true(fact)
    }
}

impl Lab {
    /// Returns a goal for each of the drill's problems, followed by its safeguards. The list is
    /// empty if the lab isn't running a repair drill.
    pub(crate) fn drill_goals(&self) -> Vec<GoalResult> {
        let Some(lesson) = self.lesson().filter(|lesson| lesson.is_repair_drill()) else {
            return Vec::new();
        };
        let problems = lesson.scoring.repairs.iter().zip(&lesson.findings);
        let mut goals: Vec<_> = problems
            .zip(1..)
            .map(|((repair, finding), number)| {
                let met = self.meets(repair);
                // A learner can open their result while they're still practicing.
                let text = if met || self.is_exam() {
                    format!("Fix problem {number}: {}", plain_sentence(finding))
                } else {
                    format!("Fix problem {number}.")
                };
                GoalResult::goal(text, met)
            })
            .collect();

        let has_users = self.deleted_users().is_empty();
        goals.push(GoalResult::safeguard(NO_USER_DELETED, has_users));

        // Until the known problems are fixed, new ones can't be told apart from them.
        let new_problem = self
            .unmet_requirement()
            .filter(|_| goals.iter().all(|goal| goal.met));
        // A learner can open their result at any time, so it doesn't name the damage.
        let is_damaged = || goals.iter().all(|goal| goal.met) && !self.damage().is_empty();
        let is_sound = new_problem.is_none() && !is_damaged();
        goals.push(match new_problem {
            Some(problem) => GoalResult::safeguard(format!("{NO_NEW_PROBLEMS} {problem}"), false),
            None => GoalResult::safeguard(NO_NEW_PROBLEMS, is_sound),
        });
        goals
    }

    /// Describes what the drill's last step still needs, other than an answer to a prompt. Returns
    /// `None` if its goal is met in any terminal.
    fn unmet_requirement(&self) -> Option<String> {
        let goal = &self.lesson()?.steps.last()?.goal;
        let mut problem = None;
        for terminal in self.terminals() {
            let scene = IgnoringPrompts(self.state.scene(terminal));
            let messages = goal.unmet_messages(&scene, &|_| false);
            let first = messages.first()?;
            problem.get_or_insert_with(|| plain_sentence(first));
        }
        problem
    }

    /// Names the drill's users that were deleted from every HSM, as in `user alice`.
    pub(crate) fn deleted_users(&self) -> Vec<String> {
        self.lesson()
            .iter()
            .flat_map(|lesson| &lesson.scoring.original_users)
            .filter(|(_, still_exists)| !self.meets(still_exists))
            .map(|(name, _)| format!("user {name}"))
            .collect()
    }

    /// Returns `true` if `damage` only says that a deleted user's replacement is out of sync. Each
    /// HSM gives the replacement its own next ID, which CloudHSM CLI doesn't show, and the drill's
    /// goal already names the deletion.
    pub(crate) fn follows_from_deletion(&self, damage: &Damage) -> bool {
        let check = format!("{} ", ReviewCheck::UsersInSync);
        let name = damage.subject().strip_prefix(&check);
        name.is_some_and(|name| self.deleted_users().contains(&format!("user {name}")))
    }

    fn meets(&self, goal: &Goal) -> bool {
        goal.is_met(&self.state.scene(FIRST_TERMINAL), &|_| false)
    }
}
