//! Asks a completed step's question, and holds its explanation back meanwhile.

use dojo_lesson::Question;
use dojo_view::quiz;

use super::quiz::{NOT_COUNTED, feedback_lines, question_lines};
use crate::terminal::prose;

/// A question that the learner hasn't answered or skipped yet.
#[derive(Debug)]
pub(super) struct StepQuestion {
    pub step_id: String,
    pub question: Question,
    /// The step's explanation, ready to print.
    pub explanation: Vec<String>,
}

impl StepQuestion {
    pub(super) fn lines(&self, width: usize) -> Vec<String> {
        [
            question_lines(&self.question, width),
            self.how_to_answer(width),
        ]
        .concat()
    }

    fn how_to_answer(&self, width: usize) -> Vec<String> {
        let form = quiz::expected_form(&self.question);
        let text = format!("Run :answer followed by {form}, or :skip to move on.");
        prose::wrap(&text, "", width)
    }

    /// Returns whether `answer` is correct, and the response to print.
    pub(super) fn check(&self, answer: &str, width: usize) -> (bool, Vec<String>) {
        let Some(mut feedback) = quiz::check(&self.question, answer) else {
            return (
                false,
                [vec![NOT_COUNTED.to_owned()], self.how_to_answer(width)].concat(),
            );
        };
        // The question's own explanation is only a clue, which the step's replaces.
        if feedback.correct && !self.explanation.is_empty() {
            feedback.explanation.clear();
        }
        let mut lines = feedback_lines(&feedback, width);
        if feedback.correct {
            lines.extend_from_slice(&self.explanation);
        } else {
            lines.extend(self.how_to_answer(width));
        }
        (feedback.correct, lines)
    }
}
