//! Paths that state files and installations have of each other, and how a small file is replaced.

use std::{
    ffi::OsString,
    fs::{self, File, Metadata},
    io,
    os::unix::fs::{MetadataExt, fchown},
    path::{Path, PathBuf},
};

/// Returns the folder of a path.
pub fn folder_of(path: &Path) -> &Path {
    path.parent()
        .filter(|folder| !folder.as_os_str().is_empty())
        .unwrap_or(Path::new("."))
}

/// Returns the absolute form of a path, which need not exist. Its folder is without links and `..`.
pub fn absolute(path: &Path) -> PathBuf {
    match (fs::canonicalize(folder_of(path)), path.file_name()) {
        (Ok(folder), Some(name)) => folder.join(name),
        _ => std::path::absolute(path).unwrap_or_else(|_| path.to_owned()),
    }
}

/// Returns true if two paths lead to one file, which need not exist.
pub fn is_same(one: &Path, other: &Path) -> bool {
    let real = |path| fs::canonicalize(path).unwrap_or_else(|_| absolute(path));
    real(one) == real(other)
}

/// Returns how the file `from` names the file `to`. Files in one folder of a project, at any depth below it, get a
/// relative path, so that a copy of that folder is a lab of its own. `project` is without links and `..`.
pub fn reference(from: &Path, to: &Path, project: &Path) -> PathBuf {
    let (from, to) = (absolute(from), absolute(to));
    let is_together =
        project.parent().is_some() && from.starts_with(project) && to.starts_with(project);
    pathdiff::diff_paths(&to, folder_of(&from))
        .filter(|_| is_together)
        .unwrap_or(to)
}

/// Makes a file under another name and renames it, so that a program that starts meanwhile finds the old one or the new
/// one.
pub fn place(path: &Path, make: impl FnOnce(&Path) -> io::Result<()>) -> io::Result<()> {
    let mut name = OsString::from(".");
    name.push(path.file_name().unwrap_or_default());
    name.push(".hsm-dojo-new");
    let new = folder_of(path).join(name);
    // A killed process may have left it.
    let _ = fs::remove_file(&new);
    make(&new)
        .and_then(|()| fs::rename(&new, path))
        .inspect_err(|_| _ = fs::remove_file(&new))
}

/// Gives a file the owner, group and permissions of another one, as far as this user is allowed to.
pub fn copy_ownership(file: &File, other: &Metadata) -> io::Result<()> {
    // Only root may give a file to another user. Anyone else may choose among their groups.
    if fchown(file, Some(other.uid()), Some(other.gid())).is_err() {
        let _ = fchown(file, None, Some(other.gid()));
    }
    file.set_permissions(other.permissions())
}
