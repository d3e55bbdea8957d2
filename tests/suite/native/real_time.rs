//! Tests real-time delays, which are enabled by `--real-time` and `HSM_DOJO_SPEED`.
//!
//! No test measures elapsed time. Each sets the speed so high that delays end immediately, or so
//! low that they effectively never end.

use std::{
    io::{BufRead, BufReader, Read, Write},
    process::{Child, Command, Stdio},
    thread::yield_now,
};

use dojo_cluster::cloud::Fault;
use rustix::process::{Pid, Signal, kill_process};

use super::helpers::{assert_status, run_dojo};
use crate::support::{
    assert_not_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

const CONNECTING: &str = "Connecting to server '10.0.2.9': hostname '10.0.2.9', port 2225...\n";

fn three_hsms_with_fault(fault: &str) -> NativeEnv {
    let native = NativeEnv::new();
    let mut command = native.cmu_with_state_file();
    command.env("HSM_DOJO_PRESET", "three-hsms");
    assert_status(&run(command, "quit\n"), 0);
    let result = run_dojo(&native, &["fault", "world", "10.0.3.11", fault]);
    assert_status(&result, 0);
    native
}

fn at_speed(mut command: Command, speed: &str) -> Command {
    command.env("HSM_DOJO_SPEED", speed);
    command
}

/// Spawns `command`, sends it `input`, and waits until CMU starts connecting to the first server.
/// Returns the process and a reader for its remaining output.
fn spawn_until_connecting(mut command: Command, input: &str) -> (Child, BufReader<impl Read>) {
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child
        .stdin
        .as_mut()
        .unwrap()
        .write_all(input.as_bytes())
        .unwrap();

    let mut stdout = BufReader::new(child.stdout.take().unwrap());
    let mut line = String::new();
    while line != CONNECTING {
        line.clear();
        assert!(
            stdout.read_line(&mut line).unwrap() > 0,
            "the output ended before CMU started connecting"
        );
    }
    (child, stdout)
}

#[test]
fn speed_does_not_affect_output_or_simulated_time() {
    let lines = "loginHSM CO admin co12345\ncreateUser CU bob password1\ny\nlistUsers\nquit\n";
    for fault in ["slow", "drops done createUser"] {
        let natives = [three_hsms_with_fault(fault), three_hsms_with_fault(fault)];
        let instant = run(natives[0].cmu_with_state_file(), lines);
        let paced = run(at_speed(natives[1].cmu_with_state_file(), "1e9"), lines);
        assert_eq!(instant.stdout, paced.stdout);
        assert_eq!(instant.stderr, paced.stderr);
        assert_eq!(instant.status, paced.status);

        let seconds = natives.map(|native| native.world().clock.micros() / 1_000_000);
        if fault == "slow" {
            assert!(seconds[0] >= 12, "{seconds:?}");
            assert!(seconds[1] >= 12, "{seconds:?}");
        }
    }
}

#[test]
fn cmu_releases_the_lock_while_waiting_and_can_be_interrupted() {
    let native = three_hsms_with_fault("slow");
    let (mut child, mut stdout) =
        spawn_until_connecting(at_speed(native.cmu_with_state_file(), "1e-9"), "");

    let fault = run_dojo(&native, &["fault", "world", "10.0.1.12", "unreachable"]);
    assert_status(&fault, 0);
    let faults = native
        .world()
        .cluster
        .current()
        .faults("10.0.1.12")
        .unwrap()
        .list()
        .to_vec();
    assert_eq!(faults, [Fault::Unreachable]);

    kill_process(Pid::from_child(&child), Signal::INT).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));
    let mut rest = String::new();
    stdout.read_to_string(&mut rest).unwrap();
    assert_not_contains(&rest, "Connected");
}

#[test]
fn configure_waits_for_a_slow_or_unreachable_hsm() {
    for fault in ["slow", "unreachable"] {
        let native = three_hsms_with_fault(fault);
        let before = native.world().clock;
        let mut configure = at_speed(
            native.dojo(&["configure", "--state", "world", "--cmu", "10.0.3.11"]),
            "1e-9",
        );
        let mut child = configure
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();

        while native.world().clock == before {
            assert_eq!(child.try_wait().unwrap(), None, "{fault}");
            yield_now();
        }

        child.kill().unwrap();
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), None, "{fault}");
        assert_eq!(output.stdout, b"", "{fault}");
        assert_eq!(output.stderr, b"", "{fault}");
    }
}

#[test]
fn shell_can_be_interrupted_while_waiting() {
    let native = NativeEnv::new();
    let shell = native.dojo(&["--sandbox", "three-hsms"]);
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\n");
    let (mut child, mut stdout) = spawn_until_connecting(at_speed(shell, "1e-9"), &start);

    kill_process(Pid::from_child(&child), Signal::INT).unwrap();
    drop(child.stdin.take());
    child.wait().unwrap();
    let mut rest = String::new();
    stdout.read_to_string(&mut rest).unwrap();
    assert_not_contains(&rest, "Connected");
}

#[test]
fn invalid_speed_is_an_error_unless_real_time_overrides_it() {
    let native = NativeEnv::new();
    for speed in ["0", "-1", "fast", "inf"] {
        let result = run(at_speed(native.cmu_with_state_file(), speed), "quit\n");
        assert_eq!(result.status, Some(2), "{speed}: {}", result.stderr);
        assert!(
            result.stderr.contains("HSM_DOJO_SPEED"),
            "{speed}: {}",
            result.stderr
        );
    }

    let real_time = run(
        at_speed(
            native.dojo(&["--real-time", "cmu", CMU_CONFIG_PATH]),
            "no number",
        ),
        "quit\n",
    );
    assert_status(&real_time, 0);
}
