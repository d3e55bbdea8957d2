//! Scores each of a task's goal conditions separately, for partial credit.

use dojo_lesson::{Fact, Goal, Inline, plain_sentence};
use serde::{Deserialize, Serialize};

use crate::{FIRST_TERMINAL, Lab, course::Scene};

/// The text before each condition's description in a task's messages for unmet goals.
pub const UNMET_PREFIX: &str = "Goal not met: ";

/// The same text in tasks from the 2026-12-26 release.
const FIRST_RELEASE_PREFIX: &str = "The goal asks: ";

pub(crate) const NO_DAMAGE: &str = "Don't damage anything else.";
pub(crate) const NO_NEW_PROBLEMS: &str = "Don't cause new problems.";

/// Whether a learner met one of an exercise's goals.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GoalResult {
    /// The condition in a task, the problem in a drill, or the title of a step in a lesson.
    pub text: String,
    /// Whether the goal was met.
    pub met: bool,
    /// Whether the condition was already true at the start. A safeguard earns no credit, but the
    /// task isn't complete unless it's still true.
    pub safeguard: bool,
    /// Whether this safeguard is unmet only because of damage that another one already counts. Only
    /// replay works that out.
    #[serde(skip)]
    pub is_repeat: bool,
}

impl GoalResult {
    /// Creates the result of a goal that's worth a point.
    pub fn goal(text: impl Into<String>, met: bool) -> Self {
        Self {
            text: text.into(),
            met,
            safeguard: false,
            is_repeat: false,
        }
    }

    pub(crate) fn safeguard(text: impl Into<String>, met: bool) -> Self {
        Self {
            safeguard: true,
            ..Self::goal(text, met)
        }
    }

    /// Returns `true` if this is a safeguard that's no longer true, and isn't a repeat.
    pub const fn is_broken_safeguard(&self) -> bool {
        self.safeguard && !self.met && !self.is_repeat
    }

    /// Returns `true` if this is the safeguard that stands for the whole damage check.
    pub fn forbids_any_damage(&self) -> bool {
        [NO_DAMAGE, NO_NEW_PROBLEMS].contains(&self.text.as_str())
    }

    /// Returns `true` if this is the safeguard of a task or drill against deleting things. Results
    /// identify a goal only by its text.
    pub fn forbids_deletion(&self) -> bool {
        self.text.starts_with("Don't delete ")
    }

    /// Returns how many of `goals` are broken safeguards.
    pub fn count_broken(goals: &[Self]) -> usize {
        goals
            .iter()
            .filter(|goal| goal.is_broken_safeguard())
            .count()
    }
}

impl Lab {
    /// Evaluates each of the task's goal conditions against the current state. The list is empty if
    /// the lab isn't running a task.
    pub fn task_goals(&self) -> Vec<GoalResult> {
        let Some((start, Goal::AllOf(conditions))) = self.task_start().zip(self.task_goal()) else {
            return Vec::new();
        };
        let now = self.state.scene(FIRST_TERMINAL);
        let mut goals: Vec<_> = conditions
            .iter()
            .filter_map(|condition| {
                let Goal::WithMessage(goal, message) = condition else {
                    return None;
                };
                Some(GoalResult {
                    safeguard: goal.is_met(&start, &|_| false),
                    ..GoalResult::goal(description(message), goal.is_met(&now, &|_| false))
                })
            })
            .collect();
        if let Some(judge) = self.judge() {
            // This runs after every input, so clients are started only when that decides the task.
            let met = if goals.iter().all(|goal| goal.met) {
                self.damage().is_empty()
            } else {
                !judge.sees_damage(&self.state.damage, self.world())
            };
            goals.push(GoalResult::safeguard(NO_DAMAGE, met));
        }
        goals
    }

    /// Rewords a task's message about an unmet condition if that condition is a safeguard.
    pub(crate) fn name_broken_safeguard(&self, mut message: Vec<Inline>) -> Vec<Inline> {
        let Some((start, Goal::AllOf(conditions))) = self.task_start().zip(self.task_goal()) else {
            return message;
        };
        let is_safeguard = conditions.iter().any(|condition| {
            condition.first_message() == Some(&message) && condition.is_met(&start, &|_| false)
        });
        if is_safeguard && let Some(Inline::Text(text)) = message.first_mut() {
            *text = text.replacen(UNMET_PREFIX, "Safeguard broken: ", 1);
        }
        message
    }

    /// Names the users, keys, and clusters that the exercise requires the learner to keep, but
    /// that have been deleted. See [`dojo_lesson::Resource::name`] for the format.
    pub fn deleted_resources(&self) -> Vec<String> {
        if self.is_unaided() {
            return self.deleted_in_ticket();
        }
        let scene = self.state.scene(FIRST_TERMINAL);
        let mut names = self.deleted_users();
        for fact in self.task_goal().map(required_facts).unwrap_or_default() {
            if let Fact::StillExists(resource) = fact
                && !fact.is_true(&scene)
                && !names.contains(&resource.name())
            {
                names.push(resource.name());
            }
        }
        names
    }

    /// Returns `true` if the lab is running a task that an instructor built in the sandbox.
    pub fn is_task(&self) -> bool {
        self.task_start().is_some()
    }

    /// Returns the state that the instructor prepared, or `None` outside a task.
    pub fn task_start(&self) -> Option<Scene<'_>> {
        let state = self.custom_lesson.as_ref()?.state.as_ref()?;
        Some(state.scene(FIRST_TERMINAL))
    }

    /// Returns the goal of a task's only step, or `None` outside a task.
    pub fn task_goal(&self) -> Option<&Goal> {
        match self.lesson()?.steps.as_slice() {
            [step] if self.is_task() => Some(&step.goal),
            _ => None,
        }
    }
}

/// Returns the facts that must be true to meet `goal`, as opposed to those that must be false.
fn required_facts(goal: &Goal) -> Vec<&Fact> {
    match goal {
        Goal::AllOf(goals) => goals.iter().flat_map(required_facts).collect(),
        Goal::WithMessage(goal, _) => required_facts(goal),
        Goal::Fact(fact) => vec![fact],
        Goal::AnyOf(_) | Goal::NoneOf(_) | Goal::Event(_) => Vec::new(),
    }
}

fn description(message: &[Inline]) -> String {
    let message = plain_sentence(message);
    [UNMET_PREFIX, FIRST_RELEASE_PREFIX]
        .iter()
        .find_map(|prefix| message.strip_prefix(prefix))
        .unwrap_or(&message)
        .to_owned()
}
