//! Adds the PKCS #11 library to an installation.

use std::{
    env, fs, io,
    path::{Path, PathBuf},
};

use dojo_pkcs11_host::{FILE_NAME, original};
use dojo_store::{
    StoreError,
    installation::{Installation, path_error},
    paths::{absolute, directory_of, replace_atomically},
};

/// Text that every release of HSM Dojo's library contains, and AWS's library doesn't.
const MARKER: &[u8] = b"HSM_DOJO_STATE";

/// Copies the library into the installation's `lib` directory and returns the copy's path. Returns
/// `None` if this copy of `hsm-dojo` didn't come with the library.
///
/// A symbolic link won't work. The library finds its installation from its own path, and clients
/// such as ssh-agent resolve links before they load it.
pub(crate) fn install(installation: &Installation) -> Result<Option<PathBuf>, StoreError> {
    let Some(library) = env::current_exe()
        .ok()
        .and_then(|path| original::find(&path))
    else {
        return Ok(None);
    };
    let directory = directory_of(&installation.file)
        .join(installation.relative_root())
        .join("lib");
    let io_error = |error: io::Error| path_error(&directory, &error.to_string());
    fs::create_dir_all(&directory).map_err(io_error)?;

    let copy = absolute(&directory.join(FILE_NAME));
    if !is_replaceable(&copy) {
        return Err(path_error(
            &copy,
            "can't overwrite this file because 'hsm-dojo install' didn't create it",
        ));
    }
    replace_atomically(&copy, |temporary| fs::copy(&library, temporary).map(drop))
        .map_err(io_error)?;
    Ok(Some(copy))
}

/// Returns `true` if `path` is unused or leads to HSM Dojo's library. That includes the absolute
/// link in an older installation, even if its target is gone.
fn is_replaceable(path: &Path) -> bool {
    if !path.exists() {
        return fs::read_link(path)
            .ok()
            .is_none_or(|target| target.is_absolute());
    }
    path.is_file()
        && fs::read(path)
            .is_ok_and(|bytes| bytes.windows(MARKER.len()).any(|window| window == MARKER))
}
