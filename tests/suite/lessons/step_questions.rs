//! Tests the questions that come between a step and its explanation.

use dojo_classroom::authoring;
use dojo_lab::{FIRST_TERMINAL, course};
use dojo_lesson::{Inline, QuestionKind};
use dojo_machine::Flavour;
use dojo_view::quiz;

use super::course::guided_lessons;
use crate::support::{Terminal, assert_contains, assert_not_contains, effort, learner::Learner};

#[test]
fn answers_are_in_the_output_but_not_in_the_guidance() {
    let course = course::COURSES
        .iter()
        .find(|it| it.id == "run-a-cluster")
        .unwrap();
    for entry in effort::quick_sample(course.lessons(), 2) {
        let lesson = course::built_in(entry.linux.id).unwrap();
        let last = lesson
            .steps
            .iter()
            .rposition(|step| step.question.is_some())
            .unwrap();
        let titles: Vec<_> = lesson.steps.iter().map(|step| &step.title).collect();
        let mut guidance = format!(
            "{:?}",
            (&lesson.summary, &lesson.text, &lesson.credentials, titles)
        );
        let mut terminal = Terminal::lesson(&lesson.id);
        for step in &lesson.steps[..=last] {
            terminal.screen.clear();
            terminal.play(&step.solution);
            guidance = format!("{guidance}{:?}", step.text);
            if step.question.is_some() {
                let question = quiz::step_question(&terminal.lab, step).unwrap();
                let QuestionKind::ShortAnswer {
                    answers,
                    explanation,
                } = &question.kind
                else {
                    panic!("{} isn't a short answer", step.id);
                };
                let answer = &answers[0];
                assert!(quiz::check(&question, answer).unwrap().correct);
                assert!(!quiz::check(&question, "admin").unwrap().correct);
                // This output went to a file or to the second terminal.
                match step.id.as_str() {
                    "record" => terminal.play(&["cat hsms.txt"]),
                    "rejected" => terminal.play(&["quit", "^rejected"]),
                    _ => {}
                }
                // A count would match any digit.
                if answer.parse::<u32>().is_err() {
                    assert_contains(&terminal.screen.to_lowercase(), answer);
                    assert_not_contains(&format!("{guidance}{explanation:?}"), answer);
                }
            }
            guidance = format!("{guidance}{:?}", step.explanation);
        }
    }
}

/// Some of these questions ask for a decision, so their answers aren't in the output.
#[test]
fn a_build_question_has_an_answer_that_its_step_does_not_give_away() {
    const DECISIONS: [&str; 1] = ["customerCA.crt"];
    let lessons = [Flavour::Linux, Flavour::Windows]
        .map(guided_lessons)
        .concat();
    for entry in effort::quick_sample(lessons, 2) {
        let mut terminal = Terminal::lesson(entry.id);
        for step in &course::built_in(entry.id).unwrap().steps {
            terminal.screen.clear();
            let instructions = format!("{:?}", terminal.lab.step_text(step, FIRST_TERMINAL));
            terminal.play(&step.solution);
            if step.question.is_none() {
                continue;
            }
            let question = quiz::step_question(&terminal.lab, step).unwrap();
            let QuestionKind::ShortAnswer { answers, .. } = &question.kind else {
                panic!("{} isn't a short answer", step.id);
            };
            let answer = answers[0].as_str();
            assert!(!["yes", "no", "OK"].contains(&answer), "{}", step.id);
            for pair in question.text.windows(2) {
                if let [Inline::Text(lead), Inline::Code(command)] = pair
                    && lead.ends_with("Run ")
                {
                    terminal.play(&[command]);
                }
            }
            assert!(!quiz::check(&question, "maybe").unwrap().correct);
            let is_count = answer.parse::<u16>().is_ok();
            if !is_count && !DECISIONS.contains(&answer) {
                assert_contains(&terminal.screen, answer);
                assert_not_contains(&instructions, answer);
            }
        }
    }
}

#[test]
fn an_answer_can_be_worded_naturally_but_cannot_hedge() {
    for (id, step, right, wrong) in [
        ("verify-identity", "compare", "9 lines", "9 or 10"),
        ("review-cluster", "admins", "2 admins", "2 or 3"),
        ("review-cluster", "admins", "two admins", "2 or three"),
        ("who-may-use-a-key", "log-in", "1 of the 4", "4 of 1"),
        (
            "who-may-use-a-key",
            "log-in",
            "just one, the public key",
            "1 to 2",
        ),
        ("who-may-use-a-key", "share", "1 (sign)", "not one"),
        (
            "second-admin-and-hsm",
            "both-hsms",
            r#""cluster-coverage": "full","#,
            "not full",
        ),
    ] {
        let lesson = course::built_in(id).unwrap();
        let question = lesson.step(step).unwrap().question.as_ref().unwrap();
        assert!(quiz::check(question, right).unwrap().correct, "{right}");
        assert!(!quiz::check(question, wrong).unwrap().correct, "{wrong}");
    }
}

#[test]
fn exams_have_no_step_questions() {
    for exam in [None, Some(30)] {
        let lab = &Learner::start("read-logs", 1, exam).lab;
        let step = lab.lesson().unwrap().step("session").unwrap();
        assert_eq!(quiz::step_question(lab, step).is_some(), exam.is_none());
    }
}

#[test]
fn authors_are_told_about_a_question_with_no_answer() {
    let load = |answers: &str| {
        let step = format!(
            "\n[[steps]]\nquestion = {{ text = 'Who?', answers = [{answers}], explanation = 'Look.' }}"
        );
        authoring::load(
            "lesson.toml",
            &authoring::TEMPLATE.replacen("\n[[steps]]", &step, 1),
        )
    };
    assert_contains(&load("").unwrap_err().message, "at least one answer");
    for (user, failures) in [("admin", 0), ("nobody", 1)] {
        let file = load(&format!("'{{id {user} 10.0.2.9}}'")).unwrap();
        let report = authoring::LessonTests::new(&file, None, None).run_all();
        assert_eq!(report.failures.len(), failures);
    }
}
