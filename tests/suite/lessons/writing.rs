//! Checks the length and order of the courses' text. `docs/built-in-lessons.md` has the rules.

use dojo_lab::course::{self, Course};
use dojo_lesson::{Block, Document, Inline, Lesson};
use dojo_machine::Flavour;

use super::{common::Failures, course::guided_lessons};

const OVERVIEW_SENTENCES_MAX: usize = 3;

/// A step should have about 60 words, including its warning.
const STEP_WORDS_MAX: usize = 70;

const QUESTIONS_MIN: usize = 2;

fn prose(Document(blocks): &Document) -> String {
    let sentences = blocks.iter().flat_map(|block| match block {
        Block::Paragraph(sentence) => std::slice::from_ref(sentence),
        Block::List(items) | Block::NumberedList { items, .. } => items,
        Block::Table { .. } | Block::Code(_) => &[],
    });
    let sentences: Vec<_> = sentences
        .map(|it| dojo_lesson::plain_sentence(it))
        .collect();
    sentences.join(" ")
}

fn build_lessons() -> impl Iterator<Item = Lesson> {
    [Flavour::Linux, Flavour::Windows]
        .into_iter()
        .flat_map(guided_lessons)
        .map(|entry| course::built_in(entry.id).unwrap())
}

#[test]
fn an_overview_is_one_paragraph_of_up_to_three_sentences() {
    let mut failures = Failures::default();
    for entry in course::catalog()
        .iter()
        .filter(|it| Course::of(it).is_some())
    {
        let overview = course::built_in(entry.id).unwrap().text;
        let sentences = prose(&overview).split(". ").count();
        if overview.0.len() > 1 || sentences > OVERVIEW_SENTENCES_MAX {
            failures.0.push(format!("{}: {sentences}", entry.id));
        }
    }
    failures.assert_none();
}

#[test]
fn a_build_step_is_short_and_ends_with_its_command() {
    let mut failures = Failures::default();
    for lesson in build_lessons() {
        for step in &lesson.steps {
            let name = format!("{}/{}", lesson.id, step.id);
            let warning = step.irreversible.clone().unwrap_or_default();
            let text = format!("{} {warning}", prose(&step.text));
            let words = text.split_whitespace().count();
            if words > STEP_WORDS_MAX {
                failures.0.push(format!("{name}: {words} words"));
            }
            let is_code = |block: &Block| matches!(block, Block::Code(_));
            if step.text.0.iter().any(is_code) && !step.text.0.last().is_some_and(is_code) {
                failures.0.push(format!("{name}: text follows the command"));
            }
        }
    }
    failures.assert_none();
}

/// An explanation can be collapsed, so it's no place for a warning.
#[test]
fn a_build_explanation_has_no_bold_text() {
    for lesson in build_lessons() {
        for step in &lesson.steps {
            let mut blocks = step.explanation.iter().flat_map(|text| &text.0);
            let has_bold = blocks.any(|block| match block {
                Block::Paragraph(parts) => parts.iter().any(|it| matches!(it, Inline::Strong(_))),
                _ => false,
            });
            assert!(!has_bold, "{}/{}", lesson.id, step.id);
        }
    }
}

#[test]
fn every_build_lesson_asks_at_least_two_questions_along_the_way() {
    for lesson in build_lessons() {
        let questions = lesson.steps.iter().filter(|it| it.question.is_some());
        assert!(questions.count() >= QUESTIONS_MIN, "{}", lesson.id);
    }
}
