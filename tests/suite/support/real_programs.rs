//! Programs of this machine that tests run, in surroundings that are the same for everybody. A missing one fails the
//! test with its name.

use std::{
    env,
    ffi::OsStr,
    path::Path,
    process::{Command, Output},
};

/// What a test may need, by its name in `scripts/setup`, with a command that succeeds where it is there.
const NEEDS: [(&str, &[&str]); 5] = [
    ("expect", &["expect", "-nN", "-c", "exit"]),
    ("jq", &["jq", "--version"]),
    ("openssl", &["openssl", "version"]),
    ("pexpect", &["python3", "-c", "import pexpect"]),
    ("python", &["python3", "-c", ""]),
];

/// Fails the test if this machine does not have what it needs.
pub fn need(name: &str) {
    let (_, command) = NEEDS.iter().find(|(other, _)| *other == name).unwrap();
    let tried = program(command[0]).args(&command[1..]).output();
    let is_there = tried.is_ok_and(|output| output.status.success());
    assert!(
        is_there,
        "{name} is missing on this machine; this installs it, or says how: scripts/setup {name}"
    );
}

pub fn program(name: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(name);
    surround(command.env_clear());
    command
}

/// Sets the environment variables that programs need. A Python may find its modules by the home folder.
pub fn surround(command: &mut Command) -> &mut Command {
    command.envs(
        ["PATH", "HOME"]
            .into_iter()
            .filter_map(|name| Some((name, env::var_os(name)?))),
    );
    let modules = Path::new(env!("CARGO_MANIFEST_DIR")).join(".tools/python");
    // Should a script ever start a real AWS CLI of this machine, that finds no settings and asks nobody for any.
    let nothing =
        ["AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"].map(|name| (name, "/dev/null"));
    command
        .envs(nothing)
        .env("AWS_EC2_METADATA_DISABLED", "true");
    command
        .env("PYTHONPATH", modules)
        .env("LC_ALL", "C.UTF-8")
        .env("TERM", "dumb")
}

/// Runs the real OpenSSL in a folder.
pub fn openssl(folder: &Path, words: &[&str]) -> Output {
    program("openssl")
        .args(words)
        .current_dir(folder)
        .output()
        .unwrap_or_else(|_| {
            need("openssl");
            panic!("openssl cannot be started in {}", folder.display())
        })
}
