//! Prepares a lesson's questions for one learner, and checks their answers.

mod short_answer;

use dojo_lab::{
    FIRST_TERMINAL, Lab,
    course::{Scene, expand_placeholders, expand_sentence},
};
use dojo_lesson::{Inline, Question, QuestionKind, QuestionOption, Step};
use sha2::{Digest, Sha256};

use self::short_answer::Form;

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

/// Checks an answer to a prepared question. For multiple choice, `answer` is the option's number,
/// starting at 1.
///
/// Returns `None` if the answer isn't in the [form](expected_form) that the question asks for. Such
/// an answer might be right, so it has to be asked for again.
pub fn check(question: &Question, answer: &str) -> Option<Feedback> {
    match &question.kind {
        QuestionKind::MultipleChoice(options) => {
            let number: usize = answer.trim().trim_end_matches('.').parse().ok()?;
            let option = options.get(number.checked_sub(1)?)?;
            Some(Feedback {
                correct: option.correct,
                explanation: option.explanation.clone(),
            })
        }
        QuestionKind::ShortAnswer {
            answers,
            explanation,
        } => Some(Feedback {
            correct: short_answer::judge(answers, answer)?,
            explanation: explanation.clone(),
        }),
    }
}

/// Returns what to [`check`] if a `line` at a command prompt is evidently an answer to `question`:
/// the text of an option, the right answer, or a number, IP address, or ID where one is asked for.
pub fn answer_in(question: &Question, line: &str) -> Option<String> {
    let line = line.trim();
    match &question.kind {
        QuestionKind::MultipleChoice(options) => {
            let mut texts = options
                .iter()
                .map(|it| dojo_lesson::plain_sentence(&it.text));
            let index = texts.position(|text| text.eq_ignore_ascii_case(line))?;
            Some((index + 1).to_string())
        }
        QuestionKind::ShortAnswer { .. } => {
            let is_right = check(question, line)?.correct && !line.contains(' ');
            (is_right || Form::of(line) != Form::Text).then(|| line.to_owned())
        }
    }
}

/// Describes what to enter, such as `a number`.
pub fn expected_form(question: &Question) -> String {
    match &question.kind {
        QuestionKind::MultipleChoice(options) => format!("a number from 1 to {}", options.len()),
        QuestionKind::ShortAnswer { answers, .. } => {
            let form = answers.first().map_or(Form::Text, |it| Form::of(it));
            form.description().to_owned()
        }
    }
}

/// Returns `true` if the question gets a number field.
pub fn asks_for_number(question: &Question) -> bool {
    matches!(&question.kind, QuestionKind::ShortAnswer { answers, .. }
        if answers.iter().all(|it| Form::of(it) == Form::Number))
}
