//! Computes a digest of the simulator's code for `build.rs`. Result files record it, because an
//! attempt is only guaranteed to replay on the same code.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use sha2::{Digest, Sha256};

/// The files and directories that can affect how an attempt replays. The front ends are omitted
/// because they have no effect on replay. A test checks that the list covers every file embedded by
/// these sources.
const SOURCES: &[&str] = &[
    "Cargo.lock",
    "Cargo.toml",
    "crates/base",
    "crates/classroom",
    "crates/cluster",
    "crates/features",
    "crates/jobs",
    "crates/lab",
    "crates/lesson",
    "crates/machine",
    "crates/pkcs11",
    "crates/reference",
    "crates/runbook",
    "crates/view",
    "crates/world",
    "static/answers",
    "static/assets.pem",
    "static/commands",
    "static/courses",
    "static/errors",
    "static/lesson-template-cloudhsm-cli.toml",
    "static/lesson-template.toml",
    "static/lesson.schema.json",
    "static/runbooks",
];

/// The start of an inline test module. Clippy's `items_after_test_module` lint ensures that nothing
/// follows the module.
const INLINE_TESTS: &str = "\n#[cfg(test)]\nmod tests {\n";

/// Lists the files in [`SOURCES`] in sorted order, without tests, hidden files, or editor backups.
pub(crate) fn files(root: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut queue: Vec<_> = SOURCES.iter().map(|path| root.join(path)).collect();
    while let Some(path) = queue.pop() {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let is_backup = ["~", ".bak", ".orig", ".rej"]
            .iter()
            .any(|suffix| name.ends_with(suffix));
        let is_test = name == "tests" || name == "tests.rs" || name.ends_with("_tests.rs");
        if name.starts_with(['.', '#']) || is_backup || is_test {
            continue;
        }
        if path.is_dir() {
            for entry in fs::read_dir(&path)? {
                queue.push(entry?.path());
            }
        } else {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

/// Returns eight hex digits that identify the contents of `files`, ignoring inline test modules.
pub(crate) fn digest(files: &[PathBuf]) -> io::Result<String> {
    let mut digest = Sha256::new();
    for file in files {
        let mut bytes = fs::read(file)?;
        // A checkout with Windows line endings must produce the same digest.
        bytes.retain(|byte| *byte != b'\r');
        if let Ok(text) = str::from_utf8(&bytes)
            && let Some(start) = text.find(INLINE_TESTS)
        {
            bytes.truncate(start);
        }
        digest.update(bytes);
    }
    Ok(digest.finalize()[..4]
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect())
}
