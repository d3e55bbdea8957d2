//! Compiles the lessons from TOML and Markdown, so that a learner's page needs neither parser: a catalogue as Rust, and
//! each lesson as JSON.
//!
//! A program includes the lessons. The page that ships fetches each when it is opened: a build with `--cfg in_parts`
//! copies them into the folder `lessons` in the target directory, and `scripts/seal` copies them from there into the
//! app.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "build script"
)]

use std::{
    env,
    error::Error,
    fmt::Write,
    fs, io,
    path::{Path, PathBuf},
};

use dojo_lesson::{Lesson, loader};
use serde_json::json;
use sha2::{Digest, Sha256};

/// The lessons in the order in which they are offered.
const LESSONS: &[&str] = &[
    "activate-cloudhsm-cli-linux",
    "activate-cloudhsm-cli-windows",
    "activate-linux",
    "activate-windows",
    "users",
    "lockout",
    "second-officer",
    "several-hsms",
    "out-of-sync",
    "audit-log",
    "automation",
    "quorum-first-time",
    "quorum-in-use",
    "two-factor",
    "users-cloudhsm-cli",
    "from-cmu-to-cloudhsm-cli",
    "quorum-cloudhsm-cli",
    "create-and-initialize",
    "create-and-initialize-windows",
    "verify-identity",
    "install-and-configure",
    "install-and-configure-windows",
    "the-whole-road",
    "repair-empty-csr",
    "repair-second-hsm",
    "repair-closed-port",
    "repair-old-type",
    "repair-no-mode",
    "repair-zone",
    "repair-trust-anchor",
    "repair-not-activated",
    "repair-no-address",
    "repair-degraded",
    "repair-stale-csr",
    "repair-same-file",
    "first-key",
    "who-may-use-a-key",
    "key-on-one-hsm",
    "key-quorum",
    "key-store",
    "repair-key-cannot-sign",
    "repair-key-not-found",
    "repair-key-unavailable",
    "repair-key-approval",
    "repair-key-store",
    "shell-basics",
    "drill",
    "drill-coverage",
    "drill-quorum",
];

/// What several lessons share.
const SHARED: &str = "static/courses/shared.toml";

/// Everything that can affect how an attempt replays, which leaves out the front ends. A test checks that every file
/// that these sources include is listed too.
const SOURCES: [&str; 12] = [
    "Cargo.lock",
    "Cargo.toml",
    "crates/base",
    "crates/cluster",
    "crates/jobs",
    "crates/lab",
    "crates/lesson",
    "crates/machine",
    "static/assets.pem",
    "static/courses",
    "static/lesson-template.toml",
    "static/lesson.schema.json",
];

fn main() -> Result<(), Box<dyn Error>> {
    // All paths in this script are relative to the workspace root.
    env::set_current_dir("../..")?;
    println!("cargo::rustc-env=HSM_DOJO_BUILD={}", source_digest()?);
    let out = env::var("OUT_DIR")?;
    let out = Path::new(&out);
    let texts = out.join("lessons");
    empty(&texts)?;
    let (mut catalogue, mut list, mut listed) = (String::new(), String::new(), String::new());
    for id in LESSONS {
        let lesson = load(id)?;
        let text = serde_json::to_string(&lesson)?;
        let digest: [u8; 32] = Sha256::digest(&text).into();
        // No cache between host and browser gives one version of the app the lesson of another.
        let name = format!(
            "{id}-{:02x}{:02x}{:02x}{:02x}.json",
            digest[0], digest[1], digest[2], digest[3]
        );
        let file = texts.join(&name);
        fs::write(&file, text)?;
        writeln!(list, "({name:?}, include_str!({file:?})),")?;
        writeln!(catalogue, "{},", entry(&lesson, &name, digest))?;
        writeln!(
            listed,
            "{}",
            json!({ "kind": "lesson", "id": id, "title": lesson.title, "minutes": lesson.minutes })
        )?;
    }
    // As `hsm-dojo --list --json` prints them, so that `make scorm` need not build the native program.
    fs::write(texts.join("lessons.jsonl"), listed)?;
    fs::write(out.join("catalogue.rs"), format!("&[{catalogue}]\n"))?;
    fs::write(out.join("texts.rs"), format!("&[{list}]\n"))?;
    if env::var_os("CARGO_CFG_IN_PARTS").is_some() {
        lay_out(
            &texts,
            out.ancestors()
                .nth(3)
                .ok_or("cargo's folders are not what they were")?,
        )?;
    }
    Ok(())
}

/// Returns a digest of the sources. A result records it, because only the same program is sure to replay it.
fn source_digest() -> io::Result<String> {
    for path in SOURCES {
        println!("cargo::rerun-if-changed=../../{path}");
    }
    let mut digest = Sha256::new();
    for file in source_files(Path::new(""))? {
        let mut bytes = fs::read(file)?;
        // A checkout with Windows line endings is the same version.
        bytes.retain(|byte| *byte != b'\r');
        digest.update(bytes);
    }
    Ok(digest.finalize()[..4]
        .iter()
        .map(|byte| format!("{byte:02x}"))
        .collect())
}

/// Lists the files in [`SOURCES`], in a fixed order and without the temporary files that editors leave behind.
pub(crate) fn source_files(root: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut queue = SOURCES.map(|path| root.join(path)).to_vec();
    while let Some(path) = queue.pop() {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name.starts_with(['.', '#'])
            || ["~", ".bak", ".orig", ".rej"]
                .iter()
                .any(|end| name.ends_with(end))
        {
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

/// Loads a lesson. Its Linux and Windows versions share a file, which is named after the ID without the host.
fn load(id: &str) -> Result<Lesson, Box<dyn Error>> {
    let file = format!(
        "static/courses/{}.toml",
        id.trim_end_matches("-linux").trim_end_matches("-windows")
    );
    let versions = loader::load_all(
        &file,
        &fs::read_to_string(&file)?,
        (SHARED, &fs::read_to_string(SHARED)?),
    )?;
    let lesson = versions
        .into_iter()
        .map(|version| version.lesson)
        .find(|lesson| lesson.id == id);
    Ok(lesson.ok_or_else(|| format!("{file}: id: no version of this lesson has the ID {id}"))?)
}

/// Returns what the catalogue says of a lesson, as Rust.
fn entry(lesson: &Lesson, file: &str, digest: [u8; 32]) -> String {
    let Lesson {
        id,
        title,
        summary,
        minutes,
        host,
        world,
        client,
        steps,
        next,
        ..
    } = lesson;
    let steps = steps.len();
    format!(
        "Entry {{ id: {id:?}, title: {title:?}, summary: {summary:?}, minutes: {minutes}, host: {host:?}, world: {world:?}, client: {client:?}, \
         steps: {steps}, next: {next:?}, file: {file:?}, digest: {digest:?} }}"
    )
}

/// Copies the lessons to the folder where `scripts/seal` finds them.
fn lay_out(texts: &Path, beside: &Path) -> Result<(), Box<dyn Error>> {
    let folder = beside.join("lessons");
    empty(&folder)?;
    for text in fs::read_dir(texts)? {
        let text = text?;
        fs::copy(text.path(), folder.join(text.file_name()))?;
    }
    Ok(())
}

/// Creates an empty folder, and removes what an earlier build left there.
fn empty(folder: &Path) -> Result<(), Box<dyn Error>> {
    if folder.exists() {
        fs::remove_dir_all(folder)?;
    }
    Ok(fs::create_dir_all(folder)?)
}
