//! Prepares a lesson's questions for one learner, and checks their answers.

use dojo_lab::{
    FIRST_TERMINAL, Lab,
    course::{Scene, expand_placeholders, expand_sentence},
};
use dojo_lesson::{Inline, Question, QuestionKind, QuestionOption, Step};
use sha2::{Digest, Sha256};

/// The heading for a lesson's questions.
pub const HEADING: &str = "Check your understanding";

/// The response to a learner's answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    /// Whether the answer was right.
    pub correct: bool,
    /// The lesson's explanation for that answer.
    pub explanation: Vec<Inline>,
}

impl Feedback {
    /// Returns the words that introduce the explanation.
    pub const fn verdict(&self) -> &'static str {
        if self.correct { "Correct" } else { "Not quite" }
    }
}

/// Returns the questions to ask, with their placeholders filled in and their options shuffled.
/// There are none until the lesson is complete, or in an exam.
///
/// A question is left out if the lab doesn't have its answer, such as a deleted user's ID.
pub fn questions(lab: &Lab) -> Vec<Question> {
    let scene = Scene::new(lab.world(), lab.session(FIRST_TERMINAL));
    lab.lesson()
        .filter(|_| lab.is_complete() && !lab.is_exam())
        .into_iter()
        .flat_map(|lesson| &lesson.questions)
        .filter_map(|question| prepare(question.clone(), &scene, lab.start().seed))
        .collect()
}

/// Returns the question to ask once `step` is complete, before showing its explanation. There's
/// none in an exam, or if the lab doesn't have the answer.
pub fn step_question(lab: &Lab, step: &Step) -> Option<Question> {
    let question = step.question.as_ref().filter(|_| !lab.is_exam())?;
    let scene = Scene::new(lab.world(), lab.session(FIRST_TERMINAL));
    prepare(question.clone(), &scene, lab.start().seed)
}

fn prepare(mut question: Question, scene: &Scene, seed: u64) -> Option<Question> {
    let expand = |sentence: &mut Vec<Inline>| *sentence = expand_sentence(sentence, scene);
    expand(&mut question.text);
    match &mut question.kind {
        QuestionKind::MultipleChoice(options) => {
            shuffle(options, &format!("{seed} {}", question.id));
            for option in options {
                expand(&mut option.text);
                expand(&mut option.explanation);
            }
        }
        QuestionKind::ShortAnswer {
            answers,
            explanation,
        } => {
            expand(explanation);
            *answers = answers
                .iter()
                .filter_map(|answer| resolve(answer, scene))
                .collect();
            if answers.is_empty() {
                return None;
            }
        }
    }
    Some(question)
}

/// Fills in an answer's placeholders, or returns `None` if one has no value. Such a placeholder
/// either keeps its braces or becomes a fallback such as `<id>`.
fn resolve(answer: &str, scene: &Scene) -> Option<String> {
    let expanded = expand_placeholders(answer, scene);
    let is_unresolved = answer.contains('{') && expanded.contains(['{', '<']);
    (!is_unresolved).then(|| expanded.into_owned())
}

/// Runs a Fisher-Yates shuffle that always gives the same order for the same `seed`.
fn shuffle(options: &mut [QuestionOption], seed: &str) {
    for (index, random) in (1..options.len()).zip(Sha256::digest(seed)) {
        options.swap(index, usize::from(random) % (index + 1));
    }
}

/// Checks an answer to a prepared question, ignoring case and surrounding quotation marks. A short
/// answer can also have a reason after yes or no, words around a count, or a field's name before
/// its value.
/// For multiple choice, `answer` is the option's number, starting at 1.
///
/// Returns `None` if the answer is blank or isn't one of the options.
pub fn check(question: &Question, answer: &str) -> Option<Feedback> {
    let answer = normalize(answer);
    match &question.kind {
        QuestionKind::MultipleChoice(options) => {
            let option = options.get(answer.parse::<usize>().ok()?.checked_sub(1)?)?;
            Some(Feedback {
                correct: option.correct,
                explanation: option.explanation.clone(),
            })
        }
        QuestionKind::ShortAnswer { .. } if answer.is_empty() => None,
        QuestionKind::ShortAnswer {
            answers,
            explanation,
        } => Some(Feedback {
            correct: readings(&answer)
                .any(|reading| answers.iter().any(|correct| normalize(correct) == reading)),
            explanation: explanation.clone(),
        }),
    }
}

/// Iterates over the ways to read a normalized answer, such as `no` for `no, it expired`.
fn readings(answer: &str) -> impl Iterator<Item = String> {
    let before_reason = answer
        .split_once(", ")
        .filter(|(verdict, _)| ["yes", "no"].contains(verdict))
        .map(|(verdict, _)| verdict);
    let after_name = answer.split_once(": ").map(|(_, value)| value);
    [Some(answer), before_reason, after_name]
        .into_iter()
        .flatten()
        .map(normalize)
        .chain(count(answer).map(|count| count.to_string()))
}

/// Reads the count in an answer such as `just one admin` or `1 of the 3`. Returns `None` if the
/// answer hedges, as in `2 or 3`.
fn count(answer: &str) -> Option<usize> {
    const NUMBERS: [&str; 10] = [
        "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine",
    ];
    let number =
        |word: &str| (word.parse().ok()).or_else(|| NUMBERS.iter().position(|it| *it == word));
    let words: Vec<_> = answer
        .split([' ', ',', '(', ')'])
        .filter(|word| !["", "just", "only", "the"].contains(word))
        .collect();
    let (count, rest) = match words.as_slice() {
        [count, "of", total, rest @ ..] if number(total).is_some() => (count, rest),
        [count, rest @ ..] => (count, rest),
        [] => return None,
    };
    let is_plain = |word: &&str| {
        word.chars().all(char::is_alphabetic) && *word != "or" && number(word).is_none()
    };
    number(count).filter(|_| rest.iter().all(is_plain))
}

/// Removes the punctuation and spacing that come with a value copied from JSON or a table.
fn normalize(answer: &str) -> String {
    let value = answer
        .trim()
        .trim_end_matches([',', '.'])
        .trim_matches(['"', '\'', '`']);
    let words: Vec<_> = value.split_whitespace().collect();
    words.join(" ").to_lowercase()
}
