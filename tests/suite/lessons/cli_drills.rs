//! Tests the easy, medium, and hard drills for CloudHSM CLI.

use dojo_lab::course;
use dojo_lesson::plain_sentence;

use crate::support::{Terminal, assert_contains};

#[test]
fn heavy_each_problem_has_to_be_fixed() {
    for (level, counts) in [("easy", 1..=1), ("medium", 2..=2), ("hard", 3..=4)] {
        for number in 0..10 {
            let id = format!("drill-cli-{level}-{number}");
            let drill = course::built_in(&id).unwrap();
            assert!(counts.contains(&drill.findings.len()), "{id}");

            let solution = &drill.steps[1].solution;
            for left_out in 1..solution.len() {
                let mut terminal = Terminal::before(&id, "repair");
                let mut lines = solution.clone();
                let fix = lines.remove(left_out);
                terminal.attempt(&lines);
                assert!(!terminal.lab.is_complete(), "{id} passes without {fix}");
                terminal.attempt(&[fix]);
                assert!(terminal.lab.is_complete(), "{id}\n{}", terminal.screen);
            }
        }
    }
}

#[test]
fn one_login_reveals_a_wrong_password() {
    let mut tested = 0;
    for number in 0..12 {
        let id = format!("drill-cli-hard-{number}");
        let drill = course::built_in(&id).unwrap();
        for (finding, fix) in drill.findings.iter().zip(&drill.steps[1].solution[1..]) {
            if plain_sentence(finding).contains("wrong password") {
                let mut terminal = Terminal::before(&id, "repair");
                terminal.play(&[fix.replace("user change-password", "login")]);
                assert_contains(&terminal.screen, "\"error_code\": 1");
                tested += 1;
            }
        }
    }
    assert!(tested > 5, "{tested}");
}
