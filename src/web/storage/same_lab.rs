//! Recognizes an imported lab that this browser already has, no matter how each copy is split into
//! chunks.

use dojo_base::saved;
use dojo_lab::save::{
    SavedLab,
    chunks::{ChunkKey, ChunkReader},
};

use super::{
    BrowserStorage,
    chunks::ChunkStore,
    keys::{lab_key, screens_key},
    lab_record::LabRecords,
    screens::screens_from_tree,
    unsaved::unsaved_lab,
};
use crate::web::addresses::LabAddress;

/// Returns `true` if importing `records` would change neither the lab nor its terminal output.
pub(super) fn is_already_stored(address: LabAddress, records: &LabRecords<'_>) -> bool {
    let Ok(storage) = BrowserStorage::open() else {
        return false;
    };
    let stored = |key: &str| storage.read(key).ok().flatten();
    let imported = |key: &str| {
        let (_, text) = records.chunks.iter().find(|(other, _)| other == key)?;
        Some(text.clone())
    };

    let lab_chunks = ChunkStore::for_lab(&storage, &address.name());
    let lab = |head: &str, read: &dyn Fn(&str) -> Option<String>| {
        let mut chunks = ChunkReader::new(|key| read(&lab_chunks.storage_key(key)));
        Some(SavedLab::read_chunked(head, &mut chunks).ok()?.save())
    };
    let pieces = ChunkStore::for_output(&storage, &address.name());
    let screens = |head: &str, read: &dyn Fn(&str) -> Option<String>| {
        let read_piece = |key: &ChunkKey| read(&pieces.storage_key(key));
        let (screens, _) = screens_from_tree(&saved::parse(head).ok()?, read_piece).ok()?;
        Some(screens)
    };

    let stored_lab = stored(&lab_key(address)).and_then(|head| lab(&head, &stored));
    let stored_screens = stored(&screens_key(address)).and_then(|head| screens(&head, &stored));
    unsaved_lab(address).is_none()
        && stored_lab.is_some()
        && stored_lab == lab(records.lab, &imported)
        && (records.screens).is_none_or(|head| screens(head, &imported) == stored_screens)
}
