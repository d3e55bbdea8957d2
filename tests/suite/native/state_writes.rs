//! Output and state files that cannot be written: a clear message, nothing left behind, nothing replaced.

use std::{
    fs,
    os::unix::fs::{PermissionsExt, symlink},
    path::Path,
    process::Command,
};

use crate::support::native::{CONFIG, Native, PROGRAM, run};

/// A command after which the shell has run a line.
fn after(native: &Native, line: &str, program: impl AsRef<Path>, args: &[&str]) -> Command {
    let mut command = native.command("sh", &["-c", &format!("{line}\nexec \"$0\" \"$@\"")]);
    command.arg(native.path("").join(program)).args(args);
    command
}

#[test]
fn output_that_cannot_be_written_is_named() {
    let native = Native::new();
    let said = "hsm-dojo: can't write to standard output: No space left on device (os error 28).\n";
    let full = "exec > /dev/full";
    let mut utility = after(&native, full, "cloudhsm_mgmt_util", &[CONFIG]);
    utility.env("HSM_DOJO_STATE", "world");
    for command in [
        utility,
        after(&native, full, PROGRAM, &["--state", "lab"]),
        after(&native, full, PROGRAM, &["--list"]),
        after(&native, full, PROGRAM, &["audit", "lab"]),
    ] {
        let run = run(command, "pwd\n");
        assert_eq!((run.words.as_str(), run.status), (said, Some(1)));
    }
    assert_eq!(native.names(), ["lab", "lab.lock", "world", "world.lock"]);
    assert!(
        native.world().cluster.clients().is_empty(),
        "the sessions of the utility are closed"
    );
}

#[test]
fn a_device_and_a_link_to_nothing_are_no_state_files() {
    let native = Native::new();
    symlink("nowhere/lab", native.path("link")).unwrap();
    for (file, words) in [
        (
            "/dev/full",
            "hsm-dojo: /dev/full: this isn't a regular file. Specify the path to a state file.\n",
        ),
        (
            "link",
            "link: this is a symbolic link to nowhere/lab, which doesn't exist. Create \
            that file or remove the link.\n",
        ),
    ] {
        let mut utility = native.utility(CONFIG);
        utility.env("HSM_DOJO_STATE", file);
        for command in [
            utility,
            native.dojo(&["--state", file]),
            native.dojo(&["audit", file]),
        ] {
            let run = run(command, "quit\n");
            assert_eq!((run.out.as_str(), run.status), ("", Some(1)));
            assert!(run.words.ends_with(words), "{}", run.words);
        }
    }
    assert_eq!(native.names(), ["link"]);
    assert_eq!(
        fs::read_link(native.path("link")).unwrap(),
        Path::new("nowhere/lab")
    );
}

#[test]
fn a_file_size_limit_leaves_the_state_as_it_was() {
    let native = Native::new();
    let limited = |program: &str, args: &[&str]| after(&native, "ulimit -f 1", program, args);
    let said = "can't write to this file: File too large (os error 27). The previously saved state is unchanged. \
        Raise the file size limit (ulimit -f).\n";
    let fresh = run(
        limited(PROGRAM, &["--lesson", "users", "--state", "lab"]),
        "pwd\n",
    );
    assert_eq!((fresh.out.as_str(), fresh.status), ("", Some(1)));
    assert!(fresh.words.ends_with(said), "{}", fresh.words);
    assert!(native.names().is_empty());
    run(
        native.dojo(&["--lesson", "users", "--state", "lab"]),
        "pwd\n",
    );
    run(native.shared(), "loginHSM PRECO admin wrong12\n");
    let saved = ["lab", "world"].map(|name| fs::read(native.path(name)).unwrap());
    let mut utility = limited("cloudhsm_mgmt_util", &[CONFIG]);
    utility.env("HSM_DOJO_STATE", "world");
    for command in [
        utility,
        limited(PROGRAM, &["--state", "lab"]),
        limited(PROGRAM, &["fault", "world", "10.0.1.12", "slow"]),
    ] {
        let run = run(command, "listUsers\n");
        assert_eq!(run.status, Some(1), "{}", run.words);
        assert!(
            run.words.ends_with(said) && !run.words.contains("is slow"),
            "{}",
            run.words
        );
    }
    assert_eq!(
        ["lab", "world"].map(|name| fs::read(native.path(name)).unwrap()),
        saved
    );
    assert_eq!(native.names(), ["lab", "lab.lock", "world", "world.lock"]);
}

#[test]
fn new_files_have_the_rights_that_the_umask_leaves_and_everybody_may_lock_them() {
    let native = Native::new();
    let rights = |name: &str| {
        fs::metadata(native.path(name))
            .unwrap()
            .permissions()
            .mode()
            & 0o777
    };
    for (umask, state) in [("022", 0o644), ("007", 0o660), ("077", 0o600)] {
        let init = ["init", umask];
        assert_eq!(
            run(
                after(&native, &format!("umask {umask}"), PROGRAM, &init),
                ""
            )
            .status,
            Some(0)
        );
        assert_eq!(
            (rights(umask), rights(&format!("{umask}.lock"))),
            (state, 0o666)
        );
        fs::set_permissions(native.path(umask), fs::Permissions::from_mode(0o666)).unwrap();
        assert_eq!(
            run(native.dojo(&["fault", umask, "10.0.1.12", "slow"]), "").status,
            Some(0)
        );
        assert_eq!(
            (rights(umask), rights(&format!("{umask}.lock"))),
            (0o666, 0o666)
        );
    }
}

#[test]
fn what_a_killed_process_had_not_saved_yet_is_removed() {
    let native = Native::new();
    run(native.shared(), "");
    let saved = native.world();
    // Killed between writing the new state and replacing the old one.
    native.put(".world.hsm-dojo-new", "{\"program\":\"hsm-");
    assert_eq!(
        run(native.shared(), "loginHSM PRECO admin password\nquit\n").status,
        Some(0)
    );
    assert_eq!(native.names(), ["world", "world.lock"]);
    assert_ne!(native.world(), saved);
}
