//! Validates and compiles a lesson file's questions.

use std::{collections::BTreeSet, ops::RangeInclusive};

use serde::Deserialize;

use super::{raw::Spanned, source::Source};
use crate::{Question, QuestionKind, QuestionOption, plain_sentence};

const OPTION_COUNT: RangeInclusive<usize> = 2..=6;

/// A question that's offered when the lesson is complete. Set either `options`, or both `answers`
/// and `explanation`.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawQuestion {
    /// A short, unique identifier.
    pub id: Spanned<String>,
    /// The question.
    text: Spanned<String>,
    /// Two to six options for multiple choice, which are shuffled.
    #[serde(default)]
    options: Vec<RawOption>,
    /// The accepted short answers, instead of `options`. If none of their placeholders has a value,
    /// the question is left out.
    #[serde(default)]
    answers: Vec<Spanned<String>>,
    /// Required with `answers`. It follows every try, so say where to look without giving the
    /// value.
    explanation: Option<Spanned<String>>,
    /// Your evidence, which isn't displayed.
    pub source: Option<String>,
}

/// A question about a step's output. It's ungraded, and the learner can skip it.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawStepQuestion {
    /// The question.
    text: Spanned<String>,
    /// The accepted answers.
    answers: Spanned<Vec<Spanned<String>>>,
    /// Two to six choices, with exactly one in `answers`.
    #[serde(default)]
    choices: Vec<Spanned<String>>,
    /// Where to find the answer, without giving it away.
    explanation: Spanned<String>,
}

/// One option in a multiple-choice question.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct RawOption {
    /// The option's label.
    text: Spanned<String>,
    /// `true` for exactly one option.
    #[serde(default)]
    correct: bool,
    /// Why the option is right or wrong.
    explanation: Spanned<String>,
}

impl Source<'_> {
    pub(super) fn questions(&self, questions: &[RawQuestion]) -> Vec<Question> {
        self.check_unique(questions.iter().map(|raw| &raw.id), "questions.id");
        questions
            .iter()
            .filter_map(|raw| self.question(raw))
            .collect()
    }

    /// Compiles a step's question, which shares the step's ID.
    pub(super) fn step_question(&self, step_id: &str, raw: &RawStepQuestion) -> Question {
        let answers = raw.answers.get_ref();
        if answers.is_empty() {
            let message = "steps.question.answers: the list must contain at least one answer";
            self.error(raw.answers.span(), message);
        }
        let explanation = self.paragraph(&raw.explanation, "steps.question.explanation");
        let kind = if raw.choices.is_empty() {
            QuestionKind::ShortAnswer {
                answers: answers
                    .iter()
                    .map(|answer| self.required_text(answer, "steps.question.answers"))
                    .collect(),
                explanation,
            }
        } else {
            let option = |choice: &Spanned<String>| QuestionOption {
                text: self.paragraph(choice, "steps.question.choices"),
                correct: answers.iter().any(|it| it.get_ref() == choice.get_ref()),
                explanation: explanation.clone(),
            };
            let options: Vec<_> = raw.choices.iter().map(option).collect();
            for problem in option_problems(&options, "be in `answers`") {
                self.error(
                    raw.answers.span(),
                    &format!("steps.question.choices: {problem}"),
                );
            }
            QuestionKind::MultipleChoice(options)
        };
        Question {
            id: step_id.to_owned(),
            text: self.paragraph(&raw.text, "steps.question.text"),
            kind,
        }
    }

    fn question(&self, raw: &RawQuestion) -> Option<Question> {
        let id = self.required_text(&raw.id, "questions.id");
        let text = self.paragraph(&raw.text, "questions.text");
        let kind = match (&raw.options[..], &raw.answers[..], &raw.explanation) {
            ([_, ..], [], None) => QuestionKind::MultipleChoice(self.options(raw)),
            ([], answers @ [_, ..], Some(explanation)) => QuestionKind::ShortAnswer {
                answers: answers
                    .iter()
                    .map(|answer| self.required_text(answer, "questions.answers"))
                    .collect(),
                explanation: self.paragraph(explanation, "questions.explanation"),
            },
            _ => {
                let message =
                    r#"questions: set either "options", or both "answers" and "explanation""#;
                self.error(raw.id.span(), message);
                return None;
            }
        };
        Some(Question { id, text, kind })
    }

    fn options(&self, raw: &RawQuestion) -> Vec<QuestionOption> {
        let option = |option: &RawOption| QuestionOption {
            text: self.paragraph(&option.text, "questions.options.text"),
            correct: option.correct,
            explanation: self.paragraph(&option.explanation, "questions.options.explanation"),
        };
        let options: Vec<_> = raw.options.iter().map(option).collect();
        for problem in option_problems(&options, "have `correct = true`") {
            self.error(raw.id.span(), &format!("questions.options: {problem}"));
        }
        options
    }
}

/// `be_correct` completes "exactly one option must".
fn option_problems(options: &[QuestionOption], be_correct: &str) -> Vec<String> {
    let mut problems = Vec::new();
    if !OPTION_COUNT.contains(&options.len()) {
        let (min, max) = OPTION_COUNT.into_inner();
        problems.push(format!("a question must have {min} to {max} options"));
    }
    if options.iter().filter(|option| option.correct).count() != 1 {
        problems.push(format!("exactly one option must {be_correct}"));
    }
    let labels: BTreeSet<_> = options.iter().map(|it| plain_sentence(&it.text)).collect();
    if labels.len() < options.len() {
        problems.push("two options have the same text".to_owned());
    }
    problems
}
