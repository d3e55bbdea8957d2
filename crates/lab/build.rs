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

use std::{
    env,
    error::Error,
    fmt::Write,
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use dojo_lesson::{
    Lesson,
    loader::library::{LessonKind, Library, Listing, Section},
};
use serde_json::json;
use sha2::{Digest, Sha256};

/// The lesson that the home page's main button opens. Every build embeds it, so it opens without
/// another request.
const DEFAULT_LESSON: &str = "activate-linux";

fn main() -> ExitCode {
    println!("cargo::rerun-if-changed=../../static/courses");
    if let Err(error) = compile() {
        eprintln!("{error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn compile() -> Result<(), Box<dyn Error>> {
    let library = Library::read(Path::new("../.."))?;
    let out_dir = PathBuf::from(env::var("OUT_DIR")?);
    let lessons_dir = out_dir.join("lessons");
    recreate_dir(&lessons_dir)?;

    let is_split = env::var_os("CARGO_CFG_IN_PARTS").is_some();
    let mut catalog = String::new();
    let mut placements = String::new();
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
    let mut ids = Vec::new();
    for (section, listed) in library.manifest.lessons() {
        for version in library.load(section, listed)? {
            let lesson = version.lesson;
            let unaided = version.unaided.map(|version| version.lesson);
            for lesson in [&lesson].into_iter().chain(&unaided) {
                let (id, highest) = (&lesson.id, lesson.highest_since());
                if lesson.revision < highest {
                    return Err(format!("{id}: set revision = {highest} after the ID").into());
                }
            }
            let unaided_entry = match &unaided {
                Some(unaided) => format!("Some(&{})", write_lesson(unaided, "None")?),
                None => "None".to_owned(),
            };
            writeln!(catalog, "{},", write_lesson(&lesson, &unaided_entry)?)?;
            writeln!(placements, "{},", placement(section, listed))?;
            let summary = json!({
                "kind": "lesson",
                "id": lesson.id,
                "title": lesson.title,
                "minutes": lesson.minutes,
                "unaided": unaided.map(|unaided| unaided.id),
                "template": section.kind == LessonKind::DrillTemplate,
            });
            writeln!(listing, "{summary}")?;
            ids.push(lesson.id);
        }
    }

    let mut courses = String::new();
    for section in &library.manifest.sections {
        if section.kind == LessonKind::Course {
            writeln!(courses, "{},", course_entry(section, &ids))?;
            writeln!(listing, "{}", course_summary(section))?;
        }
    }

    // This listing has the same form as `hsm-dojo --list --json`, plus the courses, so `make scorm`
    // can read it without having to build `hsm-dojo`.
    fs::write(lessons_dir.join("lessons.jsonl"), listing)?;
    fs::write(out_dir.join("catalogue.rs"), format!("&[{catalog}]\n"))?;
    fs::write(out_dir.join("placements.rs"), format!("&[{placements}]\n"))?;
    fs::write(out_dir.join("courses.rs"), format!("[{courses}]\n"))?;
    fs::write(out_dir.join("shared.toml"), &library.shared.text)?;
    fs::write(out_dir.join("texts.rs"), format!("&[{includes}]\n"))?;

    if is_split {
        // `OUT_DIR` is in `<profile>/build`, at a depth that varies with the version of Cargo.
        let profile_dir = out_dir
            .ancestors()
            .find(|directory| directory.ends_with("build"))
            .and_then(Path::parent)
            .ok_or("OUT_DIR doesn't have the expected layout")?;
        copy_lessons(&lessons_dir, profile_dir)?;
    }
    Ok(())
}

/// Formats what the manifest says about a lesson as a Rust expression.
fn placement(section: &Section, lesson: &Listing) -> String {
    let leaves = lesson.leaves.iter().map(|it| format!("KeptFiles::{it:?}"));
    format!(
        "Placement {{ name: {:?}, kind: LessonKind::{:?}, section_title: {:?}, \
         has_runbook: {}, has_surprises: {}, leaves: &[{}], drill: {:?}, tool: {:?} }}",
        lesson.name(),
        section.kind,
        section.title,
        lesson.runbook,
        lesson.surprises,
        leaves.collect::<Vec<_>>().join(", "),
        lesson.drill,
        lesson.tool,
    )
}

/// Describes a course for the listing, with the ID of each lesson's Linux version.
fn course_summary(course: &Section) -> serde_json::Value {
    let lessons: Vec<_> = course.lessons.iter().map(Listing::linux_id).collect();
    json!({ "kind": "course", "id": course.id(), "title": course.title, "lessons": lessons })
}

/// Formats a course as a Rust expression. `ids` lists the catalog's entries in order.
fn course_entry(course: &Section, ids: &[String]) -> String {
    let listed: Vec<_> = course.lessons.iter().flat_map(Listing::versions).collect();
    let start = ids
        .iter()
        .position(|id| listed.iter().any(|(_, other)| other == id))
        .unwrap_or_default();
    format!(
        "Course {{ id: {:?}, title: {:?}, tool: {:?}, summary: {:?}, audience: {:?}, \
         entries: {:?}, runbook_length: {}, has_surprises: {} }}",
        course.id(),
        course.title,
        course.tool,
        course.summary,
        course.audience,
        start..start + listed.len(),
        course.runbook_length(),
        course.surprises
    )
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
