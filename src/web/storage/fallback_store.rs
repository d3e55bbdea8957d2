//! Stores everything other than labs, and falls back to memory if the browser won't store it. This
//! lets a learner take and submit an exam without any browser storage.
//! [`status`] reports the failure until [`retry`] succeeds.

use std::cell::RefCell;

use dojo_base::saved;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::{
    BrowserStorage, StorageError,
    format::{FORMAT, check_format},
    keys::PROGRESS_KEY,
    progress, status,
};

thread_local! {
    static IN_MEMORY: RefCell<Vec<Pending>> = const { RefCell::new(Vec::new()) };
}

/// A record that hasn't been written to storage yet.
#[derive(Clone)]
struct Pending {
    key: String,
    text: String,
    /// Whether storage has an unreadable record under the key, which needs a recovery copy first.
    needs_copy: bool,
}

/// The JSON wrapper that adds a format version to a stored value.
#[derive(Serialize, Deserialize)]
struct Record<T> {
    format: u32,
    value: T,
}

/// Returns a record's raw JSON, looking in memory first and then in storage.
pub(crate) fn read_text(key: &str) -> Option<String> {
    read_from_memory(key).or_else(|| BrowserStorage::open().ok()?.read(key).ok()?)
}

pub(crate) fn read_from_memory(key: &str) -> Option<String> {
    IN_MEMORY.with_borrow(|records| {
        records
            .iter()
            .find(|record| record.key == key)
            .map(|record| record.text.clone())
    })
}

/// Sets or clears the in-memory version of a record that the caller writes to storage itself.
pub(crate) fn set_in_memory(key: &str, text: Option<String>) {
    remove_from_memory(key);
    if let Some(text) = text {
        let record = Pending {
            key: key.to_owned(),
            text,
            needs_copy: false,
        };
        IN_MEMORY.with_borrow_mut(|records| records.push(record));
    }
    status::refresh();
}

/// Parses a record's JSON. Returns `None` if it's corrupted or in a newer format.
pub(super) fn parse<T: DeserializeOwned>(text: &str) -> Option<T> {
    parse_up_to(FORMAT, text)
}

/// Like [`parse`], for a record that has its own format version.
pub(super) fn parse_up_to<T: DeserializeOwned>(format: u32, text: &str) -> Option<T> {
    let tree = saved::parse(text).ok()?;
    check_format(&tree, format).ok()?;
    saved::try_from_value::<Record<T>>(&tree).map(|record| record.value)
}

pub(crate) fn serialize<T: Serialize>(value: &T) -> String {
    serialize_as(FORMAT, value)
}

pub(super) fn serialize_as<T: Serialize>(format: u32, value: &T) -> String {
    saved::write(&Record { format, value })
}

/// Returns the value under `key`, or `None` if it's missing or unreadable.
pub(super) fn read<T: DeserializeOwned>(key: &str) -> Option<T> {
    parse(&read_text(key)?)
}

/// Writes a value to storage, or keeps it in memory if that fails.
pub(super) fn write<T: Serialize>(key: &str, value: &T) {
    write_text(key, serialize(value));
}

/// Like [`write()`], for a record that has its own format.
pub(crate) fn write_text(key: &str, text: String) {
    _ = store(Pending {
        key: key.to_owned(),
        text,
        needs_copy: false,
    });
}

fn store(mut record: Pending) -> Result<(), StorageError> {
    record.needs_copy |= remove_from_memory(&record.key).is_some_and(|older| older.needs_copy);
    let result = BrowserStorage::open().and_then(|storage| {
        if record.needs_copy {
            storage.move_to_recovery(&record.key)?;
            record.needs_copy = false;
        }
        storage.write(&record.key, &record.text)
    });
    if result.is_err() {
        IN_MEMORY.with_borrow_mut(|records| records.push(record));
    }
    status::refresh();
    result
}

/// Writes a value like [`write()`], but first moves the existing record to a recovery copy if it's
/// unreadable. If the move fails, the old record stays and the new value is kept in memory.
pub(super) fn replace<T: Serialize + DeserializeOwned>(key: &str, value: &T) {
    replace_text(key, serialize(value), parse::<T>);
}

/// Like [`replace`], for a record that has its own format.
pub(super) fn replace_text<T>(key: &str, text: String, parse: impl FnOnce(&str) -> Option<T>) {
    _ = store(Pending {
        key: key.to_owned(),
        text,
        needs_copy: read_text(key).is_some_and(|text| parse(&text).is_none()),
    });
}

/// Tries to move every in-memory record to storage. Fails if any of them remains.
pub(super) fn retry() -> Result<(), StorageError> {
    let mut result = Ok(());
    for record in IN_MEMORY.with_borrow(Clone::clone) {
        // Progress is merged, because another tab may have added to it.
        let outcome = if record.key == PROGRESS_KEY {
            progress::retry()
        } else {
            store(record)
        };
        result = outcome.and(result);
    }
    result
}

/// Removes a record from both memory and storage, ignoring storage errors.
pub(super) fn remove(key: &str) {
    remove_from_memory(key);
    if let Ok(storage) = BrowserStorage::open() {
        _ = storage.remove(key);
    }
    status::refresh();
}

fn remove_from_memory(key: &str) -> Option<Pending> {
    IN_MEMORY.with_borrow_mut(|records| {
        let index = records.iter().position(|record| record.key == key)?;
        Some(records.remove(index))
    })
}

pub(crate) fn is_all_stored() -> bool {
    IN_MEMORY.with_borrow(Vec::is_empty)
}

/// Returns the sorted keys that start with `prefix`, from both memory and storage.
pub(super) fn keys(prefix: &str) -> Vec<String> {
    let mut keys = BrowserStorage::open()
        .map(|storage| storage.keys())
        .unwrap_or_default();
    keys.extend(in_memory().into_iter().map(|(key, _)| key));
    keys.retain(|key| key.starts_with(prefix));
    keys.sort_unstable();
    keys.dedup();
    keys
}

/// Returns the records that the browser couldn't store, as `(key, value)` pairs.
pub(crate) fn in_memory() -> Vec<(String, String)> {
    IN_MEMORY.with_borrow(|records| {
        records
            .iter()
            .map(|record| (record.key.clone(), record.text.clone()))
            .collect()
    })
}

pub(crate) fn clear_memory() {
    IN_MEMORY.take();
}
