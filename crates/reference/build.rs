//! Merges the errors, answers, and command examples into JSON documents, so that the web app doesn't
//! need a TOML parser to show them, and indexes the user guides and the lessons.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the ban on I/O applies to the simulator, not to its build script"
)]

#[path = "src/guides/indexer.rs"]
mod indexer;
#[path = "src/lesson_indexer.rs"]
mod lesson_indexer;
#[path = "../runbook/read_tables.rs"]
mod read_tables;

use std::{
    env,
    error::Error,
    fs,
    path::{Path, PathBuf},
};

use self::read_tables::read_tables;

fn main() -> Result<(), Box<dyn Error>> {
    env::set_current_dir("../..")?;
    let out_dir = PathBuf::from(env::var("OUT_DIR")?);
    merge_commands(&out_dir)?;
    indexer::write_index(&out_dir)?;
    lesson_indexer::write_index(&out_dir)?;
    merge_lists("answers", &out_dir)?;
    merge_lists("errors", &out_dir)
}

/// Joins the arrays called `name` in the files of `static/<name>/`, and writes `<name>.json`.
fn merge_lists(name: &str, out_dir: &Path) -> Result<(), Box<dyn Error>> {
    let mut merged = Vec::new();
    for (file, mut table) in read_tables(&format!("static/{name}"))? {
        let Some(toml::Value::Array(entries)) = table.remove(name) else {
            return Err(format!("{}: there are no {name}", file.display()).into());
        };
        merged.extend(entries);
    }
    Ok(fs::write(
        out_dir.join(format!("{name}.json")),
        serde_json::to_string(&merged)?,
    )?)
}

fn merge_commands(out_dir: &Path) -> Result<(), Box<dyn Error>> {
    let files = read_tables("static/commands")?;
    let commands: toml::Table = files.into_iter().flat_map(|(_, table)| table).collect();
    Ok(fs::write(
        out_dir.join("commands.json"),
        serde_json::to_string(&commands)?,
    )?)
}
