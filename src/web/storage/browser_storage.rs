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

use super::{keys::is_of_app, unsaved::drop_unsaved};
use crate::web::browser;

/// This page must not use the storage any more.
static CLOSED: AtomicBool = AtomicBool::new(false);

/// Why the browser does not store something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StorageError {
    /// This page may not use the storage.
    Blocked,
    /// The storage has no room.
    Full,
}

impl StorageError {
    /// Returns the cause and what helps, as the end of a sentence and another one without its full stop.
    pub const fn advice(self) -> &'static str {
        match self {
            Self::Blocked => {
                "your browser is blocking storage for this site. Allow cookies and site data to turn on saving"
            }
            Self::Full => {
                "browser storage for this site is full. To free up space, go to Settings and delete recovery copies, \
                 or choose \"Export everything\" and then \"Erase everything\""
            }
        }
    }

    /// Returns what the learner is told in a lab.
    pub fn warning(self) -> String {
        format!(
            "Your work isn't being saved: {}. You can keep working, but export this lab from Settings before you \
             close or reload the page.",
            self.advice()
        )
    }

    fn of(exception: JsValue) -> Self {
        let name = Reflect::get(&exception, &JsValue::from_str("name")).unwrap_or_default();
        if name == "QuotaExceededError" {
            Self::Full
        } else {
            Self::Blocked
        }
    }
}

/// The storage of this page.
pub struct BrowserStorage {
    storage: Storage,
    listed: OnceCell<BTreeSet<String>>,
}

impl BrowserStorage {
    /// Opens the storage.
    ///
    /// # Errors
    /// [`StorageError`] where the browser blocks it, or this page has closed it.
    pub fn open() -> Result<Self, StorageError> {
        if CLOSED.load(Ordering::Relaxed) {
            return Err(StorageError::Blocked);
        }
        let storage = web_sys::window()
            .ok_or(StorageError::Blocked)?
            .local_storage();
        let storage = storage.ok().flatten().ok_or(StorageError::Blocked)?;
        Ok(Self {
            storage,
            listed: OnceCell::new(),
        })
    }

    /// Returns the text under a key.
    ///
    /// # Errors
    /// [`StorageError`] where the browser blocks it.
    pub fn read(&self, key: &str) -> Result<Option<String>, StorageError> {
        self.storage.get_item(key).map_err(StorageError::of)
    }

    /// Writes text under a key.
    ///
    /// # Errors
    /// [`StorageError`] where there is no room. The text that was there before stays.
    pub fn write(&self, key: &str, text: &str) -> Result<(), StorageError> {
        self.storage.set_item(key, text).map_err(StorageError::of)
    }

    /// Writes several texts under their keys.
    ///
    /// # Errors
    /// [`StorageError`] at the first one for which there is no room.
    pub fn write_all(&self, records: &[(String, String)]) -> Result<(), StorageError> {
        records
            .iter()
            .try_for_each(|(key, text)| self.write(key, text))
    }

    /// Removes a key with its text.
    ///
    /// # Errors
    /// [`StorageError`] where the browser blocks it.
    pub fn remove(&self, key: &str) -> Result<(), StorageError> {
        self.storage.remove_item(key).map_err(StorageError::of)
    }

    /// Returns the keys of this app.
    pub fn keys(&self) -> Vec<String> {
        let length = self.storage.length().unwrap_or(0);
        let keys = (0..length).filter_map(|index| self.storage.key(index).ok().flatten());
        keys.filter(|key| is_of_app(key)).collect()
    }

    /// Returns the keys of this app as they were when this was first called. A save lists them once.
    pub fn listed(&self) -> &BTreeSet<String> {
        self.listed.get_or_init(|| {
            // To collect them would bring one more sort into the page.
            let mut keys = BTreeSet::new();
            keys.extend(self.keys());
            keys
        })
    }

    /// Returns the keys of this app with their texts.
    pub fn all(&self) -> Vec<(String, String)> {
        self.keys()
            .into_iter()
            .filter_map(|key| Some((key.clone(), self.read(&key).ok()??)))
            .collect()
    }

    /// Returns the length of a text in characters. The text may be long and stays with the browser.
    pub fn length(&self, key: &str) -> u32 {
        let text = Reflect::get(&self.storage, &JsValue::from_str(key)).unwrap_or_default();
        text.dyn_into::<JsString>().map_or(0, |text| text.length())
    }

    /// Restores what [`BrowserStorage::all`] returned before.
    pub fn put_back(&self, before: &[(String, String)]) {
        // New texts are removed first: then there is room for everything that was there.
        for entry in self.all().iter().filter(|entry| !before.contains(entry)) {
            _ = self.remove(&entry.0);
        }
        for (key, text) in before.iter().filter(|(key, _)| self.read(key) == Ok(None)) {
            _ = self.write(key, text);
        }
    }
}

/// Asks the browser not to remove the storage when the disk is nearly full. It asks once while the page is open,
/// because Firefox passes the question on to the learner.
pub fn ask_to_persist() {
    static ASKED: AtomicBool = AtomicBool::new(false);
    let Some(window) = web_sys::window().filter(|_| !ASKED.swap(true, Ordering::Relaxed)) else {
        return;
    };
    // A page without HTTPS has no such function. A refusal changes nothing.
    if let Ok(answer) = window.navigator().storage().persist() {
        browser::when_settled(answer, drop);
    }
}

/// Erases everything that this app has stored, quarantined texts too. After that the storage is closed to this page, or
/// it would save again what it has in memory.
pub fn erase() {
    drop_unsaved();
    let Ok(storage) = BrowserStorage::open() else {
        return;
    };
    for key in storage.keys() {
        // A text that the browser does not remove cannot be removed from here.
        _ = storage.remove(&key);
    }
    close();
}

/// Closes the storage to this page. What it has stored stays as it is.
pub fn close() {
    CLOSED.store(true, Ordering::Relaxed);
}
