//! Tests the CMU course's planted mistake, its earlier attempts, and what the coach says in it.

use std::rc::Rc;

use dojo_classroom::results::{Claim, Verdict};
use dojo_lab::{
    Lab, Start,
    course::{self, Course, Exercise},
};
use dojo_reference::Explainer;
use dojo_world::Preset;

use crate::support::{
    Terminal,
    learner::{Learner, verdict},
};

#[test]
fn an_earlier_attempt_is_graded_without_the_newer_steps() {
    let id = "second-officer";
    let lesson = Rc::new(course::built_in(id).unwrap());
    for (revision, steps) in [(0, 9), (1, 11)] {
        let start = Start::lesson(Exercise::find(id).unwrap(), 1).unwrap();
        let mut learner = Learner::new(Lab::at_revision(start, lesson.clone(), Some(revision)));
        learner.play(&["^connect", "^start", "^log-in", "^create"]);

        let result = learner.result("Ann");
        let claim = &result.attempts[0].claim;
        assert_eq!((claim.reached, claim.steps), (4, steps));
        assert_eq!(claim.goals.len(), steps);
        assert!(matches!(verdict(&result.write()), Verdict::Verified(_)));
    }
}

#[test]
fn the_planted_typo_follows_the_chosen_name_and_is_not_the_learners_mistake() {
    for name in ["deputy", "kim"] {
        let mut terminal = Terminal::before("second-officer", "create");
        let login = format!("loginHSM CO {name} Own-Passw0rd");
        terminal.play(&[&format!("createUser CO {name} Own-Passw0rd"), "y", &login]);
        assert_eq!(terminal.lab.current_step().unwrap().id, "recover", "{name}");

        terminal.play(&[&format!("changePswd CO {name} Own-Passw0rd"), "y", &login]);
        assert_eq!(terminal.lab.current_step().unwrap().id, "lose", "{name}");
        assert!(terminal.notes.iter().any(|it| it == "typo-was-planted"));
        let claim = Claim::of_lab(terminal.lab.lesson().unwrap(), &terminal.lab);
        assert_eq!(claim.mistakes, [], "{name}");
    }
}

#[test]
fn following_a_lesson_gets_no_generic_explanation_or_notice() {
    let mut unwanted = Vec::new();
    for entry in Course::find("operate-with-cmu").unwrap().lessons() {
        let id = entry.linux.id;
        let mut terminal = Terminal::lesson(id);
        for step in course::built_in(id).unwrap().steps {
            for line in &step.solution {
                terminal.play(&[line]);
                if let Some(diagnosis) = Explainer::default().volunteer(&terminal.lab) {
                    unwanted.push(format!("{id}, {}: {}", step.id, diagnosis.text));
                }
            }
        }
        unwanted.extend(terminal.notices.iter().map(|it| format!("{id}: {it}")));
    }
    assert_eq!(unwanted, [""; 0]);
}

#[test]
fn an_error_that_the_step_did_not_ask_for_is_still_explained() {
    let mut terminal = Terminal::before("set-up-cmu", "address");
    terminal
        .play(&["/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"]);
    let diagnosis = Explainer::default().volunteer(&terminal.lab).unwrap();
    assert_eq!(diagnosis.cause.id, "cmu-no-address");
    assert!(diagnosis.possibilities.is_empty());
}

fn quorum_warnings(terminal: &Terminal) -> usize {
    let notices = terminal.notices.iter();
    notices.filter(|it| it.contains("registered key")).count()
}

#[test]
fn any_lab_warns_once_about_a_quorum_that_cannot_be_met() {
    for mut terminal in [
        Terminal::cmu(Preset::ThreeHsms),
        Terminal::before("users", "log-in"),
    ] {
        terminal.play(&[
            "loginHSM CO admin co12345",
            "createUser CO kim password1",
            "y",
        ]);
        terminal.play(&["changePswd CO kim password2", "y"]);
        assert_eq!(quorum_warnings(&terminal), 0);
        terminal.play(&["setMValue 3 2", "y"]);
        assert_eq!(quorum_warnings(&terminal), 1, "{}", terminal.screen);
    }
}

#[test]
fn a_lesson_with_its_own_quorum_warning_gives_only_that() {
    let mut terminal = Terminal::before("quorum-first-time", "set-m");
    terminal.play(&["setMValue 3 4", "y"]);
    assert!(terminal.notes.iter().any(|it| it == "too-few-approvers"));
    assert_eq!(quorum_warnings(&terminal), 0);
}

#[test]
fn starting_cmu_on_a_current_client_says_which_tool_to_use() {
    for (id, line, is_current) in [
        (
            "activate-cloudhsm-cli-linux",
            "/opt/cloudhsm/bin/cloudhsm_mgmt_util x.cfg",
            true,
        ),
        (
            "activate-cloudhsm-cli-windows",
            "cloudhsm_mgmt_util.exe x.cfg",
            true,
        ),
        (
            "activate-cloudhsm-cli-linux",
            "/opt/cloudhsm/bin/cloudhsm",
            false,
        ),
        ("activate-linux", "cloudhsm_mgmt_util x.cfg", false),
    ] {
        let mut terminal = Terminal::lesson(id);
        terminal.play(&["^connect", line]);
        let says_so = (terminal.notices.iter()).any(|it| it.contains("needs CloudHSM CLI"));
        assert_eq!(says_so, is_current, "{id}: {line}");
    }
}
