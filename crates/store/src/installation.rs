//! The symbolic links and settings file created by `hsm-dojo install`.
//!
//! Each link is named after a real tool and points to `hsm-dojo`. When a tool is started through a
//! link, it reads the state file's path from the settings file next to the link, so it doesn't need
//! any environment variables.

use std::{
    collections::BTreeMap,
    env, fs, io,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use dojo_base::saved;
use dojo_machine::Flavour;
use dojo_world::Preset;
use serde::{Deserialize, Serialize};

use crate::{
    StoreError, environment,
    lab_clock::Pace,
    paths::{absolute, directory_of, portable_path, replace_atomically},
};

/// The name of an installation's settings file, which is stored next to the tools' symbolic links.
pub(crate) const SETTINGS_FILE: &str = "hsm-dojo.json";

// These values identify a settings file and its format version.
const PROGRAM: &str = "hsm-dojo";
const KIND: &str = "installation";
const FORMAT: u32 = 1;

const NOT_UTF_8: &str = "'hsm-dojo install' requires a state file path that's valid UTF-8";

/// How many symbolic links to follow when looking for the settings file.
const MAX_LINK_DEPTH: usize = 40;

/// The settings that `hsm-dojo install` saves. A tool reads them when it's started through one of
/// the installed links.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Installation {
    /// The state file's path. In the saved JSON, it can be relative to the settings file's
    /// directory.
    pub state: Option<PathBuf>,
    /// The starting state for a new world.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preset: Option<Preset>,
    /// The random seed for a new world.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// The client instance's operating system, used only when creating a new world.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<Flavour>,
    /// Whether to exit on the first unsimulated command.
    #[serde(default)]
    pub strict: bool,
    /// The clock speed, in the same format as `HSM_DOJO_SPEED`. If absent, delays are skipped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub speed: Option<String>,
    /// Which calls the `aws` link passes to the next `aws` on the `PATH`.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub aws: AwsLink,
    /// The directory that stands in for `/opt/cloudhsm/etc`, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) etc: Option<EtcManifest>,
    /// The settings file's own path.
    #[serde(skip)]
    pub file: PathBuf,
}

/// What an installation's `aws` link does with a call whose service has an endpoint set. Calls
/// without one always stay in the simulator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AwsLink {
    /// Ignores the endpoint (`install --aws`).
    #[default]
    Simulates,
    /// Passes the call on (`install`).
    Forwards,
    /// Passes the call on unless it's for CloudHSM (`run`).
    ForwardsOtherServices,
}

/// Records where an installation's configuration directory is and which files `install` created.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct EtcManifest {
    /// The configuration directory's path, which can be relative to the settings file's directory.
    #[serde(rename = "folder")]
    pub directory: PathBuf,
    /// Maps the name of each file that `install` created to its original SHA-256 digest.
    #[serde(rename = "made")]
    pub created: BTreeMap<String, String>,
    /// The names of files that were in the directory before `install` ran. These files are never
    /// overwritten.
    #[serde(rename = "foreign", default, skip_serializing_if = "Vec::is_empty")]
    pub preexisting: Vec<String>,
}

/// The top-level JSON object in the settings file.
#[derive(Serialize, Deserialize)]
struct SettingsFile {
    program: String,
    kind: String,
    format: u32,
    settings: Installation,
}

impl Installation {
    /// Parses the saved speed. Returns `None` if it's absent or invalid.
    pub fn pace(&self) -> Option<Pace> {
        self.speed.as_deref().and_then(Pace::parse)
    }

    /// Finds the installation that launched the program. Looks up `name` (`argv[0]`) in `PATH`,
    /// then follows symbolic links until it finds one with a settings file next to it.
    pub fn find(name: &Path) -> Result<Option<Self>, StoreError> {
        let mut next = environment::find_program(name);
        for _ in 0..MAX_LINK_DEPTH {
            let Some(link) = next else { return Ok(None) };
            let file = directory_of(&link).join(SETTINGS_FILE);
            if file.is_file() {
                return Self::read(&file).map(Some);
            }
            next = fs::read_link(&link)
                .ok()
                .map(|target| directory_of(&link).join(target));
        }
        Ok(None)
    }

    /// Finds the installation whose `lib` directory the PKCS #11 library was loaded from.
    pub fn of_library(library: &Path) -> Result<Option<Self>, StoreError> {
        let library = absolute(library);
        let root = directory_of(directory_of(&library));
        [root.join("bin"), root.to_owned()]
            .map(|directory| directory.join(SETTINGS_FILE))
            .into_iter()
            .find(|file| file.is_file())
            .map(|file| Self::read(&file))
            .transpose()
    }

