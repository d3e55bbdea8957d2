//! Helpers for resolving and comparing paths, storing them portably, and replacing files.

use std::{
    ffi::OsString,
    fs::{self, File, Metadata},
    io,
    os::unix::fs::{MetadataExt, fchown},
    path::{Path, PathBuf},
};

/// Returns the directory that contains `path`, or `.` if the path has no parent.
pub fn directory_of(path: &Path) -> &Path {
    path.parent()
        .filter(|directory| !directory.as_os_str().is_empty())
        .unwrap_or(Path::new("."))
}

/// Makes `path` absolute, even if the file doesn't exist. If its directory exists, symbolic links
/// and `..` in the directory are resolved.
pub fn absolute(path: &Path) -> PathBuf {
    match (fs::canonicalize(directory_of(path)), path.file_name()) {
        (Ok(directory), Some(name)) => directory.join(name),
        _ => std::path::absolute(path).unwrap_or_else(|_| path.to_owned()),
    }
}

/// Returns `true` if both paths refer to the same file, which doesn't have to exist.
pub fn is_same_file(a: &Path, b: &Path) -> bool {
    let resolve = |path| fs::canonicalize(path).unwrap_or_else(|_| absolute(path));
    resolve(a) == resolve(b)
}

/// Returns the path that the file at `from` should store to refer to the file at `to`.
///
/// The path is relative if both files are somewhere inside `project`, so that a copy of the project
/// is independent of the original. Otherwise, or if `project` is the root directory, the path is
/// absolute. `project` must be a canonical path.
pub(crate) fn portable_path(from: &Path, to: &Path, project: &Path) -> PathBuf {
    let from = absolute(from);
    let to = absolute(to);
    let both_in_project =
        project.parent().is_some() && from.starts_with(project) && to.starts_with(project);
    if both_in_project {
        pathdiff::diff_paths(&to, directory_of(&from)).unwrap_or(to)
    } else {
        to
    }
}

/// Atomically creates or replaces the file at `path`, so that other programs never see it missing
/// or partly written.
///
/// `create` must write the file at the temporary path it's given, which is then renamed to `path`.
pub fn replace_atomically(
    path: &Path,
    create: impl FnOnce(&Path) -> io::Result<()>,
) -> io::Result<()> {
    let mut name = OsString::from(".");
    name.push(path.file_name().unwrap_or_default());
    name.push(".hsm-dojo-new");
    let temp_path = directory_of(path).join(name);

    // A process that was killed may have left its temporary file behind.
    let _ = fs::remove_file(&temp_path);
    create(&temp_path)
        .and_then(|()| fs::rename(&temp_path, path))
        .inspect_err(|_| _ = fs::remove_file(&temp_path))
}

/// Copies the permissions from `source` to `file`, along with the owner and group if the current
/// user is allowed to set them.
pub(crate) fn copy_ownership(file: &File, source: &Metadata) -> io::Result<()> {
    // Only root can change the owner, but other users can still pick one of their own groups.
    if fchown(file, Some(source.uid()), Some(source.gid())).is_err() {
        let _ = fchown(file, None, Some(source.gid()));
    }
    file.set_permissions(source.permissions())
}
