//! Tests for state file contents and for how `hsm-dojo` handles an invalid or missing state file.

use std::{
    fs,
    io::{Read, Write},
    os::unix::fs::{PermissionsExt, symlink},
    path::Path,
    process::Stdio,
    rc::Rc,
};

use dojo_lab::{
    Lab, Start,
    course::{self, Exercise},
};
use dojo_runbook::practice;
use serde_json::Value;

use super::{
    helpers::{assert_status, run_dojo, three_hsm_installation},
    pipe::{ACTIVATION_INPUT, ACTIVATION_OUTPUT},
};
use crate::support::{
    assert_contains, assert_not_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

#[test]
fn passwords_are_never_saved() {
    let native = NativeEnv::new();
    let hidden_prompts = "loginHSM PRECO admin -hpswd\npassword\nchangePswd PRECO admin -hpswd\n\
                          TopSecret77\nTopSecret77\ny\n";
    run(
        native.cmu_with_state_file(),
        hidden_prompts.to_owned() + "loginHMS CO admin TopSecret77\nTopSecret77\nquit\n",
    );
    let login = run(
        native.cmu_with_state_file(),
        "loginHSM CO admin TopSecret77\nquit\n",
    );
    assert_contains(&login.stdout, "success");

    let lines = format!(
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\nTopSecret77\n\
         loginHSM CO admin TopSecret77\n"
    );
    run(native.dojo(&["--state", "lab"]), lines);

    for file in ["world", "lab"] {
        let text = fs::read_to_string(native.path(file)).unwrap();
        assert!(!text.contains("TopSecret77"), "{file}");
    }
}

#[test]
fn rejects_invalid_state_files_without_modifying_them() {
    let native = NativeEnv::new();
    run(native.cmu_with_state_file(), "");
    run_dojo(&native, &["--lesson", "users", "--state", "lab"]);
    let world = fs::read_to_string(native.path("world")).unwrap();
    let lab = fs::read_to_string(native.path("lab")).unwrap();
    let with_format = |text: &str, saved: u32, format: u32| {
        text.replacen(
            &format!("\"format\":{saved}"),
            &format!("\"format\":{format}"),
            1,
        )
    };
    let damaged = |text: &str| text.replacen("\"clock\"", "\"clack\"", 1);

    let cases = [
        (
            "HSM_DOJO_STATE",
            "shopping list\n".to_owned(),
            "an HSM Dojo state file",
        ),
        (
            "HSM_DOJO_STATE",
            r#"{"program":"other","kind":"world","format":1}"#.to_owned(),
            "an HSM Dojo state file",
        ),
        (
            "HSM_DOJO_STATE",
            world[..world.len() / 2].to_owned(),
            "corrupted",
        ),
        ("HSM_DOJO_STATE", damaged(&world), "corrupted"),
        ("HSM_DOJO_STATE", with_format(&world, 6, 8), "newer version"),
        (
            "--state",
            "shopping list\n".to_owned(),
            "an HSM Dojo state file",
        ),
        ("--state", damaged(&lab), "corrupted"),
        ("--state", with_format(&lab, 6, 10), "newer version"),
        ("--state", with_format(&lab, 6, 2), "\"Export this lab\""),
        ("--state", "[".repeat(200), "nested deeper"),
        (
            "--state",
            lab[..9].to_owned(),
            "isn't valid JSON (EOF while parsing a string at line 1 column 9)",
        ),
        (
            "--state",
            lab.replacen("\"stack\":[{", "\"stack\":[],\"x\":[{", 1),
            "corrupted",
        ),
        ("--state", with_format(&world, 6, 8), "newer version"),
    ];

    for (source, text, message) in cases {
        let file = native.write_file("state", &text);
        let mut command = if source == "--state" {
            native.dojo(&["--state", "state"])
        } else {
            native.cmu(CMU_CONFIG_PATH)
        };
        command.env("HSM_DOJO_STATE", "state");
        let result = run(command, "listUsers\n");
        assert_eq!(result.stdout, "", "{source} {message}");
        assert_eq!(result.status, Some(1), "{source} {message}");
        assert!(
            result.stderr.starts_with("hsm-dojo: "),
            "{message}: {}",
            result.stderr
        );
        assert!(
            result.stderr.contains(message),
            "{message}: {}",
            result.stderr
        );
        assert!(
            result.stderr.contains("state: "),
            "the error should name the file: {}",
            result.stderr
        );
        assert_eq!(fs::read_to_string(file).unwrap(), text);
    }
}

#[test]
fn escapes_control_characters_from_a_state_file() {
    let native = NativeEnv::new();
    run_dojo(&native, &["--state", "lab"]);
    let lab = fs::read_to_string(native.path("lab")).unwrap();
    native.write_file("lab", lab.replace("ip-10-0-0-10", "\\u001b[2J"));
    let result = run(native.dojo(&["--state", "lab"]), "pwd\n");
    assert!(
        result.stdout.contains("[ec2-user@^[[2J ~]$ "),
        "{:?}",
        result.stdout
    );
    assert!(!result.stdout.contains('\x1b'), "{:?}", result.stdout);
}

#[test]
fn rejects_unusable_state_file_paths() {
    let native = NativeEnv::new();
    fs::create_dir(native.path("folder")).unwrap();
    fs::set_permissions(
        native.write_file("fixed", ""),
        fs::Permissions::from_mode(0o444),
    )
    .unwrap();
    for (path, message) in [
        ("folder", "isn't a regular file"),
        ("missing/world", "lock file"),
        ("fixed", "read-only"),
    ] {
        let mut command = native.cmu(CMU_CONFIG_PATH);
        command.env("HSM_DOJO_STATE", path);
        for command in [command, native.dojo(&["--state", path])] {
            let result = run(command, "");
            assert_eq!(result.stdout, "", "{path}");
            assert_eq!(result.status, Some(1), "{path}");
            assert!(result.stderr.contains(message), "{path}: {}", result.stderr);
            assert!(result.stderr.contains(path), "{path}: {}", result.stderr);
        }
    }
}

#[test]
fn initializes_an_empty_file_and_preserves_a_symlink_to_it() {
    let native = NativeEnv::new();
    native.write_file("empty", "");
    symlink("empty", native.path("world")).unwrap();
    assert_eq!(
        run(native.cmu_with_state_file(), ACTIVATION_INPUT).stdout,
        ACTIVATION_OUTPUT
    );
    assert!(
        fs::symlink_metadata(native.path("world"))
            .unwrap()
            .is_symlink()
    );
    assert!(
        fs::read_to_string(native.path("empty"))
            .unwrap()
            .starts_with("{\"program\":\"hsm-dojo\"")
    );
}

#[test]
fn every_command_opens_worlds_from_earlier_versions() {
    let native = NativeEnv::new();
    let saved =
        fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/samples/saved.txt"))
            .unwrap();
    let start_settings = |text: &str| serde_json::from_str::<Value>(text).unwrap()["start"].clone();
    let worlds: Vec<_> = saved
        .lines()
        .filter_map(|line| line.strip_prefix("world "))
        .collect();

    for text in &worlds {
        native.write_file("world", text);
        assert_status(&run_dojo(&native, &["users", "world"]), 0);
        let shell = run(native.dojo(&["--state", "world"]), ":reset\npwd\n");
        assert_status(&shell, 0);
        let can_reset = !shell
            .stderr
            .contains("doesn't record the environment's initial settings");
        assert_eq!(
            can_reset,
            start_settings(text).is_object(),
            "{}",
            shell.stderr
        );

        let cmu = run(native.cmu_with_state_file(), "quit\n");
        assert_not_contains(&cmu.stderr, "state file");
        assert!(cmu.status < Some(2), "{}", cmu.stderr);
        assert_eq!(
            start_settings(&fs::read_to_string(native.path("world")).unwrap()),
            start_settings(text)
        );
    }

    assert!(worlds.iter().any(|text| start_settings(text).is_object()));
    assert!(worlds.len() > 3);
}

#[test]
fn reports_a_deleted_or_emptied_state_file() {
    let native = three_hsm_installation();
    let mut command = native.cmu_with_state_file();
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();

    // By the time CMU prints anything, it has opened the state file.
    child.stdout.as_mut().unwrap().read_exact(&mut [0]).unwrap();
    fs::remove_file(native.path("world")).unwrap();
    child
        .stdin
        .as_mut()
        .unwrap()
        .write_all(b"listUsers\n")
        .unwrap();

    let output = child.wait_with_output().unwrap();
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(1), "{stderr}");
    assert_contains(&stderr, "was deleted while hsm-dojo was using it");
    assert!(!native.path("world").exists());

    assert_status(&run(native.cmu_with_state_file(), "quit\n"), 0);
    native.write_file("world", "");
    let emptied = run(native.cmu_with_state_file(), "quit\n");
    assert_status(&emptied, 1);
    assert_contains(&emptied.stderr, "used to contain saved state");
    assert_eq!(fs::read(native.path("world")).unwrap(), b"");
}

#[test]
fn an_exported_practice_lab_is_rejected_and_left_unchanged() {
    let exercise = Exercise::find_practice("practice-activate-linux").unwrap();
    let lesson = practice::lesson(exercise, course::built_in(exercise.entry.id).unwrap());
    let saved = Lab::new(Start::lesson(exercise, 1).unwrap(), lesson.map(Rc::new)).save();
    let native = NativeEnv::new();
    let file = native.write_file("lab", &saved);

    let result = run(native.dojo(&["--state", "lab"]), "pwd\n");
    assert_status(&result, 2);
    assert_contains(&result.stderr, "opens only in the web app");
    assert_eq!(fs::read_to_string(file).unwrap(), saved);
}
