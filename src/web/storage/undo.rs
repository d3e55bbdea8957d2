//! Stores a lab's undo history. This is the least important record, so its size is capped.

use super::{BrowserStorage, StorageError, keys::undo_key, parts::Parts};
use crate::{
    lab::{ChunkKey, ChunkReader, ChunkWriter, Lab, named_chunks},
    web::addresses::LabAddress,
};

/// Commands that can be undone after a reload.
const STEPS_MAX: usize = 12;

/// Maximum size of the record in bytes: a few large files in a lab must not fill the storage.
const BYTES_MAX: usize = 256_000;

/// Saves the undo history of a lab, as far as it fits. Returns the chunks that the record names.
///
/// # Errors
/// [`StorageError`] where there is no room.
pub fn save_undo(
    storage: &BrowserStorage,
    address: LabAddress,
    lab: &Lab,
    chunk_writer: &mut ChunkWriter,
) -> Result<Vec<ChunkKey>, StorageError> {
    let mut steps = STEPS_MAX;
    let mut parts = lab.save_undo_parts(steps, chunk_writer);
    while parts.head.len() > BYTES_MAX && steps > 0 {
        // About as many as fit, and fewer in any case.
        steps = steps * BYTES_MAX / parts.head.len();
        parts = lab.save_undo_parts(steps, chunk_writer);
    }
    let log = Parts::of_log(storage, &address.name());
    log.write_missing(&parts.chunks, |key| chunk_writer.text(key))?;
    storage.write(&undo_key(address), &parts.head)?;
    Ok(parts.chunks)
}

/// Returns the chunks that the stored undo record of a lab names; `None` where it cannot be read.
pub fn stored_undo_chunks(storage: &BrowserStorage, address: LabAddress) -> Option<Vec<ChunkKey>> {
    let Some(head) = storage.read(&undo_key(address)).ok()? else {
        return Some(Vec::new());
    };
    let log = Parts::of_log(storage, &address.name());
    named_chunks(&head, &mut ChunkReader::new(|key| log.read(key))).ok()
}
