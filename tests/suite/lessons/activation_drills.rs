//! Tests that every activation drill can be solved, but not by repeating the guided lesson.

use std::collections::BTreeSet;

use dojo_lab::{FIRST_TERMINAL, course};
use dojo_lesson::plain_sentence;

use crate::support::{Terminal, assert_contains};

const DRILLS_PER_TOOL: u32 = 100;
const PROBLEMS: [&str; 4] = [
    "stale",
    "CA certificate",
    "security group",
    "already activated",
];

fn finding(id: &str) -> String {
    plain_sentence(&course::built_in(id).unwrap().findings[0])
}

/// `tool_step` is the guided lesson's first step after configuring the client.
fn check_drills(level: &str, guided: &str, tool_step: &str) {
    let guided = course::built_in(guided).unwrap().steps;
    let tool_step = guided.iter().position(|step| step.id == tool_step).unwrap();
    let mut addresses = BTreeSet::new();
    let mut problems = BTreeSet::new();
    for number in 0..DRILLS_PER_TOOL {
        let id = format!("drill-{level}-{number}");
        let mut terminal = Terminal::lesson(&id);
        terminal.play(&["^connect"]);
        addresses.insert(terminal.expand("{address}"));
        let finding = finding(&id);
        problems.extend(PROBLEMS.iter().find(|problem| finding.contains(*problem)));

        // Skipping the configuration shows that the guided lesson's IP address isn't the only cause.
        for first in BTreeSet::from([1, tool_step]) {
            let mut by_rote = Terminal::from_lab(terminal.lab.clone());
            for step in &guided[first..] {
                by_rote.play(&step.solution);
            }
            by_rote.play(&["^done"]);
            assert!(!by_rote.lab.is_complete(), "{id}\n{}", by_rote.screen);
        }

        assert!(terminal.lab.hints(FIRST_TERMINAL).total() >= 4, "{id}");
        terminal.follow_guide(&terminal.lab.current_step().unwrap().clone());
        assert!(terminal.lab.is_complete(), "{id}\n{}", terminal.screen);
    }
    assert_eq!(problems, PROBLEMS.into());
    assert!(addresses.len() > 50, "{addresses:?}");
}

#[test]
fn cmu_drills_need_a_diagnosis() {
    check_drills("activation", "activate-linux", "start-cmu");
}

#[test]
fn cloudhsm_cli_drills_need_a_diagnosis() {
    check_drills(
        "cli-activation",
        "activate-cloudhsm-cli-linux",
        "start-tool",
    );
}

#[test]
fn unsafe_ways_to_reach_the_hsm_fail() {
    for level in ["activation", "cli-activation"] {
        let id = (0..DRILLS_PER_TOOL)
            .map(|number| format!("drill-{level}-{number}"))
            .find(|id| finding(id).contains("security group"))
            .unwrap();
        let solution = course::built_in(&id).unwrap().steps.remove(1).solution;
        let (attach, _) = solution[0].split_once("--groups").unwrap();
        for (shortcut, expected) in [
            (
                "aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp \
              --port 2223-2225 --cidr 0.0.0.0/0",
                "admits more",
            ),
            (
                &format!("{attach}--groups {{group}}"),
                "no longer let you connect",
            ),
        ] {
            let mut terminal = Terminal::lesson(&id);
            terminal.play(&["^connect", shortcut]);
            terminal.attempt(&solution[1..]);
            assert_eq!(terminal.cluster_state(), "ACTIVE", "{}", terminal.screen);
            assert_contains(
                &format!("{:?}", terminal.lab.step_feedback(FIRST_TERMINAL, true)),
                expected,
            );
        }
    }
}