    /// Returns the directory that stands in for `/opt/cloudhsm`, relative to the links. It holds
    /// `etc` and `lib`.
    pub fn relative_root(&self) -> &'static Path {
        let is_in_bin = directory_of(&absolute(&self.file)).ends_with("bin");
        Path::new(if is_in_bin { ".." } else { "" })
    }

    /// Reads a settings file and resolves its state file path. Fails if the format is too new.
    pub fn read(path: &Path) -> Result<Self, StoreError> {
        let text =
            fs::read_to_string(path).map_err(|error| path_error(path, &error.to_string()))?;
        let saved: SettingsFile =
            saved::read(&text).map_err(|error| path_error(path, &error.to_string()))?;
        if saved.program != PROGRAM || saved.kind != KIND || saved.format > FORMAT {
            return Err(path_error(
                path,
                "this settings file isn't in a format that this version of HSM Dojo recognizes",
            ));
        }

        let settings = saved.settings;
        Ok(Self {
            state: settings.state.map(|state| directory_of(path).join(state)),
            file: path.to_owned(),
            ..settings
        })
    }

    /// Writes the settings file to `directory` and links each of `names` there to this executable.
    ///
    /// Fails without changing anything if one of those paths is taken by a file that `install`
    /// didn't create. Each name in `optional` is linked too, unless such a file is in the way.
    /// Returns the installation and the optional names that were skipped.
    pub fn link<'a>(
        self,
        directory: &Path,
        names: &[&str],
        optional: &[&'a str],
    ) -> Result<(Self, Vec<&'a str>), StoreError> {
        self.check_state_path()?;
        let io_error = |path: &Path, error: io::Error| path_error(path, &error.to_string());
        let executable = env::current_exe()
            .and_then(fs::canonicalize)
            .map_err(|error| io_error(directory, error))?;
        let mut links: Vec<_> = names.iter().map(|name| directory.join(name)).collect();
        let file = directory.join(SETTINGS_FILE);
        check_can_overwrite(&links, &file, &executable)?;

        let (available, skipped): (Vec<&str>, _) = optional
            .iter()
            .partition(|name| is_available(&directory.join(name), &links, &executable));
        links.extend(available.iter().map(|name| directory.join(name)));

        fs::create_dir_all(directory).map_err(|error| io_error(directory, error))?;
        let etc = Self::read(&file).ok().and_then(|previous| previous.etc);
        let installation = Self { file, etc, ..self };
        installation.save()?;

        for link in &links {
            replace_atomically(link, |temporary| symlink(&executable, temporary))
                .map_err(|error| io_error(link, error))?;
        }
        Ok((installation, skipped))
    }

    /// Atomically writes the settings file.
    pub fn save(&self) -> Result<(), StoreError> {
        let state = self
            .state
            .as_ref()
            .map(|state| portable_path(&self.file, state, &self.project_root()));
        let settings = Self {
            state,
            ..self.clone()
        };
        settings.check_state_path()?;

        let text = saved::write(&SettingsFile {
            program: PROGRAM.to_owned(),
            kind: KIND.to_owned(),
            format: FORMAT,
            settings,
        });
        replace_atomically(&self.file, |temporary| fs::write(temporary, text + "\n"))
            .map_err(|error| path_error(&self.file, &error.to_string()))
    }

    /// Returns the directory one level above the installed links. Paths under this root are saved
    /// as relative paths, so a copy of the whole project doesn't refer back to the original.
    pub(crate) fn project_root(&self) -> PathBuf {
        directory_of(directory_of(&absolute(&self.file))).to_owned()
    }

    /// Fails if the state file's path isn't UTF-8, since it couldn't be saved as JSON.
    fn check_state_path(&self) -> Result<(), StoreError> {
        match &self.state {
            Some(state) if state.to_str().is_none() => Err(path_error(state, NOT_UTF_8)),
            _ => Ok(()),
        }
    }
}

/// Fails if one of `links` or the settings `file` exists but wasn't created by `install`.
///
/// If there's a valid settings file, a link that has the same target as another of `links` can be
/// replaced too, because the executable may have had a different name when it was installed.
fn check_can_overwrite(
    links: &[PathBuf],
    file: &Path,
    executable: &Path,
) -> Result<(), StoreError> {
    const REASON: &str = "can't overwrite this file because 'hsm-dojo install' didn't create it. \
        Install into a different directory";

    let is_installed = Installation::read(file).is_ok();
    let targets: Vec<_> = links.iter().flat_map(fs::read_link).collect();
    let is_shared = |target: &PathBuf| targets.iter().filter(|other| *other == target).count() > 1;
    for link in links {
        let is_ours = fs::read_link(link).is_ok_and(|target| {
            target.file_name() == executable.file_name() || (is_installed && is_shared(&target))
        });
        if fs::symlink_metadata(link).is_ok() && !is_ours {
            return Err(path_error(link, REASON));
        }
    }
    if fs::symlink_metadata(file).is_ok() && !is_installed {
        return Err(path_error(file, REASON));
    }
    Ok(())
}

/// Returns `true` if `path` is unused or is a link to HSM Dojo. The executable may have been
/// renamed since the last install, so a link with the same target as a tool's link also counts.
fn is_available(path: &Path, tool_links: &[PathBuf], executable: &Path) -> bool {
    let Ok(target) = fs::read_link(path) else {
        return fs::symlink_metadata(path).is_err();
    };
    target.file_name() == executable.file_name()
        || tool_links
            .iter()
            .flat_map(fs::read_link)
            .any(|other| other == target)
}

/// Builds a [`StoreError::Installation`] for `path`. `reason` shouldn't end with a period, because one
/// is added when the error is displayed.
pub fn path_error(path: &Path, reason: &str) -> StoreError {
    StoreError::Installation {
        path: path.to_owned(),
        reason: reason.to_owned(),
    }
}
