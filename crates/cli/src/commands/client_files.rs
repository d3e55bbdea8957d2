//! Shows the review the real certificates and keys that the clients' configuration files name.

use std::{fs, os::unix::fs::PermissionsExt, path::Path};

use dojo_machine::Machine;
use dojo_store::{
    client_directory::ClientDirectory,
    local_file::{LocalFile, locate},
};
use dojo_world::{ClientConfig, ClientEntry, World, probe::Component};

const OTHERS_READ: u32 = 0o004;
const OTHERS_ENTER: u16 = 0o001;

/// Returns a copy of `world` whose client instance has the real files that a standalone tool would
/// read. The copy can hold real private keys, so it must never be saved.
pub(crate) fn with_real_files(world: &World, directory: Option<&ClientDirectory>) -> World {
    let mut copy = world.clone();
    // A copy of a real cluster is judged only by the files that it was built from.
    if world.real_time.is_none() || world.import.is_some() {
        return copy;
    }
    for &component in Component::ALL {
        let config = ClientConfig::read(&world.instance, component);
        for path in config.entries().iter().flat_map(ClientEntry::paths) {
            // Reading anything but a regular file could block.
            if let Some(real_path) = locate(path, directory).filter(|path| path.is_file())
                && let LocalFile::Bytes(bytes) = LocalFile::read(Some(&real_path))
            {
                add_file(&mut copy, path, bytes, is_world_readable(&real_path));
            }
        }
    }
    copy
}

/// Adds a file that the learner's account can read, because that account stands in for the user.
fn add_file(world: &mut World, path: &str, bytes: Vec<u8>, is_world_readable: bool) {
    let Machine {
        files, home, user, ..
    } = &mut world.instance;
    let mut path = files.style().resolve(home, path);
    if files.write(&path, bytes, user, world.clock).is_err() {
        return;
    }
    if let Some(file) = files.entry_mut(&path) {
        file.owner.clone_from(user);
        file.mode = if is_world_readable { 0o644 } else { 0o600 };
    }
    for _ in 1..path.components().len() {
        path = path.parent();
        if let Some(directory) = files.entry_mut(&path) {
            directory.mode |= OTHERS_ENTER;
        }
    }
}

fn is_world_readable(path: &Path) -> bool {
    let allows = |path: &Path, bit: u32| {
        fs::metadata(path).is_ok_and(|metadata| metadata.permissions().mode() & bit != 0)
    };
    path.canonicalize().is_ok_and(|path| {
        let mut directories = path.ancestors().skip(1);
        allows(&path, OTHERS_READ) && directories.all(|path| allows(path, OTHERS_ENTER.into()))
    })
}
