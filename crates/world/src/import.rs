//! The record that marks a [`World`] as a copy of a real cluster.

use std::cell::OnceCell;

use dojo_base::{
    clock::LabTime,
    saved::{self, Value},
};
use serde::{Deserialize, Serialize};

use crate::{
    World,
    migrate::Basis,
    review::evidence::{Record, Shown},
};

/// Every user's made-up password in a copy of a real cluster.
pub const COPY_PASSWORD: &str = "DojoCopy1";

/// What the files that a real cluster was copied from do and don't show.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Import {
    /// When the files were imported.
    pub at: LabTime,
    /// A [`Record`], or null if version 0.2.0 made the copy. It can list thousands of keys, so
    /// it's parsed on first use.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    evidence: Value,
    /// The parsed `evidence`.
    #[serde(skip)]
    record: OnceCell<Record>,
    /// What version 0.2.0 saved instead of `evidence`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) checks: Vec<Basis>,
}

impl Import {
    /// Records what the files show. `copy` must be exactly as it was made from them.
    pub fn new(shown: Shown, copy: &World) -> Self {
        let record = Record::new(shown, copy);
        Self {
            at: copy.clock,
            evidence: saved::to_value(&record),
            record: OnceCell::from(record),
            checks: Vec::new(),
        }
    }

    /// Returns `None` if version 0.2.0 made the copy. A record that can't be read shows nothing.
    pub(crate) fn record(&self) -> Option<&Record> {
        if self.evidence.is_null() {
            return None;
        }
        let parse = || saved::try_from_value::<Record>(&self.evidence).unwrap_or_default();
        Some(self.record.get_or_init(parse))
    }
}

impl PartialEq for Import {
    fn eq(&self, other: &Self) -> bool {
        (self.at, &self.evidence, &self.checks) == (other.at, &other.evidence, &other.checks)
    }
}

impl Eq for Import {}
