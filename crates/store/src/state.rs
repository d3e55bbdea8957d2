//! The contents of a state file, and their JSON representation.

use std::path::PathBuf;

use dojo_base::saved;
use dojo_lab::save::{LoadError, SavedLab, is_world_document, world_format};
use dojo_world::World;
use serde::{Deserialize, Serialize};

use crate::{Origin, StateError, journal};

const PROGRAM: &str = "hsm-dojo";
/// The value of the `kind` field in a saved world. A saved lab doesn't have this field.
const WORLD_KIND: &str = "world";

/// The contents of a state file.
#[derive(Debug)]
pub enum State {
    /// A simulated environment that several processes can share. It doesn't include terminals.
    World(Box<SharedWorld>),
    /// A complete lab, including its terminals and any lesson progress.
    Lab(Box<SavedLab>),
}

/// A simulated environment that several processes can share, along with its saved metadata.
#[derive(Clone, Debug, PartialEq)]
pub struct SharedWorld {
    /// The current state of the simulated environment.
    pub world: World,
    /// The options used to create the world, or `None` if the file was saved by a release that
    /// didn't record them.
    pub origin: Option<Origin>,
    /// The path of the settings file for this world's installation, if it has one. An installation
    /// provides a real directory that stands in for `/opt/cloudhsm/etc`. A relative path is
    /// resolved against the state file's directory.
    pub installation: Option<PathBuf>,
}

impl SharedWorld {
    /// Creates a shared world that has no installation.
    pub fn new(world: World, origin: Option<Origin>) -> Self {
        Self {
            world,
            origin,
            installation: None,
        }
    }

    /// Serializes `world` with the metadata from `self`. The world is passed separately so that a
    /// journal can supply a copy with the chunks removed.
    pub(crate) fn to_json(&self, world: &World) -> String {
        saved::write(&SavedWorld {
            program: PROGRAM.to_owned(),
            kind: WORLD_KIND.to_owned(),
            format: world_format(world),
            origin: self.origin.clone(),
            installation: self.installation.clone(),
            world,
        })
    }
}

impl State {
    /// Returns the shared world, or the lab's world if the state is a lab.
    pub fn world(&self) -> &World {
        match self {
            Self::World(shared) => &shared.world,
            Self::Lab(lab) => lab.world(),
        }
    }

    /// Replaces the world. If a lesson is running, audit events already in the new world don't
    /// count toward the learner's goals.
    pub fn set_world(&mut self, world: World) {
        match self {
            Self::World(shared) => shared.world = world,
            Self::Lab(lab) => lab.set_world(world),
        }
    }

    /// Returns the options used to create the world, if the file records them.
    pub fn origin(&self) -> Option<Origin> {
        match self {
            Self::World(shared) => shared.origin.clone(),
            Self::Lab(lab) => Some(Origin::from_start(lab.start())),
        }
    }
}

/// The identifying fields that are read from every state file, whatever its kind or format version.
#[derive(Deserialize)]
struct Header {
    program: String,
    #[serde(default)]
    kind: Option<String>,
    format: u32,
}

/// The JSON layout of a [`SharedWorld`]. `W` is `&World` for saving and `World` for loading.
#[derive(Serialize, Deserialize)]
struct SavedWorld<W> {
    program: String,
    kind: String,
    format: u32,
    #[serde(rename = "start", default, skip_serializing_if = "Option::is_none")]
    origin: Option<Origin>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    installation: Option<PathBuf>,
    world: W,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    World,
    Lab,
}

/// Checks that `text` is a state file and returns its kind, without deserializing the state.
pub(crate) fn detect_kind(text: &str) -> Result<Kind, StateError> {
    kind_of_tree(&parse_json(text)?)
}

/// Parses `text` as a single JSON document.
///
/// A journal from a newer release has several lines, so it fails to parse. In that case, the format
/// version is read from its first line to give a more helpful error.
fn parse_json(text: &str) -> Result<saved::Value, StateError> {
    saved::parse_any_size(text).map_err(|error| {
        let first_line = text.lines().next().and_then(|line| saved::parse(line).ok());
        match first_line.map(|tree| kind_of_tree(&tree)) {
            Some(Err(StateError::NewerFormat(format))) if format > journal::FORMAT => {
                StateError::NewerFormat(format)
            }
            _ => StateError::Unreadable(error),
        }
    })
}

fn kind_of_tree(tree: &saved::Value) -> Result<Kind, StateError> {
    let header: Header = saved::from_value(tree).map_err(|_| StateError::NotAStateFile)?;
    if header.program != PROGRAM {
        return Err(StateError::NotAStateFile);
    }
    match header.kind.as_deref() {
        None => Ok(Kind::Lab),
        Some(WORLD_KIND) if !is_world_document(header.format.into()) => {
            Err(StateError::NewerFormat(header.format))
        }
        Some(WORLD_KIND) => Ok(Kind::World),
        Some(_) => Err(StateError::NotAStateFile),
    }
}

/// Deserializes a world or lab that was saved as a single JSON document.
pub(crate) fn parse(text: &str) -> Result<State, StateError> {
    let tree = parse_json(text)?;
    match kind_of_tree(&tree)? {
        Kind::World => {
            let saved: SavedWorld<World> = saved::from_value(&tree)
                .map_err(|error| StateError::Corrupted(error.to_string()))?;
            Ok(State::World(Box::new(SharedWorld {
                world: saved.world,
                origin: saved.origin,
                installation: saved.installation,
            })))
        }
        Kind::Lab => SavedLab::read_tree(&tree)
            .map(|lab| State::Lab(Box::new(lab)))
            .map_err(|error| match error {
                LoadError::Unreadable(error) => StateError::Unreadable(error),
                LoadError::NotALab => StateError::NotAStateFile,
                LoadError::MissingChunks => StateError::MissingChunks,
                LoadError::NewerFormat(format) => StateError::NewerFormat(format),
                LoadError::Corrupted(reason) => StateError::Corrupted(reason),
            }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_each_kind_of_state_file() {
        let world = r#"{"program":"hsm-dojo","kind":"world","format":1}"#;
        let lab = r#"{"program":"hsm-dojo","format":1}"#;
        assert!(matches!(detect_kind(world), Ok(Kind::World)));
        assert!(matches!(detect_kind(lab), Ok(Kind::Lab)));
        assert!(matches!(
            detect_kind(&world.replace('1', "9")),
            Err(StateError::NewerFormat(9))
        ));

        for text in [
            "{}",
            "[1]",
            r#"{"program":"other","format":1}"#,
            &world.replace("world", "install"),
        ] {
            assert!(
                matches!(detect_kind(text), Err(StateError::NotAStateFile)),
                "{text:?}"
            );
        }

        for text in ["", "\u{0}", &lab[..9]] {
            let not_json = matches!(
                detect_kind(text),
                Err(StateError::Unreadable(saved::Error::NotJson(_)))
            );
            assert!(not_json, "{text:?}");
        }

        let deep = detect_kind(&"[".repeat(200));
        assert!(matches!(
            deep,
            Err(StateError::Unreadable(saved::Error::TooDeep))
        ));
    }
}
