//! Stores a lab as a main record (the head) that refers to separately saved parts (chunks).

use dojo_lab::{
    Lab, TerminalId,
    save::{
        SavedLab,
        chunks::{ChunkKey, ChunkReader, ChunkWriter},
        is_chunked,
    },
};
use dojo_view::Screen;

use super::{
    BrowserStorage, RecoveryReason, StorageError,
    chunks::{ChunkStore, owned_chunks},
    dates::Dates,
    export::{lab_file, records_file},
    keys::{
        CHUNK_PREFIX, DATES_KEY, LAB_PREFIX, LEARNER_KEY, SCREENS_PREFIX, SETTINGS_KEY, input_key,
        is_chunk_key, lab_key, lab_name, screens_key, undo_key,
    },
    recovery::is_recovery_key,
    same_lab::is_already_stored,
    screens::{assemble_screens, serialize_screens},
    unfinished,
    unsaved::{drop_unsaved_lab, unsaved_lab},
};
use crate::web::{addresses::LabAddress, deferred, state::ScreenHistory};

/// Reads the JSON for a lab's main record, or returns `None` if the lab isn't stored.
pub(crate) fn stored_head(address: LabAddress) -> Result<Option<String>, StorageError> {
    BrowserStorage::open()?.read(&lab_key(address))
}

/// Returns the stored lab without opening it, or `None` if there's no readable one.
pub(super) fn read_lab(address: LabAddress) -> Option<SavedLab> {
    let storage = BrowserStorage::open().ok()?;
    let chunk_store = ChunkStore::for_lab(&storage, &address.name());
    let head = stored_head(address).ok()??;
    SavedLab::read_chunked(&head, &mut ChunkReader::new(|key| chunk_store.read(key))).ok()
}

/// Writes any of the lab's chunks that aren't stored yet, followed by its main record (the head).
/// Returns the head's JSON.
///
/// # Errors
///
/// Fails if storage is blocked or full, in which case the stored lab is left unchanged.
pub fn save_lab(
    address: LabAddress,
    lab: &Lab,
    chunk_writer: &mut ChunkWriter,
) -> Result<String, StorageError> {
    let storage = BrowserStorage::open()?;
    let chunked = lab.save_chunked(chunk_writer);
    let chunk_store = ChunkStore::for_lab(&storage, &address.name());

    chunk_store
        .write_missing(&chunked.chunks, |key| chunk_writer.text(key))
        .and_then(|()| storage.write(&lab_key(address), &chunked.head))
        .inspect_err(|_| chunk_store.remove_new(&chunked.chunks))?;
    Ok(chunked.head)
}

/// The serialized records of a lab that's being imported.
pub(crate) struct LabRecords<'a> {
    /// The lab's main record. If the lab isn't split into chunks, this is the whole lab.
    pub lab: &'a str,
    pub screens: Option<&'a str>,
    pub undo: Option<&'a str>,
    pub input: Option<&'a str>,
    /// The chunks that the lab's records refer to, as `(storage key, value)` pairs.
    pub chunks: &'a [(String, String)],
}

/// Replaces a lab's records, after making recovery copies of the stored lab and any unsaved version
/// in memory. Does nothing if the same lab is already stored.
///
/// # Errors
///
/// Fails if storage is full. Some records may have been replaced by then, so the caller has to roll
/// storage back.
pub(crate) fn replace_lab(
    storage: &BrowserStorage,
    address: LabAddress,
    records: &LabRecords<'_>,
) -> Result<(), StorageError> {
    if is_already_stored(address, records) {
        return Ok(());
    }
    back_up_stored_lab(&address.name(), RecoveryReason::Replaced)?;
    if let Some(unsaved) = unsaved_lab(address) {
        back_up_lab(
            address,
            &unsaved.lab,
            &unsaved.screens,
            RecoveryReason::Replaced,
        )?;
    }

    let key = lab_key(address);
    let mut lab_chunks = records.chunks.to_vec();
    lab_chunks.retain(|(key, _)| key.starts_with(CHUNK_PREFIX));
    storage.write_all(&lab_chunks)?;
    storage.write(&key, records.lab)?;
    for chunk in owned_chunks(storage, &key) {
        if !lab_chunks.contains(&chunk) {
            storage.remove(&chunk.0)?;
        }
    }

    replace_screens_and_undo(storage, address, records)?;
    unfinished::remove(address);
    if let Some(input) = records.input {
        storage.write(&input_key(address), input)?;
    }
    Dates::touch(&key);
    drop_unsaved_lab(address);
    Ok(())
}

