//! Stores what a reader has filled in and checked off on a runbook.
//!
//! Each tab also keeps its own copy in `sessionStorage`, so that reloading a page can't silently
//! swap in another tab's values.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use web_sys::Storage;

use super::{
    BrowserStorage, RecoveryReason, StorageError, dates::Dates, fallback_store,
    keys::RUNBOOK_PREFIX,
};
use crate::runbook::Values;

/// A reader's place in one runbook.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RunbookRecord {
    pub values: Values,
    /// The IDs of the checked steps and the text of the checked prerequisites.
    pub checked: BTreeSet<String>,
}

impl RunbookRecord {
    /// Returns the record that all tabs share.
    pub fn read(id: &str) -> Self {
        fallback_store::read(&key(id)).unwrap_or_default()
    }

    /// Returns what this tab last showed, or else the shared record.
    pub fn open(id: &str) -> Self {
        // This tab's copy doesn't outlive data that was erased.
        if fallback_store::read_text(&key(id)).is_none() {
            if let Some(storage) = tab_storage() {
                _ = storage.remove_item(&key(id));
            }
            return Self::default();
        }
        let record = Self::read_for_tab(id).unwrap_or_else(|| Self::read(id));
        record.save_for_tab(id);
        record
    }

    fn read_for_tab(id: &str) -> Option<Self> {
        fallback_store::parse(&tab_storage()?.get_item(&key(id)).ok()??)
    }

    pub fn save_for_tab(&self, id: &str) {
        if let Some(storage) = tab_storage() {
            _ = storage.set_item(&key(id), &fallback_store::serialize(self));
        }
    }

    /// Replaces the shared record.
    pub fn save(&self, id: &str) {
        fallback_store::replace(&key(id), self);
        Dates::touch(&key(id));
    }

    /// Makes a recovery copy of a version that the reader chose not to use.
    pub fn back_up(&self, id: &str) -> Result<(), StorageError> {
        if *self != Self::default() {
            let text = fallback_store::serialize(self);
            BrowserStorage::open()?.save_recovery_copy(&key(id), &text, RecoveryReason::Tabs)?;
        }
        Ok(())
    }
}

/// Removes this tab's copies of every runbook's record.
pub(super) fn erase_tab_copies() {
    let Some(storage) = tab_storage() else { return };
    for index in (0..storage.length().unwrap_or(0)).rev() {
        if let Ok(Some(key)) = storage.key(index)
            && key.starts_with(RUNBOOK_PREFIX)
        {
            _ = storage.remove_item(&key);
        }
    }
}

fn tab_storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok()?
}

fn key(id: &str) -> String {
    format!("{RUNBOOK_PREFIX}{id}")
}
