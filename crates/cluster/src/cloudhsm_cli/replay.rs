//! Helpers for commands that need a file or must avoid repeating a side effect.
//!
//! A command reruns from the beginning each time it receives a line, a file, or a cryptographic
//! job's result. See [`dojo_base::replay`] for how that works.

use dojo_base::{
    bytes::Bytes,
    crypto::keys::Hash,
    reason::Reason,
    replay::{self, Need},
};
use serde::{Deserialize, Serialize};

use super::reply::CommandError;
use crate::{
    hsm::HsmError,
    inferred::{self, fill},
};

pub(super) type Replay<'a> = replay::Replay<'a, Recorded>;

/// An input or result that's saved so the command can reuse it when it reruns from the start.
pub(super) type Recorded = replay::RecordedResponse<Memo>;

/// The raw quorum token or two-factor challenge from each HSM, as `(server index, bytes)` pairs.
pub(super) type ServerRecords = Vec<(usize, Vec<u8>)>;

/// The saved result of a step that must run only once per command.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Memo {
    /// The quorum tokens or two-factor challenges that [`once_records`] fetched, as
    /// `(server index, bytes)` pairs.
    #[serde(rename = "kept")]
    Records(Vec<(usize, Bytes)>),
    /// A step's string result, which [`once`] saves so that the step isn't repeated.
    #[serde(rename = "noted")]
    Text(String),
}

/// Why a command returned early: it either failed or is waiting for input.
pub(super) type Stop = replay::Stop<CommandError>;

impl From<CommandError> for Stop {
    fn from(error: CommandError) -> Self {
        Self::Ended(error)
    }
}

impl From<HsmError> for Stop {
    fn from(error: HsmError) -> Self {
        Self::Ended(error.into())
    }
}

pub(super) fn read_file<'a>(replay: &mut Replay<'a>, path: &str) -> Result<&'a [u8], Stop> {
    replay
        .read(path)?
        .ok_or_else(|| file_error(Reason::FileRead, inferred::CLI_FILE_NOT_READ, path))
}

/// Returns the digest of a file, or fails the command if the file can't be read.
pub(super) fn digest_file(replay: &mut Replay, path: &str, hash: Hash) -> Result<Vec<u8>, Stop> {
    let response = replay.take(|recorded| match recorded {
        Recorded::Digest(digest) => Some(digest.clone().map(|digest| digest.0)),
        // Older releases recorded the whole file instead of its digest, and a saved lab may still
        // contain that form.
        Recorded::File(file) => Some(file.as_ref().map(|file| hash.digest(&file.0))),
        _ => None,
    });
    let digest = response.ok_or_else(|| Need::Digest {
        path: path.to_owned(),
        hash,
    })?;
    digest.ok_or_else(|| file_error(Reason::FileRead, inferred::CLI_FILE_NOT_READ, path))
}

pub(super) fn write_file(
    replay: &mut Replay,
    path: &str,
    bytes: impl Into<Vec<u8>>,
) -> Result<(), Stop> {
    if replay.write(path, bytes.into())? {
        Ok(())
    } else {
        Err(file_error(
            Reason::FileWrite,
            inferred::CLI_FILE_NOT_WRITTEN,
            path,
        ))
    }
}

/// Calls `fetch` only once per command and saves the token or challenge records it returns. Replays
/// of the command get the saved records.
pub(super) fn once_records(
    replay: &mut Replay,
    fetch: impl FnOnce() -> Result<ServerRecords, HsmError>,
) -> Result<ServerRecords, Stop> {
    let saved = replay.take(|recorded| match recorded {
        Recorded::Other(Memo::Records(records)) => Some(records),
        _ => None,
    });
    if let Some(records) = saved {
        return Ok(records
            .iter()
            .map(|(server, bytes)| (*server, bytes.0.clone()))
            .collect());
    }

    let records = fetch()?;
    let copy = records
        .iter()
        .map(|(server, bytes)| (*server, Bytes(bytes.clone())))
        .collect();
    replay.record(Recorded::Other(Memo::Records(copy)));
    Ok(records)
}

/// Calls `step` only once per command and saves its result. Replays of the command get the saved
/// string.
pub(super) fn once(
    replay: &mut Replay,
    step: impl FnOnce() -> Result<String, CommandError>,
) -> Result<String, Stop> {
    let saved = replay.take(|recorded| match recorded {
        Recorded::Other(Memo::Text(text)) => Some(text),
        _ => None,
    });
    if let Some(text) = saved {
        return Ok(text.clone());
    }

    let text = step()?;
    replay.record(Recorded::Other(Memo::Text(text.clone())));
    Ok(text)
}

fn file_error(id: Reason, template: &str, path: &str) -> Stop {
    CommandError::new(id, fill(template, &[("path", path)])).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digest_file_accepts_saved_file_contents() {
        let recorded: Vec<Recorded> =
            dojo_base::saved::read(r#"[{"file":{"text":"abc"}}]"#).unwrap();
        let digest = digest_file(&mut Replay::new(&recorded), "data", Hash::Sha256).unwrap();
        assert_eq!(digest, Hash::Sha256.digest(b"abc"));
    }
}
