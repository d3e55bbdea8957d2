//! Waiting that takes real time: `--real-time` and `HSM_DOJO_SPEED`. No test measures it: the speed is so high that
//! nothing waits, or so low that nothing comes.

use std::{
    io::{BufRead, BufReader, Read, Write},
    process::{Child, Command, Stdio},
    thread::yield_now,
};

use hsm_dojo::cloud::Fault;
use rustix::process::{Pid, Signal, kill_process};

use crate::support::native::{CONFIG, Native, run};

/// A world of three HSMs, the second of which has this fault.
fn three(fault: &str) -> Native {
    let native = Native::new();
    let mut command = native.shared();
    command.env("HSM_DOJO_PRESET", "three-hsms");
    assert_eq!(run(command, "quit\n").status, Some(0));
    assert_eq!(
        run(native.dojo(&["fault", "world", "10.0.3.11", fault]), "").status,
        Some(0)
    );
    native
}

fn at_speed(mut command: Command, speed: &str) -> Command {
    command.env("HSM_DOJO_SPEED", speed);
    command
}

/// Starts a program, types a line, and reads the output until the program connects to the first server.
fn until_it_connects(mut command: Command, line: &str) -> (Child, BufReader<impl Read>) {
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
        .write_all(line.as_bytes())
        .unwrap();
    let mut out = BufReader::new(child.stdout.take().unwrap());
    let mut line = String::new();
    while line != CONNECTING {
        line.clear();
        assert!(
            out.read_line(&mut line).unwrap() > 0,
            "the output ends before the program connects"
        );
    }
    (child, out)
}

const CONNECTING: &str = "Connecting to server '10.0.2.9': hostname '10.0.2.9', port 2225...\n";

#[test]
fn a_speed_changes_neither_output_nor_lab_time() {
    let lines = "loginHSM CO admin co12345\ncreateUser CU bob password1\ny\nlistUsers\nquit\n";
    for fault in ["slow", "drops done createUser"] {
        let natives = [three(fault), three(fault)];
        let skipped = run(natives[0].shared(), lines);
        let paced = run(at_speed(natives[1].shared(), "1e9"), lines);
        assert_eq!(
            (skipped.out, skipped.words, skipped.status),
            (paced.out, paced.words, paced.status)
        );
        let seconds = natives.map(|native| native.world().clock.micros() / 1_000_000);
        assert!(
            fault != "slow" || seconds[0] >= 12 && seconds[1] >= 12,
            "{seconds:?}"
        );
    }
}

#[test]
fn the_utility_waits_without_its_lock_and_can_be_interrupted() {
    let native = three("slow");
    let (mut child, mut out) = until_it_connects(at_speed(native.shared(), "1e-9"), "");
    let fault = run(
        native.dojo(&["fault", "world", "10.0.1.12", "unreachable"]),
        "",
    );
    assert_eq!(fault.status, Some(0), "{}", fault.words);
    let faults = native
        .world()
        .cluster
        .faults("10.0.1.12")
        .unwrap()
        .list()
        .to_vec();
    assert_eq!(faults, [Fault::Unreachable]);
    kill_process(Pid::from_child(&child), Signal::INT).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));
    let mut rest = String::new();
    out.read_to_string(&mut rest).unwrap();
    assert!(!rest.contains("Connected"), "{rest}");
}

#[test]
fn configure_waits_for_an_hsm_that_does_not_answer_in_time() {
    for fault in ["slow", "unreachable"] {
        let native = three(fault);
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
        assert_eq!(
            (output.status.code(), output.stdout, output.stderr),
            (None, vec![], vec![]),
            "{fault}"
        );
    }
}

#[test]
fn the_host_shell_waits_and_can_be_interrupted() {
    let native = Native::new();
    let shell = native.dojo(&["--sandbox", "three-hsms"]);
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}\n");
    let (mut child, mut out) = until_it_connects(at_speed(shell, "1e-9"), &start);
    kill_process(Pid::from_child(&child), Signal::INT).unwrap();
    drop(child.stdin.take());
    child.wait().unwrap();
    let mut rest = String::new();
    out.read_to_string(&mut rest).unwrap();
    assert!(!rest.contains("Connected"), "{rest}");
}

#[test]
fn a_wrong_speed_is_an_error_and_real_time_needs_none() {
    let native = Native::new();
    for speed in ["0", "-1", "fast", "inf"] {
        let refused = run(at_speed(native.shared(), speed), "quit\n");
        assert!(
            refused.status == Some(2) && refused.words.contains("HSM_DOJO_SPEED"),
            "{speed}: {}",
            refused.words
        );
    }
    let real = run(
        at_speed(native.dojo(&["--real-time", "cmu", CONFIG]), "no number"),
        "quit\n",
    );
    assert_eq!(real.status, Some(0), "{}", real.words);
}
