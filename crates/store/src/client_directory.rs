//! An installation's configuration directory, whose real files stand in for `/opt/cloudhsm/etc`.
//!
//! The real directory is the source of truth. Its configuration files and certificates are copied
//! into the lab before each update, and any changes are written back afterward. That way, scripts,
//! the simulated tools, and the emulated shell all see the same files.

use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
};

use dojo_base::bytes::to_hex;
use dojo_lab::FILE_MAX;
use dojo_machine::Flavour;
use dojo_world::World;
use sha2::{Digest, Sha256};

use crate::{
    State, StoreError,
    installation::{EtcManifest, Installation, path_error},
    paths::{
        absolute, copy_ownership, directory_of, is_same_file, portable_path, replace_atomically,
    },
    private_keys::without_private_keys,
};

/// The path of the configuration directory on a client instance, whether real or simulated.
pub const ETC: &str = "/opt/cloudhsm/etc/";

/// The settings file's path when HSM Dojo is installed at the real tools' location, as in the
/// container image.
const STANDARD_INSTALLATION: &str = "/opt/cloudhsm/bin/hsm-dojo.json";

/// The name of the CA certificate file, which a setup script normally provides.
pub const TRUST_ANCHOR: &str = "customerCA.crt";

const PKCS11_CONFIG: &str = "cloudhsm-pkcs11.cfg";

/// File contents, keyed by file name.
pub type Files = BTreeMap<String, Vec<u8>>;

/// A real directory that's kept in sync with the simulated instance's `/opt/cloudhsm/etc`.
#[derive(Clone, Debug)]
pub struct ClientDirectory {
    installation: Installation,
    manifest: EtcManifest,
}

/// Returns `true` if the file `name` is synced between the real directory and the lab. Only the
/// tools' configuration files and `.crt` files are synced, never private keys or other programs'
/// files.
pub(crate) fn is_synced(name: &str) -> bool {
    const CONFIG_FILES: [&str; 4] = [
        "cloudhsm-cli.cfg",
        PKCS11_CONFIG,
        "cloudhsm_client.cfg",
        "cloudhsm_mgmt_util.cfg",
    ];
    CONFIG_FILES.contains(&name) || (name.ends_with(".crt") && !name.contains('/'))
}

/// Returns `true` if reinstalling is allowed to overwrite or delete the file `name` in `directory`.
/// `manifest` comes from the previous installation.
fn is_replaceable(manifest: &EtcManifest, name: &str, directory: &Path) -> bool {
    match manifest.created.get(name) {
        // Scripts are expected to edit synced files, so replace them even if they've changed.
        Some(_) if is_synced(name) => true,
        Some(original) => {
            fs::read(directory.join(name)).is_ok_and(|bytes| digest(&bytes) == *original)
        }
        // A CA certificate that `install` didn't create was probably left by an earlier script.
        // Keeping it would let a script pass even if it forgot to install its own certificate.
        // The library's configuration doesn't exist until `configure-pkcs11` creates it.
        None => [TRUST_ANCHOR, PKCS11_CONFIG].contains(&name) && manifest.preexisting.is_empty(),
    }
}

/// Reads the installation that `state` links to, if any. `file` is the state file's path.
fn linked_installation(file: &Path, state: Option<&State>) -> Option<Installation> {
    let Some(State::World(shared)) = state else {
        return None;
    };
    Installation::read(&directory_of(file).join(shared.installation.as_ref()?)).ok()
}

/// Returns `true` if `install` created the file `name` in the real `/opt/cloudhsm/etc`.
pub(crate) fn is_installed_at_real_path(name: &str) -> bool {
    Installation::read(Path::new(STANDARD_INSTALLATION))
        .ok()
        .and_then(|installation| installation.etc)
        .is_some_and(|manifest| manifest.created.contains_key(name))
}

