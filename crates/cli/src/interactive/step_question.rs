//! Asks a completed step's question, and holds its explanation back meanwhile.

use dojo_lesson::Question;
use dojo_view::quiz;

use super::quiz::feedback_lines;
use crate::terminal::prose;

const HOW_TO_ANSWER: &str = "Run :answer followed by your answer, or :skip to move on.";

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
        let mut lines = prose::wrap(&prose::plain(&self.question.text), "", width);
        lines.push(HOW_TO_ANSWER.to_owned());
        lines
    }

    /// Returns whether `answer` is correct, and the response to print.
    pub(super) fn check(&self, answer: &str, width: usize) -> (bool, Vec<String>) {
        let Some(feedback) = quiz::check(&self.question, answer) else {
            return (false, self.lines(width));
        };
        let mut lines = feedback_lines(&feedback, width);
        if feedback.correct {
            lines.extend_from_slice(&self.explanation);
        } else {
            lines.push(HOW_TO_ANSWER.to_owned());
        }
        (feedback.correct, lines)
    }
}
