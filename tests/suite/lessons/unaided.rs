//! Tests the lessons' unaided versions, and what it takes to earn each achievement.

use dojo_base::saved;
use dojo_classroom::{
    authoring::{self, LessonTests},
    results,
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    FIRST_TERMINAL, Input,
    course::{self, Achievement, Course, Guide},
};
use dojo_lesson::Block;

use super::common::Failures;
use crate::support::{
    self, Terminal, assert_contains,
    learner::{Learner, verdict},
    lessons::{self, is_activation},
};

const ACTIVATION: &str = "activate-linux-unaided";
const ACTIVATE: [&str; 5] = [
    "^connect",
    "^start",
    "loginHSM PRECO admin password",
    "changePswd PRECO admin Own-Passw0rd",
    "y",
];
const LOG_IN: &str = "loginHSM CO admin Own-Passw0rd";

#[test]
fn every_lesson_that_changes_the_cluster_has_an_unaided_version() {
    for entry in course::catalog() {
        let in_course = Course::of(entry).is_some_and(|course| {
            ["build-a-cluster", "run-a-cluster", "manage-users"].contains(&course.id)
        });
        let is_read_only = ["plan-cluster", "verify-identity"].contains(&entry.id);
        if is_activation(entry.id) || (in_course && !is_read_only) {
            assert!(entry.unaided.is_some(), "{}", entry.id);
        }
    }
}

#[test]
fn two_solutions_pass_and_harmful_shortcuts_fail() {
    let mut failures = Failures::default();
    for entry in lessons::selected_unaided() {
        let text = support::course_file(entry.guided_id()).unwrap();
        let checked = authoring::check(entry.id, &text);
        let version = checked
            .all_versions()
            .find(|it| it.authored.lesson.id == entry.id)
            .unwrap();
        let authored = &version.authored;
        assert_ne!(
            authored.lesson.steps[0].solution, authored.step_tests[0].alternatives[0],
            "{}",
            entry.id
        );
        assert!(!authored.routes.is_empty(), "{} has no shortcut", entry.id);
        assert!(
            !authored.step_assumptions.is_empty(),
            "{} has no safeguard",
            entry.id
        );

        let certificates = Some(Certificates::built_in().into());
        for failure in LessonTests::new(version, certificates, Some(support::run_job))
            .run_all()
            .failures
        {
            failures.add_test(entry.guided_id(), &failure);
        }
    }
    failures.assert_none();
}

#[test]
fn tickets_have_nothing_to_insert_or_demonstrate() {
    let is_url = |code: &str| code.starts_with("https://") && !code.contains(' ');
    for entry in lessons::selected_unaided() {
        let mut terminal = Terminal::lesson(entry.id);
        let step = terminal.lab.current_step().unwrap().clone();
        assert!(
            !step
                .text
                .0
                .iter()
                .any(|block| matches!(block, Block::Code(code) if !is_url(code))),
            "{}",
            entry.id
        );
        let visible = format!("{:?}{:?}", step.text, step.conditions().collect::<Vec<_>>());
        for code in visible
            .split("Code(\"")
            .skip(1)
            .filter_map(|rest| rest.split('"').next())
        {
            let is_command = ["--", "aws ", "openssl ", "user ", "loginHSM", "changePswd"]
                .iter()
                .any(|word| code.contains(word));
            // CloudHSM CLI's help doesn't list this option, so a ticket that needs it has to.
            assert!(
                !is_command || code == "--config",
                "{} gives away {code}",
                entry.id
            );
        }

        assert!(!terminal.lab.offers_review());
        assert_eq!(
            terminal
                .lab
                .next_demonstration_line(FIRST_TERMINAL, &mut Guide::new(&step)),
            None
        );
        for line in &step.solution {
            terminal.apply(Input::Show(terminal.expand(line)));
        }
        terminal.play(&["^connect", "", "^done"]);
        assert_eq!(terminal.lab.achievement(), None, "{}", entry.id);
    }
}

#[test]
fn inserting_every_command_earns_only_completed() {
    let mut terminal = Terminal::lesson("activate-linux");
    for step in course::built_in("activate-linux").unwrap().steps {
        terminal.play(&step.solution);
    }
    assert_eq!(terminal.lab.achievement(), Some(Achievement::Completed));
}

#[test]
fn show_me_earns_watched_unless_it_only_connects_or_does_an_optional_step() {
    for (shown, expected) in [
        ("connect", Achievement::Completed),
        ("list-users", Achievement::Completed),
        ("change-password", Achievement::Watched),
    ] {
        let mut terminal = Terminal::before("activate-linux", shown);
        for line in terminal.lab.current_step().unwrap().solution.clone() {
            terminal.apply(Input::Show(line));
        }
        let steps = course::built_in("activate-linux").unwrap().steps;
        for step in steps.iter().skip_while(|step| step.id != shown).skip(1) {
            terminal.play(&step.solution);
        }
        assert_eq!(terminal.lab.achievement(), Some(expected), "{shown}");
    }
}

