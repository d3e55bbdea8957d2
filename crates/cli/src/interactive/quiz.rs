//! Asks a completed lesson's questions, through `:quiz` and `:answer`.

use dojo_lab::Lab;
use dojo_lesson::{Question, QuestionKind};
use dojo_view::quiz::{self, Feedback};

use crate::terminal::prose;

pub(super) const NOT_COUNTED: &str = "That isn't in the expected form, so it wasn't counted.";

/// Tracks which question the learner is answering.
#[derive(Debug, Default)]
pub(super) struct Quiz {
    /// The ID of the question that was shown last, until it's answered correctly.
    asked: Option<String>,
    /// Whether the open question has had a wrong answer.
    has_missed: bool,
    /// How many questions in this round were answered correctly on the first try.
    score: usize,
}

impl Quiz {
    pub(super) fn is_open(&self) -> bool {
        self.asked.is_some()
    }

    /// Ends the round, and returns the score.
    pub(super) fn finish(&mut self, lab: &Lab) -> String {
        let Self { score, .. } = std::mem::take(self);
        let total = quiz::questions(lab).len();
        format!("Score: {score} of {total} correct on the first try.")
    }

    /// Moves on to the next question, or to the first if none is open, and returns its text.
    pub(super) fn next(&mut self, lab: &Lab, width: usize) -> Vec<String> {
        let questions = quiz::questions(lab);
        let index = self.position(&questions).map_or(0, |index| index + 1);
        self.asked = questions.get(index).map(|question| question.id.clone());
        self.has_missed = false;
        let Some(question) = questions.get(index) else {
            if index > 0 {
                return vec!["That was the last question.".to_owned(), self.finish(lab)];
            }
            let has_questions = lab.lesson().is_some_and(|it| !it.questions.is_empty());
            let message = if has_questions && !lab.is_complete() {
                "The questions are available once you finish the lesson."
            } else {
                "This exercise has no questions."
            };
            return vec![message.to_owned()];
        };

        let mut lines = vec![format!("Question {} of {}", index + 1, questions.len())];
        lines.extend(question_lines(question, width));
        lines.push(how_to_answer(question));
        lines
    }

    /// Checks an answer to the open question. A correct one is followed by the next question.
    pub(super) fn answer(&mut self, lab: &Lab, answer: &str, width: usize) -> Vec<String> {
        let questions = quiz::questions(lab);
        let Some(question) = self.position(&questions).map(|index| &questions[index]) else {
            return vec!["There's no question to answer. Run :quiz to get one.".to_owned()];
        };
        let Some(feedback) = quiz::check(question, answer) else {
            return vec![NOT_COUNTED.to_owned(), how_to_answer(question)];
        };
        let mut lines = feedback_lines(&feedback, width);
        if feedback.correct {
            self.score += usize::from(!self.has_missed);
            lines.push(String::new());
            lines.extend(self.next(lab, width));
        } else {
            self.has_missed = true;
            lines.push(how_to_answer(question));
        }
        lines
    }

    fn position(&self, questions: &[Question]) -> Option<usize> {
        questions
            .iter()
            .position(|question| Some(&question.id) == self.asked.as_ref())
    }
}

fn how_to_answer(question: &Question) -> String {
    let form = quiz::expected_form(question);
    format!("Run :answer followed by {form}, or :quiz to skip it.")
}

/// Formats a question and any options.
pub(super) fn question_lines(question: &Question, width: usize) -> Vec<String> {
    let mut lines = prose::wrap(&prose::plain(&question.text), "", width);
    if let QuestionKind::MultipleChoice(options) = &question.kind {
        for (number, option) in (1..).zip(options) {
            let text = prose::plain(&option.text);
            lines.extend(prose::wrap(&text, &format!("{number}. "), width));
        }
    }
    lines
}

pub(super) fn feedback_lines(feedback: &Feedback, width: usize) -> Vec<String> {
    let text = format!(
        "{}. {}",
        feedback.verdict(),
        prose::plain(&feedback.explanation)
    );
    prose::wrap(text.trim_end(), "", width)
}
