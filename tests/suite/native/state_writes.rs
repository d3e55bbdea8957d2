//! Tests how `hsm-dojo` writes output and state files. A failed write must produce a clear error,
//! leave no temporary files, and keep the previous state.

use std::{
    fs,
    os::unix::fs::{PermissionsExt, symlink},
    path::Path,
    process::Command,
};

use super::helpers::{assert_status, run_dojo};
use crate::support::{
    assert_not_contains, executable,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
};

/// Returns a command that runs the shell line `setup`, then executes `program` in the same process.
fn command_with_setup(
    native: &NativeEnv,
    setup: &str,
    program: impl AsRef<Path>,
    args: &[&str],
) -> Command {
    let mut command = native.command("sh", &["-c", &format!("{setup}\nexec \"$0\" \"$@\"")]);
    command.arg(native.path("").join(program)).args(args);
    command
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /dev/full")]
fn reports_failure_to_write_stdout() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo init world; hsm-dojo init lab");
    let message =
        "hsm-dojo: can't write to standard output: No space left on device (os error 28).\n";
    let redirect_to_full = "exec > /dev/full";
    let mut cmu = command_with_setup(
        &native,
        redirect_to_full,
        "cloudhsm_mgmt_util",
        &[CMU_CONFIG_PATH],
    );
    cmu.env("HSM_DOJO_STATE", "world");
    for command in [
        cmu,
        command_with_setup(&native, redirect_to_full, executable(), &["--state", "lab"]),
        command_with_setup(&native, redirect_to_full, executable(), &["--list"]),
        command_with_setup(&native, redirect_to_full, executable(), &["audit", "lab"]),
    ] {
        let result = run(command, "pwd\n");
        assert_eq!(result.stderr, message);
        assert_status(&result, 1);
    }

    assert_eq!(
        native.file_names(),
        ["lab", "lab.lock", "world", "world.lock"]
    );
    assert!(
        native.world().cluster.current().clients().is_empty(),
        "CMU should have closed its sessions"
    );
}

#[test]
fn rejects_device_file_and_dangling_link_as_state_file() {
    let native = NativeEnv::new();
    symlink("nowhere/lab", native.path("link")).unwrap();
    for (file, message) in [
        (
            "/dev/zero",
            "hsm-dojo: /dev/zero: this isn't a regular file. Specify the path to a state file.\n",
        ),
        (
            "link",
            "link: this is a symbolic link to nowhere/lab, which doesn't exist. \
             Create that file or remove the link.\n",
        ),
    ] {
        let mut cmu = native.cmu(CMU_CONFIG_PATH);
        cmu.env("HSM_DOJO_STATE", file);
        for command in [
            cmu,
            native.dojo(&["--state", file]),
            native.dojo(&["audit", file]),
        ] {
            let result = run(command, "quit\n");
            assert_eq!(result.stdout, "");
            assert_status(&result, 1);
            assert!(result.stderr.ends_with(message), "{}", result.stderr);
        }
    }

    assert_eq!(native.file_names(), ["link"]);
    assert_eq!(
        fs::read_link(native.path("link")).unwrap(),
        Path::new("nowhere/lab")
    );
}

#[test]
fn file_size_limit_leaves_saved_state_unchanged() {
    let native = NativeEnv::new();
    let limited =
        |program: &str, args: &[&str]| command_with_setup(&native, "ulimit -f 1", program, args);
    let message = "can't write to this file: File too large (os error 27). \
                   The previously saved state is unchanged. \
                   Raise the file size limit (ulimit -f).\n";

    let fresh = run(
        limited(executable(), &["--lesson", "users", "--state", "lab"]),
        "pwd\n",
    );
    assert_eq!(fresh.stdout, "");
    assert_status(&fresh, 1);
    assert!(fresh.stderr.ends_with(message), "{}", fresh.stderr);
    assert!(native.file_names().is_empty());

    run(
        native.dojo(&["--lesson", "users", "--state", "lab"]),
        "pwd\n",
    );
    run(
        native.cmu_with_state_file(),
        "loginHSM PRECO admin wrong12\n",
    );
    let saved = ["lab", "world"].map(|name| fs::read(native.path(name)).unwrap());

    let mut cmu = limited("cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]);
    cmu.env("HSM_DOJO_STATE", "world");
    for command in [
        cmu,
        limited(executable(), &["--state", "lab"]),
        limited(executable(), &["fault", "world", "10.0.1.12", "slow"]),
    ] {
        let result = run(command, "listUsers\n");
        assert_status(&result, 1);
        assert!(result.stderr.ends_with(message), "{}", result.stderr);
        assert_not_contains(&result.stderr, "is slow");
    }

    assert_eq!(
        ["lab", "world"].map(|name| fs::read(native.path(name)).unwrap()),
        saved
    );
    assert_eq!(
        native.file_names(),
        ["lab", "lab.lock", "world", "world.lock"]
    );
}

#[test]
fn new_state_file_is_private_and_lock_file_is_world_writable() {
    let native = NativeEnv::new();
    let mode = |name: &str| {
        fs::metadata(native.path(name))
            .unwrap()
            .permissions()
            .mode()
            & 0o777
    };
    for umask in ["000", "022", "077"] {
        let init = ["init", umask];
        let result = run(
            command_with_setup(&native, &format!("umask {umask}"), executable(), &init),
            "",
        );
        assert_status(&result, 0);
        assert_eq!(mode(umask), 0o600);
        assert_eq!(mode(&format!("{umask}.lock")), 0o666);

        fs::set_permissions(native.path(umask), fs::Permissions::from_mode(0o666)).unwrap();
        let result = run_dojo(&native, &["fault", umask, "10.0.1.12", "slow"]);
        assert_status(&result, 0);
        assert_eq!(mode(umask), 0o666);
        assert_eq!(mode(&format!("{umask}.lock")), 0o666);
    }
}

#[test]
fn removes_temporary_file_left_by_a_killed_process() {
    let native = NativeEnv::new();
    run(native.cmu_with_state_file(), "");
    let saved = native.world();

    // Simulate a process that was killed after writing a temporary file but before renaming it.
    native.write_file(".world.hsm-dojo-new", "{\"program\":\"hsm-");
    let result = run(
        native.cmu_with_state_file(),
        "loginHSM PRECO admin password\nquit\n",
    );
    assert_status(&result, 0);
    assert_eq!(native.file_names(), ["world", "world.lock"]);
    assert_ne!(native.world(), saved);
}

#[test]
fn torn_append_gets_one_notice_until_the_next_save() {
    let native = NativeEnv::new();
    let fault = |name: &str| {
        let result = run_dojo(&native, &["fault", "world", "10.0.1.10", name]);
        assert_status(&result, 0);
        result.stderr.matches("the last save is incomplete").count()
    };
    native.write_file("world", include_str!("../../samples/session_keys_5.txt"));
    assert_eq!(fault("slow"), 0);
    assert_eq!(fault("healthy"), 0);

    let mut bytes = fs::read(native.path("world")).unwrap();
    let end = bytes.len();
    bytes[end - 2_048..end - 1_536].fill(0);
    fs::write(native.path("world"), bytes).unwrap();
    assert_eq!(fault("healthy"), 1);
    assert_eq!(fault("slow"), 0);
}
