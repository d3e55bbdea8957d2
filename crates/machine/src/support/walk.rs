//! Recursive directory traversal for `find` and `grep -r`.

use crate::{files::FileError, kernel::context::ProgramContext};

/// A file or directory found while walking a directory tree.
pub(crate) struct WalkEntry {
    /// The entry's path, prefixed with the walk's starting path exactly as typed.
    pub path: String,
    /// How many levels this entry is below the starting path. The starting path has depth 0.
    pub depth: usize,
    /// The error, if this entry is an unreadable directory or a nonexistent starting path.
    pub error: Option<FileError>,
}

/// Visits `start` and everything under it that the user can see, down to `max_depth`. Each
/// directory comes before its contents.
pub(crate) fn walk_tree(start: &str, max_depth: usize, context: &ProgramContext) -> Vec<WalkEntry> {
    let files = context.files();
    let user = &context.user;

    let checked = context.check_path(start);
    let mut visited = Vec::new();
    let mut stack = vec![(start.to_owned(), context.resolve(start), 0)];
    while let Some((display_path, path, depth)) = stack.pop() {
        // Always list the starting path, even if `max_depth` is 0, to detect whether it's missing
        // or unreadable.
        let listing = if depth == 0 || depth < max_depth {
            checked.and_then(|()| files.list(&path, user))
        } else {
            Ok(Vec::new())
        };
        let failure = match &listing {
            Ok(_) => None,
            // A regular file can't be listed, but that isn't an error.
            Err(FileError::NotADirectory) => checked.and_then(|()| files.find(&path, user)).err(),
            Err(error) => Some(*error),
        };

        if depth < max_depth {
            let separator = if display_path.ends_with('/') { "" } else { "/" };
            for child in listing.unwrap_or_default().into_iter().rev() {
                stack.push((
                    format!("{display_path}{separator}{}", child.name),
                    path.join(&child.name),
                    depth + 1,
                ));
            }
        }

        visited.push(WalkEntry {
            path: display_path,
            depth,
            error: failure,
        });
    }
    visited
}
