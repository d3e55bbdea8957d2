//! Lists a machine's files for the Files tab, grouped by directory.

use dojo_machine::{Machine, files::Entry};

/// A file in the Files tab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileRow<'a> {
    /// The absolute path, in the style of the machine's operating system.
    pub path: String,
    /// The file's contents and metadata.
    pub entry: &'a Entry,
}

/// Returns the files whose paths contain `query` (ignoring case), as `(directory, files)` pairs.
/// Directories and files are both sorted by name.
pub fn listing<'a>(machine: &'a Machine, query: &str) -> Vec<(String, Vec<FileRow<'a>>)> {
    let files = &machine.files;
    let query = query.trim().to_ascii_lowercase();

    let mut groups = Vec::new();
    for directory in files.directories() {
        let mut rows = Vec::new();
        // List as root, so that permissions don't hide anything.
        for entry in files.list(&directory, "root").unwrap_or_default() {
            let path = files.style().display(&directory.join(&entry.name));
            if !entry.is_directory() && path.to_ascii_lowercase().contains(&query) {
                rows.push(FileRow { path, entry });
            }
        }
        if !rows.is_empty() {
            groups.push((files.style().display(&directory), rows));
        }
    }
    groups
}

/// Looks up a file by its absolute path, ignoring permissions. Returns `None` for a directory.
pub fn file<'a>(machine: &'a Machine, path: &str) -> Option<&'a Entry> {
    let files = &machine.files;
    files
        .find(&files.style().path(path), "root")
        .ok()
        .filter(|entry| !entry.is_directory())
}
