//! Tests how the built-in lessons are presented: code blocks, explanations, recaps, and what a
//! drill hides.

use dojo_lab::{
    Input,
    course::{self, Course, Exercise},
};
use dojo_lesson::Block;
use dojo_machine::Flavour;

use crate::support::{Terminal, learner::Learner};

#[test]
fn broken_commands_work_when_typed_as_displayed() {
    for id in [
        "create-cluster",
        "create-cluster-windows",
        "create-and-initialize",
        "create-and-initialize-windows",
    ] {
        let lesson = course::built_in(id).unwrap();
        let flavour = Flavour::find(&lesson.host).unwrap();
        let mut terminal = Terminal::lesson(id);
        let mut broken = 0;
        for step in &lesson.steps {
            for line in &step.solution {
                let displayed = dojo_view::break_long_commands(&terminal.expand(line), flavour);
                let lines: Vec<_> = displayed.split('\n').collect();
                broken += usize::from(lines.len() > 1);
                terminal.play(&lines);
            }
        }
        assert!(broken > 3, "{id}: {broken}");
        assert!(terminal.lab.is_complete(), "{id}");
    }
}

#[test]
fn activation_commands_are_never_broken() {
    for id in ["activate-linux", "activate-windows"] {
        let lesson = course::built_in(id).unwrap();
        let flavour = Flavour::find(&lesson.host).unwrap();
        for block in lesson.steps.iter().flat_map(|step| &step.text.0) {
            if let Block::Code(code) = block {
                assert_eq!(dojo_view::break_long_commands(code, flavour), *code);
            }
        }
    }
}

#[test]
fn explanation_belongs_to_the_step_that_was_just_completed() {
    let mut terminal = Terminal::lesson("activate-linux");
    let last =
        |terminal: &Terminal| dojo_view::last_completed_step(&terminal.lab).map(|s| s.id.clone());
    assert_eq!(last(&terminal), None);
    for id in ["connect", "start-cmu", "list-users", "log-in"] {
        terminal.play_solution(id);
        assert_eq!(last(&terminal).as_deref(), Some(id));
    }
    terminal.apply(Input::Undo);
    assert_eq!(last(&terminal).as_deref(), Some("list-users"));
}

#[test]
fn every_lesson_in_a_course_has_a_recap() {
    for entry in course::catalog() {
        if Course::of(entry).is_some() {
            let lesson = course::built_in(entry.id).unwrap();
            assert!(!lesson.recap.is_empty(), "{}", entry.id);
        }
    }
}

#[test]
fn every_troubleshooting_scenario_shows_its_symptom() {
    for entry in course::catalog() {
        assert_eq!(
            entry.symptom.is_some(),
            entry.is_repair_drill(),
            "{}",
            entry.id
        );
        let Some(symptom) = entry.symptom else {
            continue;
        };
        let lesson = course::built_in(entry.id).unwrap();
        let mut blocks = lesson.steps.iter().flat_map(|step| &step.text.0);
        let is_shown = blocks.any(|block| match block {
            Block::Code(code) => code.contains(symptom),
            Block::Paragraph(sentence) => dojo_lesson::plain_sentence(sentence).contains(symptom),
            _ => false,
        });
        assert!(is_shown, "{}: {symptom}", entry.id);
    }
}

#[test]
fn exams_hide_the_inside_of_the_cluster_but_practice_does_not() {
    for id in ["users-cloudhsm-cli-unaided", "hsm-failure-unaided", "users"] {
        for exam in [None, Some(30)] {
            let lab = &Learner::start(id, 1, exam).lab;
            for view in ["picture", "users", "keys"] {
                assert_eq!(lab.conceals(view), exam.is_some(), "{id}: {view}");
            }
            assert!(!lab.conceals("audit"), "{id}");
        }
    }
}

#[test]
fn drills_hide_the_inside_of_the_cluster_until_they_are_solved() {
    for id in [
        "repair-closed-port",
        "repair-key-cannot-sign",
        "drill-quorum-1",
    ] {
        assert!(Exercise::find(id).is_some(), "{id}");
        let mut terminal = Terminal::lesson(id);
        for step in course::built_in(id).unwrap().steps {
            for view in ["picture", "users", "keys"] {
                assert!(terminal.lab.conceals(view), "{id}: {view} in {}", step.id);
            }
            terminal.play_solution(&step.id);
        }
        assert!(!terminal.lab.conceals("picture"), "{id}");
    }
}

