//! Goals: conditions over facts and events.

use serde::{Deserialize, Serialize};

use crate::{EventPattern, Fact, Inline, Scene};

/// A condition over facts and events.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Goal {
    /// All of these.
    AllOf(Vec<Goal>),
    /// Any of these.
    AnyOf(Vec<Goal>),
    /// None of these.
    NoneOf(Vec<Goal>),
    /// A fact that holds now.
    Holds(Fact),
    /// An event that has happened.
    Happened(EventPattern),
    /// A goal with the sentence that says why it is not reached.
    Worded(Box<Goal>, Vec<Inline>),
}

impl Goal {
    /// Returns the events of the goal, in the order in which they are written.
    pub fn event_patterns(&self) -> Vec<&EventPattern> {
        match self {
            Self::AllOf(goals) | Self::AnyOf(goals) | Self::NoneOf(goals) => {
                goals.iter().flat_map(Self::event_patterns).collect()
            }
            Self::Holds(_) => Vec::new(),
            Self::Happened(pattern) => vec![pattern],
            Self::Worded(goal, _) => goal.event_patterns(),
        }
    }

    /// Returns true if the goal is reached. `happened` tells for the index of an event of the goal whether it has
    /// happened.
    pub fn is_reached(&self, scene: &dyn Scene, happened: &dyn Fn(usize) -> bool) -> bool {
        self.evaluate(scene, happened, &mut 0)
    }

    /// Evaluates every part, without short circuits, so that each event keeps its index.
    fn evaluate(
        &self,
        scene: &dyn Scene,
        happened: &dyn Fn(usize) -> bool,
        index: &mut usize,
    ) -> bool {
        let mut each = |goals: &[Goal]| -> Vec<bool> {
            goals
                .iter()
                .map(|goal| goal.evaluate(scene, happened, index))
                .collect()
        };
        match self {
            Self::AllOf(goals) => each(goals).into_iter().all(|reached| reached),
            Self::AnyOf(goals) => each(goals).into_iter().any(|reached| reached),
            Self::NoneOf(goals) => !each(goals).into_iter().any(|reached| reached),
            Self::Holds(fact) => scene.holds(fact),
            Self::Happened(_) => {
                *index += 1;
                happened(*index - 1)
            }
            Self::Worded(goal, _) => goal.evaluate(scene, happened, index),
        }
    }

    /// Returns why the goal is not reached: a sentence for each part that is missing, in the order of the parts. Of
    /// alternatives it is the first, which is the one that is taught.
    pub fn missing(&self, scene: &dyn Scene, happened: &dyn Fn(usize) -> bool) -> Vec<&[Inline]> {
        let mut sentences = Vec::new();
        self.add_missing(scene, happened, &mut 0, &mut sentences);
        sentences
    }

    /// Adds the sentences of what is missing, and moves `index` over the events of the goal.
    fn add_missing<'a>(
        &'a self,
        scene: &dyn Scene,
        happened: &dyn Fn(usize) -> bool,
        index: &mut usize,
        sentences: &mut Vec<&'a [Inline]>,
    ) {
        let start = *index;
        if self.evaluate(scene, happened, index) {
            return;
        }
        match self {
            Self::Worded(_, why) if !sentences.contains(&why.as_slice()) => sentences.push(why),
            Self::AllOf(goals) => {
                let mut next = start;
                goals
                    .iter()
                    .for_each(|goal| goal.add_missing(scene, happened, &mut next, sentences));
            }
            Self::AnyOf(goals) => {
                goals
                    .iter()
                    .take(1)
                    .for_each(|goal| goal.add_missing(scene, happened, &mut { start }, sentences));
            }
            _ => {}
        }
    }
}
