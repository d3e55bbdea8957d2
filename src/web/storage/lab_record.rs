//! Stores a lab as a head under the lab's key, plus the chunks that the head refers to.

use super::{
    BrowserStorage, QuarantineReason, StorageError,
    eviction::write_important,
    export::{lab_file, records_file},
    keys::{
        LAB, LEARNER, LOG, SCREENS, SETTINGS, is_part, lab_key, lab_name, screens_key, undo_key,
    },
    parts::{Parts, own_parts},
    quarantine::is_quarantined,
    screens::{complete_screens, screens_text},
    unsaved::{drop_unsaved_lab, unsaved_lab},
};
use crate::{
    lab::{ChunkKey, ChunkReader, ChunkWriter, Lab, SavedLab, TerminalId, is_in_parts},
    view::Screen,
    web::{
        addresses::LabAddress,
        deferred::{self, SavedLabs},
        state::ScreenHistory,
    },
};

/// Returns the head of a lab's record.
///
/// # Errors
/// [`StorageError`] where the browser blocks it.
pub fn stored_head(address: LabAddress) -> Result<Option<String>, StorageError> {
    BrowserStorage::open()?.read(&lab_key(address))
}

/// Saves a lab: first the chunks that are not stored yet, then the head. Returns the head.
///
/// # Errors
/// [`StorageError`] if the storage is full. It is then exactly as it was before.
pub fn save_lab(
    address: LabAddress,
    lab: &Lab,
    chunk_writer: &mut ChunkWriter,
) -> Result<String, StorageError> {
    let storage = BrowserStorage::open()?;
    let (parts, log) = (
        lab.save_parts(chunk_writer),
        Parts::of_log(&storage, &address.name()),
    );
    write_important(&storage, address, &mut || {
        log.write_missing(&parts.chunks, |key| chunk_writer.text(key))
            .and_then(|()| storage.write(&lab_key(address), &parts.head))
            .inspect_err(|_| log.remove_new(&parts.chunks))
    })?;
    Ok(parts.head)
}

/// The records of a lab that comes from a file.
pub struct LabRecords<'a> {
    /// The head, or the lab in one text.
    pub lab: &'a str,
    /// The screens.
    pub screens: Option<&'a str>,
    /// What can be taken back.
    pub undo: Option<&'a str>,
    /// The parts of these records, with their keys.
    pub parts: &'a [(String, String)],
}

/// Replaces the records of a lab. The lab that was stored goes into quarantine.
///
/// # Errors
/// [`StorageError`] where there is no room. Some records may be new then; the caller puts back what was there.
pub fn replace_lab(
    storage: &BrowserStorage,
    address: LabAddress,
    records: &LabRecords<'_>,
) -> Result<(), StorageError> {
    quarantine_stored_lab(&address.name(), QuarantineReason::Replaced)?;
    if let Some(unsaved) = unsaved_lab(address) {
        quarantine_lab(
            address,
            &unsaved.lab,
            &unsaved.screens,
            QuarantineReason::Replaced,
        )?;
    }
    let (key, mut chunks) = (lab_key(address), records.parts.to_vec());
    chunks.retain(|(key, _)| key.starts_with(LOG));
    storage.write_all(&chunks)?;
    storage.write(&key, records.lab)?;
    for stale in own_parts(storage, &key)
        .iter()
        .filter(|part| !chunks.contains(part))
    {
        storage.remove(&stale.0)?;
    }
    replace_screens_and_undo(storage, address, records)?;
    drop_unsaved_lab(address);
    Ok(())
}

/// Replaces the less important records of a lab. Those of another lab are removed in any case.
fn replace_screens_and_undo(
    storage: &BrowserStorage,
    address: LabAddress,
    records: &LabRecords<'_>,
) -> Result<(), StorageError> {
    remove_with_parts(storage, &screens_key(address))?;
    storage.remove(&undo_key(address))?;
    let output: Vec<_> = records
        .parts
        .iter()
        .filter(|(key, _)| !key.starts_with(LOG))
        .cloned()
        .collect();
    if let Some(screens) = records.screens {
        // Without room for the output, the lab is complete nevertheless.
        _ = storage
            .write_all(&output)
            .and_then(|()| storage.write(&screens_key(address), screens));
    }
    if let Some(undo) = records.undo {
        _ = storage.write(&undo_key(address), undo);
    }
    Ok(())
}

fn remove_with_parts(storage: &BrowserStorage, key: &str) -> Result<(), StorageError> {
    storage.remove(key)?;
    own_parts(storage, key)
        .iter()
        .try_for_each(|(key, _)| storage.remove(key))
}

/// Puts a copy of the stored lab with this name into quarantine, as the file of that lab. Returns its new name; `None`
/// if there is no such lab.
///
/// # Errors
/// [`StorageError`] where there is no room.
pub fn quarantine_stored_lab(
    name: &str,
    reason: QuarantineReason,
) -> Result<Option<String>, StorageError> {
    let (storage, key) = (BrowserStorage::open()?, LAB.to_owned() + name);
    let Some(head) = storage.read(&key)? else {
        return Ok(None);
    };
    let file = stored_lab_file(&storage, name, &head)?;
    storage.quarantine_text(&key, &file, reason).map(Some)
}

