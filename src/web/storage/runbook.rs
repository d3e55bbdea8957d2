//! Stores what a reader has filled in and checked off on a runbook.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{dates::Dates, fallback_store, keys::RUNBOOK_PREFIX};
use crate::runbook::Values;

/// A reader's place in one runbook.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RunbookRecord {
    pub values: Values,
    /// The IDs of the checked steps and the text of the checked prerequisites.
    pub checked: BTreeSet<String>,
}

impl RunbookRecord {
    pub fn read(id: &str) -> Self {
        fallback_store::read(&key(id)).unwrap_or_default()
    }

    /// Changes the stored record, which may include changes from another tab.
    pub fn update(id: &str, change: impl FnOnce(&mut Self)) {
        let mut record = Self::read(id);
        change(&mut record);
        fallback_store::replace(&key(id), &record);
        Dates::touch(&key(id));
    }
}

fn key(id: &str) -> String {
    format!("{RUNBOOK_PREFIX}{id}")
}
