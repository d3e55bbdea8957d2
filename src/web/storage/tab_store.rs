//! Keeps one tab's own copy of a record in `sessionStorage`, so that reloading a page can't swap in
//! another tab's version.

use serde::{Serialize, de::DeserializeOwned};
use web_sys::Storage;

use super::{fallback_store, keys::RECORD_PREFIX};

/// Returns this tab's copy of a record, or else the shared record, which then becomes its copy.
pub(super) fn open<T: Default + Serialize + DeserializeOwned>(key: &str) -> T {
    let value = read_text(key)
        .and_then(|text| fallback_store::parse(&text))
        .or_else(|| fallback_store::read(key))
        .unwrap_or_default();
    write(key, &value);
    value
}

/// Returns the raw JSON of this tab's copy.
pub(super) fn read_text(key: &str) -> Option<String> {
    let storage = storage()?;
    // A copy doesn't outlive data that was erased.
    if fallback_store::read_text(key).is_none() {
        _ = storage.remove_item(key);
    }
    storage.get_item(key).ok()?
}

pub(super) fn write<T: Serialize>(key: &str, value: &T) {
    write_text(key, &fallback_store::serialize(value));
}

/// Like [`write()`], for a record that has its own format.
pub(super) fn write_text(key: &str, text: &str) {
    if let Some(storage) = storage()
        && storage.set_item(key, text).is_err()
    {
        // An outdated copy would hide the shared record.
        _ = storage.remove_item(key);
    }
}

/// Removes all of this tab's copies.
pub(crate) fn erase() {
    let Some(storage) = storage() else { return };
    for index in (0..storage.length().unwrap_or(0)).rev() {
        if let Ok(Some(key)) = storage.key(index)
            && key.starts_with(RECORD_PREFIX)
        {
            _ = storage.remove_item(&key);
        }
    }
}

fn storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok()?
}
