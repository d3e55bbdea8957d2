//! Tests `hsm-dojo fault` and the shell's `:fault` command, which list and set the simulated HSM
//! faults that are stored in a state file.

use std::{fs, os::unix::fs::PermissionsExt};

use dojo_cluster::inferred::CONNECTION_LOST;

use super::SECOND;
use crate::support::native::{
    CMU_CONFIG_PATH, CMU_PROMPT, NativeEnv, PipedProcess, RunOutput, run,
};

/// Creates a test directory whose `world` state file holds a three-HSM cluster.
fn three_hsm_state_file() -> NativeEnv {
    let native = NativeEnv::new();
    let mut command = native.cmu_with_state_file();
    command.env("HSM_DOJO_PRESET", "three-hsms");
    assert_eq!(run(command, "quit\n").status, Some(0));
    native
}

fn run_fault(native: &NativeEnv, args: &[&str]) -> RunOutput {
    run(native.dojo(&[&["fault"], args].concat()), "")
}

#[test]
fn faults_in_a_state_file_affect_later_runs() {
    let native = three_hsm_state_file();
    let result = run_fault(&native, &["world", SECOND, "unreachable"]);
    assert_eq!(result.status, Some(0));
    assert_eq!(result.stdout.as_str(), "");
    assert_eq!(result.stderr, "hsm-dojo: 10.0.3.11 is unreachable.\n");
    assert_eq!(
        run(native.cmu_with_state_file(), "listUsers\n").status,
        Some(1),
        "CMU fails to start"
    );

    run_fault(&native, &["world", SECOND, "slow"]);
    run_fault(&native, &["world", "10.0.1.12", "login", "CO", "admin"]);
    run_fault(&native, &["world", "add"]);
    assert_eq!(
        run_fault(&native, &["world"]).stdout,
        "10.0.2.9   healthy\n10.0.3.11  slow\n10.0.1.12  healthy, CO admin logged in elsewhere\n\
         10.0.1.11  healthy\n"
    );

    let run = run(
        native.cmu_with_state_file(),
        "loginHSM CO admin co12345\nquit\n",
    );
    assert_eq!(run.status, Some(0));
    assert_eq!(run.stdout.matches("loginHSM success").count(), 3);
    assert!(
        run_fault(&native, &["world"])
            .stdout
            .contains("logged in elsewhere"),
        "the other session outlives the CMU process"
    );

    run_fault(&native, &["world", "10.0.1.12", "logout"]);
    assert!(!run_fault(&native, &["world"]).stdout.contains("elsewhere"));
    assert!(
        run_fault(&native, &["world", SECOND, "remove"])
            .stderr
            .contains("was removed from the cluster")
    );
    assert_eq!(native.world().cluster.current().nodes().len(), 3);
}

#[test]
fn repeating_a_fault_leaves_the_file_unchanged() {
    let native = three_hsm_state_file();
    for args in [
        &["healthy"][..],
        &["slow"],
        &["fails", "createUser", "1", "212"],
        &["login CO admin"],
        &["logout"],
    ] {
        let args = [&["world", SECOND], args].concat();
        let first = run_fault(&native, &args);
        let before = fs::read(native.path("world")).unwrap();
        let again = run_fault(&native, &args);
        assert_eq!(again.status, Some(0), "{args:?}");
        assert_eq!(&again.stderr, &first.stderr, "{args:?}");
        assert_eq!(again.stdout.as_str(), "", "{args:?}");
        assert_eq!(fs::read(native.path("world")).unwrap(), before, "{args:?}");
    }
}

#[test]
fn success_is_reported_only_after_the_file_is_written() {
    let native = three_hsm_state_file();
    fs::set_permissions(native.path(""), fs::Permissions::from_mode(0o555)).unwrap();
    let result = run_fault(&native, &["world", SECOND, "slow"]);
    fs::set_permissions(native.path(""), fs::Permissions::from_mode(0o755)).unwrap();

    // If the test runs as root, the write succeeds despite the read-only directory. Accept either
    // outcome, as long as the exit status and message match what was saved.
    let is_slow = native
        .world()
        .cluster
        .current()
        .faults(SECOND)
        .unwrap()
        .is_slow();
    assert_eq!(result.status == Some(0), is_slow, "{}", result.stderr);
    assert_eq!(
        result.stderr.contains("is slow"),
        is_slow,
        "{}",
        result.stderr
    );
}

