//! Tracks which hints the learner has seen for a step, and which one comes next.
//!
//! If the lab is in a state where the usual solution won't work (a *situation*), the first hint
//! explains that. The step's own hints follow, from a gentle nudge to the exact command.

use dojo_lesson::{Document, Lesson, Situation, Step};

use super::Scene;

/// The hints that currently apply to a step, as seen from one terminal.
#[derive(Clone, Debug, Default)]
pub struct Hints<'a> {
    /// The situation that the learner must recover from first, or `None` if the step's usual
    /// solution will work.
    situation: Option<&'a Situation>,
    /// The applicable hints, each with its index in [`Step::hints`].
    step: Vec<(usize, &'a Document)>,
}

impl<'a> Hints<'a> {
    /// Collects the hints for `step` whose conditions are met in `scene`.
    pub fn new(lesson: &'a Lesson, step: &'a Step, scene: &Scene) -> Self {
        let applicable = step
            .hints
            .iter()
            .enumerate()
            .filter(|(_, hint)| hint.when.is_met(scene, &|_| false))
            .map(|(index, hint)| (index, &hint.text));
        Self {
            situation: lesson.situation(step, scene),
            step: applicable.collect(),
        }
    }

    /// Returns how many of the step's hints currently apply. Recovery advice isn't counted.
    pub fn total(&self) -> usize {
        self.step.len()
    }
}

/// Records how many of a step's hints have been revealed. Front ends create a new ladder whenever
/// the current step changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HintLadder {
    /// The index in [`Step::hints`] at which to start looking for the next hint. Earlier hints have
    /// been revealed, or were skipped because they didn't apply.
    next_index: usize,
    /// The ID of the last situation that a hint explained. A situation is a state in which the
    /// step's solution won't work.
    situation: Option<String>,
}

/// A hint that a [`HintLadder`] can reveal.
#[derive(Clone, Copy, Debug)]
pub enum Hint<'a> {
    /// A hint that explains why the step's solution won't work right now, and how to recover.
    Situation(&'a Situation),
    /// A regular hint from the step's list of hints.
    Step {
        /// The hint's index in the full [`Step::hints`] list, including hints that don't apply.
        index: usize,
        /// The hint's text, before placeholder expansion.
        text: &'a Document,
    },
}

impl HintLadder {
    /// Returns the next hint without revealing it, or `None` if there are no more.
    pub fn peek<'a>(&self, hints: &Hints<'a>) -> Option<Hint<'a>> {
        if let Some(situation) = hints.situation
            && !self.has_explained(situation)
        {
            return Some(Hint::Situation(situation));
        }

        let &(index, text) = hints
            .step
            .iter()
            .find(|(index, _)| *index >= self.next_index)?;
        Some(Hint::Step { index, text })
    }

    /// Marks the next hint as revealed and returns it, or returns `None` if there are no more.
    pub fn reveal_next<'a>(&mut self, hints: &Hints<'a>) -> Option<Hint<'a>> {
        let next = self.peek(hints)?;
        match next {
            Hint::Situation(situation) => self.situation = Some(situation.id.clone()),
            Hint::Step { index, .. } => self.next_index = index + 1,
        }
        Some(next)
    }

    /// Returns the step's revealed hints that still apply, in order.
    pub fn revealed<'a>(&self, hints: &Hints<'a>) -> Vec<&'a Document> {
        hints
            .step
            .iter()
            .take_while(|(index, _)| *index < self.next_index)
            .map(|(_, text)| *text)
            .collect()
    }

    /// Returns the situation that the learner must recover from, but only if the hint explaining it
    /// has been revealed.
    pub fn explained_situation<'a>(&self, hints: &Hints<'a>) -> Option<&'a Situation> {
        hints
            .situation
            .filter(|situation| self.has_explained(situation))
    }

    fn has_explained(&self, situation: &Situation) -> bool {
        self.situation.as_ref() == Some(&situation.id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course;

    /// Returns the first step's hints as they'd appear in two different situations.
    fn hints_in_two_situations(lesson: &Lesson) -> [Hints<'_>; 2] {
        let step = || {
            lesson.steps[0]
                .hints
                .iter()
                .map(|hint| &hint.text)
                .enumerate()
                .collect()
        };
        [0, 1].map(|index| Hints {
            situation: Some(&lesson.situations[index]),
            step: step(),
        })
    }

    fn lesson() -> Lesson {
        course::built_in("activate-cloudhsm-cli-linux").unwrap()
    }

    fn describe(hint: Option<Hint>) -> String {
        match hint {
            None => "none".to_owned(),
            Some(Hint::Situation(situation)) => situation.id.clone(),
            Some(Hint::Step { index, text }) => format!("{index}: {text:?}"),
        }
    }

    #[test]
    fn situation_comes_before_the_step_hints() {
        let lesson = lesson();
        let [hints, _] = &hints_in_two_situations(&lesson);
        let mut ladder = HintLadder::default();
        assert!(ladder.explained_situation(hints).is_none());
        assert_eq!(describe(ladder.reveal_next(hints)), lesson.situations[0].id);
        assert!(ladder.explained_situation(hints).is_some());
        assert!(ladder.revealed(hints).is_empty());

        for (index, hint) in lesson.steps[0].hints.iter().enumerate() {
            let expected = format!("{index}: {:?}", hint.text);
            assert_eq!(describe(ladder.peek(hints)), expected);
            assert_eq!(describe(ladder.reveal_next(hints)), expected);
            assert_eq!(ladder.revealed(hints).len(), index + 1);
        }
        assert_eq!(describe(ladder.reveal_next(hints)), "none");
        assert_eq!(ladder.revealed(hints).len(), hints.total());
    }

    #[test]
    fn new_situation_is_explained_after_hints_run_out() {
        let lesson = lesson();
        let [first, second] = &hints_in_two_situations(&lesson);
        let mut ladder = HintLadder::default();
        while ladder.reveal_next(first).is_some() {}

        assert!(ladder.explained_situation(second).is_none());
        assert_eq!(
            describe(ladder.reveal_next(second)),
            lesson.situations[1].id
        );
        assert_eq!(describe(ladder.reveal_next(second)), "none");
        assert!(ladder.explained_situation(&Hints::default()).is_none());
        assert!(ladder.explained_situation(first).is_none());
    }

    #[test]
    fn hints_that_no_longer_apply_are_skipped() {
        let lesson = lesson();
        let [mut hints, _] = hints_in_two_situations(&lesson);
        hints.situation = None;
        assert!(hints.total() > 2);
        let mut ladder = HintLadder::default();
        ladder.reveal_next(&hints);
        hints.step.drain(..2);
        assert!(ladder.revealed(&hints).is_empty());
        assert!(describe(ladder.reveal_next(&hints)).starts_with("2: "));
        assert_eq!(ladder.revealed(&hints).len(), 1);
    }
}
