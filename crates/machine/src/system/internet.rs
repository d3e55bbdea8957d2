//! What the Internet has for a machine: the packages of the simulator (`docs/reference/host.md` 8.1).

use dojo_base::SIMULATOR;

use super::packages::Package;
use crate::{files::Contents, kernel::context::ProgramContext, support::wording};

/// What is found at an address of the Internet.
pub enum Found {
    /// The file of a package.
    Package(Package),
    /// Nothing: the real server refuses it.
    Refused,
    /// Something that is not here.
    Unsupported,
}

/// Finds what is at an address.
pub fn find(address: &str, context: &ProgramContext) -> Found {
    match Package::at(address, context) {
        Some(package) => Found::Package(package),
        None if (context.world.extension().refuses_download)(address) => Found::Refused,
        None => Found::Unsupported,
    }
}

/// Says what of the Internet is here. Returns the exit status.
pub fn say_not_here(address: &str, context: &mut ProgramContext) -> i32 {
    let sources: Vec<_> = context
        .offered_packages()
        .map(|package| package.source)
        .collect();
    let offer = if sources.is_empty() {
        String::new()
    } else {
        format!(" You can only download {}", sources.join(" and "))
    };
    context.console.not_simulated(format!(
        "{SIMULATOR} isn't connected to the internet, so it can't download {address}.{offer}"
    ));
    context.refuse("wget", "not-yet");
    4
}

/// Puts a downloaded file into the folder.
pub fn save(
    name: &str,
    contents: Contents,
    context: &mut ProgramContext,
) -> Result<(), &'static str> {
    let (path, user, now) = (context.resolve(name), context.user.clone(), context.now());
    let files = context.files_mut();
    files
        .write_as(&path, Vec::new(), &user, now)
        .map_err(wording::linux)?;
    if let Some(entry) = files.entry_mut(&path) {
        entry.contents = contents;
    }
    Ok(())
}
