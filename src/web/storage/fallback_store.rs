//! Stores attempts, exams, and tasks, and falls back to memory if the browser won't store them.
//! This lets a learner take and submit an exam without any browser storage.

use std::cell::RefCell;

use dojo_base::saved;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::{
    BrowserStorage, StorageError,
    format::{FORMAT, check_format},
};

thread_local! {
    /// The records that couldn't be written to storage, as `(key, value)` pairs.
    static IN_MEMORY: RefCell<Vec<(String, String)>> = const { RefCell::new(Vec::new()) };
}

/// The JSON wrapper that adds a format version to a stored value.
#[derive(Serialize, Deserialize)]
struct Record<T> {
    format: u32,
    value: T,
}

/// Returns a record's raw JSON, looking in memory first and then in storage.
pub fn read_text(key: &str) -> Option<String> {
    let in_memory = IN_MEMORY.with_borrow(|records| {
        records
            .iter()
            .find(|(record_key, _)| record_key == key)
            .map(|(_, text)| text.clone())
    });
    in_memory.or_else(|| BrowserStorage::open().ok()?.read(key).ok()?)
}

/// Parses a record's JSON. Returns `None` if it's corrupted or in a newer format.
pub fn parse<T: DeserializeOwned>(text: &str) -> Option<T> {
    let tree = saved::parse(text).ok()?;
    check_format(&tree, FORMAT).ok()?;
    saved::from_value::<Record<T>>(&tree)
        .ok()
        .map(|record| record.value)
}

fn serialize<T: Serialize>(value: &T) -> String {
    saved::write(&Record {
        format: FORMAT,
        value,
    })
}

/// Returns the value under `key`, or `None` if it's missing or unreadable.
pub fn read<T: DeserializeOwned>(key: &str) -> Option<T> {
    parse(&read_text(key)?)
}

/// Writes a value to storage, or keeps it in memory if that fails.
pub fn write<T: Serialize>(key: &str, value: &T) {
    let text = serialize(value);
    let result = BrowserStorage::open().and_then(|storage| storage.write(key, &text));

    remove_from_memory(key);
    if result.is_err() {
        IN_MEMORY.with_borrow_mut(|records| records.push((key.to_owned(), text)));
    }
}

/// Writes a value like [`write()`], but first moves the existing record to a recovery copy if it's
/// unreadable. If the move fails, the old record stays and the new value is kept in memory.
pub fn replace<T: Serialize + DeserializeOwned>(key: &str, value: &T) {
    let is_unreadable = read_text(key).is_some_and(|text| parse::<T>(&text).is_none());
    if is_unreadable {
        let moved = BrowserStorage::open().and_then(|storage| storage.move_to_recovery(key));
        if moved.is_err() {
            let record = (key.to_owned(), serialize(value));
            IN_MEMORY.with_borrow_mut(|records| records.insert(0, record));
            return;
        }
    }
    write(key, value);
}

/// Moves the in-memory records whose keys start with `prefix` to storage, stopping at the first
/// error.
pub fn retry(storage: &BrowserStorage, prefix: &str) -> Result<(), StorageError> {
    for (key, text) in in_memory() {
        if key.starts_with(prefix) {
            storage.write(&key, &text)?;
            remove_from_memory(&key);
        }
    }
    Ok(())
}

/// Removes a record from both memory and storage, ignoring storage errors.
pub fn remove(key: &str) {
    remove_from_memory(key);
    if let Ok(storage) = BrowserStorage::open() {
        _ = storage.remove(key);
    }
}

fn remove_from_memory(key: &str) {
    IN_MEMORY.with_borrow_mut(|records| records.retain(|(record_key, _)| record_key != key));
}

/// Returns the sorted keys that start with `prefix`, from both memory and storage.
pub fn keys(prefix: &str) -> Vec<String> {
    let mut keys = BrowserStorage::open()
        .map(|storage| storage.keys())
        .unwrap_or_default();
    keys.extend(in_memory().into_iter().map(|(key, _)| key));
    keys.retain(|key| key.starts_with(prefix));
    keys.sort();
    keys.dedup();
    keys
}

/// Returns the attempts, exams, and tasks that the browser couldn't store, as `(key, value)` pairs.
pub fn in_memory() -> Vec<(String, String)> {
    IN_MEMORY.with_borrow(Clone::clone)
}

pub fn clear_memory() {
    IN_MEMORY.take();
}
