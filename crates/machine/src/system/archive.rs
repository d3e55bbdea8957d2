//! Archives of a simulator. Each has one file, and is kept as the name of that file.

use crate::{
    ProgramContext,
    files::{Contents, FileError},
};

/// What the name of an archive begins with, as the files of a machine know it.
const ARCHIVE: &str = "archive ";

/// Returns an archive that has the file of this name. [`World::archived`](crate::World::archived) has its text.
pub fn archive(name: &str) -> Contents {
    Contents::Program {
        name: format!("{ARCHIVE}{name}"),
        size: 1_168,
    }
}

/// Returns name and text of the file in an archive.
pub(crate) fn member(archive: &str, context: &ProgramContext) -> Option<(String, &'static str)> {
    let entry = context
        .files()
        .find(&context.resolve(archive), &context.user)
        .ok()?;
    let Contents::Program { name, .. } = &entry.contents else {
        return None;
    };
    let name = name.strip_prefix(ARCHIVE)?;
    Some((name.to_owned(), context.world.archived(name)?))
}

/// Writes a file of an archive, and makes the folder for it.
pub(crate) fn unpack(
    path: &str,
    text: &str,
    context: &mut ProgramContext,
) -> Result<(), FileError> {
    let (path, user, now) = (context.resolve(path), context.user.clone(), context.now());
    if context.files().enter(&path.parent(), &user) == Err(FileError::Missing) {
        context
            .files_mut()
            .create_folder(&path.parent(), 0o755, &user, now)?;
    }
    context.files_mut().write_as(&path, text.into(), &user, now)
}
