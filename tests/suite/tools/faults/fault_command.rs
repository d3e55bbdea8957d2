//! Tests `hsm-dojo fault` and the shell's `:fault` command, which list and set the faults in a
//! state file.

use std::{fs, os::unix::fs::PermissionsExt};

use super::SECOND;
use crate::support::native::{CONFIG, Native, PROMPT, Run, Talk, run};

/// Creates a directory with a three-HSM state file named `world`.
fn three_hsm_state_file() -> Native {
    let native = Native::new();
    let mut command = native.shared();
    command.env("HSM_DOJO_PRESET", "three-hsms");
    assert_eq!(run(command, "quit\n").status, Some(0));
    native
}

/// Runs `hsm-dojo fault` with `args`.
fn run_fault(native: &Native, args: &[&str]) -> Run {
    run(native.dojo(&[&["fault"], args].concat()), "")
}

#[test]
fn faults_in_a_state_file_affect_later_runs() {
    let native = three_hsm_state_file();
    let result = run_fault(&native, &["world", SECOND, "unreachable"]);
    assert_eq!(result.status, Some(0));
    assert_eq!(result.out.as_str(), "");
    assert_eq!(result.words, "hsm-dojo: 10.0.3.11 is unreachable.\n");
    assert_eq!(
        run(native.shared(), "listUsers\n").status,
        Some(1),
        "CMU fails to start"
    );

    run_fault(&native, &["world", SECOND, "slow"]);
    run_fault(&native, &["world", "10.0.1.12", "login", "CO", "admin"]);
    run_fault(&native, &["world", "add"]);
    assert_eq!(
        run_fault(&native, &["world"]).out,
        "10.0.2.9   healthy\n10.0.3.11  slow\n10.0.1.12  healthy, CO admin logged in elsewhere\n\
         10.0.1.11  healthy\n"
    );

    let run = run(native.shared(), "loginHSM CO admin co12345\nquit\n");
    assert_eq!(run.status, Some(0));
    assert_eq!(run.out.matches("loginHSM success").count(), 3);
    assert!(
        run_fault(&native, &["world"])
            .out
            .contains("logged in elsewhere"),
        "the other session outlives the CMU process"
    );

    run_fault(&native, &["world", "10.0.1.12", "logout"]);
    assert!(!run_fault(&native, &["world"]).out.contains("elsewhere"));
    assert!(
        run_fault(&native, &["world", SECOND, "remove"])
            .words
            .contains("was removed from the cluster")
    );
    assert_eq!(native.world().cluster.nodes().len(), 3);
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
        assert_eq!(&again.words, &first.words, "{args:?}");
        assert_eq!(again.out.as_str(), "", "{args:?}");
        assert_eq!(fs::read(native.path("world")).unwrap(), before, "{args:?}");
    }
}

#[test]
fn success_is_reported_only_after_the_file_is_written() {
    let native = three_hsm_state_file();
    fs::set_permissions(native.path(""), fs::Permissions::from_mode(0o555)).unwrap();
    let result = run_fault(&native, &["world", SECOND, "slow"]);
    fs::set_permissions(native.path(""), fs::Permissions::from_mode(0o755)).unwrap();

    // The write succeeds anyway for root, so check that the status and message match the outcome.
    let is_slow = native.world().cluster.faults(SECOND).unwrap().is_slow();
    assert_eq!(result.status == Some(0), is_slow, "{}", result.words);
    assert_eq!(
        result.words.contains("is slow"),
        is_slow,
        "{}",
        result.words
    );
}

#[test]
fn faults_can_target_specific_commands_and_users() {
    let native = three_hsm_state_file();
    let faults = "slow; fails createUser BOB 1 RET_MXN_AUTH_FAILED; fails listUsers 1 168; drops \
                  done changePswd";
    let notice = run_fault(&native, &["world", SECOND, faults]).words;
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
    let run = run(native.shared(), lines);
    assert_eq!(
        run.out.matches("createUser failed").count(),
        1,
        "{}",
        run.out
    );
    assert!(run.out.contains(
        "createUser failed: RET_MXN_AUTH_FAILED\n\
         creating user on server 1(10.0.3.11) failed\n\nRetry/Ignore/Abort?(R/I/A):"
    ));
    let error = "listUsers failed: HSM Error: Invalid object handle is passed to this operation\n";
    assert!(run.out.contains(error), "{}", run.out);
    assert!(
        run.out
            .contains("changePswd failed: connection to the server is lost\n"),
        "{}",
        run.out
    );

    assert_eq!(
        run_fault(&native, &["world"]).out,
        "10.0.2.9   healthy\n10.0.3.11  slow\n10.0.1.12  healthy\n"
    );
    let responses: Vec<u16> = native
        .world()
        .cluster
        .at(SECOND)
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
        run_fault(&native, &["lab"]).out,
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
        assert!(result.status == Some(1), "{}", result.words);
        assert!(result.words.contains("read-only"), "{}", result.words);
        assert!(!native.path(&format!("{file}.lock")).exists());
    }
}

#[test]
fn fault_can_be_cleared_while_cmu_waits_at_a_prompt() {
    let native = three_hsm_state_file();
    let mut talk = Talk::start(native.shared());
    talk.ask("loginHSM CO admin co12345", PROMPT);
    run_fault(&native, &["world", SECOND, "fails", "9", "invalid-input"]);
    talk.ask("changePswd CO admin new12345", "(y/n)?");
    let failed = talk.ask("y", "(R/I/A):");
    assert!(failed.contains(
        "changePswd success on server 0(10.0.2.9)\nchangePswd failed: HSM Error: Invalid input"
    ));
    assert!(talk.ask("R", "(R/I/A):").contains("changePswd failed"));

    assert_eq!(
        run_fault(&native, &["world"])
            .out
            .matches("reject its next 7 operations (invalid-input)")
            .count(),
        1
    );
    run_fault(&native, &["world", SECOND, "healthy"]);
    assert_eq!(
        talk.ask("R", PROMPT).matches("changePswd success").count(),
        2
    );
    talk.quit();
}

#[test]
fn fault_takes_the_same_arguments_on_the_command_line_and_in_the_shell() {
    let native = Native::new();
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
    assert!(first.words.contains(expected), "{}", first.words);
    assert!(
        first.out.contains(":faulty: command not found"),
        "{}",
        first.out
    );

    assert_eq!(
        run_fault(&native, &["lab", SECOND, "fails", "1", "163"]).status,
        Some(0)
    );
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}");
    let second = run(
        shell(),
        format!("{start}\nloginHSM CO admin co12345\n:fault\nquit\nexit\n"),
    );
    assert!(second.out.contains(
        "loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE\nloginHSM failed on server 1"
    ));
    assert!(
        second.words.contains("10.0.3.11  healthy"),
        ":fault also works at CMU's prompt: {}",
        second.words
    );
}

#[test]
fn invalid_arguments_are_explained_and_leave_the_file_unchanged() {
    let native = three_hsm_state_file();
    native.put("foreign", "{}");
    native.put("empty", "");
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
        assert!(run.words.contains(message), "{args:?}: {}", run.words);
        assert_eq!(run.status, Some(status), "{args:?}");
        assert_eq!(run.out.as_str(), "", "{args:?}");
    }

    assert_eq!(fs::read(native.path("world")).unwrap(), before);
    assert_eq!(fs::read(native.path("foreign")).unwrap(), b"{}");
    assert!(!native.path("missing").exists());
    assert!(!native.path("missing.lock").exists());
}