/// Removes the previous lab's screens and undo history, and writes the new ones if they fit.
fn replace_screens_and_undo(
    storage: &BrowserStorage,
    address: LabAddress,
    records: &LabRecords<'_>,
) -> Result<(), StorageError> {
    remove_with_chunks(storage, &screens_key(address))?;
    storage.remove(&undo_key(address))?;

    // The lab is usable without these records, so write errors are ignored.
    if let Some(screens) = records.screens {
        let pieces: Vec<_> = records
            .chunks
            .iter()
            .filter(|(key, _)| !key.starts_with(CHUNK_PREFIX))
            .cloned()
            .collect();
        _ = storage
            .write_all(&pieces)
            .and_then(|()| storage.write(&screens_key(address), screens));
    }
    if let Some(undo) = records.undo {
        _ = storage.write(&undo_key(address), undo);
    }
    Ok(())
}

fn remove_with_chunks(storage: &BrowserStorage, key: &str) -> Result<(), StorageError> {
    storage.remove(key)?;
    for (chunk_key, _) in owned_chunks(storage, key) {
        storage.remove(&chunk_key)?;
    }
    Ok(())
}

/// Makes a recovery copy of the stored lab called `name`. Returns the copy's key, or `None` if
/// there's no such lab.
pub(crate) fn back_up_stored_lab(
    name: &str,
    reason: RecoveryReason,
) -> Result<Option<String>, StorageError> {
    let storage = BrowserStorage::open()?;
    let key = LAB_PREFIX.to_owned() + name;
    let Some(head) = storage.read(&key)? else {
        return Ok(None);
    };

    let file = stored_lab_file(&storage, name, &head)?;
    storage.save_recovery_copy(&key, &file, reason).map(Some)
}

/// Exports a stored lab as a lab file. If the lab is unreadable, or the code that parses labs
/// hasn't been downloaded yet, this exports its raw records in the "Export everything" format.
fn stored_lab_file(
    storage: &BrowserStorage,
    name: &str,
    head: &str,
) -> Result<String, StorageError> {
    let screens_key = SCREENS_PREFIX.to_owned() + name;
    let screens = storage.read(&screens_key)?;
    if let Some(saved_labs) = deferred::saved_labs()
        && let Some(file) = (saved_labs.assemble_lab_file)(storage, name, head, screens.as_deref())
    {
        return Ok(file);
    }

    let head_key = LAB_PREFIX.to_owned() + name;
    let mut records = vec![(head_key.clone(), head.to_owned())];
    if let Some(screens) = screens {
        records.push((screens_key.clone(), screens));
    }
    records.extend(owned_chunks(storage, &head_key));
    records.extend(owned_chunks(storage, &screens_key));
    Ok(records_file(&records))
}

/// Builds a lab file from a stored lab's main record (`head`) and screens record, reading their
/// chunks from storage. Returns `None` if the lab or its screens can't be reassembled.
pub(crate) fn assemble_lab_file(
    storage: &BrowserStorage,
    name: &str,
    head: &str,
    screens: Option<&str>,
) -> Option<String> {
    let lab = assemble_lab(storage, name, head)?;
    let screens = match screens {
        Some(screens) => Some(assemble_screens(storage, name, screens)?),
        None => None,
    };
    Some(lab_file(&lab, screens.as_deref()))
}

