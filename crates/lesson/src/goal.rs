//! Goals, which combine facts and events into a single condition.

use serde::{Deserialize, Serialize};

use crate::{EventPattern, Fact, FactSource, Inline};

/// A condition built from facts and events. It determines when a step is complete, or when a note
/// or hint applies.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Goal {
    /// Met if every subgoal is met. An empty list is always met.
    AllOf(Vec<Goal>),
    /// Met if at least one subgoal is met.
    AnyOf(Vec<Goal>),
    /// Met if no subgoal is met.
    NoneOf(Vec<Goal>),
    /// A goal that's met while this fact about the simulator's current state is true.
    #[serde(rename = "holds")]
    Fact(Fact),
    /// Met if a matching event has happened.
    #[serde(rename = "happened")]
    Event(EventPattern),
    /// A goal paired with the message to show the learner until it's met.
    #[serde(rename = "worded")]
    WithMessage(Box<Goal>, Vec<Inline>),
}

impl Goal {
    /// Returns the goal's event patterns in source order.
    pub fn event_patterns(&self) -> Vec<&EventPattern> {
        let mut patterns = Vec::new();
        self.collect_patterns(&mut patterns);
        patterns
    }

    /// Makes the goal ignore every event that happens before `step` is complete.
    pub fn count_events_after(&mut self, step: &str) {
        match self {
            Self::AllOf(goals) | Self::AnyOf(goals) | Self::NoneOf(goals) => {
                for goal in goals {
                    goal.count_events_after(step);
                }
            }
            Self::WithMessage(goal, _) => goal.count_events_after(step),
            Self::Event(pattern) => pattern.after = Some(step.to_owned()),
            Self::Fact(_) => {}
        }
    }

    fn collect_patterns<'a>(&'a self, patterns: &mut Vec<&'a EventPattern>) {
        match self {
            Self::AllOf(goals) | Self::AnyOf(goals) | Self::NoneOf(goals) => {
                for goal in goals {
                    goal.collect_patterns(patterns);
                }
            }
            Self::Fact(_) => {}
            Self::Event(pattern) => patterns.push(pattern),
            Self::WithMessage(goal, _) => goal.collect_patterns(patterns),
        }
    }

    /// Returns the facts that the goal mentions, in source order.
    pub fn facts(&self) -> Vec<&Fact> {
        match self {
            Self::AllOf(goals) | Self::AnyOf(goals) | Self::NoneOf(goals) => {
                goals.iter().flat_map(Self::facts).collect()
            }
            Self::Fact(fact) => vec![fact],
            Self::Event(_) => Vec::new(),
            Self::WithMessage(goal, _) => goal.facts(),
        }
    }

    /// Returns `true` if any part of the goal depends on the production readiness review.
    pub fn uses_review(&self) -> bool {
        match self {
            Self::AllOf(goals) | Self::AnyOf(goals) | Self::NoneOf(goals) => {
                goals.iter().any(Self::uses_review)
            }
            Self::Fact(fact) => fact.uses_review(),
            Self::Event(pattern) => pattern.name.starts_with("review-"),
            Self::WithMessage(goal, _) => goal.uses_review(),
        }
    }

    /// Returns `true` if the goal is met. `happened` says whether an event has matched a pattern.
    pub fn is_met(&self, scene: &dyn FactSource, happened: &dyn Fn(&EventPattern) -> bool) -> bool {
        self.is(true, scene, happened)
    }

    /// Returns `true` if the goal is known to be met, or with `false`, known not to be.
    fn is(
        &self,
        wanted: bool,
        scene: &dyn FactSource,
        happened: &dyn Fn(&EventPattern) -> bool,
    ) -> bool {
        let (goals, each, needs_all) = match self {
            Self::AllOf(goals) => (goals, wanted, wanted),
            Self::AnyOf(goals) => (goals, wanted, !wanted),
            Self::NoneOf(goals) => (goals, !wanted, wanted),
            Self::Fact(fact) if wanted => return scene.is_true(fact),
            Self::Fact(fact) => return scene.is_false(fact),
            Self::Event(pattern) => return happened(pattern) == wanted,
            Self::WithMessage(goal, _) => return goal.is(wanted, scene, happened),
        };
        let mut results = goals.iter().map(|goal| goal.is(each, scene, happened));
        if needs_all {
            results.all(|it| it)
        } else {
            results.any(|it| it)
        }
    }

    /// Returns a message for each unmet part of the goal, in order and without duplicates.
    ///
    /// If the goal has alternatives, only the first is reported, because the lesson teaches that
    /// approach. See [`Self::is_met`] for the meaning of `happened`.
    pub fn unmet_messages(
        &self,
        scene: &dyn FactSource,
        happened: &dyn Fn(&EventPattern) -> bool,
    ) -> Vec<&[Inline]> {
        let mut messages = Vec::new();
        self.collect_unmet(scene, happened, &mut messages);
        messages
    }

    /// Returns the first message in the goal, whether or not that part is met.
    pub fn first_message(&self) -> Option<&[Inline]> {
        match self {
            Self::WithMessage(_, message) => Some(message),
            Self::AllOf(goals) | Self::AnyOf(goals) => goals.iter().find_map(Self::first_message),
            Self::NoneOf(_) | Self::Fact(_) | Self::Event(_) => None,
        }
    }

    /// Appends the messages for the goal's unmet parts.
    fn collect_unmet<'a>(
        &'a self,
        scene: &dyn FactSource,
        happened: &dyn Fn(&EventPattern) -> bool,
        messages: &mut Vec<&'a [Inline]>,
    ) {
        if self.is_met(scene, happened) {
            return;
        }

        match self {
            Self::WithMessage(_, message) if !messages.contains(&message.as_slice()) => {
                messages.push(message);
            }
            Self::AllOf(goals) => {
                for goal in goals {
                    goal.collect_unmet(scene, happened, messages);
                }
            }
            Self::AnyOf(goals) => {
                if let Some(first) = goals.first() {
                    first.collect_unmet(scene, happened, messages);
                }
            }
            _ => {}
        }
    }
}
