//! Compiles the built-in lessons, so that the web app needs neither a TOML nor a Markdown parser to
//! run them. The output is a catalog in Rust source form and one JSON file per lesson.
//!
//! Most builds embed the JSON files. The release build of the web app (`--cfg in_parts`) fetches
//! all but the default lesson on demand, so for that build this script also copies the files to
//! `lessons` in the target directory, where `cargo xtask seal` picks them up.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the ban on I/O applies to the simulator, not to its build script"
)]

#[allow(dead_code, reason = "the listing needs only some of a course's fields")]
#[path = "src/course/course_table.rs"]
mod course_table;

use std::{
    env,
    error::Error,
    fmt::Write,
    fs,
    path::{Path, PathBuf},
};

use dojo_lesson::{
    Lesson,
    loader::{self, LoadedLesson},
};
use serde_json::json;
use sha2::{Digest, Sha256};

/// The IDs of the built-in lessons, in catalog order.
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
    "plan-cluster",
    "create-cluster",
    "create-cluster-windows",
    "verify-identity",
    "create-and-initialize",
    "create-and-initialize-windows",
    "install-and-configure",
    "install-and-configure-windows",
    "second-admin-and-hsm",
    "review-cluster",
    "back-up-and-restore",
    "tear-down",
    "the-whole-road",
    "hsm-failure",
    "read-logs",
    "mutual-tls",
    "upgrade-client",
    "recover-in-another-region",
    "pause-cluster",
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
    "repair-login-cmu",
    "repair-login-cli",
    "repair-login-locked",
    "first-key",
    "who-may-use-a-key",
    "import-key",
    "sign-a-release",
    "key-on-one-hsm",
    "key-quorum",
    "key-store",
    "connect-an-application",
    "repair-key-cannot-sign",
    "repair-key-not-found",
    "repair-key-unavailable",
    "repair-key-approval",
    "repair-key-store",
    "repair-pkcs11-template",
    "repair-pkcs11-slot",
    "repair-pkcs11-signing",
    "shell-basics",
    "drill",
    "drill-coverage",
    "drill-quorum",
    "drill-activation",
    "drill-cli-activation",
];

/// The lesson that the home page's main button opens. Every build embeds it, so it opens without
/// another request.
const DEFAULT_LESSON: &str = "activate-linux";

/// The file that defines the coach notes and situations shared by all lessons.
const SHARED_FILE: &str = "static/courses/shared.toml";

fn main() -> Result<(), Box<dyn Error>> {
    // All paths in this script are relative to the workspace root.
    env::set_current_dir("../..")?;
    println!("cargo::rerun-if-changed=../../static/courses");

    let out_dir = PathBuf::from(env::var("OUT_DIR")?);
    let lessons_dir = out_dir.join("lessons");
    recreate_dir(&lessons_dir)?;

    let is_split = env::var_os("CARGO_CFG_IN_PARTS").is_some();
    let mut catalog = String::new();
    let mut includes = String::new();
    let mut listing = String::new();
    // Writes a lesson's JSON file, and returns its catalog entry.
    let mut write_lesson = |lesson: &Lesson, unaided: &str| -> Result<String, Box<dyn Error>> {
        let text = serde_json::to_string(lesson)?;
        let digest: [u8; 32] = Sha256::digest(&text).into();
        // Put the digest in the file name so an HTTP cache can't serve another release's lesson.
        let name = format!(
            "{}-{:02x}{:02x}{:02x}{:02x}.json",
            lesson.id, digest[0], digest[1], digest[2], digest[3]
        );
        let file = lessons_dir.join(&name);
        fs::write(&file, text)?;
        if !is_split || lesson.id == DEFAULT_LESSON {
            writeln!(includes, "({name:?}, include_str!({file:?})),")?;
        }
        Ok(catalog_entry(lesson, &name, digest, unaided))
    };
    for id in LESSONS {
        let LoadedLesson {
            lesson, unaided, ..
        } = load_lesson(id)?;
        let unaided_id = unaided.as_ref().map(|version| version.lesson.id.clone());
        let unaided = match unaided {
            Some(version) => format!("Some(&{})", write_lesson(&version.lesson, "None")?),
            None => "None".to_owned(),
        };
        writeln!(catalog, "{},", write_lesson(&lesson, &unaided)?)?;
        let summary = json!({
            "kind": "lesson",
            "id": id,
            "title": lesson.title,
            "minutes": lesson.minutes,
            "unaided": unaided_id,
        });
        writeln!(listing, "{summary}")?;
    }
    for course in &course_table::COURSES {
        writeln!(listing, "{}", course_summary(course))?;
    }

    // This listing has the same form as `hsm-dojo --list --json`, plus the courses, so `make scorm`
    // can read it without having to build `hsm-dojo`.
    fs::write(lessons_dir.join("lessons.jsonl"), listing)?;
    fs::write(out_dir.join("catalogue.rs"), format!("&[{catalog}]\n"))?;
    fs::write(out_dir.join("texts.rs"), format!("&[{includes}]\n"))?;

    if is_split {
        // `OUT_DIR` has the form `<profile>/build/<package>/out`.
        let profile_dir = out_dir
            .ancestors()
            .nth(3)
            .ok_or("OUT_DIR doesn't have the expected layout")?;
        copy_lessons(&lessons_dir, profile_dir)?;
    }
    Ok(())
}

