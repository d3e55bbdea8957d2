//! Tests the questions that come between a step and its explanation.

use hsm_dojo::{
    authoring, course,
    view::quiz::{self, QuestionKind},
};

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
