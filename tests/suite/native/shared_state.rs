//! Tests for sharing one state file among multiple commands and processes.

use std::{
    fs,
    io::{Read, Write},
    process::{Command, Stdio},
};

use dojo_cluster::hsm::Opcode;
use dojo_lab::course;
use rustix::process::{Pid, WaitId, WaitIdOptions, waitid};

use super::{
    helpers::{assert_status, command_without_env, run_dojo, three_hsm_installation},
    pipe::{ACTIVATION_INPUT, ACTIVATION_OUTPUT},
};
use crate::support::{
    assert_contains, assert_not_contains, assert_occurrences,
    native::{CMU_CONFIG_PATH, CMU_PROMPT, NativeEnv, PipedProcess, run},
};

/// Starts CMU and returns the names of the servers that it connects to, in order.
fn connected_servers(native: &NativeEnv) -> Vec<String> {
    let output = run(
        command_without_env(native, "bin/cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]),
        "quit\n",
    )
    .stdout;
    output
        .lines()
        .filter_map(|line| line.strip_prefix("Connected to server '"))
        .map(|line| line.split('\'').next().unwrap().to_owned())
        .collect()
}

#[test]
fn every_command_shares_one_state_file() {
    let native = three_hsm_installation();
    assert_eq!(
        connected_servers(&native),
        ["10.0.2.9", "10.0.3.11", "10.0.1.12"]
    );

    let configured = run(
        command_without_env(&native, "bin/configure", &["-a", "10.0.3.11"]),
        "",
    );
    let updating = |file: &str| format!("Updating server config in /opt/cloudhsm/etc/{file}.cfg\n");
    let expected = updating("cloudhsm_client") + &updating("cloudhsm_mgmt_util");
    assert_eq!(configured.stdout, expected);
    assert_eq!(configured.stderr, "");
    assert_status(&configured, 0);
    assert_eq!(connected_servers(&native), ["10.0.3.11"]);

    let input =
        format!("sudo /opt/cloudhsm/bin/configure --cmu 10.0.1.12\ncat {CMU_CONFIG_PATH}\nexit\n");
    let shell = run(native.dojo(&["--state", "world"]), input);
    assert_contains(&shell.stdout, "\"hostname\": \"10.0.1.12\"");
    assert_status(&shell, 0);
    assert_eq!(
        connected_servers(&native),
        ["10.0.1.12", "10.0.2.9", "10.0.3.11"]
    );

    let create = "loginHSM CO admin co12345\ncreateUser CU alice password1\ny\nquit\n";
    let result = run(
        native.dojo(&["cmu", "--state", "world", CMU_CONFIG_PATH]),
        create,
    );
    assert_status(&result, 0);
    for args in [
        &["users", "world", "10.0.3.11"][..],
        &["--state", "world", "users", "10.0.3.11"],
    ] {
        assert!(
            run_dojo(&native, args)
                .stdout
                .contains("10.0.3.11            3  CU     alice\n"),
            "{args:?}"
        );
    }

    assert_eq!(
        run_dojo(&native, &["fault", "--state", "world", "10.0.2.9", "slow"]).stderr,
        "hsm-dojo: 10.0.2.9 is slow.\n"
    );
    let input = format!(
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\nlistUsers\nquit\n:fault\n\
         :audit create_user\nexit\n"
    );
    let shell = run(native.dojo(&["--state", "world"]), input);
    assert_occurrences(&shell.stdout, "alice", 3);
    assert_status(&shell, 0);
    assert_contains(&shell.stderr, "10.0.2.9   slow\n");
    assert_occurrences(&shell.stderr, "alice (CU)", 3);

    for args in [
        &["bin/configure-cli", "-a", "10.0.3.11"][..],
        &["bin/cloudhsm-cli", "user", "list"],
    ] {
        let result = run(command_without_env(&native, args[0], &args[1..]), "");
        let lists_users = args[0] == "bin/cloudhsm-cli";
        assert_eq!(result.stdout.contains("alice"), lists_users, "{args:?}");
        assert_eq!(result.status, Some(0), "{args:?}");
    }
    assert!(
        native.world().cluster.current().clients().is_empty(),
        "every client should have disconnected"
    );

    let mut audit = native.dojo(&["audit"]);
    audit.env("HSM_DOJO_STATE", "world");
    assert_eq!(run(audit, "").stdout.matches("CN_CREATE_USER").count(), 3);
}

#[test]
fn separate_runs_share_a_state_file() {
    let native = NativeEnv::new();
    assert_eq!(
        run(native.cmu_with_state_file(), ACTIVATION_INPUT).stdout,
        ACTIVATION_OUTPUT
    );

    let second_run = run(
        native.cmu_with_state_file(),
        "loginHSM PRECO admin NewPassword1\nloginHSM CO admin NewPassword1\nquit\n",
    );
    assert_contains(
        &second_run.stdout,
        "loginHSM failed: HSM Error: This user doesn't exist",
    );
    assert_contains(
        &second_run.stdout,
        "\nloginHSM success on server 0(server1)\n",
    );

    let fresh = run(native.cmu(CMU_CONFIG_PATH), "listUsers\n");
    assert_contains(&fresh.stdout, "PRECO");
}

#[test]
fn concurrent_processes_see_each_others_changes() {
    let native = NativeEnv::new();
    let mut first = PipedProcess::start(native.cmu_with_state_file());
    let mut second = PipedProcess::start(native.cmu_with_state_file());

    first.send("loginHSM PRECO admin password", CMU_PROMPT);
    assert_contains(&second.send("listUsers", CMU_PROMPT), "PRECO");
    first.send("changePswd PRECO admin NewPassword1", "(y/n)?");
    assert!(
        second.send("listUsers", CMU_PROMPT).contains("PRECO"),
        "the change shouldn't be visible until it's confirmed"
    );

    first.send("y", CMU_PROMPT);
    assert_not_contains(&second.send("listUsers", CMU_PROMPT), "PRECO");
    assert_contains(
        &second.send("loginHSM CO admin NewPassword1", CMU_PROMPT),
        "success",
    );

    assert_eq!(native.world().cluster.current().clients().len(), 2);
    first.quit();
    assert_contains(&second.send("listUsers", CMU_PROMPT), "CO ");
    second.quit();
    assert!(native.world().cluster.current().clients().is_empty());
}

#[test]
fn login_failures_accumulate_across_runs_until_lockout() {
    let native = NativeEnv::new();
    for _ in 0..6 {
        let result = run(
            native.cmu_with_state_file(),
            "loginHSM PRECO admin wrong12\n",
        );
        assert_contains(&result.stdout, "loginHSM failed: ");
    }

    let output = run(
        native.cmu_with_state_file(),
        "loginHSM PRECO admin password\nlistUsers\n",
    )
    .stdout;
    assert_contains(&output, "loginHSM failed: ");
    assert_not_contains(&output, "success");
    assert_contains(&output, "NO               6               NO");
}

#[test]
fn next_process_closes_sessions_left_by_a_killed_process() {
    let native = NativeEnv::new();
    let mut killed = PipedProcess::start(native.cmu_with_state_file());
    killed.send("loginHSM PRECO admin password", CMU_PROMPT);

    killed.child.kill().unwrap();
    killed.child.wait().unwrap();
    assert!(!native.audit_opcodes().contains(&Opcode::AppFinalize));

    assert_status(&run(native.cmu_with_state_file(), "quit\n"), 0);
    assert!(native.audit_opcodes().contains(&Opcode::AppFinalize));
    assert!(native.world().cluster.current().clients().is_empty());
}

#[test]
fn zombie_process_counts_as_exited() {
    let native = NativeEnv::new();
    let mut killed = PipedProcess::start(native.cmu_with_state_file());
    killed.send("loginHSM PRECO admin password", CMU_PROMPT);
    let result = run_dojo(&native, &["users", "world"]);
    assert_contains(&result.stdout, "admin, logged in");

    killed.child.kill().unwrap();
    // `NOWAIT` leaves the process as a zombie.
    let options = WaitIdOptions::EXITED | WaitIdOptions::NOWAIT;
    waitid(WaitId::Pid(Pid::from_child(&killed.child)), options).unwrap();
    assert_not_contains(&run_dojo(&native, &["users", "world"]).stdout, "logged in");

    assert_status(&run(native.cmu_with_state_file(), "quit\n"), 0);
    assert!(native.world().cluster.current().clients().is_empty());
    killed.child.wait().unwrap();
}

#[test]
fn state_file_is_unlocked_while_cmu_reads_a_local_file() {
    let native = NativeEnv::new();
    let status = Command::new("mkfifo")
        .arg(native.path("owner.crt"))
        .status()
        .unwrap();
    assert!(status.success());
    let encryption = r#"{"enable": "yes", "owner_cert_path": "owner.crt"}"#;
    let server =
        format!(r#"{{"name": "own", "hostname": "10.0.1.12", "e2e_encryption": {encryption}}}"#);
    native.write_file("my.cfg", format!(r#"{{"servers": [{server}]}}"#));

    let mut cmu = native.cmu("my.cfg");
    cmu.env("HSM_DOJO_STATE", "world")
        .stdin(Stdio::null())
        .stdout(Stdio::null());
    let mut child = cmu.spawn().unwrap();

    // Opening the FIFO blocks until CMU opens the other end.
    let certificate = fs::OpenOptions::new()
        .write(true)
        .open(native.path("owner.crt"))
        .unwrap();
    let result = run_dojo(&native, &["fault", "world", "10.0.1.12", "slow"]);
    assert_status(&result, 0);

    drop(certificate);
    assert_eq!(child.wait().unwrap().code(), Some(0));
}

#[test]
fn shells_and_cmu_use_one_world_concurrently() {
    let native = three_hsm_installation();
    let mut cmu = PipedProcess::start(native.cmu_with_state_file());
    cmu.send("loginHSM CO admin co12345", CMU_PROMPT);
    let list_users =
        format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\nlistUsers\nquit\n");
    let result = run(native.dojo(&["--state", "world"]), &list_users);
    assert_contains(&result.stdout, "Number of users found:2");

    let shell = |lines: &str| run(native.dojo(&["--state", "world"]), lines);
    let undone = shell(":fault 10.0.2.9 slow\n:undo\n:fault 10.0.2.9 slow\n");
    assert_contains(&undone.stderr, "Undone: 10.0.2.9 is slow");
    assert!(
        cmu.send("listUsers", CMU_PROMPT).contains("app_user"),
        "CMU's session should survive the undo"
    );

    // A shell can't undo past a change that another process made.
    let mut command = native.dojo(&["--state", "world"]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut stdin = child.stdin.take().unwrap();
    let mut stderr = child.stderr.take().unwrap();
    writeln!(stdin, ":fault 10.0.3.11 slow").unwrap();
    stderr.read_exact(&mut [0; 40]).unwrap();
    cmu.send("createUser CU alice password1", "(y/n)?");
    cmu.send("y", CMU_PROMPT);
    writeln!(stdin, ":undo\n:fault").unwrap();
    drop(stdin);

    let mut rest = String::new();
    stderr.read_to_string(&mut rest).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(0));
    assert_contains(&rest, "There's nothing to undo.");
    assert_contains(&rest, "10.0.3.11  slow");
    assert_contains(&run_dojo(&native, &["users", "world"]).stdout, "alice");
    cmu.quit();

    let reset = shell(":reset\n:fault\n:undo\n:fault\n:redo\n");
    assert_occurrences(&reset.stderr, "healthy", 4);
    assert_occurrences(&reset.stderr, "slow", 2);
    assert!(
        !run_dojo(&native, &["users", "world"])
            .stdout
            .contains("alice"),
        ":reset should restore the initial state that the file records"
    );
}

#[test]
fn every_command_accepts_a_lab_as_its_state_file() {
    let native = NativeEnv::new();
    run(
        native.dojo(&["--lesson", "users", "--state", "lab"]),
        ":connect\n",
    );
    let mut cmu = native.cmu(CMU_CONFIG_PATH);
    cmu.env("HSM_DOJO_STATE", "lab");
    let create = "loginHSM CO admin co12345\ncreateUser CU dave password1\ny\nquit\n";
    let created = run(cmu, create);
    assert_contains(&created.stdout, "createUser success");

    assert_contains(&run_dojo(&native, &["users", "lab"]).stdout, "dave");
    let result = run_dojo(&native, &["configure", "--state", "lab", "-a", "10.0.2.9"]);
    assert_status(&result, 0);

    let steps = run(native.dojo(&["--state", "lab"]), ":steps\n");
    let first_title = &course::built_in("users").unwrap().steps[0].title;
    assert!(
        steps.stderr.contains(&format!("done  {first_title}")),
        "the file should still contain the lesson: {}",
        steps.stderr
    );

    // Unlike a shared world's state file, a lesson's state file stays locked while its shell runs.
    let mut shell = native.dojo(&["--state", "lab"]);
    let mut child = shell
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    child.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    let busy = run_dojo(&native, &["cmu", "--state", "lab", CMU_CONFIG_PATH]);
    assert_status(&busy, 1);
    assert_contains(&busy.stderr, "another hsm-dojo process is using this file");

    drop(child.stdin.take());
    assert_eq!(child.wait().unwrap().code(), Some(0));
}

#[test]
fn second_shell_cannot_open_a_lab_in_use() {
    let native = NativeEnv::new();
    let mut command = native.dojo(&["--lesson", "users", "--state", "lab"]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    // The first process holds the lock by the time it prints its prompt.
    child.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();

    let second = run_dojo(&native, &["--state", "lab"]);
    assert_status(&second, 1);
    assert_contains(
        &second.stderr,
        "another hsm-dojo process is using this file",
    );

    drop(child.stdin.take());
    assert_eq!(child.wait().unwrap().code(), Some(0));
}

#[test]
fn shell_without_a_lesson_creates_a_shared_world() {
    let native = NativeEnv::new();
    let mut command = native.dojo(&["--state", "world"]);
    let mut shell = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    shell.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();

    let cmu = run(
        native.cmu_with_state_file(),
        "loginHSM PRECO admin password\nquit\n",
    );
    assert_contains(&cmu.stdout, "loginHSM success");

    drop(shell.stdin.take());
    assert_eq!(shell.wait().unwrap().code(), Some(0));
}

#[test]
fn lab_that_is_being_created_is_not_overwritten() {
    let native = NativeEnv::new();
    run_dojo(&native, &["--lesson", "users", "--state", "other"]);
    let lock = fs::File::create(native.path("lab.lock")).unwrap();
    lock.lock().unwrap();

    let mut command = native.dojo(&["fault", "lab", "10.0.2.9", "slow", "--preset", "single"]);
    let child = command.stderr(Stdio::piped()).spawn().unwrap();
    fs::rename(native.path("other"), native.path("lab")).unwrap();
    let output = child.wait_with_output().unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert!(
        stderr.contains("contains the lesson users")
            || stderr.contains("another hsm-dojo process is using this file"),
        "{stderr}"
    );
}

#[test]
fn shared_world_has_no_second_terminal() {
    let native = three_hsm_installation();
    let result = run(native.dojo(&["--state", "world"]), ":terminal\nhostname\n");
    assert_contains(&result.stderr, "run hsm-dojo with the same state file");
    assert_contains(&result.stdout, "ip-10-0-0-10");
}
