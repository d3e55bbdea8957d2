//! `hsm-dojo install`: links under the names of the real programs, and beside them a file that names their world.
//!
//! A program that was started through such a link finds the file without any environment variable.

use std::{
    collections::BTreeMap,
    env, fs, io,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use dojo_base::saved;
use dojo_lab::host::{Flavour, Preset};
use dojo_store::paths::{absolute, folder_of, place, reference};
use serde::{Deserialize, Serialize};

use super::lab_clock::Pace;
use crate::{args::environment, failure::Failure};

/// Name of the file beside the links.
pub(crate) const FILE: &str = "hsm-dojo.json";
/// Value of the field `program` in the file.
const PROGRAM: &str = "hsm-dojo";
/// Value of the field `kind` in the file.
const KIND: &str = "installation";
/// Format version of the file.
const FORMAT: u32 = 1;
const NOT_UTF_8: &str = "'hsm-dojo install' requires a state file path that's valid UTF-8";
/// Maximum number of links that lead to a program.
const HOPS: usize = 40;

/// What the file beside the links says.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Installation {
    /// State file. A relative path starts at the folder of this file.
    pub state: Option<PathBuf>,
    /// Preset of a new world.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preset: Option<Preset>,
    /// Seed of a new world.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// Flavour of the machines of a new world.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host: Option<Flavour>,
    /// End at the first command that is not simulated.
    #[serde(default)]
    pub strict: bool,
    /// How many times lab time goes faster than real time, as `HSM_DOJO_SPEED`. Without it waiting is skipped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub speed: Option<String>,
    /// The folder that stands for `/opt/cloudhsm/etc`, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub etc: Option<Etc>,
    /// Where this file is.
    #[serde(skip)]
    pub file: PathBuf,
}

/// What an installation knows of its client folder.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Etc {
    /// A relative path starts at the folder of the installation's file.
    pub folder: PathBuf,
    /// The names of the files that `install` has made, with the digests of what it wrote.
    pub made: BTreeMap<String, String>,
    /// The names of the files that were there before. They are never replaced.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub foreign: Vec<String>,
}

/// The saved form.
#[derive(Serialize, Deserialize)]
struct Saved {
    program: String,
    kind: String,
    format: u32,
    settings: Installation,
}

impl Installation {
    /// Returns how long waiting takes, if the file says it.
    pub fn pace(&self) -> Option<Pace> {
        self.speed.as_deref().and_then(Pace::parse)
    }

    /// Finds the file beside the link through which the program was started under this name.
    pub fn find(name: &Path) -> Result<Option<Self>, Failure> {
        let mut next = environment::find_program(name);
        for _ in 0..HOPS {
            let Some(link) = next else { return Ok(None) };
            let file = folder_of(&link).join(FILE);
            if file.is_file() {
                return Self::read(&file).map(Some);
            }
            next = fs::read_link(&link)
                .ok()
                .map(|target| folder_of(&link).join(target));
        }
        Ok(None)
    }

    /// Reads the file.
    pub fn read(path: &Path) -> Result<Self, Failure> {
        let text =
            fs::read_to_string(path).map_err(|error| path_error(path, &error.to_string()))?;
        let saved: Saved =
            saved::read(&text).map_err(|error| path_error(path, &error.to_string()))?;
        if saved.program != PROGRAM || saved.kind != KIND || saved.format > FORMAT {
            return Err(path_error(
                path,
                "this settings file isn't in a format that this version of HSM Dojo recognizes",
            ));
        }
        let settings = saved.settings;
        Ok(Self {
            state: settings.state.map(|state| folder_of(path).join(state)),
            file: path.to_owned(),
            ..settings
        })
    }

    /// Makes the links to this program in a folder, and the file beside them. Nothing is replaced but an earlier
    /// installation.
    pub fn link(self, folder: &Path, names: &[&str]) -> Result<Self, Failure> {
        if let Some(state) = self
            .state
            .as_deref()
            .filter(|state| state.to_str().is_none())
        {
            return Err(path_error(state, NOT_UTF_8));
        }
        let system = |path: &Path, error: io::Error| path_error(path, &error.to_string());
        let program = env::current_exe()
            .and_then(fs::canonicalize)
            .map_err(|error| system(folder, error))?;
        let (links, file) = (
            names
                .iter()
                .map(|name| folder.join(name))
                .collect::<Vec<_>>(),
            folder.join(FILE),
        );
        check_free(&links, &file, &program)?;
        fs::create_dir_all(folder).map_err(|error| system(folder, error))?;
        let earlier = Self::read(&file).ok().and_then(|earlier| earlier.etc);
        let installed = Self {
            file,
            etc: earlier,
            ..self
        };
        installed.save()?;
        for link in &links {
            place(link, |new| symlink(&program, new)).map_err(|error| system(link, error))?;
        }
        Ok(installed)
    }

    /// Writes the file.
    pub fn save(&self) -> Result<(), Failure> {
        let state = self
            .state
            .as_ref()
            .map(|state| reference(&self.file, state, &self.project()));
        let (program, kind, settings) = (
            PROGRAM.to_owned(),
            KIND.to_owned(),
            Self {
                state,
                ..self.clone()
            },
        );
        if let Some(state) = settings
            .state
            .as_deref()
            .filter(|state| state.to_str().is_none())
        {
            return Err(path_error(state, NOT_UTF_8));
        }
        let text = saved::write(&Saved {
            program,
            kind,
            format: FORMAT,
            settings,
        });
        place(&self.file, |new| fs::write(new, text + "\n"))
            .map_err(|error| path_error(&self.file, &error.to_string()))
    }

    /// Returns the folder that has the folder of the links.
    pub fn project(&self) -> PathBuf {
        folder_of(folder_of(&absolute(&self.file))).to_owned()
    }
}

/// Refuses to replace what is not of an earlier installation. The links beside its file are its own, whatever name the
/// program had then.
fn check_free(links: &[PathBuf], file: &Path, program: &Path) -> Result<(), Failure> {
    let is_installed = Installation::read(file).is_ok();
    let is_foreign = |link: &&PathBuf| {
        let target = fs::read_link(link).ok();
        let is_own =
            target.is_some_and(|target| is_installed || target.file_name() == program.file_name());
        fs::symlink_metadata(link).is_ok() && !is_own
    };
    let foreign = links.iter().find(is_foreign).map(PathBuf::as_path);
    let taken = fs::symlink_metadata(file).is_ok() && !is_installed;
    match foreign.or(taken.then_some(file)) {
        Some(path) => Err(path_error(
            path,
            "can't overwrite this file because 'hsm-dojo install' didn't create it. Install \
                into a different directory",
        )),
        None => Ok(()),
    }
}

pub(crate) fn path_error(path: &Path, why: &str) -> Failure {
    Failure::Installation {
        path: path.to_owned(),
        why: why.to_owned(),
    }
}