#[test]
fn diagram_names_roles_as_the_lessons_tool_does() {
    for (id, label) in [
        ("activate-linux", "admin PRECO"),
        ("activate-cloudhsm-cli-linux", "admin (unactivated-admin)"),
    ] {
        let diagram = dojo_view::diagram(&Terminal::lesson(id).lab);
        assert_eq!(diagram.hsms().next().unwrap().users[0].text, label);
    }
}

#[test]
fn every_troubleshooting_scenario_has_a_debrief_and_leads_to_the_next() {
    let scenarios: Vec<_> = course::catalog()
        .iter()
        .filter(|it| it.is_repair_drill())
        .collect();
    for (entry, next) in scenarios.iter().zip(scenarios.iter().cycle().skip(1)) {
        assert_eq!(entry.next, Some(next.id), "{}", entry.id);
        assert!(
            course::built_in(entry.id).unwrap().diagnosis.len() >= 2,
            "{}",
            entry.id
        );
    }
}

#[test]
fn each_operations_lesson_has_fewer_ready_made_steps_than_the_last() {
    let counts: Vec<_> = Course::find("run-a-cluster")
        .unwrap()
        .lessons()
        .iter()
        .map(|lesson| {
            let steps = course::built_in(lesson.linux.id).unwrap().steps;
            steps
                .iter()
                .filter(|step| {
                    step.text
                        .0
                        .iter()
                        .any(|block| matches!(block, Block::Code(_)))
                })
                .count()
        })
        .collect();
    assert!(
        counts.is_sorted_by(|earlier, later| earlier > later),
        "{counts:?}"
    );
}

#[test]
fn only_the_guided_cmu_activations_point_to_cloudhsm_cli() {
    for (id, expected) in [
        ("activate-linux", Some("activate-cloudhsm-cli-linux")),
        ("activate-windows", Some("activate-cloudhsm-cli-windows")),
        ("activate-linux-unaided", None),
        ("activate-cloudhsm-cli-linux", None),
    ] {
        let entry = dojo_view::current_tool_version(&Terminal::lesson(id).lab);
        assert_eq!(entry.map(|entry| entry.id), expected);
    }
}

#[test]
fn the_ending_fills_the_bar_and_offers_any_open_step() {
    let offered =
        |terminal: &Terminal| dojo_view::offered_step(&terminal.lab).map(|it| it.id.clone());
    let is_full = |terminal: &Terminal| {
        let (value, max) = dojo_view::step_progress(&terminal.lab);
        value == max
    };
    for (id, list) in [
        ("activate-linux", "listUsers"),
        ("activate-cloudhsm-cli-linux", "user list"),
    ] {
        let mut terminal = Terminal::before(id, "prove");
        terminal.play(&[list]);
        assert_eq!(offered(&terminal), None, "{id}");
        assert!(!is_full(&terminal), "{id}");
        terminal.play(&["quit"]);
        assert_eq!(offered(&terminal).as_deref(), Some("prove"), "{id}");
        assert!(is_full(&terminal), "{id}");
    }

    let terminal = Terminal::before("users-cloudhsm-cli", "single");
    assert!(terminal.lab.is_complete());
    assert_eq!(offered(&terminal).as_deref(), Some("single"));
    assert!(is_full(&terminal));
}

#[test]
fn a_cluster_is_in_use_only_while_a_client_lists_one_of_its_hsms() {
    for (id, step, expected) in [
        ("install-and-configure", "ports", &[false][..]),
        ("back-up-and-restore", "switch", &[true, false]),
        ("tear-down", "delete-cluster", &[false]),
        ("repair-closed-port", "repair", &[true]),
    ] {
        let regions = dojo_view::regions(&Terminal::before(id, step).lab);
        let in_use: Vec<_> = regions[0].clusters.iter().map(|it| it.is_in_use).collect();
        assert_eq!(in_use, expected, "{id}");
    }
}
