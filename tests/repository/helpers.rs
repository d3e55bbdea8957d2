//! Helpers for reading the repository's files and reporting problems in them.

use std::{
    fs,
    path::{Path, PathBuf},
};

pub(crate) use dojo_test_support::root;

/// Reads a text file. A relative `path` is resolved against the repository root.
pub(super) fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(root().join(path)).unwrap()
}

pub(super) fn files_under(directory: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files.extend(files_under(&path));
        } else {
            files.push(path);
        }
    }
    files
}

pub(super) fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|actual| actual == extension)
}

/// Returns the sorted, absolute paths of the workspace's Rust files, including tests and
/// benchmarks.
pub(super) fn rust_files() -> Vec<PathBuf> {
    let mut files = vec![root().join("build.rs")];
    for directory in ["src", "crates", "tests", "e2e", "xtask"] {
        files.extend(files_under(&root().join(directory)));
    }
    files.retain(|path| has_extension(path, "rs"));
    files.sort();
    files
}

/// Panics if there are any `problems`. The message lists them all so they can be fixed in one pass.
pub(super) fn assert_no_problems(problems: &[String]) {
    assert!(
        problems.is_empty(),
        "{} problems:\n{}",
        problems.len(),
        problems.join("\n")
    );
}