/// Describes a course for the listing, with the ID of each lesson's Linux version.
fn course_summary(course: &course_table::Course) -> serde_json::Value {
    let linux_id = |name: &&str| {
        LESSONS
            .iter()
            .find(|id| id.trim_end_matches("-linux") == *name)
    };
    let lessons: Vec<_> = course.lesson_names.iter().filter_map(linux_id).collect();
    json!({ "kind": "course", "id": course.id, "title": course.title, "lessons": lessons })
}

/// Loads a lesson from its TOML file. The Linux and Windows versions of a lesson share one file,
/// named after the lesson ID without its `-linux` or `-windows` suffix.
fn load_lesson(id: &str) -> Result<LoadedLesson, Box<dyn Error>> {
    let file = format!(
        "static/courses/{}.toml",
        id.trim_end_matches("-linux").trim_end_matches("-windows")
    );
    let versions = loader::load_all(
        &file,
        &fs::read_to_string(&file)?,
        (SHARED_FILE, &fs::read_to_string(SHARED_FILE)?),
    )?;
    let lesson = versions.into_iter().find(|version| version.lesson.id == id);
    Ok(lesson.ok_or_else(|| format!("{file}: id: no version of this lesson has the ID {id}"))?)
}

/// Formats a lesson's catalog entry as a Rust expression. `unaided` is also an expression.
fn catalog_entry(lesson: &Lesson, file: &str, digest: [u8; 32], unaided: &str) -> String {
    let Lesson {
        id,
        title,
        summary,
        symptom,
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
        "Entry {{ id: {id:?}, title: {title:?}, summary: {summary:?}, symptom: {symptom:?}, \
         minutes: {minutes}, host: {host:?}, world: {world:?}, client: {client:?}, \
         steps: {steps}, next: {next:?}, file: {file:?}, digest: {digest:?}, unaided: {unaided} }}"
    )
}

/// Copies the compiled lessons to the directory where `cargo xtask seal` looks for them.
fn copy_lessons(lessons_dir: &Path, profile_dir: &Path) -> Result<(), Box<dyn Error>> {
    let destination = profile_dir.join("lessons");
    recreate_dir(&destination)?;
    for entry in fs::read_dir(lessons_dir)? {
        let entry = entry?;
        fs::copy(entry.path(), destination.join(entry.file_name()))?;
    }
    Ok(())
}

fn recreate_dir(path: &Path) -> Result<(), Box<dyn Error>> {
    if path.exists() {
        fs::remove_dir_all(path)?;
    }
    Ok(fs::create_dir_all(path)?)
}