impl ClientDirectory {
    /// Finds the configuration directory for the state file at `file`.
    ///
    /// Tries the installation that launched the program (`started_from`), then the one linked from
    /// `state`, then the one in `/opt/cloudhsm/bin`. An installation is skipped if it uses a
    /// different state file.
    pub fn find(
        file: &Path,
        state: Option<&State>,
        started_from: Option<&Installation>,
    ) -> Option<Self> {
        let open = |installation| Self::for_state_file(installation, file);
        started_from
            .cloned()
            .and_then(open)
            .or_else(|| open(linked_installation(file, state)?))
            .or_else(|| open(Installation::read(Path::new(STANDARD_INSTALLATION)).ok()?))
    }

    /// Returns an installation's configuration directory, provided that the directory exists and
    /// the installation uses the state file at `file`.
    pub fn for_state_file(installation: Installation, file: &Path) -> Option<Self> {
        let manifest = installation.etc.clone()?;
        let directory = Self {
            installation,
            manifest,
        };
        let uses_file = is_same_file(directory.installation.state.as_deref()?, file);
        (uses_file && directory.path().is_dir()).then_some(directory)
    }

    /// Creates an installation's configuration directory and writes `files` to it. Files from an
    /// earlier installation are replaced or deleted, but the user's own files are left alone.
    pub fn populate(mut installation: Installation, files: &Files) -> Result<Self, StoreError> {
        let previous = installation.etc.take();
        let manifest = EtcManifest {
            directory: installation.relative_root().join("etc"),
            ..EtcManifest::default()
        };
        let mut directory = Self {
            installation,
            manifest,
        };
        let path = directory.path();
        fs::create_dir_all(&path).map_err(|error| write_error(&path, &error))?;

        let (replaceable, preexisting): (Vec<_>, _) = directory
            .file_names()
            .into_iter()
            .filter(|name| is_synced(name) || files.contains_key(name))
            .partition(|name| {
                previous
                    .as_ref()
                    .is_some_and(|manifest| is_replaceable(manifest, name, &path))
            });
        let to_write: Vec<_> = files
            .iter()
            .filter(|(name, _)| !preexisting.contains(name))
            .collect();
        directory.manifest.created = to_write
            .iter()
            .map(|(name, bytes)| ((*name).clone(), digest(bytes)))
            .collect();
        directory.manifest.preexisting = preexisting;

        // Save the manifest first, so that no files change if it can't be saved.
        directory.installation.etc = Some(directory.manifest.clone());
        directory.installation.save()?;

        for name in &replaceable {
            if !files.contains_key(name) {
                directory.write(name, None)?;
            }
        }
        for (name, bytes) in to_write {
            directory.write(name, Some(bytes))?;
        }
        Ok(directory)
    }

    /// Resets the directory to match a replacement `world`, for example after `init --force`.
    pub fn repopulate(self, world: &World) -> Result<Self, StoreError> {
        Self::populate(self.installation, &etc_files(world))
    }

    /// Replaces any deleted files that predated `install` with the versions in `world`. The
    /// manifest then lists the replacements as created by `install`.
    pub fn replace_missing(mut self, world: &World) -> Result<Self, StoreError> {
        let on_disk = self.file_names();
        let files = etc_files(world);
        let (remaining, removed) = self
            .manifest
            .preexisting
            .drain(..)
            .partition::<Vec<_>, _>(|name| on_disk.contains(name));
        self.manifest.preexisting = remaining;

        for (name, bytes) in removed.iter().filter_map(|name| files.get_key_value(name)) {
            self.write(name, Some(bytes))?;
            self.manifest.created.insert(name.clone(), digest(bytes));
        }
        self.installation.etc = Some(self.manifest.clone());
        self.installation.save()?;
        Ok(self)
    }

    /// Returns the directory's absolute path.
    pub fn path(&self) -> PathBuf {
        absolute(&directory_of(&self.installation.file).join(&self.manifest.directory))
    }

    /// Returns the names of the files that were in the directory before `install` ran.
    pub fn preexisting(&self) -> &[String] {
        &self.manifest.preexisting
    }

