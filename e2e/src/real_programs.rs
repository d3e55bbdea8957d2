//! Runs real programs, such as OpenSSL and Python, in an environment that's the same on every
//! developer's machine.

use std::{
    ffi::OsStr,
    path::Path,
    process::{Command, Output},
};

use dojo_test_support::native::set_environment;

/// The real programs that tests depend on. Each entry pairs the program's name in `scripts/setup`
/// with a command that succeeds if it's installed.
const DEPENDENCIES: [(&str, &[&str]); 9] = [
    ("curl", &["curl", "--version"]),
    ("expect", &["expect", "-nN", "-c", "exit"]),
    ("java", &["java", "--version"]),
    ("jq", &["jq", "--version"]),
    ("openssl", &["openssl", "version"]),
    ("opensc", &["opensc-tool", "--version"]),
    ("libp11", &["openssl", "engine", "pkcs11"]),
    ("pexpect", &["python3", "-c", "import pexpect"]),
    ("python", &["python3", "-c", ""]),
];

/// Fails the test with installation instructions if the dependency `name` is missing.
pub fn require(name: &str) {
    let (_, probe) = DEPENDENCIES
        .iter()
        .find(|(dependency, _)| *dependency == name)
        .unwrap();
    let output = program(probe[0]).args(&probe[1..]).output();
    assert!(
        output.is_ok_and(|output| output.status.success()),
        "{name} isn't installed. To install it or get instructions, run: scripts/setup {name}"
    );
}

/// Builds a command for `name`, with only the environment variables from [`set_environment`].
pub fn program(name: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(name);
    set_environment(command.env_clear());
    command
}

/// Runs the real OpenSSL in `directory`. Panics with installation instructions if it's missing.
pub fn openssl(directory: &Path, args: &[&str]) -> Output {
    program("openssl")
        .args(args)
        .current_dir(directory)
        .output()
        .unwrap_or_else(|_| {
            require("openssl");
            panic!("couldn't start openssl in {}", directory.display())
        })
}
