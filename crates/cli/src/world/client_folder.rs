//! The client folder of an installation: real files that stand for `/opt/cloudhsm/etc`.
//!
//! The folder counts. Before each change of its world, the lab gets the folder's configurations and certificates. What
//! the change has made of them is written back. So scripts, the tools and the emulated shell see the same files.

use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
};

use dojo_base::bytes::to_hex;
use dojo_lab::{
    host::{Flavour, World},
    lab::FILE_MAX,
};
use dojo_store::{
    State,
    paths::{absolute, copy_ownership, folder_of, is_same, place, reference},
};
use sha2::{Digest, Sha256};

use super::installation::{Etc, Installation, path_error};
use crate::{commands::certificate::without_private_keys, failure::Failure};

/// The folder on a real client instance, and in the lab.
pub(crate) const ETC: &str = "/opt/cloudhsm/etc/";

/// The installation whose client folder is at that very path, as in the image.
const STANDARD: &str = "/opt/cloudhsm/bin/hsm-dojo.json";

/// The name of the trust anchor, which a script brings.
pub(crate) const TRUST_ANCHOR: &str = "customerCA.crt";

/// Files by their names.
pub(crate) type Files = BTreeMap<String, Vec<u8>>;

/// The client folder of a world.
#[derive(Clone, Debug)]
pub(crate) struct ClientFolder {
    installation: Installation,
    etc: Etc,
}

/// Returns true for a file that the lab has a copy of. Private keys and the files of other programs stay out of it.
pub(crate) fn is_synced(name: &str) -> bool {
    [
        "cloudhsm-cli.cfg",
        "cloudhsm_client.cfg",
        "cloudhsm_mgmt_util.cfg",
    ]
    .contains(&name)
        || name.ends_with(".crt") && !name.contains('/')
}

/// Returns true for a file in a folder that a new world may replace.
fn is_own(etc: &Etc, name: &str, folder: &Path) -> bool {
    match etc.made.get(name) {
        // Scripts are meant to edit these.
        Some(_) if is_synced(name) => true,
        Some(made) => fs::read(folder.join(name)).is_ok_and(|bytes| digest(&bytes) == *made),
        // If it stayed, the next script would pass without its first step.
        None => name == TRUST_ANCHOR && etc.foreign.is_empty(),
    }
}

/// Returns the installation that a state names.
fn named_by(file: &Path, state: Option<&State>) -> Option<Installation> {
    let Some(State::World(shared)) = state else {
        return None;
    };
    Installation::read(&folder_of(file).join(shared.installation.as_ref()?)).ok()
}

/// Returns true if `install` has made the file at this path of a real client instance.
pub(crate) fn is_installed_at_real_path(name: &str) -> bool {
    let etc = Installation::read(Path::new(STANDARD))
        .ok()
        .and_then(|standard| standard.etc);
    etc.is_some_and(|etc| etc.made.contains_key(name))
}

impl ClientFolder {
    /// Finds the folder of the world in a state file: that of the installation through which the program was started,
    /// else of the one that the state names, else of the standard one. Each counts only if it is for this state file.
    pub fn find(
        file: &Path,
        state: Option<&State>,
        started: Option<&Installation>,
    ) -> Option<Self> {
        let of = |installation| Self::for_state_file(installation, file);
        let standard = || Installation::read(Path::new(STANDARD)).ok().and_then(of);
        started
            .cloned()
            .and_then(of)
            .or_else(|| named_by(file, state).and_then(of))
            .or_else(standard)
    }

    /// Returns the folder of an installation, if that is for this state file.
    pub fn for_state_file(installation: Installation, file: &Path) -> Option<Self> {
        let etc = installation.etc.clone()?;
        let folder = Self { installation, etc };
        (is_same(folder.installation.state.as_deref()?, file) && folder.path().is_dir())
            .then_some(folder)
    }

