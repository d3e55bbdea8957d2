//! Goes through a folder and everything below it, for `find` and `grep -r`.

use crate::{files::FileError, kernel::context::ProgramContext};

/// Something that was found.
pub struct Found {
    /// Its path, with the written start in front.
    pub written: String,
    /// How many folders it is below the start.
    pub depth: usize,
    /// Why the folder could not be read, or the start not be found.
    pub failure: Option<FileError>,
}

/// Returns what is written and everything below it that the user may see, down to a depth. A folder comes before what
/// is in it.
pub fn below(written: &str, depth_max: usize, context: &ProgramContext) -> Vec<Found> {
    let (files, user) = (context.files(), &context.user);
    let mut found = Vec::new();
    let mut open = vec![(written.to_owned(), context.resolve(written), 0)];
    while let Some((written, path, depth)) = open.pop() {
        let is_deep_enough = depth > 0 && depth >= depth_max;
        let listed = if is_deep_enough {
            Ok(Vec::new())
        } else {
            files.list(&path, user)
        };
        let failure = match &listed {
            Err(FileError::NotAFolder) => files.find(&path, user).err(),
            listed => listed.as_ref().err().copied(),
        };
        let divider = if written.ends_with('/') { "" } else { "/" };
        let inside = listed
            .unwrap_or_default()
            .into_iter()
            .rev()
            .filter(|_| depth < depth_max);
        for entry in inside {
            open.push((
                format!("{written}{divider}{}", entry.name),
                path.join(&entry.name),
                depth + 1,
            ));
        }
        found.push(Found {
            written,
            depth,
            failure,
        });
    }
    found
}
