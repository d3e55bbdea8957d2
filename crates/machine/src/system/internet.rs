//! Simulated downloads. Only the simulator's packages can be downloaded
//! (`docs/reference/host.md` §8.1).

use dojo_base::{SIMULATOR, reason::Reason};

use super::packages::Package;
use crate::{files::Contents, kernel::context::ProgramContext, support::wording};

/// The exit status that `wget` uses for a network failure.
const NETWORK_FAILURE: i32 = 4;

/// The result of requesting a URL.
pub(crate) enum Download {
    /// The download succeeds. Holds the package at the requested URL.
    Package(Package),
    /// The real server would reject the request.
    Rejected,
    /// The URL isn't simulated.
    Unsupported,
}

pub(crate) fn find(url: &str, context: &ProgramContext) -> Download {
    if let Some(package) = Package::find_by_url(url, context) {
        Download::Package(package)
    } else if (context.world.extension().refuses_download)(url) {
        Download::Rejected
    } else {
        Download::Unsupported
    }
}

/// Returns `true` if a package manager's argument is a URL that might work on a real computer.
pub(crate) fn is_unsupported_url(argument: &str, context: &ProgramContext) -> bool {
    argument.contains("://") && matches!(find(argument, context), Download::Unsupported)
}

/// Shows a notice that `url` isn't simulated and lists the supported URLs. Returns the exit status.
pub(crate) fn report_unsupported_url(url: &str, context: &mut ProgramContext) -> i32 {
    let sources: Vec<_> = context
        .available_packages()
        .filter(|package| !package.is_in_repository() && !package.url.contains(package.version))
        .map(|package| package.url)
        .collect();
    let hint = if sources.is_empty() {
        String::new()
    } else {
        format!(" You can only download {}", sources.join(" and "))
    };

    context.console.not_simulated(format!(
        "{SIMULATOR} isn't connected to the internet, so it can't download {url}.{hint}"
    ));
    context.reject("wget", Reason::NotSimulated);
    NETWORK_FAILURE
}

/// Saves a downloaded file, using the permissions of the user running the program.
///
/// # Errors
/// Returns the Linux error message if the file can't be written.
pub(crate) fn save(
    name: &str,
    contents: Contents,
    context: &mut ProgramContext,
) -> Result<(), &'static str> {
    let path = context.resolve(name);
    let user = context.user.clone();
    let now = context.now();

    // `write_as` checks permissions but only accepts bytes, so use it to create an empty file and
    // then replace the contents.
    let files = context.files_mut();
    files
        .write_as(&path, Vec::new(), &user, now)
        .map_err(wording::linux_error)?;
    if let Some(entry) = files.entry_mut(&path) {
        entry.contents = contents;
    }
    Ok(())
}
