//! Tests the questions that come between a step and its explanation.

use dojo_classroom::authoring;
use dojo_lab::{FIRST_TERMINAL, Input, course};
use dojo_lesson::{Inline, Question, QuestionKind, plain_sentence};
use dojo_machine::Flavour;
use dojo_view::quiz;

use super::course::guided_lessons;
use crate::support::{
    Terminal, assert_contains, assert_not_contains, effort, learner::Learner, lessons,
};

fn verdict(question: &Question, answer: &str) -> Option<bool> {
    quiz::check(question, answer).map(|feedback| feedback.correct)
}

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
                assert_ne!(verdict(&question, "admin"), Some(true));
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
            assert_ne!(verdict(&question, "maybe"), Some(true));
            let is_count = answer.parse::<u16>().is_ok();
            if !is_count && !DECISIONS.contains(&answer) {
                assert_contains(&terminal.screen, answer);
                assert_not_contains(&instructions, answer);
            }
        }
    }
}

#[test]
fn an_answer_is_wrong_only_if_it_is_another_value_of_the_right_form() {
    // Each row has the right answers, the wrong ones, and those that are asked for again.
    for (id, step, [right, wrong, unclear]) in [
        (
            "first-key",
            "log-in",
            ["0|00| 0. ", "3", "None of them|none of the three|0 or 1|"],
        ),
        (
            "key-on-one-hsm",
            "again",
            ["3", "2", "at least 3 HSMs|three|-3"],
        ),
        (
            "second-admin-and-hsm",
            "both-hsms",
            [
                r#"FULL|"cluster-coverage": "full","#,
                "inconsistent",
                "not full|it is full",
            ],
        ),
        (
            "get-a-certificate",
            "test",
            [
                "default",
                "legacy",
                "default provider|the default provider|the built-in one",
            ],
        ),
        (
            "create-and-initialize",
            "sign",
            ["O = Marvell", "Amazon", "Marvell Inc|the maker"],
        ),
        (
            "hsm-failure",
            "compare",
            [
                "10.0.2.157",
                "10.0.2.15|10.0.21.57",
                "hsm-4xk7rf4tl5e|the second|10.0.2.157:2223",
            ],
        ),
        (
            "lockout",
            "",
            [
                "loginfailurecnt",
                "MofnPubKey",
                "Login Failure Cnt|the LoginFailureCnt column",
            ],
        ),
    ] {
        let lesson = course::built_in(id).unwrap();
        let question = match lesson.step(step) {
            Some(step) => step.question.as_ref().unwrap(),
            None => &lesson.questions[0],
        };
        for (answers, expected) in [(right, Some(true)), (wrong, Some(false)), (unclear, None)] {
            for answer in answers.split('|') {
                assert_eq!(verdict(question, answer), expected, "{id}: {answer}");
            }
        }
    }
}

#[test]
fn a_count_gets_a_number_field_and_a_prediction_gets_choices_or_a_number() {
    for entry in lessons::all() {
        let lesson = course::built_in(entry.id).unwrap();
        let own = lesson.steps.iter().filter_map(|it| it.question.as_ref());
        for question in own.chain(&lesson.questions) {
            let text = plain_sentence(&question.text).to_lowercase();
            let is_text = matches!(question.kind, QuestionKind::ShortAnswer { .. })
                && !quiz::asks_for_number(question);
            let is_open = ["how many", "predict", "fewest"]
                .iter()
                .any(|it| text.contains(it));
            assert!(!(is_text && is_open), "{}: {text}", entry.id);
        }
    }
}

#[test]
fn an_answered_question_is_saved_and_asked_again_if_its_step_is_undone() {
    let mut terminal = Terminal::before("plan-cluster", "role");
    terminal.play_solution("role");
    let has_answered = |it: &Terminal| it.lab.progress().unwrap().has_answered("role");
    assert!(!has_answered(&terminal));
    terminal.apply(Input::Answered("role".into()));
    let mut reloaded = terminal.clone();
    reloaded.save_and_reload();
    assert!(has_answered(&reloaded));
    terminal.apply(Input::Undo);
    assert!(!has_answered(&terminal));
}

#[test]
fn a_steps_choices_have_exactly_one_answer() {
    let load = |answers: &str| {
        let step = format!(
            "\n[[steps]]\nquestion = {{ text = 'Who?', answers = [{answers}], \
             choices = ['Ana', 'Ben'], explanation = 'Look.' }}"
        );
        authoring::load(
            "lesson.toml",
            &authoring::TEMPLATE.replacen("\n[[steps]]", &step, 1),
        )
    };
    for answers in ["'Cy'", "'Ana', 'Ben'"] {
        assert_contains(&load(answers).unwrap_err().message, "exactly one option");
    }
    let custom = load("'Ben'").unwrap().custom_lesson;
    let question = custom.lesson().steps[0].question.as_ref().unwrap();
    let verdicts = ["1", "2", "Ben"].map(|answer| verdict(question, answer));
    assert_eq!(verdicts, [Some(false), Some(true), None]);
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

#[test]
fn a_prompt_takes_a_questions_answers_but_none_of_the_lessons_commands() {
    let mut taken = 0;
    for entry in lessons::all() {
        let lesson = course::built_in(entry.id).unwrap();
        let lines = || lesson.steps.iter().flat_map(|step| &step.solution);
        let in_steps = lesson.steps.iter().filter_map(|it| it.question.as_ref());
        for question in in_steps.chain(&lesson.questions) {
            let commands = lines().map(String::as_str).filter(|it| it.contains(' '));
            for line in commands.chain(["quit", "exit", "ls", "listUsers", "help"]) {
                assert_eq!(
                    quiz::answer_in(question, line),
                    None,
                    "{}: {line}",
                    entry.id
                );
            }
            if let QuestionKind::ShortAnswer { answers, .. } = &question.kind {
                for answer in answers.iter().filter(|it| !it.contains('{')) {
                    assert!(
                        quiz::answer_in(question, answer).is_some(),
                        "{}: {answer}",
                        entry.id
                    );
                    taken += 1;
                }
            }
        }
    }
    assert!(taken > 0 || !lessons::are_all_selected());
}
