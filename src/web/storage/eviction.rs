//! Frees up space by removing history, which is a lab's undo history and terminal output. The least
//! recently used lab's history goes first. Nothing else is ever evicted.

use dojo_lab::save::{chunks::ChunkReader, referenced_chunks};

use super::{
    BrowserStorage, StorageError,
    chunks::{ChunkStore, owned_chunks},
    dates::Dates,
    keys::{LAB_PREFIX, OUTPUT_PREFIX, SCREENS_PREFIX, UNDO_PREFIX, owning_lab},
};

/// The most history to keep across all labs, in UTF-16 code units. Most browsers store about five
/// million in total.
const HISTORY_BUDGET: usize = 2_000_000;

/// Evicts one record at a time until `text` fits. If it never does, they're all put back.
pub(crate) fn make_room_and_write(
    storage: &BrowserStorage,
    key: &str,
    text: &str,
) -> Result<(), StorageError> {
    let lab = owning_lab(key);
    let mut candidates = other_labs_history(storage, lab);
    // A lab's own history goes last. It's never evicted for more history, because the record being
    // written may refer to it.
    if let Some(name) = lab.filter(|_| !is_history(key)) {
        candidates.extend([UNDO_PREFIX, SCREENS_PREFIX].map(|prefix| format!("{prefix}{name}")));
    }

    let mut evicted = Vec::new();
    for candidate in candidates {
        evicted.extend(evict(storage, &candidate, lab));
        if storage.write_if_room(key, text).is_ok() {
            return Ok(());
        }
    }
    for (key, text) in evicted {
        storage.write_if_room(&key, &text)?;
    }
    Err(StorageError::Full)
}

/// Evicts other labs' history to offset what the lab called `name` added beyond the budget.
/// `size_before` is the [`history_size`] from before it did.
pub(crate) fn keep_within_budget(name: &str, size_before: usize) {
    // Measuring again takes a new list of keys, which isn't worth the time this far from the limit.
    if size_before < HISTORY_BUDGET / 2 {
        return;
    }
    let Ok(storage) = &BrowserStorage::open() else {
        return;
    };

    // Earlier releases had no budget. Their history stays until something needs the space.
    let limit = HISTORY_BUDGET.max(size_before);
    if history_size(storage) <= limit {
        return;
    }
    for key in other_labs_history(storage, Some(name)) {
        evict(storage, &key, Some(name));
        if history_size(storage) <= limit {
            break;
        }
    }
}

/// Returns the size of all history, apart from the chunks that it shares with labs.
pub(crate) fn history_size(storage: &BrowserStorage) -> usize {
    storage
        .cached_keys()
        .iter()
        .filter(|key| is_history(key))
        .map(|key| storage.length(key) as usize)
        .sum()
}

fn is_history(key: &str) -> bool {
    [UNDO_PREFIX, SCREENS_PREFIX, OUTPUT_PREFIX]
        .iter()
        .any(|prefix| key.starts_with(prefix))
}

/// Lists the main history records in the order to evict them.
fn other_labs_history(storage: &BrowserStorage, current_lab: Option<&str>) -> Vec<String> {
    let dates = Dates::read(storage);
    let mut keys = storage.keys();
    keys.retain(|key| {
        is_history(key) && !key.starts_with(OUTPUT_PREFIX) && owning_lab(key) != current_lab
    });
    keys.sort_unstable_by_key(|key| {
        let lab = LAB_PREFIX.to_owned() + owning_lab(key).unwrap_or_default();
        (dates.get(&lab), key.starts_with(SCREENS_PREFIX))
    });
    keys
}

/// Removes a history record and the chunks that only it uses. Returns them, with the chunks first.
fn evict(storage: &BrowserStorage, key: &str, current_lab: Option<&str>) -> Vec<(String, String)> {
    let Ok(Some(text)) = storage.read(key) else {
        return Vec::new();
    };
    let mut records = match key.strip_prefix(UNDO_PREFIX) {
        // After an undo, the lab that's being saved needs chunks that only its history refers to.
        Some(name) if Some(name) == current_lab => Vec::new(),
        Some(name) => undo_only_chunks(storage, name, &text).unwrap_or_default(),
        None => owned_chunks(storage, key),
    };
    records.push((key.to_owned(), text));
    for (key, _) in records.iter().rev() {
        _ = storage.remove(key);
    }
    records
}

fn undo_only_chunks(
    storage: &BrowserStorage,
    name: &str,
    undo_head: &str,
) -> Option<Vec<(String, String)>> {
    let store = ChunkStore::for_lab(storage, name);
    let mut reader = ChunkReader::new(|key| store.read(key));
    let lab_head = storage.read(&format!("{LAB_PREFIX}{name}")).ok()??;
    let in_lab = referenced_chunks(&lab_head, &mut reader).ok()?;
    let in_undo = referenced_chunks(undo_head, &mut reader).ok()?;
    in_undo
        .iter()
        .filter(|chunk| !in_lab.contains(chunk))
        .map(|chunk| Some((store.storage_key(chunk), store.read(chunk)?)))
        .collect()
}
