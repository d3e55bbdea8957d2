//! Reads a directory of TOML files, for this crate's build script and the reference's.

use std::{error::Error, fs, path::PathBuf};

/// Parses each TOML file in `directory`, in order of name.
pub(crate) fn read_tables(directory: &str) -> Result<Vec<(PathBuf, toml::Table)>, Box<dyn Error>> {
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