fn finish_after(inputs: Vec<Input>) -> Learner {
    let mut learner = Learner::start(ACTIVATION, 1, None);
    learner.play(&["pwd"]);
    for input in inputs {
        learner.send(input);
    }
    learner.play(&ACTIVATE).play(&[LOG_IN]).reload();
    learner.play(&["quit", "^done"]);
    learner
}

#[test]
fn help_turns_the_attempt_into_an_ordinary_completion() {
    for (inputs, expected) in [
        (vec![Input::Check], Achievement::Unaided),
        (vec![Input::Hint], Achievement::Completed),
        (vec![Input::Undo], Achievement::Completed),
        (vec![Input::Hint, Input::Reset], Achievement::Unaided),
        (
            vec![Input::Hint, Input::Reset, Input::Undo],
            Achievement::Completed,
        ),
    ] {
        let learner = finish_after(inputs.clone());
        assert_eq!(learner.lab.achievement(), Some(expected), "{inputs:?}");

        let result = results::ResultFile::read(&learner.result("Learner").write()).unwrap();
        let checked = [results::check_blocking(
            "result.json".into(),
            result,
            support::run_job,
        )];
        assert_eq!(results::grades(&checked)[0].achievement, Some(expected));
        assert_contains(
            &results::csv(&checked),
            &format!("\"{}\"\r\n", expected.name()),
        );
    }
}

#[test]
fn a_result_cannot_claim_more_than_it_earned() {
    let result = finish_after(vec![Input::Hint]).result("Learner");
    let mut json = saved::parse(&result.write()).unwrap();
    json["attempts"][0]["claim"]["achievement"] = "unaided".into();
    let verdict = verdict(&results::with_checksum(json));
    assert!(verdict.is_invalid(), "{verdict}");
    assert_contains(&verdict.to_string(), "achievement");
}

#[test]
fn a_checkpoint_has_to_be_met_again_after_it_is_undone() {
    let mut terminal = Terminal::lesson(ACTIVATION);
    terminal.play(&ACTIVATE);
    terminal.play(&[
        LOG_IN,
        "changePswd CO admin Untested-1",
        "y",
        "quit",
        "^done",
    ]);
    assert!(!terminal.lab.is_complete());
    assert_eq!(terminal.lab.step_feedback(FIRST_TERMINAL, true).len(), 2);

    let log_in = "loginHSM CO admin Untested-1";
    terminal.play(&["^start", log_in, "changePswd CO admin Untested-1", "y"]);
    terminal.play(&[log_in, "quit", "^done"]);
    assert_eq!(terminal.lab.achievement(), Some(Achievement::Unaided));
    assert_eq!(dojo_view::unaided_version(&terminal.lab), None);
}

#[test]
fn mistakes_in_an_unaided_table_name_the_cause() {
    for (fields, expected) in [
        ("solutions = [['pwd']]", r#"set "steps", "goal", or both"#),
        (
            "steps = ['conect']\nsolutions = [['pwd']]",
            r#"did you mean "connect""#,
        ),
        (
            "steps = ['connect']\nsolutions = []",
            "at least one solution",
        ),
        (
            "steps = ['connect']",
            "unaided.solutions: this required field is missing",
        ),
        (
            &format!(
                "steps = ['connect']\nsolutions = [[{}]]",
                "'^connect',".repeat(2_000)
            ),
            "more than 50 KB",
        ),
    ] {
        let text = format!(
            "{}\n[unaided]\ntext = 'Go.'\nhints = ['Try.']\nsafeguards = []\n{fields}",
            authoring::TEMPLATE
        );
        assert_contains(
            &format!("{:#?}", authoring::check("lesson.toml", &text).errors).replace('\\', ""),
            expected,
        );
    }
}

#[test]
fn the_command_offers_and_runs_the_unaided_version() {
    let native = support::native::NativeEnv::new();
    let run = |args: &[&str], input: &str| support::native::run(native.dojo(args), input);
    let lines = [
        &[authoring::script::START_CMU[0]],
        &ACTIVATE[2..],
        &[LOG_IN, "quit", ":done"],
    ]
    .concat()
    .join("\n");

    let guided = run(&["--lesson", "activate-linux", "--connect"], &lines);
    assert_contains(&guided.stderr, "hsm-dojo --lesson activate-linux --unaided");
    let args = ["--lesson", "activate-linux", "--connect", "--unaided"];
    assert_contains(&run(&args, &lines).stderr, "Result: Unaided");
    assert_contains(
        &run(&args, &format!(":hint\n{lines}")).stderr,
        "Result: Completed",
    );

    assert_contains(&run(&["--unaided"], "").stderr, "works only with --lesson");
    assert_contains(
        &run(&["--lesson", "shell-basics", "--unaided"], "").stderr,
        "no unaided version",
    );
}