/// Combines a lab's main record and chunks into one document. Returns `None` if they're unreadable.
fn assemble_lab(storage: &BrowserStorage, name: &str, head: &str) -> Option<String> {
    let chunk_store = ChunkStore::for_lab(storage, name);
    // A lab that was saved without chunks is already one document. Check for stored chunks too,
    // because `is_chunked` can return `false` for a corrupted head.
    if !is_chunked(head) && chunk_store.records().is_empty() {
        return Some(head.to_owned());
    }
    SavedLab::read_chunked(head, &mut ChunkReader::new(|key| chunk_store.read(key)))
        .ok()
        .map(|lab| lab.save())
}

/// Makes a recovery copy of a lab that exists only in memory.
pub(crate) fn back_up_lab(
    address: LabAddress,
    lab: &Lab,
    screens: &[(TerminalId, Screen)],
    reason: RecoveryReason,
) -> Result<(), StorageError> {
    let file = lab_file(
        &lab.save(),
        Some(&serialize_screens(screens, ScreenHistory::default())),
    );
    BrowserStorage::open()?
        .save_recovery_copy(&lab_key(address), &file, reason)
        .map(drop)
}

/// Moves a stored lab to a recovery copy, so that opening `address` starts a new lab.
///
/// # Errors
///
/// Fails if storage is blocked or has no room for the copy, in which case the lab isn't removed.
pub fn clear_lab(address: LabAddress, reason: RecoveryReason) -> Result<(), StorageError> {
    back_up_stored_lab(&address.name(), reason)?;
    remove_lab(address)
}

/// Removes a lab's records, chunks, and unsaved version without making a recovery copy.
pub(crate) fn remove_lab(address: LabAddress) -> Result<(), StorageError> {
    drop_unsaved_lab(address);
    unfinished::remove(address);
    let storage = BrowserStorage::open()?;
    for key in [lab_key(address), screens_key(address), undo_key(address)] {
        remove_with_chunks(&storage, &key)?;
    }
    Ok(())
}

/// Clears storage for a new learner, making recovery copies of the previous learner's work. The
/// settings are kept.
///
/// # Errors
///
/// Fails if storage is blocked or has no room for a recovery copy. Any records that haven't been
/// copied yet stay in place.
pub(crate) fn clear_all(reason: RecoveryReason) -> Result<(), StorageError> {
    let storage = BrowserStorage::open()?;
    for key in storage
        .keys()
        .into_iter()
        .filter(|key| is_learner_work(key))
    {
        if let Some(name) = key.strip_prefix(LAB_PREFIX) {
            back_up_stored_lab(name, reason)?;
        } else if lab_name(&key).is_some() || is_chunk_key(&key) {
            // Screens, undo history, and chunks are removed in the second loop, because a lab that
            // hasn't been backed up yet may need them for its recovery copy.
            continue;
        } else {
            let text = storage.read(&key)?.unwrap_or_default();
            storage.save_recovery_copy(&key, &text, reason)?;
        }
        remove_with_chunks(&storage, &key)?;
    }

    for key in storage
        .keys()
        .into_iter()
        .filter(|key| is_learner_work(key))
    {
        storage.remove(&key)?;
    }
    Ok(())
}

/// Returns `true` if [`clear_all`] should remove `key`. The learner's ID is kept so that any
/// records left by a partial failure are still attributed to the previous learner.
fn is_learner_work(key: &str) -> bool {
    !is_recovery_key(key) && ![SETTINGS_KEY, LEARNER_KEY, DATES_KEY].contains(&key)
}

/// Removes a lab's stored chunks, except those that `lab` still uses or that are in `undo_chunks`.
pub(crate) fn remove_unused_chunks(
    storage: &BrowserStorage,
    address: LabAddress,
    lab: &Lab,
    undo_chunks: Vec<ChunkKey>,
    chunk_writer: &mut ChunkWriter,
) {
    let mut chunks = lab.save_chunked(chunk_writer).chunks;
    chunks.extend(undo_chunks);
    chunk_writer.retain(&chunks);
    ChunkStore::for_lab(storage, &address.name()).retain(&chunks);
}
