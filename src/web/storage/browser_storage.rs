//! Wraps the browser's local storage, which may be blocked or full.
//!
//! We don't use `gloo-storage` because it panics when storage is blocked.

use std::{
    cell::OnceCell,
    collections::BTreeSet,
    sync::atomic::{AtomicBool, Ordering},
};

use js_sys::{JsString, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Storage;

use super::{eviction, keys::is_app_key, unsaved::drop_unsaved};
use crate::web::browser;

/// Whether [`close`] has disabled storage until the page is reloaded.
static CLOSED: AtomicBool = AtomicBool::new(false);

/// Why a storage operation failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StorageError {
    /// The browser doesn't allow storage for this site, or the app has called [`close`].
    Blocked,
    /// The site has used up its storage quota.
    Full,
}

impl StorageError {
    /// Returns the cause and a suggested fix, worded to follow a colon in an error message. The
    /// text has no trailing period.
    pub const fn advice(self) -> &'static str {
        match self {
            Self::Blocked => {
                "your browser is blocking storage for this site. Allow cookies and site data to \
                 turn on saving"
            }
            Self::Full => {
                "browser storage for this site is full. To free up space, go to Settings and \
                 delete recovery copies, or choose \"Export everything\" and then \"Erase \
                 everything\""
            }
        }
    }

    /// Returns the warning to show when this error keeps a lab from being saved.
    pub fn warning(self) -> String {
        format!(
            "Your work isn't being saved: {}. You can keep working, but export this lab from \
             Settings before you close or reload the page.",
            self.advice()
        )
    }

    fn from_exception(exception: JsValue) -> Self {
        let name = Reflect::get(&exception, &JsValue::from_str("name")).unwrap_or_default();
        if name == "QuotaExceededError" {
            Self::Full
        } else {
            Self::Blocked
        }
    }
}

/// A handle to the browser's local storage.
///
/// Open a new handle for each operation, because `Self::cached_keys` is never refreshed.
pub struct BrowserStorage {
    storage: Storage,
    cached_keys: OnceCell<BTreeSet<String>>,
}

impl BrowserStorage {
    /// Opens this site's local storage.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Blocked`] if the browser blocks storage or [`close`] was called.
    pub fn open() -> Result<Self, StorageError> {
        if CLOSED.load(Ordering::Relaxed) {
            return Err(StorageError::Blocked);
        }

        let storage = web_sys::window()
            .and_then(|window| window.local_storage().ok().flatten())
            .ok_or(StorageError::Blocked)?;
        Ok(Self {
            storage,
            cached_keys: OnceCell::new(),
        })
    }

    /// Returns the value stored under `key`, or `None` if there isn't one.
    ///
    /// # Errors
    ///
    /// Fails if the browser blocks access to storage.
    pub fn read(&self, key: &str) -> Result<Option<String>, StorageError> {
        self.storage
            .get_item(key)
            .map_err(StorageError::from_exception)
    }

    /// Stores `text` under `key`, replacing any previous value. If storage is full, this makes room
    /// by evicting undo history and terminal output.
    ///
    /// # Errors
    ///
    /// Fails if storage is full or blocked, in which case the previous value is kept.
    pub fn write(&self, key: &str, text: &str) -> Result<(), StorageError> {
        match self.write_if_room(key, text) {
            Err(StorageError::Full) => eviction::make_room_and_write(self, key, text),
            result => result,
        }
    }

    pub(super) fn write_if_room(&self, key: &str, text: &str) -> Result<(), StorageError> {
        self.storage
            .set_item(key, text)
            .map_err(StorageError::from_exception)
    }

    /// Writes `(key, value)` records in order.
    ///
    /// # Errors
    ///
    /// Stops at the first write that fails. Earlier writes aren't rolled back.
    pub fn write_all(&self, records: &[(String, String)]) -> Result<(), StorageError> {
        for (key, text) in records {
            self.write(key, text)?;
        }
        Ok(())
    }

    /// Removes the record under `key`, if there is one.
    ///
    /// # Errors
    ///
    /// Fails if the browser blocks access to storage.
    pub fn remove(&self, key: &str) -> Result<(), StorageError> {
        self.storage
            .remove_item(key)
            .map_err(StorageError::from_exception)
    }

    /// Returns HSM Dojo's storage keys, ignoring any that belong to other apps on the same site.
    pub fn keys(&self) -> Vec<String> {
        let length = self.storage.length().unwrap_or(0);
        let keys = (0..length).filter_map(|index| self.storage.key(index).ok().flatten());
        keys.filter(|key| is_app_key(key)).collect()
    }

    /// Returns HSM Dojo's storage keys. The list is cached on the first call so that a save only
    /// has to enumerate storage once. The cache doesn't reflect later writes or removals.
    pub(crate) fn cached_keys(&self) -> &BTreeSet<String> {
        self.cached_keys.get_or_init(|| {
            // Use `extend` instead of `collect`, which sorts its input and would add another copy
            // of the sorting code to the WebAssembly binary.
            let mut keys = BTreeSet::new();
            keys.extend(self.keys());
            keys
        })
    }

    /// Returns all of HSM Dojo's records as `(key, value)` pairs.
    pub fn all(&self) -> Vec<(String, String)> {
        self.keys()
            .into_iter()
            .filter_map(|key| Some((key.clone(), self.read(&key).ok()??)))
            .collect()
    }

    /// Returns the length of the value under `key` in UTF-16 code units, or 0 if it's missing. The
    /// value isn't copied into WebAssembly memory, so this is cheap even for large records.
    pub fn length(&self, key: &str) -> u32 {
        let text = Reflect::get(&self.storage, &JsValue::from_str(key)).unwrap_or_default();
        text.dyn_into::<JsString>().map_or(0, |text| text.length())
    }

    /// Restores storage to `snapshot`, which is an earlier result of [`BrowserStorage::all`].
    pub fn roll_back(&self, snapshot: &[(String, String)]) {
        // Remove new and changed records first, which leaves room for all of the old ones.
        for record in self.all() {
            if !snapshot.contains(&record) {
                _ = self.remove(&record.0);
            }
        }
        for (key, text) in snapshot {
            if self.read(key) == Ok(None) {
                _ = self.write_if_room(key, text);
            }
        }
    }
}

/// Asks the browser not to delete this site's storage when disk space is low.
///
/// The request is made only once per page load, because Firefox prompts the learner about it.
pub(crate) fn request_persistence() {
    static REQUESTED: AtomicBool = AtomicBool::new(false);
    let Some(window) = web_sys::window() else {
        return;
    };
    if REQUESTED.swap(true, Ordering::Relaxed) {
        return;
    }

    // This API is only available over HTTPS. If the request is denied, there's nothing more to do.
    if let Ok(promise) = window.navigator().storage().persist() {
        browser::when_settled(promise, drop);
    }
}

/// Erases everything that HSM Dojo has stored, including recovery copies.
///
/// This also calls [`close`], because the page would otherwise save its open lab again.
pub(crate) fn erase() {
    super::tab_store::erase();
    drop_unsaved();
    let Ok(storage) = BrowserStorage::open() else {
        return;
    };
    for key in storage.keys() {
        // Keep going after a failure so that as much as possible is erased.
        _ = storage.remove(&key);
    }
    close();
}

/// Disables storage until the page is reloaded. Existing records aren't affected.
pub fn close() {
    CLOSED.store(true, Ordering::Relaxed);
}
