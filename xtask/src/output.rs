//! Writes results so that a failure never leaves partial output.

use std::path::{self, Path};

use anyhow::{Context, Result};
use fs_err as fs;
use tempfile::TempDir;

use crate::files::Files;

pub(crate) fn replace_file(path: &Path, content: &str) -> Result<()> {
    let staging = staging_directory(path)?;
    let new = staging.path().join("new");
    fs::write(&new, content)?;
    Ok(fs::rename(new, path)?)
}

pub(crate) fn replace_directory(path: &Path, files: &Files) -> Result<()> {
    let staging = staging_directory(path)?;
    let new = staging.path().join("new");
    files.write(&new)?;
    if path.is_dir() {
        fs::rename(path, staging.path().join("old"))?;
    }
    Ok(fs::rename(new, path)?)
}

/// Creates a temporary directory next to `path`, because a rename can't cross file systems.
fn staging_directory(path: &Path) -> Result<TempDir> {
    let path = path::absolute(path)?;
    let parent = path.parent().context("can't replace the root directory")?;
    fs::create_dir_all(parent)?;
    Ok(TempDir::new_in(parent)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directory_is_replaced_completely_or_not_at_all() {
        let parent = TempDir::new().unwrap();
        let dist = parent.path().join("dist");
        let current = Files::from([("current", "2")]);
        replace_directory(&dist, &Files::from([("stale", "1")])).unwrap();
        replace_directory(&dist, &current).unwrap();

        let unwritable = Files::from([("a", "3"), ("missing/b", "4")]);
        replace_directory(&dist, &unwritable).unwrap_err();
        assert_eq!(Files::read(&dist).unwrap(), current);
        assert_eq!(fs::read_dir(parent.path()).unwrap().count(), 1);
    }
}
