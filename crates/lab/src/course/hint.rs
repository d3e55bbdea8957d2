//! The hint ladder of a step: which hints are shown, and what the next one is.
//!
//! If the learner is not where the step begins, the first hint explains the situation. The hints of the step follow,
//! from a nudge to the command itself. [`Guide`](super::Guide) types the solution after that.

use super::{Document, Lesson, Scene, Situation, Step};

/// The hints that hold now, for the current step and one terminal.
#[derive(Clone, Debug, Default)]
pub struct Hints<'a> {
    /// Where the learner is; `None` where the step begins.
    situation: Option<&'a Situation>,
    /// The hints of the step with their indexes in it.
    step: Vec<(usize, &'a Document)>,
}

impl<'a> Hints<'a> {
    /// Returns the hints for a step.
    pub fn new(lesson: &'a Lesson, step: &'a Step, scene: &Scene) -> Self {
        let hints = step.hints.iter().enumerate();
        let holding = hints.filter(|(_, hint)| hint.when.is_reached(scene, &|_| false));
        Self {
            situation: lesson.situation(step, scene),
            step: holding.map(|(index, hint)| (index, &hint.text)).collect(),
        }
    }

    /// Returns the number of hints of the step, without that for the situation.
    pub fn total(&self) -> usize {
        self.step.len()
    }
}

/// Hints shown for the current step. A front end starts a new ladder when the current step changes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HintLadder {
    /// Number of hints of the step that are shown or passed over, of all that it has.
    climbed: usize,
    /// Id of the situation that was explained last.
    situation: Option<String>,
}

/// One hint of a ladder.
#[derive(Clone, Copy, Debug)]
pub enum Hint<'a> {
    /// Where the learner is now.
    Situation(&'a Situation),
    /// A hint of the step.
    Step {
        /// Its index among all hints of the step.
        index: usize,
        /// Its text.
        text: &'a Document,
    },
}

impl HintLadder {
    /// Returns the hint to show next, or `None` if all are shown.
    pub fn next<'a>(&self, hints: &Hints<'a>) -> Option<Hint<'a>> {
        if let Some(situation) = hints
            .situation
            .filter(|situation| !self.has_explained(situation))
        {
            return Some(Hint::Situation(situation));
        }
        let &(index, text) = hints
            .step
            .iter()
            .find(|(index, _)| *index >= self.climbed)?;
        Some(Hint::Step { index, text })
    }

    /// Shows the next hint and returns it, or `None` if all are shown.
    pub fn climb<'a>(&mut self, hints: &Hints<'a>) -> Option<Hint<'a>> {
        let next = self.next(hints)?;
        match next {
            Hint::Situation(situation) => self.situation = Some(situation.id.clone()),
            Hint::Step { index, .. } => self.climbed = index + 1,
        }
        Some(next)
    }

    /// Returns the hints of the step that are shown, in their order.
    pub fn shown<'a>(&self, hints: &Hints<'a>) -> Vec<&'a Document> {
        let shown = hints
            .step
            .iter()
            .take_while(|(index, _)| *index < self.climbed);
        shown.map(|(_, text)| *text).collect()
    }

    /// Returns the present situation if it was explained.
    pub fn explained<'a>(&self, hints: &Hints<'a>) -> Option<&'a Situation> {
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

    /// The hints of a step in two situations.
    fn example(lesson: &Lesson) -> [Hints<'_>; 2] {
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
        course::lessons()
            .into_iter()
            .find(|lesson| lesson.situations.len() > 1)
            .unwrap()
    }

    fn word(hint: Option<Hint>) -> String {
        match hint {
            None => "none".to_owned(),
            Some(Hint::Situation(situation)) => situation.id.clone(),
            Some(Hint::Step { index, text }) => format!("{index}: {text:?}"),
        }
    }

    #[test]
    fn the_situation_comes_first_and_then_each_hint_of_the_step() {
        let lesson = lesson();
        let [hints, _] = &example(&lesson);
        let mut ladder = HintLadder::default();
        assert!(ladder.explained(hints).is_none());
        assert_eq!(word(ladder.climb(hints)), lesson.situations[0].id);
        assert!(ladder.explained(hints).is_some() && ladder.shown(hints).is_empty());
        for (index, hint) in lesson.steps[0].hints.iter().enumerate() {
            let expected = format!("{index}: {:?}", hint.text);
            assert_eq!(word(ladder.next(hints)), expected);
            assert_eq!(word(ladder.climb(hints)), expected);
            assert_eq!(ladder.shown(hints).len(), index + 1);
        }
        assert_eq!(word(ladder.climb(hints)), "none");
        assert_eq!(ladder.shown(hints).len(), hints.total());
    }

    #[test]
    fn another_situation_is_explained_even_when_all_hints_are_shown() {
        let lesson = lesson();
        let [one, other] = &example(&lesson);
        let mut ladder = HintLadder::default();
        while ladder.climb(one).is_some() {}
        assert!(ladder.explained(other).is_none());
        assert_eq!(word(ladder.climb(other)), lesson.situations[1].id);
        assert_eq!(word(ladder.climb(other)), "none");
        assert!(ladder.explained(&Hints::default()).is_none() && ladder.explained(one).is_none());
    }

    #[test]
    fn a_hint_that_does_not_hold_any_more_is_neither_shown_nor_next() {
        let lesson = lesson();
        let [mut hints, _] = example(&lesson);
        hints.situation = None;
        assert!(hints.total() > 2);
        let mut ladder = HintLadder::default();
        ladder.climb(&hints);
        hints.step.drain(..2);
        assert!(ladder.shown(&hints).is_empty());
        assert!(word(ladder.climb(&hints)).starts_with("2: "));
        assert_eq!(ladder.shown(&hints).len(), 1);
    }
}
