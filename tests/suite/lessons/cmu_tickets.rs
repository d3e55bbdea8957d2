//! Tests that the CMU course's tickets differ from their lessons, and grade the safe habit.

use std::rc::Rc;

use dojo_classroom::results::Verdict;
use dojo_lab::{
    FIRST_TERMINAL, Input, Lab, Start,
    course::{self, Achievement, Course, Entry, Exercise},
};

use crate::support::{
    Terminal,
    learner::{Learner, verdict},
    lessons::is_activation,
};

const ACTIVATE: [&str; 5] = [
    "^connect",
    "^start",
    "loginHSM PRECO admin password",
    "changePswd PRECO admin Own-Passw0rd",
    "y",
];
const LOG_IN: &str = "loginHSM CO admin Own-Passw0rd";

fn lessons_with_tickets() -> impl Iterator<Item = (&'static Entry, &'static Entry)> {
    let lessons = Course::find("operate-with-cmu").unwrap().lessons();
    (lessons.into_iter())
        .filter(|it| !is_activation(it.linux.id))
        .filter_map(|it| Some((it.linux, it.linux.unaided?)))
}

#[test]
fn the_guided_solution_fails_even_with_the_tickets_login() {
    assert_eq!(lessons_with_tickets().count(), 7);
    for (guided, ticket) in lessons_with_tickets() {
        let guided = course::built_in(guided.id).unwrap();
        let login = &course::built_in(ticket.id).unwrap().credentials[0];
        let own_login = format!("loginHSM CO {} {}", login.name, login.password);
        for swaps_login in [false, true] {
            let mut terminal = Terminal::lesson(ticket.id);
            for line in guided.steps.iter().flat_map(|step| &step.solution) {
                let is_swapped = swaps_login && line.starts_with("loginHSM CO ");
                // A command that failed leaves no prompt for its answers.
                if !line.starts_with("> ")
                    || terminal.lab.route_line(FIRST_TERMINAL, line).is_some()
                {
                    terminal.play(&[if is_swapped { &own_login } else { line }]);
                }
            }
            terminal.play(&["^C", "^done"]);
            assert!(!terminal.lab.is_complete(), "{}", ticket.id);
        }
    }
}

#[test]
fn a_ticket_with_its_own_world_inherits_no_changes() {
    let mut terminal = Terminal::lesson("quorum-first-time-unaided");
    assert_eq!(terminal.cluster().nodes().len(), 1);
    assert!(terminal.lab.world().home_file("officer2.key").is_none());

    terminal = Terminal::lesson("two-factor-unaided");
    assert!(terminal.lab.world().home_file("sign.sh").is_some());
}

fn activation(id: &str, revision: u32) -> Learner {
    let start = Start::lesson(Exercise::find(id).unwrap(), 1).unwrap();
    let lesson = Rc::new(course::built_in(id).unwrap());
    Learner::new(Lab::at_revision(start, lesson, Some(revision)))
}

#[test]
fn logging_out_before_the_test_passes_only_an_earlier_attempt() {
    for id in ["activate-linux-unaided", "activate-windows-unaided"] {
        for revision in [0, 1] {
            let mut learner = activation(id, revision);
            learner.play(&ACTIVATE);
            learner.play(&["logoutHSM", LOG_IN, "quit", "^done"]);
            let expected = (revision == 0).then_some(Achievement::Unaided);
            assert_eq!(learner.lab.achievement(), expected, "{id}");
            let verdict = verdict(&learner.result("Ann").write());
            assert!(matches!(verdict, Verdict::Verified(_)), "{id}: {verdict}");
        }
    }
}

#[test]
fn closing_the_terminal_ends_the_session_but_a_reload_does_not() {
    for closes in [false, true] {
        let mut terminal = Terminal::lesson("activate-linux-unaided");
        terminal.play(&["^connect", "^start"]);
        terminal.play(&["^elsewhere loginHSM PRECO admin password"]);
        terminal.play(&[">> changePswd PRECO admin Own-Passw0rd", ">> y"]);
        terminal.save_and_reload();
        if closes {
            let other = terminal.lab.terminals().last().unwrap();
            let now = terminal.lab.world().clock;
            terminal.lab.apply(now, other, Input::CloseTerminal);
        }
        terminal.play(&[LOG_IN]);
        if !closes {
            terminal.play(&[">> quit"]);
        }
        terminal.play(&["quit", "^done"]);
        assert_eq!(terminal.lab.is_complete(), !closes);
    }
}

#[test]
fn a_drill_follows_the_last_lesson_that_it_needs() {
    let offered: Vec<_> = (course::catalog().iter())
        .filter_map(|entry| Some((entry.id, entry.drill()?.entry.id)))
        .collect();
    assert_eq!(
        offered,
        [
            ("out-of-sync", "drill"),
            ("quorum-first-time", "drill-quorum")
        ]
    );
}

#[test]
fn every_scenario_names_the_tool_that_prints_its_error() {
    for entry in course::catalog().iter().filter(|it| it.is_repair_drill()) {
        let tool = entry.tool().expect(entry.id);
        let program = match tool {
            "AWS CLI" => "aws ",
            "CloudHSM CLI" => "cloudhsm-cli",
            "CMU" => "cloudhsm_mgmt_util",
            "OpenSSL" => "openssl ",
            "PKCS #11" => "pkcs11-tool",
            other => panic!("{}: {other}", entry.id),
        };
        let lesson = course::built_in(entry.id).unwrap();
        let text = format!("{:?}", lesson.step("repair").unwrap().text);
        assert!(
            text.contains(program) || text.contains(tool),
            "{}: {text}",
            entry.id
        );
    }
}
