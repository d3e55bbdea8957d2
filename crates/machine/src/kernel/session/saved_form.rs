//! Saves and restores a [`Session`].

use std::num::NonZeroU32;

use dojo_base::saved::{self, Value};
use serde::{Deserialize, Serialize, Serializer, ser::SerializeMap};

use super::{FirstProgram, Session, passwords};
use crate::{
    Extension,
    kernel::{
        process::{Processes, SavedProcess},
        program::SavedProgram,
        streams::Pipes,
    },
    migrate,
};

/// The serialized form of a [`Session`]. Use [`SavedSession::open`] to restore the session.
#[derive(Deserialize)]
#[serde(try_from = "Value")]
pub struct SavedSession {
    fields: Fields,
    /// Whether the running command's data was corrupted, so that it can't continue.
    has_lost_data: bool,
}

impl TryFrom<Value> for SavedSession {
    type Error = saved::Error;

    fn try_from(mut tree: Value) -> Result<Self, saved::Error> {
        let has_lost_data = migrate::clear_corrupted_bytes(&mut tree);
        Ok(Self {
            fields: saved::from_value(&tree)?,
            has_lost_data,
        })
    }
}

#[derive(Deserialize)]
struct Fields {
    #[serde(rename = "client")]
    number: u32,
    #[serde(rename = "opening")]
    first: FirstProgram,
    stack: Vec<SavedProgram>,
    #[serde(rename = "ties", default)]
    processes: Vec<SavedProcess>,
    #[serde(default)]
    pipes: Pipes,
    #[serde(default)]
    shell_count: Option<NonZeroU32>,
    #[serde(default)]
    has_trapped_interrupt: bool,
    #[serde(default)]
    has_reported_race: bool,
    #[serde(default)]
    has_listed_environment: bool,
}

impl Serialize for Session {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let session = self.without_passwords();
        let programs = session.processes.iter().map(|it| &it.program);
        let processes = session.processes.to_saved();

        let mut saved = serializer.serialize_map(None)?;
        saved.serialize_entry("client", &session.number)?;
        saved.serialize_entry("opening", &session.first)?;
        saved.serialize_entry("stack", &programs.collect::<Vec<_>>())?;
        if !processes.is_empty() {
            saved.serialize_entry("ties", &processes)?;
        }
        if !session.pipes.is_unused() {
            saved.serialize_entry("pipes", &session.pipes)?;
        }
        if session.shell_count > 0 {
            saved.serialize_entry("shell_count", &session.shell_count)?;
        }
        for (name, is_set) in [
            ("has_trapped_interrupt", session.has_trapped_interrupt),
            ("has_reported_race", session.has_reported_race),
            ("has_listed_environment", session.has_listed_environment),
        ] {
            if is_set {
                saved.serialize_entry(name, &true)?;
            }
        }
        saved.end()
    }
}

impl SavedSession {
    /// Restores the session. The code for its programs must already be loaded.
    ///
    /// # Errors
    /// Returns a description of the problem if a program is unknown or the saved data is invalid.
    pub fn open(self, extension: &Extension) -> Result<Session, String> {
        let saved = self.fields;
        let programs = saved
            .stack
            .into_iter()
            .map(|program| program.open(extension))
            .collect::<Result<_, _>>()?;
        let mut session = Session {
            number: saved.number,
            first: saved.first,
            processes: Processes::from_saved(programs, saved.processes)?,
            pipes: saved.pipes,
            shell_count: saved.shell_count.map_or(0, NonZeroU32::get),
            has_trapped_interrupt: saved.has_trapped_interrupt,
            has_reported_race: saved.has_reported_race,
            has_listed_environment: saved.has_listed_environment,
            derived: Value::Null,
            pauses: false,
            pause: None,
            passwords: passwords::Passwords::restored(),
        };
        if self.has_lost_data {
            let running: Vec<_> = session.processes.leaves().map(|it| it.id).collect();
            session.forget_programs(&running);
        }
        Ok(session)
    }
}
