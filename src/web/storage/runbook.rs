//! Stores what a reader has filled in and checked off on a runbook.

use std::collections::{BTreeMap, BTreeSet};

use dojo_runbook::{RunbookStep, Values};
use serde::{Deserialize, Serialize};

use super::{
    BrowserStorage, RecoveryReason, StorageError, dates::Dates, fallback_store,
    keys::RUNBOOK_PREFIX, tab_store,
};

/// A reader's place in one runbook.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RunbookRecord {
    pub values: Values,
    /// The IDs of the checked steps and prerequisites.
    #[serde(deserialize_with = "dojo_runbook::migrate::read_marks")]
    pub checked: BTreeSet<String>,
    /// Each step's fingerprint when it was last checked, by ID. Older records don't have these.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub approved: BTreeMap<String, String>,
}

impl RunbookRecord {
    /// Returns `true` if `step` is checked, but has changed since then.
    pub(crate) fn needs_another_look(&self, step: &RunbookStep) -> bool {
        self.checked.contains(&step.id)
            && step.has_changed_since(self.approved.get(&step.id).map(String::as_str))
    }

    /// Returns the record that all tabs share.
    pub(crate) fn read(id: &str) -> Self {
        fallback_store::read(&key(id)).unwrap_or_default()
    }

    /// Returns what this tab last showed, or else the shared record.
    pub(crate) fn open(id: &str) -> Self {
        let record: Self = tab_store::open(&key(id));
        if record != Self::default() {
            return record;
        }
        // A blank runbook has nothing to lose.
        let shared = Self::read(id);
        shared.save_for_tab(id);
        shared
    }

    pub(crate) fn save_for_tab(&self, id: &str) {
        tab_store::write(&key(id), self);
    }

    /// Replaces the shared record.
    pub(crate) fn save(&self, id: &str) {
        fallback_store::replace(&key(id), self);
        Dates::touch(&key(id));
    }

    /// Makes a recovery copy of a version that the reader chose not to use.
    pub(crate) fn back_up(&self, id: &str) -> Result<(), StorageError> {
        if *self != Self::default() {
            let text = fallback_store::serialize(self);
            BrowserStorage::open()?.save_recovery_copy(&key(id), &text, RecoveryReason::Tabs)?;
        }
        Ok(())
    }
}

fn key(id: &str) -> String {
    format!("{RUNBOOK_PREFIX}{id}")
}
