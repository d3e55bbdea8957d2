//! Frees up space when browser storage is full.
//!
//! Records are removed one at a time until the write succeeds: first the undo histories and
//! terminal output of other drills, then the current lab's undo history, and finally its terminal
//! output. If the write still fails, they're all put back. Labs and progress are never evicted, and
//! evicted records don't get recovery copies.

use super::{
    BrowserStorage, StorageError,
    chunks::owned_chunks,
    keys::{SCREENS_PREFIX, UNDO_PREFIX, screens_key, undo_key},
};
use crate::{course::drill::DrillId, web::addresses::LabAddress};

/// Calls `write`, and after each failure evicts one record and retries. If `write` never succeeds,
/// the evicted records are restored. `address` is the lab being saved. Its undo history and screens
/// are evicted last.
pub fn write_with_eviction(
    storage: &BrowserStorage,
    address: LabAddress,
    write: &mut dyn FnMut() -> Result<(), StorageError>,
) -> Result<(), StorageError> {
    let mut result = write();
    if result.is_ok() {
        return result;
    }

    let mut evicted = Vec::new();
    for key in eviction_order(storage, address) {
        let Some(text) = storage.read(&key)? else {
            continue;
        };
        let mut records = owned_chunks(storage, &key);
        records.push((key, text));
        for (key, _) in &records {
            storage.remove(key)?;
        }
        evicted.append(&mut records);

        result = write();
        if result.is_ok() {
            return result;
        }
    }

    storage.write_all(&evicted)?;
    result
}

/// Returns the keys that can be evicted to make room for a lab, least important first.
///
/// Other drills' records come first, because they pile up as the learner tries more drills.
fn eviction_order(storage: &BrowserStorage, address: LabAddress) -> Vec<String> {
    let current_lab_keys = [undo_key(address), screens_key(address)];
    let mut keys = storage.keys();
    keys.retain(|key| is_drill_history_key(key) && !current_lab_keys.contains(key));
    keys.extend(current_lab_keys);
    keys
}

fn is_drill_history_key(key: &str) -> bool {
    [UNDO_PREFIX, SCREENS_PREFIX]
        .iter()
        .find_map(|prefix| key.strip_prefix(prefix))
        .is_some_and(|name| DrillId::parse(name).is_some())
}
