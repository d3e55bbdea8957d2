//! Stores what a reader has filled in and checked off on a runbook.

use std::collections::{BTreeMap, BTreeSet};

use dojo_runbook::{ReplacedValues, RunbookStep, Values};
use serde::{Deserialize, Serialize};

use super::{
    BrowserStorage, RecoveryReason, StorageError, dates::Dates, fallback_store,
    keys::RUNBOOK_PREFIX, recovery::remove_recovery_copies, tab_store,
};

const FORMAT: u32 = 2;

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
    /// What checked steps used instead of the current `values`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub replaced: ReplacedValues,
}

impl RunbookRecord {
    /// Returns `true` if `step` is checked, but it or one of its values has changed since then.
    pub(crate) fn needs_another_look(&self, step: &RunbookStep) -> bool {
        self.checked.contains(&step.id)
            && (self.replaced.contains_key(&step.id)
                || step.has_changed_since(self.approved.get(&step.id).map(String::as_str)))
    }

    /// Returns the record that all tabs share.
    pub(crate) fn read(id: &str) -> Self {
        fallback_store::read_text(&key(id))
            .and_then(|text| Self::parse(&text))
            .unwrap_or_default()
    }

    /// Returns what this tab last showed, or else the shared record.
    pub(crate) fn open(id: &str) -> Self {
        let record = tab_store::read_text(&key(id))
            .and_then(|text| Self::parse(&text))
            // An empty runbook has nothing to lose.
            .filter(|record| *record != Self::default())
            .unwrap_or_else(|| Self::read(id));
        record.save_for_tab(id);
        record
    }

    fn parse(text: &str) -> Option<Self> {
        fallback_store::parse_up_to(FORMAT, text)
    }

    fn to_text(&self) -> String {
        fallback_store::serialize_as(FORMAT, self)
    }

    pub(crate) fn save_for_tab(&self, id: &str) {
        tab_store::write_text(&key(id), &self.to_text());
    }

    /// Replaces the shared record.
    pub(crate) fn save(&self, id: &str) {
        fallback_store::replace_text(&key(id), self.to_text(), Self::parse);
        Dates::touch(&key(id));
    }

    /// Removes the shared record, this tab's, and any recovery copies.
    pub(crate) fn remove(id: &str) {
        fallback_store::remove(&key(id));
        Self::default().save_for_tab(id);
        remove_recovery_copies(|original| original == key(id));
    }

    /// Makes a recovery copy of a version that the reader chose not to use.
    pub(crate) fn back_up(&self, id: &str) -> Result<(), StorageError> {
        if *self != Self::default() {
            let text = self.to_text();
            BrowserStorage::open()?.save_recovery_copy(&key(id), &text, RecoveryReason::Tabs)?;
        }
        Ok(())
    }
}

fn key(id: &str) -> String {
    format!("{RUNBOOK_PREFIX}{id}")
}
