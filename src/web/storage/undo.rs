//! Stores a lab's undo history, capping its size to leave room for more important data.

use dojo_lab::{
    Lab,
    save::{
        chunks::{ChunkKey, ChunkReader, ChunkWriter},
        referenced_chunks,
    },
};

use super::{BrowserStorage, StorageError, chunks::ChunkStore, keys::undo_key};
use crate::web::addresses::LabAddress;

/// How many commands can still be undone after a reload.
const STEPS_MAX: usize = 12;

/// The size limit for the undo history's main record. Without it, a few large files in a lab could
/// fill storage.
const BYTES_MAX: usize = 256_000;

/// Saves as much of a lab's undo history as fits within the size limit. Returns the keys of the
/// chunks that the saved history uses.
///
/// # Errors
///
/// Fails if storage is full, in which case the previous record is kept.
pub fn save_undo(
    storage: &BrowserStorage,
    address: LabAddress,
    lab: &Lab,
    chunk_writer: &mut ChunkWriter,
) -> Result<Vec<ChunkKey>, StorageError> {
    let mut steps = STEPS_MAX;
    let mut chunked = lab.save_undo_chunked(steps, chunk_writer);
    while chunked.head.len() > BYTES_MAX && steps > 0 {
        // Estimate how many steps fit. This always reduces `steps`, so the loop terminates.
        steps = steps * BYTES_MAX / chunked.head.len();
        chunked = lab.save_undo_chunked(steps, chunk_writer);
    }

    let chunk_store = ChunkStore::for_lab(storage, &address.name());
    chunk_store.write_missing(&chunked.chunks, |key| chunk_writer.text(key))?;
    storage.write(&undo_key(address), &chunked.head)?;
    Ok(chunked.chunks)
}

/// Returns the keys of the chunks that a lab's stored undo history uses, or `None` if the history
/// can't be read.
pub(crate) fn stored_undo_chunks(
    storage: &BrowserStorage,
    address: LabAddress,
) -> Option<Vec<ChunkKey>> {
    let Some(head) = storage.read(&undo_key(address)).ok()? else {
        return Some(Vec::new());
    };
    let chunk_store = ChunkStore::for_lab(storage, &address.name());
    referenced_chunks(&head, &mut ChunkReader::new(|key| chunk_store.read(key))).ok()
}
