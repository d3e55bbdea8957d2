//! The questions that check a learner's understanding after a step or a lesson.
//!
//! Answers never enter the lab, so they can't affect a score.

use serde::{Deserialize, Serialize};

use crate::Inline;

/// A question about a completed step or lesson. It never affects the lesson's progress or score.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    /// A stable identifier, which saved progress uses to refer to the question.
    pub id: String,
    /// What the learner is asked.
    pub text: Vec<Inline>,
    /// How the learner answers, and which answers are correct.
    pub kind: QuestionKind,
}

/// The ways to answer a [`Question`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum QuestionKind {
    /// The learner picks one option.
    MultipleChoice(Vec<QuestionOption>),
    /// The learner enters a count, or a value from their terminal's output.
    ShortAnswer {
        /// The correct answers, which can contain placeholders such as `{cluster}`.
        answers: Vec<String>,
        /// Where to find the answer and why it matters. It's shown after every try.
        explanation: Vec<Inline>,
    },
}

/// One option in a multiple-choice question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuestionOption {
    /// The option's label.
    pub text: Vec<Inline>,
    /// Whether this is the question's answer.
    pub correct: bool,
    /// Why the option is right or wrong. It's shown once the learner has picked it.
    pub explanation: Vec<Inline>,
}