#[test]
fn faults_can_target_specific_commands_and_users() {
    let native = three_hsm_state_file();
    let faults = "slow; fails createUser BOB 1 RET_MXN_AUTH_FAILED; fails listUsers 1 168; drops \
                  done changePswd";
    let notice = run_fault(&native, &["world", SECOND, faults]).stderr;
    assert_eq!(
        notice,
        "hsm-dojo: 10.0.3.11 is slow, will reject its next createUser operation for bob \
         (quorum-missing), will reject its next listUsers operation (bad-object-handle), and will \
         drop the connection after performing its next changePswd operation.\n"
    );

    let lines = "loginHSM CO admin co12345\n\
                 createUser CU eve password1\n\
                 y\ncreateUser CU bob password1\ny\nR\nlistUsers\nchangePswd CU bob password2\ny\n\
                 I\nquit\n";
    let run = run(native.cmu_with_state_file(), lines);
    assert_eq!(
        run.stdout.matches("createUser failed").count(),
        1,
        "{}",
        run.stdout
    );
    assert!(run.stdout.contains(
        "createUser failed: RET_MXN_AUTH_FAILED\n\
         creating user on server 1(10.0.3.11) failed\n\nRetry/Ignore/Abort?(R/I/A):"
    ));
    let error = "listUsers failed: HSM Error: Invalid object handle is passed to this operation\n";
    assert!(run.stdout.contains(error), "{}", run.stdout);
    assert!(
        run.stdout
            .contains(&format!("changePswd failed: {CONNECTION_LOST}\n")),
        "{}",
        run.stdout
    );

    assert_eq!(
        run_fault(&native, &["world"]).stdout,
        "10.0.2.9   healthy\n10.0.3.11  slow\n10.0.1.12  healthy\n"
    );
    let responses: Vec<u16> = native
        .world()
        .cluster
        .current()
        .hsm_at(SECOND)
        .unwrap()
        .audit_log()
        .iter()
        .map(|event| event.response.code)
        .collect();
    assert!(
        responses.contains(&0xd6),
        "the audit log should record the rejection: {responses:?}"
    );
}

#[test]
fn listing_faults_needs_no_lock_and_no_write_permission() {
    let native = three_hsm_state_file();
    run(native.dojo(&["--sandbox", "single", "--state", "lab"]), "");
    let lock = fs::File::create(native.path("lab.lock")).unwrap();
    lock.lock().unwrap();
    assert_eq!(
        run_fault(&native, &["lab"]).stdout,
        "10.0.2.9  healthy\n",
        "listing works while another process holds the lock"
    );
    drop(lock);

    for file in ["world", "lab"] {
        fs::remove_file(native.path(&format!("{file}.lock"))).unwrap();
        fs::set_permissions(native.path(file), fs::Permissions::from_mode(0o444)).unwrap();
        for args in [&["fault", file][..], &["audit", file]] {
            assert_eq!(run(native.dojo(args), "").status, Some(0), "{args:?}");
        }
        let result = run_fault(&native, &[file, "10.0.2.9", "slow"]);
        assert!(result.status == Some(1), "{}", result.stderr);
        assert!(result.stderr.contains("read-only"), "{}", result.stderr);
        assert!(!native.path(&format!("{file}.lock")).exists());
    }
}

#[test]
fn fault_can_be_cleared_while_cmu_waits_at_a_prompt() {
    let native = three_hsm_state_file();
    let mut talk = PipedProcess::start(native.cmu_with_state_file());
    talk.send("loginHSM CO admin co12345", CMU_PROMPT);
    run_fault(&native, &["world", SECOND, "fails", "9", "invalid-input"]);
    talk.send("changePswd CO admin new12345", "(y/n)?");
    let failed = talk.send("y", "(R/I/A):");
    assert!(failed.contains(
        "changePswd success on server 0(10.0.2.9)\nchangePswd failed: HSM Error: Invalid input"
    ));
    assert!(talk.send("R", "(R/I/A):").contains("changePswd failed"));

    assert_eq!(
        run_fault(&native, &["world"])
            .stdout
            .matches("reject its next 7 operations (invalid-input)")
            .count(),
        1
    );
    run_fault(&native, &["world", SECOND, "healthy"]);
    assert_eq!(
        talk.send("R", CMU_PROMPT)
            .matches("changePswd success")
            .count(),
        2
    );
    talk.quit();
}