    /// Returns `true` if `state` links to this installation. `file` is the state file's path.
    pub fn is_linked_from(&self, file: &Path, state: Option<&State>) -> bool {
        linked_installation(file, state)
            .is_some_and(|linked| is_same_file(&linked.file, &self.installation.file))
    }

    /// Records this installation's path in `state` (the contents of the state file at `file`), so
    /// that the emulated shell can find the configuration directory. If `keep_existing` is `true`
    /// and `state` already links to a valid installation, that link is kept.
    ///
    /// Returns `true` if `state` changed.
    pub fn link_from(&self, file: &Path, state: &mut State, keep_existing: bool) -> bool {
        let keeps_link = keep_existing
            && linked_installation(file, Some(state))
                .and_then(|linked| Self::for_state_file(linked, file))
                .is_some();
        let path = portable_path(
            file,
            &self.installation.file,
            &self.installation.project_root(),
        );
        match state {
            State::World(shared) if !keeps_link && path.to_str().is_some() => {
                shared.installation.replace(path.clone()) != Some(path)
            }
            _ => false,
        }
    }

    /// Updates the directory for a world that was created after `install` ran. Each file that the
    /// user hasn't touched is replaced with the world's version.
    pub(crate) fn refresh_untouched(&self, world: &World) -> Result<(), StoreError> {
        if world.instance.flavour != Flavour::Linux {
            return Ok(());
        }

        let on_disk = self.read();
        let in_lab = synced_files(world);
        for name in on_disk.keys().chain(in_lab.keys()) {
            if self.is_untouched(name, &on_disk) && on_disk.get(name) != in_lab.get(name) {
                self.write(name, in_lab.get(name))?;
            }
        }
        Ok(())
    }

    /// Returns `true` if the user hasn't created, changed, or deleted the file since `install` ran.
    fn is_untouched(&self, name: &String, on_disk: &Files) -> bool {
        let current = on_disk.get(name).map(|bytes| digest(bytes));
        current.as_ref() == self.manifest.created.get(name)
            && !self.manifest.preexisting.contains(name)
    }

    /// Copies the directory's files into `world`, leaving out private keys. Oversized or unreadable
    /// files are treated as missing.
    pub fn import(&self, world: &mut World) {
        self.import_where(world, |_, _| true);
    }

    /// Imports only the files that the user has changed. The effect on `world` is the same as
    /// calling `refresh_untouched` and then [`Self::import`], but nothing on disk changes.
    pub fn import_changes(&self, world: &mut World) {
        self.import_where(world, |name, on_disk| !self.is_untouched(name, on_disk));
    }

    fn import_where(&self, world: &mut World, should_import: impl Fn(&String, &Files) -> bool) {
        if world.instance.flavour != Flavour::Linux {
            return;
        }

        let on_disk = self.read();
        let in_lab = synced_files(world);
        let now = world.clock;
        let imported: Files = on_disk
            .iter()
            .map(|(name, bytes)| (name.clone(), without_private_keys(bytes)))
            .collect();

        let files = &mut world.instance.files;
        for name in in_lab.keys().chain(on_disk.keys()) {
            if in_lab.get(name) == imported.get(name) || !should_import(name, &on_disk) {
                continue;
            }
            let path = files.style().path(&format!("{ETC}{name}"));
            let was_written = imported
                .get(name)
                .is_some_and(|bytes| files.write(&path, bytes.clone(), "root", now).is_ok());
            if !was_written {
                _ = files.remove(&path);
            }
        }
    }

