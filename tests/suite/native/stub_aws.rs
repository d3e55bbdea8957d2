//! A computer that has made-up "real" AWS credentials, and a stub in place of the real AWS CLI.

use std::{
    env, fs,
    os::unix::fs::{PermissionsExt, symlink},
    path::PathBuf,
    process::Command,
};

use crate::support::{
    executable,
    native::{NativeEnv, RunOutput, run},
};

/// Part of every credential and setting that a lab must not see.
pub(super) const REAL: &str = "REAL-ACCOUNT";

/// Nothing connects to this, because the stub only records its arguments.
pub(super) const EMULATOR: &str = "http://127.0.0.1:9";

const UTILITIES: [&str; 10] = [
    "bash", "cat", "chmod", "cp", "env", "id", "ls", "mkdir", "sh", "sleep",
];

pub(super) struct Computer(pub NativeEnv);

impl Computer {
    pub(super) fn new() -> Self {
        let native = NativeEnv::new();
        for name in ["path", "tmp", ".aws"] {
            fs::create_dir(native.path(name)).unwrap();
        }
        for name in UTILITIES {
            symlink(find(name), native.path("path").join(name)).unwrap();
        }
        symlink(executable(), native.path("path/hsm-dojo")).unwrap();
        native.write_file(
            ".aws/credentials",
            format!("[default]\naws_access_key_id = {REAL}\n"),
        );

        // A child process writes the stubs, so that no other test inherits them open for writing.
        let computer = Self(native);
        computer.ok(
            r#"printf '#!/bin/sh\necho "$AWS_ACCESS_KEY_ID $*" >> "%s"\n' "$PWD/reached" > path/aws
            chmod +x path/aws; cp path/aws path/sudo"#,
        );
        computer
    }

    /// Builds a command whose `PATH` has only `bin`, the stubs, and a few utilities.
    pub(super) fn command(&self, script: &str) -> Command {
        let path = |name| self.0.path(name);
        let mut command = self
            .0
            .command(path("path/bash"), &["--norc", "-ec", script]);
        command
            .env(
                "PATH",
                env::join_paths([path("bin"), path("path")]).unwrap(),
            )
            .env("HOME", path(""))
            .env("TMPDIR", path("tmp"))
            .env("AWS_EC2_METADATA_DISABLED", "true");
        for name in [
            "AWS_ACCESS_KEY_ID",
            "AWS_SECRET_ACCESS_KEY",
            "AWS_SESSION_TOKEN",
            "AWS_PROFILE",
            "AWS_CONFIG_FILE",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN",
            "PKCS11_MODULE",
        ] {
            command.env(name, REAL);
        }
        command
    }

    pub(super) fn bash(&self, script: &str) -> RunOutput {
        run(self.command(script), "")
    }

    /// Runs a script that must succeed, and returns its standard output.
    #[track_caller]
    pub(super) fn ok(&self, script: &str) -> String {
        let result = self.bash(script);
        super::helpers::assert_status(&result, 0);
        result.stdout
    }

    /// Returns the access key and the arguments of each call that reached a stub.
    pub(super) fn reached(&self) -> String {
        fs::read_to_string(self.0.path("reached")).unwrap_or_default()
    }

    #[track_caller]
    pub(super) fn assert_no_lab_is_left(&self) {
        assert_eq!(fs::read_dir(self.0.path("tmp")).unwrap().count(), 0);
    }
}

fn find(program: &str) -> PathBuf {
    env::split_paths(&env::var_os("PATH").unwrap())
        .map(|directory| directory.join(program))
        .find(|path| fs::metadata(path).is_ok_and(|file| file.permissions().mode() & 0o111 != 0))
        .unwrap()
}
