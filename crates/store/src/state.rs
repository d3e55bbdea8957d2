//! What a state file holds, and its JSON form.

use std::path::PathBuf;

use dojo_base::saved;
use dojo_lab::{
    host::World,
    lab::{LoadError, SavedLab},
};
use serde::{Deserialize, Serialize};

use crate::{Origin, StateError, journal};

/// Value of the field `program` in every state file.
const PROGRAM: &str = "hsm-dojo";
/// Value of the field `kind` in a world; a saved lab has no such field.
const WORLD: &str = "world";
/// Format version of a world.
const WORLD_FORMAT: u32 = 1;

/// What a state file holds.
#[derive(Debug)]
pub enum State {
    /// A world that separate runs share.
    World(Box<SharedWorld>),
    /// A lab with its terminals, and with its lesson if it has one.
    Lab(Box<SavedLab>),
}

/// A world and how it began. Files of earlier versions do not say how.
#[derive(Clone, Debug, PartialEq)]
pub struct SharedWorld {
    /// The simulated environment.
    pub world: World,
    /// The options that created it.
    pub origin: Option<Origin>,
    /// The file of the installation that has its client folder. A relative path starts at the folder of the state file.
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

    /// Returns its text, with `world` in place of its own.
    pub(crate) fn text(&self, world: &World) -> String {
        let (program, kind) = (PROGRAM.to_owned(), WORLD.to_owned());
        let (start, installation) = (self.origin.clone(), self.installation.clone());
        saved::write(&Saved {
            program,
            kind,
            format: WORLD_FORMAT,
            start,
            installation,
            world,
        })
    }
}

impl State {
    /// Returns the world.
    pub fn world(&self) -> &World {
        match self {
            Self::World(shared) => &shared.world,
            Self::Lab(lab) => lab.world(),
        }
    }

    /// Replaces the world. New audit events do not count as done by the learner of a lesson.
    pub fn set_world(&mut self, world: World) {
        match self {
            Self::World(shared) => shared.world = world,
            Self::Lab(lab) => lab.set_world(world),
        }
    }

    /// Returns how the world began, as far as the file says it.
    pub fn origin(&self) -> Option<Origin> {
        match self {
            Self::World(shared) => shared.origin.clone(),
            Self::Lab(lab) => Some(Origin::of_lab(lab.start())),
        }
    }
}

/// The fields that every version of both kinds has.
#[derive(Deserialize)]
struct Head {
    program: String,
    #[serde(default)]
    kind: Option<String>,
    format: u32,
}

/// The saved form of a world.
#[derive(Serialize, Deserialize)]
struct Saved<W> {
    program: String,
    kind: String,
    format: u32,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    start: Option<Origin>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    installation: Option<PathBuf>,
    world: W,
}

/// Kind of state in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    World,
    Lab,
}

/// Returns the kind of state in a text, after checking that this program wrote it.
pub(crate) fn kind(text: &str) -> Result<Kind, StateError> {
    kind_of_tree(&parsed(text)?)
}

/// Parses a text. A later version may have a file of several lines, the first of which says so.
fn parsed(text: &str) -> Result<saved::Value, StateError> {
    saved::parse_any_size(text).map_err(|error| {
        let first = text.lines().next().and_then(|line| saved::parse(line).ok());
        match first.map(|tree| kind_of_tree(&tree)) {
            Some(Err(StateError::Newer(format))) if format > journal::FORMAT => {
                StateError::Newer(format)
            }
            _ => StateError::Unreadable(error),
        }
    })
}

fn kind_of_tree(tree: &saved::Value) -> Result<Kind, StateError> {
    let head: Head = saved::read_tree(tree).map_err(|_| StateError::Foreign)?;
    if head.program != PROGRAM {
        return Err(StateError::Foreign);
    }
    match head.kind.as_deref() {
        None => Ok(Kind::Lab),
        Some(WORLD) if head.format > WORLD_FORMAT => Err(StateError::Newer(head.format)),
        Some(WORLD) => Ok(Kind::World),
        Some(_) => Err(StateError::Foreign),
    }
}

/// Reads the state in a text.
pub(crate) fn parse(text: &str) -> Result<State, StateError> {
    let tree = parsed(text)?;
    match kind_of_tree(&tree)? {
        Kind::World => {
            let Saved {
                world,
                start: origin,
                installation,
                ..
            } = saved::read_tree::<Saved<World>>(&tree)
                .map_err(|error: saved::Error| StateError::Damaged(error.to_string()))?;
            Ok(State::World(Box::new(SharedWorld {
                world,
                origin,
                installation,
            })))
        }
        Kind::Lab => SavedLab::read_tree(&tree)
            .map(|lab| State::Lab(Box::new(lab)))
            .map_err(|error| match error {
                LoadError::Unreadable(error) => StateError::Unreadable(error),
                LoadError::Foreign => StateError::Foreign,
                LoadError::InParts => StateError::InParts,
                LoadError::Newer(format) => StateError::Newer(format),
                LoadError::Damaged(what) => StateError::Damaged(what),
            }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_state_file_is_recognised() {
        let world = r#"{"program":"hsm-dojo","kind":"world","format":1}"#;
        let lab = r#"{"program":"hsm-dojo","format":1}"#;
        assert!(matches!(kind(world), Ok(Kind::World)) && matches!(kind(lab), Ok(Kind::Lab)));
        assert!(matches!(
            kind(&world.replace('1', "9")),
            Err(StateError::Newer(9))
        ));
        for text in [
            "{}",
            "[1]",
            r#"{"program":"other","format":1}"#,
            &world.replace("world", "install"),
        ] {
            assert!(matches!(kind(text), Err(StateError::Foreign)), "{text:?}");
        }
        for text in ["", "\u{0}", &lab[..9]] {
            let not_json = matches!(
                kind(text),
                Err(StateError::Unreadable(saved::Error::NotJson(_)))
            );
            assert!(not_json, "{text:?}");
        }
        let deep = kind(&"[".repeat(200));
        assert!(matches!(
            deep,
            Err(StateError::Unreadable(saved::Error::TooDeep))
        ));
    }
}
