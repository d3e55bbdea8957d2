//! Tests the built-in lessons' questions, and how questions are loaded, shuffled, and checked.

use std::collections::{BTreeMap, BTreeSet};

use dojo_classroom::authoring;
use dojo_lab::{
    Lab, Start,
    course::{self, COURSES, Course},
};
use dojo_lesson::{Question, QuestionKind, plain_sentence};
use dojo_view::quiz;

use crate::support::{
    self, Terminal, assert_contains,
    native::{NativeEnv, run},
};

const QUESTIONS: &str = r#"
[[questions]]
id = "choice"
text = "Which?"
options = [
    { text = "Right", correct = true, explanation = "It is." },
    { text = "Wrong", explanation = "It isn't." },
    { text = "Worse", explanation = "It really isn't." },
]

[[questions]]
id = "short"
text = "Where?"
answers = ["HSM {address}"]
explanation = "Look at the output."

[[questions]]
id = "unanswerable"
text = "Who?"
answers = ["{id nobody 10.0.2.9}"]
explanation = "There's no such user."
"#;

fn course_lesson_ids() -> impl Iterator<Item = &'static str> {
    COURSES
        .iter()
        .flat_map(Course::lessons)
        .map(|lesson| lesson.linux.id)
}

fn collapse(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn every_course_lesson_has_questions_that_quote_the_reference() {
    let mut pages = BTreeMap::new();
    for id in course_lesson_ids() {
        let sources = support::load_authored(id).unwrap().question_sources;
        assert!((2..=3).contains(&sources.len()), "{id}");
        for source in sources {
            let source = source.unwrap_or_else(|| panic!("{id} has a question without a source"));
            let (file, quote) = source.split_once(": ").unwrap();
            let page = pages.entry(file.to_owned()).or_insert_with(|| {
                collapse(
                    &std::fs::read_to_string(support::root().join("docs/reference").join(file))
                        .unwrap(),
                )
            });
            assert!(quote.len() >= 20, "{id}: {source}");
            assert!(page.contains(&collapse(quote)), "{id}: {source}");
        }
    }
}

#[test]
fn picking_the_longest_or_shortest_option_does_little_better_than_chance() {
    let mut total = 0;
    let mut longest = 0;
    let mut shortest = 0;
    for id in course_lesson_ids() {
        for question in course::built_in(id).unwrap().questions {
            let QuestionKind::MultipleChoice(options) = question.kind else {
                continue;
            };
            let lengths: Vec<_> = options
                .iter()
                .map(|option| plain_sentence(&option.text).len())
                .collect();
            let correct = lengths[options.iter().position(|option| option.correct).unwrap()];
            let min = *lengths.iter().min().unwrap();
            let max = *lengths.iter().max().unwrap();
            assert!(max * 10 <= min * 16, "{id}: {} {lengths:?}", question.id);
            total += 1;
            longest += usize::from(correct == max);
            shortest += usize::from(correct == min);
        }
    }
    for count in [longest, shortest] {
        assert!(
            (15..=38).contains(&(count * 100 / total)),
            "{longest} and {shortest} of {total}"
        );
    }
}

/// Completes a custom lesson that has [`QUESTIONS`], and returns what the learner is asked.
fn asked(seed: u64, exam: Option<u32>) -> Vec<Question> {
    let text = authoring::TEMPLATE.to_owned() + QUESTIONS;
    let custom = authoring::load("lesson.toml", &text).unwrap().custom_lesson;
    let start = Start {
        exam,
        ..custom.start(seed)
    };
    let mut terminal = Terminal::from_lab(Lab::from_custom_lesson(start, custom.clone()));
    assert_eq!(quiz::questions(&terminal.lab), []);
    for step in &custom.lesson().steps {
        terminal.attempt(&step.solution);
    }
    assert!(terminal.lab.is_complete());
    terminal.save_and_reload();
    quiz::questions(&terminal.lab)
}

fn is_correct(question: &Question, answer: &str) -> Option<bool> {
    quiz::check(question, answer).map(|feedback| feedback.correct)
}

#[test]
fn the_answer_can_be_in_any_position() {
    let mut positions = BTreeSet::new();
    for seed in 0..12 {
        let question = asked(seed, None).remove(0);
        let mut correct = vec!["1", "2", "3"];
        correct.retain(|number| is_correct(&question, number).unwrap());
        assert_eq!(correct.len(), 1);
        let explanation = quiz::check(&question, correct[0]).unwrap().explanation;
        assert_eq!(plain_sentence(&explanation), "It is.");
        positions.extend(correct);
    }
    assert_eq!(positions.len(), 3);
}

#[test]
fn answers_are_checked_against_the_learners_lab() {
    let [choice, short] = &asked(1, None)[..] else {
        panic!("the unanswerable question should be left out");
    };
    for answer in ["", "0", "4", "-1", "Right", "99999999999999999999999"] {
        assert_eq!(is_correct(choice, answer), None, "{answer}");
    }
    for (answer, expected) in [
        ("HSM 10.0.2.9", Some(true)),
        (" \"hsm  10.0.2.9\", ", Some(true)),
        ("HSM 10.0.2.99", Some(false)),
        ("HSM {address}", Some(false)),
        ("10.0.2.9", None),
        (" ", None),
    ] {
        assert_eq!(is_correct(short, answer), expected, "{answer}");
    }
}

#[test]
fn exams_have_no_questions() {
    assert_eq!(asked(1, Some(30)), []);
}

#[test]
fn mistakes_in_a_question_name_the_cause() {
    for (from, to, expected) in [
        ("correct = true,", "", "exactly one option"),
        (
            "\"Wrong\",",
            "\"Wrong\", correct = true,",
            "exactly one option",
        ),
        ("Worse", "Wrong", "the same text"),
        ("explanation = \"Look at the output.\"", "", "set either"),
        ("id = \"short\"", "id = \"choice\"", "more than once"),
        ("Which?", "", "questions.text"),
    ] {
        let text = authoring::TEMPLATE.to_owned() + &QUESTIONS.replace(from, to);
        assert_contains(
            &authoring::load("lesson.toml", &text).unwrap_err().message,
            expected,
        );
    }

    let file =
        authoring::load("lesson.toml", &(authoring::TEMPLATE.to_owned() + QUESTIONS)).unwrap();
    let failures = authoring::LessonTests::new(&file, None, None)
        .run_all()
        .failures;
    assert_eq!(failures.len(), 1);
    assert_contains(&failures[0].message, "\"unanswerable\" has a placeholder");
}

#[test]
fn the_command_asks_the_questions_after_the_lesson() {
    let lines = [
        authoring::script::START_CMU[0],
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Own-Passw0rd",
        "y",
        "quit",
    ];
    let mut terminal = Terminal::before("activate-linux", "start-cmu");
    terminal.play(&lines);
    let first = quiz::questions(&terminal.lab).remove(0);
    let [wrong, right] = [false, true].map(|wanted| {
        (1..=4)
            .find(|number| is_correct(&first, &number.to_string()) == Some(wanted))
            .unwrap()
    });

    let native = NativeEnv::new();
    let input = format!(
        ":quiz\n{}\n:answer 1\n:quiz\n:answer {wrong}\n:answer {right}\n:quiz\n:quiz\n\
         :quiz\n:answer {right}\n:quiz\n:quiz\n",
        lines.join("\n")
    );
    let output = run(
        native.dojo(&["--lesson", "activate-linux", "--connect", "--seed", "1"]),
        input,
    )
    .stderr;
    let mut rest = output.as_str();
    for expected in [
        "once you finish",
        "no question to answer",
        "Question 1 of",
        "Not quite.",
        "Correct.",
        "Question 2 of",
        "Score: 0 of 3",
        "Score: 1 of 3",
    ] {
        (_, rest) = rest
            .split_once(expected)
            .unwrap_or_else(|| panic!("{expected}: {output}"));
    }
}
