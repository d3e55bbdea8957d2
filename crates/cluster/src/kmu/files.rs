//! Reads and writes the files that KMU commands name in their flags.

use dojo_base::{
    crypto::keys::Hash,
    reason::Reason,
    replay::{Need, RecordedResponse, Stop},
};

use super::{Replay, failure::Failure};

pub(super) fn read<'a>(path: &str, replay: &mut Replay<'a>) -> Result<&'a [u8], Stop<Failure>> {
    replay
        .read(path)?
        .ok_or_else(|| Failure::file(Reason::FileRead, path).into())
}

/// Hashes a file of any size without reading it into KMU's saved state.
pub(super) fn digest<'a>(
    path: &str,
    hash: Hash,
    replay: &mut Replay<'a>,
) -> Result<&'a [u8], Stop<Failure>> {
    replay
        .take(RecordedResponse::file)
        .ok_or_else(|| Need::Digest {
            path: path.to_owned(),
            hash,
        })?
        .ok_or_else(|| Failure::file(Reason::FileRead, path).into())
}

pub(super) fn write(path: &str, bytes: Vec<u8>, replay: &mut Replay) -> Result<(), Stop<Failure>> {
    if replay.write(path, bytes)? {
        Ok(())
    } else {
        Err(Failure::file(Reason::FileWrite, path).into())
    }
}
