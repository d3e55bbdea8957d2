//! Locates the files that Cargo builds.

use std::{
    env,
    path::Path,
    process::{Command, Stdio},
    sync::LazyLock,
};

use serde_json::Value;

use crate::root;

/// Returns the absolute path of an up-to-date `hsm-dojo` executable.
///
/// Cargo supplies the executable only to the root package's tests. Anywhere else, the first call
/// builds it, so that a test never runs a stale copy.
pub fn executable() -> &'static str {
    static PATH: LazyLock<String> = LazyLock::new(|| {
        env::var("CARGO_BIN_EXE_hsm-dojo")
            .unwrap_or_else(|_| build_artifact(&["build", "--bin", "hsm-dojo"], "hsm-dojo"))
    });
    &PATH
}

/// Runs Cargo with `args` and returns the absolute path of the output named `file_name`. An
/// optimized caller, such as a benchmark, gets a release build.
pub fn build_artifact(args: &[&str], file_name: &str) -> String {
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .current_dir(root())
        .args(args)
        .args(["--quiet", "--message-format=json-render-diagnostics"])
        .stderr(Stdio::inherit());
    if !cfg!(debug_assertions) {
        cargo.arg("--release");
    }
    let output = cargo.output().expect("failed to start Cargo");
    assert!(output.status.success(), "{cargo:?} failed");

    serde_json::Deserializer::from_slice(&output.stdout)
        .into_iter::<Value>()
        .filter_map(|message| message.unwrap()["filenames"][0].as_str().map(str::to_owned))
        .find(|path| Path::new(path).ends_with(file_name))
        .unwrap_or_else(|| panic!("{cargo:?} didn't build {file_name}"))
}
