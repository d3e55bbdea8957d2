//! Tests that the same seed and input always produce byte-identical output.

use std::{fs, process::Command};

use dojo_cluster::hsm::Opcode;

use super::helpers::command_without_env;
use crate::support::{
    assert_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

struct Artifacts {
    state_file: Vec<u8>,
    audit_log: String,
    stdout: String,
}

/// Runs a fixed sequence of commands in a new directory. `seed_args` is passed to `hsm-dojo init`.
fn run_scenario(seed_args: &[&str]) -> Artifacts {
    let native = NativeEnv::new();
    let mut printed = String::new();
    let mut run_step = |mut command: Command, input: &str| {
        command.env_remove("HSM_DOJO_SEED");
        printed += &run(command, input).stdout;
    };

    run_step(
        native.dojo(&[&["init", "world", "--preset", "three-hsms"], seed_args].concat()),
        "",
    );
    run_step(native.dojo(&["install", "bin", "--state", "world"]), "");

    let lines = "loginHSM CO admin co12345\ncreateUser CU alice password1\ny\nlistUsers\nquit\n";
    for _ in 0..2 {
        run_step(
            command_without_env(&native, "bin/cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]),
            lines,
        );
    }
    // Grow the audit log until the state file switches to the append-only journal format, so that
    // the comparison covers that format too.
    for _ in 0..30 {
        run_step(
            command_without_env(&native, "bin/cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]),
            "loginHSM CO admin co12345\nquit\n",
        );
    }

    run_step(
        native.dojo(&["fault", "world", "10.0.3.11", "fails", "1", "busy"]),
        "",
    );
    run_step(
        command_without_env(&native, "bin/configure", &["--cmu", "10.0.3.11"]),
        "",
    );
    let shell = format!(
        "sudo cp {CMU_CONFIG_PATH} /home/ec2-user/x.cfg\nls -l\n\
         /opt/cloudhsm/bin/cloudhsm_mgmt_util x.cfg\nloginHSM CO admin wrong\nquit\n"
    );
    run_step(native.dojo(&["--state", "world"]), &shell);
    run_step(native.dojo(&["fault", "world", "add"]), "");

    let mut audit = native.dojo(&["audit", "world", "--json"]);
    audit.env_remove("HSM_DOJO_SEED");
    let audit_log = run(audit, "").stdout;
    Artifacts {
        state_file: fs::read(native.path("world")).unwrap(),
        audit_log,
        stdout: printed,
    }
}

#[test]
fn same_seed_produces_identical_files_and_output() {
    let first = run_scenario(&["--seed", "7"]);
    assert_contains(&first.audit_log, Opcode::CreateUser.name());
    assert_contains(&first.stdout, "alice");

    let second = run_scenario(&["--seed", "7"]);
    assert_eq!(first.state_file, second.state_file);
    assert_eq!(first.audit_log, second.audit_log);
    assert_eq!(first.stdout, second.stdout);

    assert_ne!(first.audit_log, run_scenario(&["--seed", "8"]).audit_log);
    assert_ne!(first.audit_log, run_scenario(&[]).audit_log);
}

#[test]
fn seed_determines_the_drill_and_the_clock() {
    let saved_lab = |name: &str| {
        let native = NativeEnv::new();
        run(
            native.dojo(&["--drill", "--seed", "5", "--state", name]),
            ":connect\nls\n:hint\n",
        );
        fs::read(native.path(name)).unwrap()
    };
    assert_eq!(saved_lab("lab"), saved_lab("lab"));
}

#[test]
fn resumed_lab_keeps_its_fixed_clock() {
    let saved_lab = || {
        let native = NativeEnv::new();
        run(
            native.dojo(&["--lesson", "users", "--state", "lab"]),
            ":connect\n",
        );
        let mut resume = native.dojo(&["--state", "lab"]);
        resume.env_remove("HSM_DOJO_SEED");
        run(resume, "ls\npwd\nls\n");
        fs::read(native.path("lab")).unwrap()
    };
    assert_eq!(saved_lab(), saved_lab());
}
