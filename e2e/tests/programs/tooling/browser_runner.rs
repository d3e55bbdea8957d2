//! Runs the deliberate failures in `tests/browser/runner_fixtures.rs` in a real browser.

use std::process::Command;

use crate::support::{assert_contains, native::run, root};

#[test]
#[ignore = "starts the test runner three times; run by make test-long"]
fn a_failed_browser_test_does_not_affect_the_others() {
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .current_dir(root())
        .args(["test", "--package=hsm-dojo", "--test=browser"])
        .args(["--target=wasm32-unknown-unknown", "runner_fixtures::"])
        .args(["--", "--include-ignored"]);
    let result = run(cargo, "");
    let output = [result.stdout, result.stderr].concat();

    assert_ne!(result.status, Some(0), "{output}");
    let mut verdicts: Vec<_> = output
        .lines()
        .filter_map(|line| line.strip_prefix("test runner_fixtures::"))
        .collect();
    verdicts.sort_unstable();
    let expected = [
        "a_passes ... ok",
        "b_fails_with_a_mock_installed ... FAILED",
        "c_fails_while_rendering ... FAILED",
        "d_passes ... ok",
    ];
    assert_eq!(verdicts, expected, "{output}");
    assert_contains(&output, "deliberate panic in a test");
    assert_contains(&output, "deliberate panic in a component");
    assert_contains(&output, "test result: FAILED. 2 passed; 2 failed\n");
}
