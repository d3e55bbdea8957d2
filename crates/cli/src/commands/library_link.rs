//! Adds the PKCS #11 library to an installation.

use std::{
    env, fs, io,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use dojo_pkcs11_host::FILE_NAME;
use dojo_store::{
    StoreError,
    installation::{Installation, path_error},
    paths::{absolute, directory_of, replace_atomically},
};

/// Links the library into the installation's `lib` directory and returns the link's path. Returns
/// `None` if this copy of `hsm-dojo` didn't come with the library.
///
/// As with the tools, using a link means that upgrading HSM Dojo upgrades every installation.
pub(crate) fn create(installation: &Installation) -> Result<Option<PathBuf>, StoreError> {
    let Some(library) = find_library() else {
        return Ok(None);
    };
    let directory = directory_of(&installation.file)
        .join(installation.relative_root())
        .join("lib");
    let io_error = |error: io::Error| path_error(&directory, &error.to_string());
    fs::create_dir_all(&directory).map_err(io_error)?;

    let link = absolute(&directory.join(FILE_NAME));
    let is_ours =
        fs::read_link(&link).is_ok_and(|target| target == library || is_our_library(&target));
    if fs::symlink_metadata(&link).is_ok() && !is_ours {
        return Err(path_error(
            &link,
            "can't overwrite this file because 'hsm-dojo install' didn't create it",
        ));
    }
    replace_atomically(&link, |temporary| symlink(&library, temporary)).map_err(io_error)?;
    Ok(Some(link))
}

/// Looks next to the executable, as in a build directory, and then in `../lib/hsm-dojo`, as in a release.
fn find_library() -> Option<PathBuf> {
    let executable = env::current_exe().and_then(fs::canonicalize).ok()?;
    let directory = directory_of(&executable);
    [directory.to_owned(), directory.join("../lib/hsm-dojo")]
        .into_iter()
        .find_map(|directory| fs::canonicalize(directory.join(FILE_NAME)).ok())
}

/// Returns `true` if `target` is gone or is a copy of HSM Dojo's library, and not the real one.
fn is_our_library(target: &Path) -> bool {
    let directory = directory_of(target);
    target.is_absolute()
        && (!target.exists()
            || directory.ends_with("hsm-dojo")
            || directory.join("hsm-dojo").is_file())
}
