//! Stores attempts, exams and tasks, and falls back to memory if the browser won't store them. This lets a learner take
//! and submit an exam without any browser storage.

use std::cell::RefCell;

use dojo_base::saved;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::{
    BrowserStorage, StorageError,
    format::{FORMAT, check_format},
};

thread_local! {
    /// Keys with their texts.
    static REFUSED: RefCell<Vec<(String, String)>> = const { RefCell::new(Vec::new()) };
}

/// A value with the version of its form.
#[derive(Serialize, Deserialize)]
struct Record<T> {
    format: u32,
    value: T,
}

/// Returns the text under a key.
pub fn text(key: &str) -> Option<String> {
    let in_memory = REFUSED.with_borrow(|all| {
        all.iter()
            .find(|(own, _)| own == key)
            .map(|(_, text)| text.clone())
    });
    in_memory.or_else(|| BrowserStorage::open().ok()?.read(key).ok()?)
}

/// Returns the value in the text of a record; `None` where it cannot be read.
pub fn parse<T: DeserializeOwned>(text: &str) -> Option<T> {
    let tree = saved::parse(text).ok()?;
    check_format(&tree, FORMAT).ok()?;
    saved::read_tree::<Record<T>>(&tree)
        .ok()
        .map(|record| record.value)
}

/// Returns the value under a key.
pub fn read<T: DeserializeOwned>(key: &str) -> Option<T> {
    parse(&text(key)?)
}

/// Writes a value.
pub fn write<T: Serialize>(key: &str, value: &T) {
    let text = saved::write(&Record {
        format: FORMAT,
        value,
    });
    let is_stored = BrowserStorage::open()
        .and_then(|storage| storage.write(key, &text))
        .is_ok();
    REFUSED.with_borrow_mut(|all| {
        all.retain(|(own, _)| own != key);
        all.extend((!is_stored).then(|| (key.to_owned(), text)));
    });
}

/// Writes a value in place of any other. A record that cannot be read goes into quarantine first.
pub fn replace<T: Serialize + DeserializeOwned>(key: &str, value: &T) {
    let is_unreadable = text(key).is_some_and(|text| parse::<T>(&text).is_none());
    match is_unreadable
        && BrowserStorage::open()
            .and_then(|storage| storage.quarantine_unreadable(key))
            .is_err()
    {
        true => REFUSED.with_borrow_mut(|all| {
            all.insert(
                0,
                (
                    key.to_owned(),
                    saved::write(&Record {
                        format: FORMAT,
                        value,
                    }),
                ),
            )
        }),
        false => write(key, value),
    }
}

/// Writes the records in memory whose keys begin in this way.
///
/// # Errors
/// [`StorageError`] at the first one that the browser refuses again.
pub fn retry(storage: &BrowserStorage, prefix: &str) -> Result<(), StorageError> {
    for (key, text) in in_memory()
        .iter()
        .filter(|(key, _)| key.starts_with(prefix))
    {
        storage.write(key, text)?;
        REFUSED.with_borrow_mut(|all| all.retain(|(own, _)| own != key));
    }
    Ok(())
}

/// Removes a record.
pub fn remove(key: &str) {
    REFUSED.with_borrow_mut(|all| all.retain(|(own, _)| own != key));
    _ = BrowserStorage::open().map(|storage| storage.remove(key));
}

/// Returns the keys that begin in this way, in their order.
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

/// Returns the records that the browser has not stored.
pub fn in_memory() -> Vec<(String, String)> {
    REFUSED.with_borrow(Clone::clone)
}

/// Drops these.
pub fn drop_from_memory() {
    REFUSED.take();
}
