//! Turns Trunk's output into the release build: split into chunks, minified, verified by hashes,
//! and ready to work offline.

mod asset;
mod chunks;
mod imports;
mod policy;
mod program;
mod styles;
#[cfg(test)]
mod tests;
mod worker;

use std::path::Path;

use anyhow::Result;
use fs_err as fs;

use crate::{
    compressed,
    document::Document,
    files::Files,
    offline, output,
    tools::{
        Tools,
        installed::{self, Installed},
    },
};

/// The list of lessons that `scripts/scorm` reads. It isn't part of the app.
const LESSON_LIST: &str = "lessons.jsonl";

/// Replaces `dist` with the release build, and copies the lesson list to `trunk_dir`.
///
/// `trunk_dir` must hold the output of the latest `trunk build --release` with `--cfg in_parts`,
/// because the modules and lessons come from Cargo's target directory.
pub fn run(trunk_dir: &Path, dist: &Path) -> Result<()> {
    let cargo_dir = installed::target_directory()?.join("wasm32-unknown-unknown/wasm-release");
    seal(trunk_dir, &cargo_dir, dist, &Installed)
}

fn seal(trunk_dir: &Path, cargo_dir: &Path, dist: &Path, tools: &impl Tools) -> Result<()> {
    let mut app = Files::read(trunk_dir)?;
    let app_module = fs::read(cargo_dir.join("hsm-dojo.wasm"))?;
    let worker_module = fs::read(cargo_dir.join("hsm-dojo-crypto.wasm"))?;
    let lessons = Files::read(&cargo_dir.join("lessons"))?;

    app.remove_if(|name| name == LESSON_LIST);
    for name in lessons.names_ending_with(".json") {
        app.insert(name, lessons.get(name)?);
    }

    let mut page = Document::new("index.html", app.text("index.html")?);
    styles::merge(&mut app, &mut page)?;
    policy::protect_app_page(&mut page, tools)?;
    policy::protect_repair_page(&mut app)?;
    program::rebuild(&mut app, &mut page, &app_module, tools)?;
    worker::rebuild(&mut app, &mut page, &worker_module, tools)?;
    app.insert("index.html", format!("{}\n", page.text()));
    app.insert(offline::FILE_NAME, offline::service_worker(&app)?);
    compressed::add(&mut app, tools)?;

    fs::write(trunk_dir.join(LESSON_LIST), lessons.get(LESSON_LIST)?)?;
    output::replace_directory(dist, &app)
}