/// Returns the file of a stored lab. Where the records cannot be put together, the file has all of them as they are.
fn stored_lab_file(
    storage: &BrowserStorage,
    name: &str,
    head: &str,
) -> Result<String, StorageError> {
    let screens_key = SCREENS.to_owned() + name;
    let screens = storage.read(&screens_key)?;
    let complete = |saved_labs: &SavedLabs| {
        (saved_labs.complete_file)(storage, name, head, screens.as_deref())
    };
    if let Some(file) = deferred::saved_labs().and_then(complete) {
        return Ok(file);
    }
    let mut records = vec![(LAB.to_owned() + name, head.to_owned())];
    records.extend(screens.map(|text| (screens_key.clone(), text)));
    records.extend(own_parts(storage, &(LAB.to_owned() + name)));
    records.extend(own_parts(storage, &screens_key));
    Ok(records_file(&records))
}

/// Returns the file of a stored lab from its name, its head and its screens.
pub fn complete_file(
    storage: &BrowserStorage,
    name: &str,
    head: &str,
    screens: Option<&str>,
) -> Option<String> {
    let lab = complete_lab(storage, name, head)?;
    match screens {
        Some(screens) => Some(lab_file(
            &lab,
            Some(&complete_screens(storage, name, screens)?),
        )),
        None => Some(lab_file(&lab, None)),
    }
}

/// Returns a stored lab in one text; `None` where that cannot be put together.
fn complete_lab(storage: &BrowserStorage, name: &str, head: &str) -> Option<String> {
    let log = Parts::of_log(storage, name);
    // A head that cannot be read may have chunks nevertheless.
    if !is_in_parts(head) && log.records().is_empty() {
        return Some(head.to_owned());
    }
    SavedLab::read_parts(head, &mut ChunkReader::new(|key| log.read(key)))
        .ok()
        .map(|lab| lab.save())
}

/// Puts a lab that is not stored into quarantine, as a file.
///
/// # Errors
/// [`StorageError`] where there is no room.
pub fn quarantine_lab(
    address: LabAddress,
    lab: &Lab,
    screens: &[(TerminalId, Screen)],
    reason: QuarantineReason,
) -> Result<(), StorageError> {
    let file = lab_file(
        &lab.save(),
        Some(&screens_text(screens, ScreenHistory::default())),
    );
    BrowserStorage::open()?
        .quarantine_text(&lab_key(address), &file, reason)
        .map(drop)
}

/// Puts the stored lab of an address into quarantine and removes its records, so that a new lab begins there.
///
/// # Errors
/// [`StorageError`] where there is no room. Then it stays.
pub fn clear_lab(address: LabAddress, reason: QuarantineReason) -> Result<(), StorageError> {
    quarantine_stored_lab(&address.name(), reason)?;
    remove_lab(address)
}

/// Removes the records of a lab.
///
/// # Errors
/// [`StorageError`] where the browser blocks it.
pub fn remove_lab(address: LabAddress) -> Result<(), StorageError> {
    drop_unsaved_lab(address);
    let storage = BrowserStorage::open()?;
    let keys = [lab_key(address), screens_key(address), undo_key(address)];
    keys.iter()
        .try_for_each(|key| remove_with_parts(&storage, key))
}

/// Puts everything but the settings into quarantine and removes it, so that another learner begins.
///
/// # Errors
/// [`StorageError`] where there is no room for a record. Then it stays, with those after it.
pub fn clear_all(reason: QuarantineReason) -> Result<(), StorageError> {
    let storage = BrowserStorage::open()?;
    // If there is not enough room, the rest still belongs to the learner before.
    let is_own =
        |key: &&String| !is_quarantined(key) && ![SETTINGS, LEARNER].contains(&key.as_str());
    for key in storage.keys().iter().filter(is_own) {
        match key.strip_prefix(LAB) {
            Some(name) => _ = quarantine_stored_lab(name, reason)?,
            // These belong to a lab.
            None if lab_name(key).is_some() || is_part(key) => continue,
            None => {
                _ = storage.quarantine_text(key, &storage.read(key)?.unwrap_or_default(), reason)?
            }
        }
        remove_with_parts(&storage, key)?;
    }
    storage
        .keys()
        .iter()
        .filter(is_own)
        .try_for_each(|key| storage.remove(key))
}

/// Removes the chunks that neither a lab nor its undo record names. `undo_chunks` are those of the undo record.
pub fn remove_other_chunks(
    storage: &BrowserStorage,
    address: LabAddress,
    lab: &Lab,
    undo_chunks: Vec<ChunkKey>,
    chunk_writer: &mut ChunkWriter,
) {
    let mut chunks = lab.save_parts(chunk_writer).chunks;
    chunks.extend(undo_chunks);
    chunk_writer.retain(&chunks);
    Parts::of_log(storage, &address.name()).keep_only(&chunks);
}