    /// Gives an installation a folder with the files of a world. Only files that `install` has made are replaced.
    pub fn populate(mut installation: Installation, wanted: &Files) -> Result<Self, Failure> {
        let is_bin = folder_of(&absolute(&installation.file)).ends_with("bin");
        let earlier = installation.etc.take();
        let etc = Etc {
            folder: PathBuf::from(if is_bin { "../etc" } else { "etc" }),
            ..Etc::default()
        };
        let mut folder = Self { installation, etc };
        let path = folder.path();
        fs::create_dir_all(&path).map_err(|error| unwritable(&path, &error))?;
        let there = folder
            .names()
            .into_iter()
            .filter(|name| is_synced(name) || wanted.contains_key(name));
        let (own, foreign): (Vec<_>, _) =
            there.partition(|name| earlier.as_ref().is_some_and(|etc| is_own(etc, name, &path)));
        let new: Vec<_> = wanted
            .iter()
            .filter(|(name, _)| !foreign.contains(name))
            .collect();
        folder.etc.made = new
            .iter()
            .map(|(name, bytes)| ((*name).clone(), digest(bytes)))
            .collect();
        folder.etc.foreign = foreign;
        // This comes first, so that no file changes where the installation cannot.
        folder.installation.etc = Some(folder.etc.clone());
        folder.installation.save()?;
        own.iter()
            .filter(|name| !wanted.contains_key(*name))
            .try_for_each(|name| folder.write(name, None))?;
        new.into_iter()
            .try_for_each(|(name, bytes)| folder.write(name, Some(bytes)))?;
        Ok(folder)
    }

    /// The same for a world that takes the place of the one that has had this folder.
    pub fn repopulate(self, world: &World) -> Result<Self, Failure> {
        Self::populate(self.installation, &etc_files(world))
    }

    /// Puts the files of a world in the place of those that were there before the installation and are gone.
    pub fn replace_missing(mut self, world: &World) -> Result<Self, Failure> {
        let (there, wanted) = (self.names(), etc_files(world));
        let (kept, gone) = self
            .etc
            .foreign
            .drain(..)
            .partition::<Vec<_>, _>(|name| there.contains(name));
        self.etc.foreign = kept;
        for (name, bytes) in gone.iter().filter_map(|name| wanted.get_key_value(name)) {
            self.write(name, Some(bytes))?;
            self.etc.made.insert(name.clone(), digest(bytes));
        }
        self.installation.etc = Some(self.etc.clone());
        self.installation.save()?;
        Ok(self)
    }

    /// Returns where the folder is.
    pub fn path(&self) -> PathBuf {
        absolute(&folder_of(&self.installation.file).join(&self.etc.folder))
    }

    /// Returns the names of the files that were there before the installation.
    pub fn preexisting(&self) -> &[String] {
        &self.etc.foreign
    }

    /// Returns true if a state names this folder's installation.
    pub fn is_linked_from(&self, file: &Path, state: Option<&State>) -> bool {
        named_by(file, state).is_some_and(|named| is_same(&named.file, &self.installation.file))
    }

    /// Lets a state name this folder's installation, so that the shell finds it. With `keeps`, another one that it
    /// names stays. Returns true if the state has changed.
    pub fn link_from(&self, file: &Path, state: &mut State, keeps: bool) -> bool {
        let has_one = keeps
            && named_by(file, Some(state))
                .and_then(|named| Self::for_state_file(named, file))
                .is_some();
        let path = reference(file, &self.installation.file, &self.installation.project());
        match state {
            State::World(shared) if !has_one && path.to_str().is_some() => {
                shared.installation.replace(path.clone()) != Some(path)
            }
            _ => false,
        }
    }

    /// Prepares the folder for a world that `install` has not seen: a file that is still as `install` has left it
    /// becomes that of the world.
    pub fn refresh_untouched(&self, world: &World) -> Result<(), Failure> {
        if world.instance.flavour != Flavour::Linux {
            return Ok(());
        }
        let (there, wanted) = (self.read(), synced_files(world));
        for name in there.keys().chain(wanted.keys()) {
            if self.is_untouched(name, &there) && there.get(name) != wanted.get(name) {
                self.write(name, wanted.get(name))?;
            }
        }
        Ok(())
    }

    fn is_untouched(&self, name: &String, there: &Files) -> bool {
        there.get(name).map(|bytes| digest(bytes)).as_ref() == self.etc.made.get(name)
            && !self.etc.foreign.contains(name)
    }

    /// Gives the lab the files of the folder. One that cannot be read, or is too large, is missing there.
    pub fn import(&self, world: &mut World) {
        self.import_where(world, |_, _| true);
    }

    /// Gives the lab what it would have after [`Self::follow`] and [`Self::import`], and writes nothing.
    pub fn import_changes(&self, world: &mut World) {
        self.import_where(world, |name, there| !self.is_untouched(name, there));
    }

