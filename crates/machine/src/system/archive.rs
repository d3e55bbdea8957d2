//! Simulated archive files.
//!
//! An archive represents a single file but stores only the file's name. The simulator built on this
//! crate supplies the contents when the archive is extracted.

use crate::{
    ProgramContext,
    files::{Contents, FileError},
};

/// The name prefix that marks a [`Contents::Program`] as an archive. The archived file's name
/// follows the prefix.
const NAME_PREFIX: &str = "archive ";

/// Creates an archive containing a single file called `name`. The file's text comes from
/// [`World::archived`](crate::World::archived).
pub fn archive(name: &str) -> Contents {
    Contents::Program {
        name: format!("{NAME_PREFIX}{name}"),
        size: 1_168,
    }
}

/// Returns the name and text of the file inside `archive`, or `None` if that path isn't an archive.
pub(crate) fn member(archive: &str, context: &ProgramContext) -> Option<(String, &'static str)> {
    let entry = context
        .files()
        .find(&context.resolve(archive), &context.user)
        .ok()?;
    let Contents::Program { name, .. } = &entry.contents else {
        return None;
    };
    let name = name.strip_prefix(NAME_PREFIX)?;
    Some((name.to_owned(), context.world.archived(name)?))
}

/// Writes an extracted file, creating its parent directory if needed.
pub(crate) fn unpack(
    path: &str,
    text: &str,
    context: &mut ProgramContext,
) -> Result<(), FileError> {
    let path = context.resolve(path);
    let user = context.user.clone();
    let now = context.now();

    if context.files().check_can_enter(&path.parent(), &user) == Err(FileError::Missing) {
        context
            .files_mut()
            .create_directory(&path.parent(), 0o755, &user, now)?;
    }
    context.files_mut().write_as(&path, text.into(), &user, now)
}
