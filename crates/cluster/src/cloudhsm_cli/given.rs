//! What a command of the tool was given while it runs, in its saved form. [`replay`] says how it is used.

use dojo_base::{
    bytes::Bytes,
    crypto::keys::Hash,
    replay::{self, Need},
};
use serde::{Deserialize, Serialize};

use super::reply::Refusal;
use crate::{
    hsm::HsmError,
    inferred::{self, fill},
};

pub(super) type Replay<'a> = replay::Replay<'a, Given>;

pub(super) type Given = replay::Given<Remembered>;

/// The result of something that a command must not do twice.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Remembered {
    /// The bytes that each server returned, by server index.
    Kept(Vec<(usize, Bytes)>),
    Noted(String),
}

/// Why a command does not go on.
pub(super) type Stop = replay::Stop<Refusal>;

impl From<Refusal> for Stop {
    fn from(refusal: Refusal) -> Self {
        Self::Ended(refusal)
    }
}

impl From<HsmError> for Stop {
    fn from(error: HsmError) -> Self {
        Self::Ended(error.into())
    }
}

/// Reads a file, or refuses the command.
pub(super) fn read<'a>(replay: &mut Replay<'a>, path: &str) -> Result<&'a [u8], Stop> {
    replay
        .read(path)?
        .ok_or_else(|| failed("file-read", inferred::CLI_FILE_NOT_READ, path))
}

/// Returns the digest of a file, or fails the command if the file can't be read.
pub(super) fn digest(replay: &mut Replay, path: &str, hash: Hash) -> Result<Vec<u8>, Stop> {
    let answer = replay.take(|given| match given {
        Given::Digest(digest) => Some(digest.clone().map(|digest| digest.0)),
        // A lab that an older release saved in the middle of the command has the file itself.
        Given::File(file) => Some(file.as_ref().map(|file| hash.digest(&file.0))),
        _ => None,
    });
    let digest = answer.ok_or_else(|| Need::Digest {
        path: path.to_owned(),
        hash,
    })?;
    digest.ok_or_else(|| failed("file-read", inferred::CLI_FILE_NOT_READ, path))
}

/// Writes a file, or refuses the command.
pub(super) fn write(
    replay: &mut Replay,
    path: &str,
    bytes: impl Into<Vec<u8>>,
) -> Result<(), Stop> {
    replay
        .write(path, bytes.into())?
        .then_some(())
        .ok_or_else(|| failed("file-write", inferred::CLI_FILE_NOT_WRITTEN, path))
}

/// Asks the servers once, and keeps the bytes that each gives.
pub(super) fn keep(
    replay: &mut Replay,
    ask: impl FnOnce() -> Result<Vec<(usize, Vec<u8>)>, HsmError>,
) -> Result<Vec<(usize, Vec<u8>)>, Stop> {
    if let Some(kept) = replay.take(|given| {
        if let Given::Other(Remembered::Kept(kept)) = given {
            Some(kept)
        } else {
            None
        }
    }) {
        return Ok(kept
            .iter()
            .map(|(server, bytes)| (*server, bytes.0.clone()))
            .collect());
    }
    let made = ask()?;
    let kept = made
        .iter()
        .map(|(server, bytes)| (*server, Bytes(bytes.clone())))
        .collect();
    replay.keep(Given::Other(Remembered::Kept(kept)));
    Ok(made)
}

/// Does something once, and keeps the text that it gives.
pub(super) fn once(
    replay: &mut Replay,
    act: impl FnOnce() -> Result<String, Refusal>,
) -> Result<String, Stop> {
    if let Some(kept) = replay.take(|given| {
        if let Given::Other(Remembered::Noted(kept)) = given {
            Some(kept)
        } else {
            None
        }
    }) {
        return Ok(kept.clone());
    }
    let made = act()?;
    replay.keep(Given::Other(Remembered::Noted(made.clone())));
    Ok(made)
}

fn failed(id: &'static str, text: &str, path: &str) -> Stop {
    Refusal::new(id, fill(text, &[("path", path)])).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_saved_command_that_holds_the_whole_file_continues_with_its_digest() {
        let given: Vec<Given> = dojo_base::saved::read(r#"[{"file":{"text":"abc"}}]"#).unwrap();
        let digest = digest(&mut Replay::new(&given), "data", Hash::Sha256).unwrap();
        assert_eq!(digest, Hash::Sha256.digest(b"abc"));
    }
}
