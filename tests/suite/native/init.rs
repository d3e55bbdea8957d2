//! Tests creating a state file, and rejecting options that conflict with an existing one.

use std::{ffi::OsStr, fs, os::unix::ffi::OsStrExt};

use super::helpers::{assert_status, run_dojo, three_hsm_installation};
use crate::support::{
    assert_contains,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

#[test]
fn init_creates_a_world_and_overwrites_it_only_with_force() {
    let native = NativeEnv::new();
    let init = |args: &[&str]| run_dojo(&native, &[&["init"], args].concat());
    let first = init(&[
        "world", "--preset", "single", "--seed", "4", "--host", "windows",
    ]);
    assert_eq!(
        first.stderr,
        "hsm-dojo: Created an environment (preset single, host windows, seed 4) in world. \
         The cluster ID is cluster-j7j2kg7yb2m.\n"
    );
    assert_status(&first, 0);

    let read_state_file = || fs::read(native.path("world")).unwrap();
    let before = read_state_file();
    let again = init(&["--state", "world"]);
    assert_status(&again, 1);
    assert_contains(&again.stderr, "--force to overwrite it");
    assert_eq!(read_state_file(), before);

    for args in [
        &["users", "world", "--preset", "activation"][..],
        &["--state", "world", "--seed", "5"],
        &[
            "cmu",
            "--state",
            "world",
            "--host",
            "linux",
            CMU_CONFIG_PATH,
        ],
        &["fault", "world", "10.0.2.9", "slow", "--seed", "5"],
        &["--lesson", "users", "--state", "world"],
    ] {
        let result = run_dojo(&native, args);
        assert_eq!(result.stdout, "", "{args:?}");
        assert_eq!(result.status, Some(2), "{args:?}");
        assert_contains(
            &result.stderr,
            "an environment (preset single, host windows, seed 4)",
        );
    }
    assert_eq!(read_state_file(), before);

    let result = run_dojo(
        &native,
        &["users", "world", "--preset", "single", "--seed", "4"],
    );
    assert_status(&result, 0);

    assert_status(&init(&["world", "--force"]), 0);
    assert_ne!(read_state_file(), before);
    native.write_file("world", "");
    assert_contains(&init(&["world"]).stderr, "empty");
    assert_status(&init(&["world", "--force"]), 0);

    native.write_file("foreign", "shopping list\n");
    assert_status(&init(&["foreign", "--force"]), 1);
    assert_eq!(
        fs::read_to_string(native.path("foreign")).unwrap(),
        "shopping list\n"
    );

    assert_status(&init(&[]), 2);
    assert_status(&init(&["a", "b"]), 2);

    let created = run_dojo(
        &native,
        &[
            "fault",
            "new",
            "10.0.3.11",
            "slow",
            "--preset",
            "three-hsms",
        ],
    );
    assert_status(&created, 0);
    assert_eq!(
        run_dojo(&native, &["fault", "new"])
            .stdout
            .matches("slow")
            .count(),
        1
    );

    assert_eq!(
        run_dojo(&native, &["users", "shown", "--preset", "single"])
            .stdout
            .lines()
            .count(),
        2
    );
    assert!(
        !native.path("shown").exists(),
        "a read-only command shouldn't create the file"
    );
}

#[test]
fn rejected_command_creates_no_files() {
    let native = NativeEnv::new();
    for (args, status) in [
        (
            &["fault", "new", "10.9.9.9", "slow", "--preset", "single"][..],
            2,
        ),
        (&["--state", ""], 2),
        (&["init", ""], 2),
        (&["init", "missing/new"], 1),
        (&["install", "bin", "--state", ""], 2),
    ] {
        let result = run_dojo(&native, args);
        assert_eq!(result.status, Some(status), "{args:?} {}", result.stderr);
        assert!(
            result.stderr.starts_with("hsm-dojo: "),
            "{args:?} {}",
            result.stderr
        );
    }

    let name = OsStr::from_bytes(b"\xff");
    let mut install = native.dojo(&["install", "bin", "--state"]);
    install.arg(name);
    let result = run(install, "");
    assert_status(&result, 1);
    assert_contains(&result.stderr, "UTF-8");
    assert!(native.file_names().is_empty());
}

#[test]
fn rejects_a_conflicting_preset_or_seed_from_any_source() {
    let native = three_hsm_installation();
    let before = fs::read(native.path("world")).unwrap();
    for (name, value) in [("HSM_DOJO_PRESET", "single"), ("HSM_DOJO_SEED", "2")] {
        for mut command in [
            native.cmu_with_state_file(),
            native.dojo(&["users", "world"]),
            native.dojo(&["--state", "world"]),
        ] {
            command.env(name, value);
            let result = run(command, "quit\n");
            assert_eq!(result.stdout, "", "{name}");
            assert_eq!(result.status, Some(2), "{name}");
            assert_contains(&result.stderr, name);
            assert_contains(&result.stderr, "three-hsms");
        }
    }

    for option in [["--preset", "single"], ["--seed", "2"]] {
        let result = run_dojo(
            &native,
            &[&["install", "other", "--state", "world"], &option[..]].concat(),
        );
        assert_eq!(result.status, Some(2), "{option:?}");
    }
    assert!(!native.path("other").exists());
    assert_eq!(fs::read(native.path("world")).unwrap(), before);
}
