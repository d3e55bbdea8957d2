//! Finds the library that came with `hsm-dojo`, which each installation has a copy of.

use std::{
    fs,
    path::{Path, PathBuf},
};

use dojo_cluster::cloudhsm_cli;
use dojo_store::{installation::Installation, paths::directory_of};

use crate::FILE_NAME;

/// Looks next to `executable`, as in a build directory, and then in `../lib/hsm-dojo`, as in a
/// release.
pub fn find(executable: &Path) -> Option<PathBuf> {
    let executable = fs::canonicalize(executable).ok()?;
    let directory = directory_of(&executable);
    [directory.to_owned(), directory.join("../lib/hsm-dojo")]
        .into_iter()
        .find_map(|directory| fs::canonicalize(directory.join(FILE_NAME)).ok())
}

/// Returns advice if HSM Dojo was upgraded after `copy` was installed. The tools are links, so
/// they're upgraded automatically.
pub(crate) fn upgrade_notice(installation: &Installation, copy: &Path) -> Option<String> {
    let tool = directory_of(&installation.file).join(cloudhsm_cli::PROGRAM);
    let original = fs::metadata(find(&tool)?).ok()?;
    (original.len() != fs::metadata(copy).ok()?.len()).then(|| {
        format!(
            "{} is from a different version of HSM Dojo than the tools. To update it, run your \
             'hsm-dojo install' command again.",
            copy.display()
        )
    })
}
