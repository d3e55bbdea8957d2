//! Merges the runbooks into JSON documents, so that the web app doesn't need a TOML parser to show
//! them.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the ban on I/O applies to the simulator, not to its build script"
)]

mod read_tables;

use std::{
    env,
    error::Error,
    fs,
    path::{Path, PathBuf},
};

use dojo_lesson::loader;
use serde_json::Value;

use self::read_tables::read_tables;

fn main() -> Result<(), Box<dyn Error>> {
    env::set_current_dir("../..")?;
    let out_dir = PathBuf::from(env::var("OUT_DIR")?);
    merge_runbooks(&out_dir)
}

fn merge_runbooks(out_dir: &Path) -> Result<(), Box<dyn Error>> {
    let mut library = toml::Table::new();
    let mut steps = toml::Table::new();
    for (file, mut table) in read_tables("static/runbooks")? {
        if let Some(toml::Value::Table(own_steps)) = table.remove("steps") {
            for (id, mut step) in own_steps {
                inline_scripts(&mut step)?;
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
    Ok(fs::write(
        out_dir.join("runbooks.json"),
        serde_json::to_string(&library)?,
    )?)
}

/// Replaces each `{ script = "NAME" }` entry with the command that saves that file.
fn inline_scripts(step: &mut toml::Value) -> Result<(), Box<dyn Error>> {
    let entries = step.get_mut("run").and_then(toml::Value::as_array_mut);
    for entry in entries.into_iter().flatten() {
        if let Some(name) = entry.get("script").and_then(toml::Value::as_str) {
            let script = fs::read_to_string(format!("static/runbooks/{name}"))?;
            let command = format!("cat > {name} <<'END'\n{script}END");
            *entry = toml::Table::from_iter([("command".to_owned(), command.into())]).into();
        }
    }
    Ok(())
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