    fn import_where(&self, world: &mut World, counts: impl Fn(&String, &Files) -> bool) {
        if world.instance.flavour != Flavour::Linux {
            return;
        }
        let (there, before, now) = (self.read(), synced_files(world), world.clock);
        let imported: Files = there
            .iter()
            .map(|(name, bytes)| (name.clone(), without_private_keys(bytes)))
            .collect();
        let files = &mut world.instance.files;
        for name in before
            .keys()
            .chain(there.keys())
            .filter(|name| before.get(*name) != imported.get(*name) && counts(name, &there))
        {
            let path = files.style().path(&format!("{ETC}{name}"));
            if imported
                .get(name)
                .is_none_or(|bytes| files.write(&path, bytes.clone(), "root", now).is_err())
            {
                _ = files.remove(&path);
            }
        }
    }

    /// Writes the files that have changed in the lab since it had those `before`.
    pub fn export(&self, before: &Files, world: &World) -> Result<(), Failure> {
        let after = synced_files(world);
        let names = after
            .keys()
            .chain(before.keys().filter(|name| !after.contains_key(*name)));
        let changed: Vec<_> = names
            .filter(|name| before.get(*name) != after.get(*name))
            .collect();
        // The lab never saw an oversized file, so writing its own version would discard the real one's contents.
        changed.iter().try_for_each(|name| self.check_size(name))?;
        // Where a real client is, a file that has come later is its own, too.
        let has_come = |name| {
            !self.etc.foreign.is_empty()
                && !self.etc.made.contains_key(name)
                && before.contains_key(name)
        };
        if let Some(name) = changed
            .iter()
            .find(|name| self.etc.foreign.contains(name) || has_come(**name))
        {
            let why = "can't overwrite this file because 'hsm-dojo install' didn't create it. Nothing was \
                changed. Move the file and install again, or install into a different directory";
            return Err(path_error(&self.path().join(name), why));
        }
        changed
            .into_iter()
            .try_for_each(|name| self.write(name, after.get(name)))
    }

    /// Fails if a file in the directory is too large for the lab to import.
    pub fn check_size(&self, name: &str) -> Result<(), Failure> {
        let path = self.path().join(name);
        if fs::metadata(&path).is_ok_and(|metadata| metadata.len() > FILE_MAX as u64) {
            let why = format!(
                "this file is larger than the limit of {} KiB. Nothing was changed",
                FILE_MAX >> 10
            );
            return Err(path_error(&path, &why));
        }
        Ok(())
    }

    fn names(&self) -> Vec<String> {
        let entries = fs::read_dir(self.path()).into_iter().flatten().flatten();
        let mut names: Vec<_> = entries
            .filter_map(|entry| entry.file_name().into_string().ok())
            .collect();
        names.sort();
        names
    }

    fn read(&self) -> Files {
        let folder = self.path();
        let file = |name: String| {
            let path = folder.join(&name);
            // A pipe would never end.
            fs::metadata(&path)
                .ok()
                .filter(|metadata| metadata.is_file() && metadata.len() <= FILE_MAX as u64)?;
            Some((name, fs::read(path).ok()?))
        };
        self.names()
            .into_iter()
            .filter(|name| is_synced(name))
            .filter_map(file)
            .collect()
    }

    /// Replaces or removes a file. A new one has the rights and the owner of the old one.
    fn write(&self, name: &str, bytes: Option<&Vec<u8>>) -> Result<(), Failure> {
        let path = self.path().join(name);
        let make = |bytes, new: &Path| {
            fs::write(new, bytes)?;
            fs::metadata(&path).map_or(Ok(()), |old| copy_ownership(&fs::File::open(new)?, &old))
        };
        let written = match bytes {
            Some(bytes) => place(&path, |new| make(bytes, new)),
            None if path.exists() => fs::remove_file(&path),
            None => Ok(()),
        };
        written.map_err(|error| unwritable(&path, &error))
    }
}

/// Returns the files in the lab's own folder.
pub(crate) fn etc_files(world: &World) -> Files {
    let machine = &world.instance;
    if machine.flavour != Flavour::Linux {
        return Files::new();
    }
    let entries = machine
        .files
        .list(&machine.files.style().path(ETC), "root")
        .unwrap_or_default();
    let files = entries.into_iter().filter(|entry| !entry.is_folder());
    files
        .map(|entry| (entry.name.clone(), entry.contents.bytes().to_vec()))
        .collect()
}

/// Returns those of them that the folder has, too.
pub(crate) fn synced_files(world: &World) -> Files {
    etc_files(world)
        .into_iter()
        .filter(|(name, _)| is_synced(name))
        .collect()
}

fn digest(bytes: &[u8]) -> String {
    to_hex(&Sha256::digest(bytes))
}

fn unwritable(path: &Path, error: &io::Error) -> Failure {
    path_error(path, &format!("can't write to this path: {error}"))
}