#[test]
fn fault_takes_the_same_arguments_on_the_command_line_and_in_the_shell() {
    let native = NativeEnv::new();
    let shell = || native.dojo(&["--sandbox", "three-hsms", "--state", "lab"]);
    let first = run(
        shell(),
        ":fault 10.0.3.11 unreachable\n:fault\n:undo\n:fault\n:fault 10.0.3.11 lame\n:faulty\n",
    );
    let expected = "hsm-dojo: 10.0.3.11 is unreachable. You can undo this.\n\
                    hsm-dojo: 10.0.2.9   healthy\n\
                    hsm-dojo: 10.0.3.11  unreachable\n\
                    hsm-dojo: 10.0.1.12  healthy\n\
                    hsm-dojo: Undone: 10.0.3.11 is unreachable\n\
                    hsm-dojo: 10.0.2.9   healthy\n\
                    hsm-dojo: 10.0.3.11  healthy\n\
                    hsm-dojo: 10.0.1.12  healthy\n\
                    hsm-dojo: unrecognized fault \"10.0.3.11 lame\". Specify either 'add' or";
    assert!(first.stderr.contains(expected), "{}", first.stderr);
    assert!(
        first.stdout.contains(":faulty: command not found"),
        "{}",
        first.stdout
    );

    assert_eq!(
        run_fault(&native, &["lab", SECOND, "fails", "1", "163"]).status,
        Some(0)
    );
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}");
    let second = run(
        shell(),
        format!("{start}\nloginHSM CO admin co12345\n:fault\nquit\nexit\n"),
    );
    assert!(second.stdout.contains(
        "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE\nloginHSM failed on server 1"
    ));
    assert!(
        second.stderr.contains("10.0.3.11  healthy"),
        ":fault also works at CMU's prompt: {}",
        second.stderr
    );
}

#[test]
fn invalid_arguments_are_explained_and_leave_the_file_unchanged() {
    let native = three_hsm_state_file();
    native.write_file("foreign", "{}");
    native.write_file("empty", "");
    let before = fs::read(native.path("world")).unwrap();
    for (args, status, message) in [
        (&[][..], 2, "hsm-dojo fault FILE"),
        (
            &["world", "10.9.9.9", "slow"],
            2,
            "HSMs are at 10.0.2.9, 10.0.3.11, 10.0.1.12",
        ),
        (
            &["world", SECOND],
            2,
            "healthy, slow, unreachable, drops [done]",
        ),
        (
            &["world", SECOND, "fails", "1", "42"],
            2,
            "login-failure (163)",
        ),
        (
            &["world", SECOND, "fails", "createuser", "1", "163"],
            2,
            "Supported commands: loginHSM",
        ),
        (
            &["world", SECOND, "slow; x"],
            2,
            "Specify either 'add' or an HSM's IP address",
        ),
        (
            &["world", SECOND, "login", "CU", "bob"],
            2,
            "CU bob can't log in to 10.0.3.11",
        ),
        (&["foreign", SECOND, "slow"], 1, "an HSM Dojo state file"),
        (
            &["missing", SECOND, "slow"],
            1,
            "this file doesn't exist or is empty",
        ),
        (&["empty"], 1, "this file doesn't exist or is empty"),
    ] {
        let run = run_fault(&native, args);
        assert!(run.stderr.contains(message), "{args:?}: {}", run.stderr);
        assert_eq!(run.status, Some(status), "{args:?}");
        assert_eq!(run.stdout.as_str(), "", "{args:?}");
    }

    assert_eq!(fs::read(native.path("world")).unwrap(), before);
    assert_eq!(fs::read(native.path("foreign")).unwrap(), b"{}");
    assert!(!native.path("missing").exists());
    assert!(!native.path("missing.lock").exists());
}
