//! Tests how standalone CMU reads its configuration file. If there's no saved state yet, the
//! simulator creates a cluster with one HSM for each server in that file.

use std::{fs, process::Command};

use dojo_cluster::inferred::{CONFIG_UNREADABLE, START_USAGE, fill};

use super::helpers::{
    assert_status, cmu_config_json, command_without_env, run_dojo, three_hsm_installation,
};
use crate::support::{
    assert_contains, assert_not_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

fn unreadable(path: &str) -> String {
    fill(CONFIG_UNREADABLE, &[("path", path)]) + "\n"
}

#[test]
fn reads_config_from_a_fifo_or_stdin() {
    let native = NativeEnv::new();
    let status = Command::new("mkfifo")
        .arg(native.path("my.cfg"))
        .status()
        .expect("mkfifo should be available on any POSIX system");
    assert!(status.success());

    let pipe = native.path("my.cfg");
    let config = r#"{"servers": [{"name": "own", "hostname": "10.0.1.12"}]}"#;
    let writer = std::thread::spawn(move || fs::write(pipe, config));
    let from_pipe = run(native.cmu("my.cfg"), "quit\n");
    assert_status(&from_pipe, 0);
    assert_contains(
        &from_pipe.stdout,
        "E2E enabled on server 0(own)\naws-cloudhsm>",
    );
    writer.join().unwrap().unwrap();

    let from_stdin = run(native.cmu("/dev/stdin"), config);
    assert_status(&from_stdin, 0);
    assert_contains(
        &from_stdin.stdout,
        "E2E enabled on server 0(own)\naws-cloudhsm>",
    );
}

#[test]
fn local_config_takes_precedence_and_defines_a_new_world() {
    let native = NativeEnv::new();
    native.write_file("two.cfg", cmu_config_json(&["192.0.2.1", "192.0.2.2"]));
    let lines = "loginHSM CO admin co12345\nquit\n";
    let mut command = native.cmu("two.cfg");
    command.env("HSM_DOJO_PRESET", "single");
    let fresh = run(command, lines);
    assert_contains(&fresh.stdout, "loginHSM success on server 1(192.0.2.2)");

    run(native.cmu_with_state_file(), "quit\n");
    let mut command = native.cmu("two.cfg");
    command.env("HSM_DOJO_STATE", "world");
    let existing = run(command, lines);
    assert!(existing.stdout.ends_with(
        "Connection to server 192.0.2.1(192.0.2.1) on port 2225 failed:Connection timed out\n\
         Connection to one of servers failed, exiting...\n"
    ));
    assert_status(&existing, 1);
    assert_contains(&existing.stderr, "10.0.1.12");
}

#[test]
fn config_defines_the_hsms_of_a_new_world_only() {
    let native = NativeEnv::new();
    native.write_file("one.cfg", cmu_config_json(&["192.0.2.1"]));
    native.write_file(
        "four.cfg",
        cmu_config_json(&["192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4"]),
    );

    let one = run(
        native.cmu("one.cfg"),
        "loginHSM PRECO admin password\nquit\n",
    );
    assert_contains(&one.stdout, "loginHSM success on server 0(192.0.2.1)");

    let four = run(
        native.dojo(&["cmu", "--state", "world", "four.cfg"]),
        "loginHSM CO admin co12345\nquit\n",
    );
    assert_contains(&four.stdout, "loginHSM success on server 3(192.0.2.4)");
    assert_not_contains(&four.stdout, "PRECO");
    assert_eq!(native.world().cluster.current().state().word(), "ACTIVE");

    let default_config = run(
        native.dojo(&["cmu", "--state", "world", CMU_CONFIG_PATH]),
        "quit\n",
    );
    assert!(
        default_config
            .stdout
            .contains("E2E enabled on server 3(192.0.2.4)"),
        "the world's own configuration file should list the same HSMs: {}",
        default_config.stdout
    );

    // Now that the world exists, connecting to an IP address that has no HSM times out.
    native.write_file("other.cfg", cmu_config_json(&["192.0.2.1", "198.51.100.7"]));
    let other = run(
        native.dojo(&["cmu", "--state", "world", "other.cfg"]),
        "quit\n",
    );
    assert!(other.stdout.ends_with(
        "Connection to server 198.51.100.7(198.51.100.7) on port 2225 \
         failed:Connection timed out\n\
         Connection to one of servers failed, exiting...\n"
    ));
    assert_status(&other, 1);
    assert_eq!(
        other.stderr,
        "hsm-dojo: The configuration file other.cfg on this computer lists 198.51.100.7, but \
         there's no HSM at that IP address. The cluster's HSMs are at 192.0.2.1, 192.0.2.2, \
         192.0.2.3, 192.0.2.4.\n"
    );
    assert_eq!(native.world().cluster.current().nodes().len(), 4);

    let reset = run(native.dojo(&["--state", "world"]), ":reset\n:fault\n");
    assert!(
        reset.stderr.contains("192.0.2.4  healthy"),
        ":reset should keep the configured IP addresses: {}",
        reset.stderr
    );
}

#[test]
fn reports_missing_or_malformed_config() {
    let native = NativeEnv::new();
    native.write_file("bad.cfg", "servers: none");
    fs::create_dir(native.path("folder")).unwrap();
    for (path, reason) in [
        ("none.cfg", CMU_CONFIG_PATH),
        ("bad.cfg", "isn't a valid configuration file"),
        ("folder", "Can't read folder"),
    ] {
        let result = run(native.cmu(path), "listUsers\n");
        assert_eq!(result.stdout, unreadable(path));
        assert_status(&result, 1);
        assert!(result.stderr.contains(reason), "{path}: {}", result.stderr);
    }

    let usage = run(native.command(native.path("cloudhsm_mgmt_util"), &[]), "");
    assert_eq!(usage.stdout, format!("{START_USAGE}\n"));
    assert_status(&usage, 1);
}

#[test]
fn invalid_hostname_is_a_parse_error() {
    let native = NativeEnv::new();
    for host in ["", " ", "10.0.1", "10.0.1.12\n", "http://10.0.1.12"] {
        native.write_file("bad.cfg", cmu_config_json(&["10.0.1.12", host]));
        let result = run(
            native.dojo(&["cmu", "--state", "world", "bad.cfg"]),
            "listUsers\n",
        );
        assert_eq!(result.stdout, unreadable("bad.cfg"), "{host:?}");
        assert_eq!(result.status, Some(1), "{host:?}");
        assert_eq!(
            native.world().cluster.current().nodes().len(),
            1,
            "{host:?}"
        );
    }
}

#[test]
fn distinguishes_missing_config_from_other_errors() {
    let native = three_hsm_installation();
    run_dojo(&native, &["fault", "world", "10.0.3.11", "unreachable"]);
    let unreachable = run(native.cmu_with_state_file(), "listUsers\n");
    assert_contains(&unreachable.stdout, "failed:Connection timed out");
    assert_status(&unreachable, 1);
    assert_eq!(
        unreachable.stderr, "",
        "a valid configuration file shouldn't produce a notice"
    );

    run(
        command_without_env(&native, "bin/configure", &["-a", "10.9.9.9"]),
        "",
    );
    let unknown = run(native.cmu_with_state_file(), "listUsers\n").stderr;
    assert_contains(
        &unknown,
        "etc/cloudhsm_mgmt_util.cfg on this computer lists 10.9.9.9",
    );

    let mut command = native.cmu("/opt/cloudhsm/etc/none.cfg");
    command.env("HSM_DOJO_STATE", "world");
    let missing = run(command, "listUsers\n").stderr;
    assert_contains(
        &missing,
        "Can't find the configuration file /opt/cloudhsm/etc/none.cfg",
    );
    assert_contains(
        &missing,
        &format!("The lab's configuration file is {CMU_CONFIG_PATH}."),
    );

    let overwrite = format!("sudo cp /opt/cloudhsm/etc/client.crt {CMU_CONFIG_PATH}\n");
    assert_status(&run(native.dojo(&["--state", "world"]), overwrite), 0);
    let invalid = run(native.cmu_with_state_file(), "").stderr;
    assert_contains(
        &invalid,
        "etc/cloudhsm_mgmt_util.cfg on this computer isn't a valid configuration file: ",
    );

    native.write_file(
        "port.cfg",
        r#"{"servers": [{"name": "a", "hostname": "10.0.2.9", "port": "2225"}]}"#,
    );
    let port = run(native.cmu("port.cfg"), "");
    assert_eq!(port.stdout, unreadable("port.cfg"));
    assert_contains(&port.stderr, "servers.0.port");
}
