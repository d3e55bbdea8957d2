//! Merges the runbooks, errors, answers, and command examples into JSON documents, so that the web
//! app doesn't need a TOML parser to show them, lists the runbooks' names, and indexes the user
//! guides and the lessons.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the ban on I/O applies to the simulator, not to its build script"
)]

#[path = "src/guides/indexer.rs"]
mod indexer;
#[path = "src/reference/lesson_indexer.rs"]
mod lesson_indexer;

use std::{
    env,
    error::Error,
    fs,
    path::{Path, PathBuf},
};

use dojo_lesson::loader;
use serde_json::Value;

fn main() -> Result<(), Box<dyn Error>> {
    env::set_current_dir("../..")?;
    let out_dir = PathBuf::from(env::var("OUT_DIR")?);
    merge_runbooks(&out_dir)?;
    merge_commands(&out_dir)?;
    indexer::write_index(&out_dir)?;
    lesson_indexer::write_index(&out_dir)?;
    merge_lists("answers", &out_dir)?;
    merge_lists("errors", &out_dir)
}

/// Parses each TOML file in `directory`, in order of name.
fn read_tables(directory: &str) -> Result<Vec<(PathBuf, toml::Table)>, Box<dyn Error>> {
    println!("cargo::rerun-if-changed=../../{directory}");
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.ends_with(".toml") && !name.starts_with('.') {
            files.push(entry.path());
        }
    }
    files.sort();
    let parse = |file: PathBuf| {
        let table = fs::read_to_string(&file)?
            .parse()
            .map_err(|error| format!("{}: {error}", file.display()))?;
        Ok((file, table))
    };
    files.into_iter().map(parse).collect()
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

fn merge_runbooks(out_dir: &Path) -> Result<(), Box<dyn Error>> {
    let mut library = toml::Table::new();
    let mut steps = toml::Table::new();
    for (file, mut table) in read_tables("static/runbooks")? {
        if let Some(toml::Value::Table(own_steps)) = table.remove("steps") {
            for (id, step) in own_steps {
                if steps.insert(id.clone(), step).is_some() {
                    return Err(
                        format!("{}: another file has a step named {id}", file.display()).into(),
                    );
                }
            }
        }
        library.extend(table);
    }
    write_practice_tables(&mut library, out_dir)?;
    library.insert("steps".to_owned(), steps.into());

    let runbooks = library.get("runbooks").and_then(toml::Value::as_table);
    let names: Vec<_> = runbooks.ok_or("there are no runbooks")?.keys().collect();
    fs::write(out_dir.join("runbook_names.rs"), format!("&{names:?}\n"))?;
    Ok(fs::write(
        out_dir.join("runbooks.json"),
        serde_json::to_string(&library)?,
    )?)
}

/// Moves the tables that only a practice lab needs into `practice.json`, which loads later.
fn write_practice_tables(library: &mut toml::Table, out_dir: &Path) -> Result<(), Box<dyn Error>> {
    let mut tables = toml::Table::new();
    for name in ["results", "problems", "surprises"] {
        let table = library.remove(name).ok_or(format!("there are no {name}"))?;
        tables.insert(name.to_owned(), table);
    }
    let mut tables = serde_json::to_value(tables)?;
    compile_goals(&mut tables)?;
    Ok(fs::write(
        out_dir.join("practice.json"),
        serde_json::to_string(&tables)?,
    )?)
}

/// Converts each `goal` from the syntax of lesson files to its saved form.
fn compile_goals(value: &mut Value) -> Result<(), Box<dyn Error>> {
    match value {
        Value::Array(items) => items.iter_mut().try_for_each(compile_goals),
        Value::Object(fields) => fields.iter_mut().try_for_each(|(name, field)| {
            if name != "goal" {
                return compile_goals(field);
            }
            let goal = loader::compile_goal(&toml::Value::try_from(&*field)?.to_string())
                .map_err(|error| format!("{field}: {error}"))?;
            *field = serde_json::to_value(goal)?;
            Ok(())
        }),
        _ => Ok(()),
    }
}