    /// Writes a synced file from `world` to disk only if it differs from the `before` snapshot.
    ///
    /// Fails without writing anything if that would overwrite an oversized file or one of the
    /// user's own files.
    pub(crate) fn export(&self, before: &Files, world: &World) -> Result<(), StoreError> {
        let after = synced_files(world);
        let changed: Vec<_> = after
            .keys()
            .chain(before.keys().filter(|name| !after.contains_key(*name)))
            .filter(|name| before.get(*name) != after.get(*name))
            .collect();

        // Oversized files aren't imported, so writing the lab's version of one would destroy its
        // contents.
        for name in &changed {
            self.check_size(name)?;
        }

        // Files that predate `install` suggest that a real CloudHSM client uses this directory. In
        // that case, also protect files that were added later, since that client may own them too.
        let may_have_real_client = !self.manifest.preexisting.is_empty();
        for &name in &changed {
            let was_added_later =
                !self.manifest.created.contains_key(name) && before.contains_key(name);
            if self.manifest.preexisting.contains(name) || (may_have_real_client && was_added_later)
            {
                let reason = "can't overwrite this file because 'hsm-dojo install' didn't create \
                    it. Nothing was changed. Move the file and install again, or install into a \
                    different directory";
                return Err(path_error(&self.path().join(name), reason));
            }
        }

        for name in changed {
            self.write(name, after.get(name))?;
        }
        Ok(())
    }

    /// Fails if the file `name` is too large for the lab to import.
    pub fn check_size(&self, name: &str) -> Result<(), StoreError> {
        let path = self.path().join(name);
        if fs::metadata(&path).is_ok_and(|metadata| metadata.len() > FILE_MAX as u64) {
            let reason = format!(
                "this file is larger than the limit of {} KiB. Nothing was changed",
                FILE_MAX >> 10
            );
            return Err(path_error(&path, &reason));
        }
        Ok(())
    }

    fn file_names(&self) -> Vec<String> {
        let entries = fs::read_dir(self.path()).into_iter().flatten().flatten();
        let mut names: Vec<_> = entries
            .filter_map(|entry| entry.file_name().into_string().ok())
            .collect();
        names.sort();
        names
    }

    /// Reads the synced files from disk, skipping any that are oversized or unreadable.
    fn read(&self) -> Files {
        let directory = self.path();
        let mut files = Files::new();
        for name in self.file_names().into_iter().filter(|name| is_synced(name)) {
            let path = directory.join(&name);
            // Only read regular files, because reading a pipe could block forever.
            let can_import = fs::metadata(&path)
                .is_ok_and(|metadata| metadata.is_file() && metadata.len() <= FILE_MAX as u64);
            if can_import && let Ok(bytes) = fs::read(path) {
                files.insert(name, bytes);
            }
        }
        files
    }

    /// Atomically replaces a file, keeping its owner and permissions. Deletes the file if `bytes`
    /// is `None`.
    fn write(&self, name: &str, bytes: Option<&Vec<u8>>) -> Result<(), StoreError> {
        let path = self.path().join(name);
        let result = match bytes {
            Some(bytes) => replace_atomically(&path, |temporary| {
                fs::write(temporary, bytes)?;
                if let Ok(old) = fs::metadata(&path) {
                    copy_ownership(&fs::File::open(temporary)?, &old)?;
                }
                Ok(())
            }),
            None if path.exists() => fs::remove_file(&path),
            None => Ok(()),
        };
        result.map_err(|error| write_error(&path, &error))
    }
}

/// Returns the files in the simulated instance's `/opt/cloudhsm/etc`. A Windows instance has none.
pub fn etc_files(world: &World) -> Files {
    let machine = &world.instance;
    if machine.flavour != Flavour::Linux {
        return Files::new();
    }

    machine
        .files
        .list(&machine.files.style().path(ETC), "root")
        .unwrap_or_default()
        .into_iter()
        .filter(|entry| !entry.is_directory())
        .map(|entry| (entry.name.clone(), entry.contents.bytes().to_vec()))
        .collect()
}

/// Returns the subset of [`etc_files`] that's kept in sync with the real directory.
pub(crate) fn synced_files(world: &World) -> Files {
    etc_files(world)
        .into_iter()
        .filter(|(name, _)| is_synced(name))
        .collect()
}

fn digest(bytes: &[u8]) -> String {
    to_hex(&Sha256::digest(bytes))
}

fn write_error(path: &Path, error: &io::Error) -> StoreError {
    path_error(path, &format!("can't write to this path: {error}"))
}
