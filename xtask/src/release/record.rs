//! Records which source code `make save-release` ran on, so that a tag can't publish anything else.

use std::process::Command;

use anyhow::{Context, Result, ensure};
use fs_err as fs;

use super::{VERSION, root};
use crate::digest;

const RECORD: &str = "tests/released/release.txt";

/// What determines the names and the saved formats that a release offers.
const SOURCES: [&str; 5] = ["Cargo.toml", "build.rs", "crates", "src", "static"];

/// Records the last commit's version and source code as released.
pub fn save() -> Result<()> {
    let record = format!("{VERSION} {}\n", source_digest()?);
    Ok(fs::write(root().join(RECORD), record)?)
}

/// Fails unless the last commit's version and source code are the recorded ones.
pub fn check() -> Result<()> {
    let record = fs::read_to_string(root().join(RECORD)).unwrap_or_default();
    compare(&record, VERSION, &source_digest()?)
}

fn compare(record: &str, version: &str, digest: &str) -> Result<()> {
    let (recorded_version, recorded_digest) = record.trim().split_once(' ').unwrap_or_default();
    ensure!(
        recorded_version == version,
        "version {version} hasn't been recorded. Run `make save-release`, and commit."
    );
    ensure!(
        recorded_digest == digest,
        "the source code has changed since version {version} was recorded. Run \
         `make save-release` again, and commit."
    );
    Ok(())
}

/// Hashes Git's IDs for [`SOURCES`], which works in a shallow clone too.
fn source_digest() -> Result<String> {
    let output = Command::new("git")
        .current_dir(root())
        .args(["ls-tree", "HEAD", "--"])
        .args(SOURCES)
        .output()
        .context("couldn't start git")?;
    let error = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "git ls-tree failed: {error}");
    Ok(digest::short(&output.stdout))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_recorded_version_and_source_pass() {
        assert!(compare("0.1.2 abc\n", "0.1.2", "abc").is_ok());
        for (record, expected) in [
            ("", "hasn't been recorded"),
            ("0.1.1 abc\n", "hasn't been recorded"),
            ("0.1.2 def\n", "has changed"),
        ] {
            let error = compare(record, "0.1.2", "abc").unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
