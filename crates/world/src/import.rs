//! The record that marks a [`World`] as a copy of a real cluster.

use std::{any::Any, cell::OnceCell, rc::Rc};

use dojo_base::{
    clock::LabTime,
    saved::{self, Value},
};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use serde::{Deserialize, Serialize};

use crate::{
    World,
    review::evidence::{Record, Shown},
};

/// Every user's made-up password in a copy of a real cluster.
pub const COPY_PASSWORD: &str = "DojoCopy1";

/// What the files that a real cluster was copied from do and don't show.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Import {
    /// When the files were imported.
    pub at: LabTime,
    /// A [`Record`], or null if version 0.2.0 made the copy. It's left as JSON so that saving a lab
    /// doesn't need the review's code.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    evidence: Value,
    /// The parsed `evidence`. Naming its type would add the code to drop it to every download.
    #[serde(skip)]
    record: OnceCell<Rc<dyn Any>>,
    /// What version 0.2.0 saved instead of `evidence`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) checks: Vec<Basis>,
}

/// What one review check had to go on, in a copy that version 0.2.0 made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Basis {
    pub check: ReviewCheck,
    /// The names of the files that the check's data came from.
    pub evidence: Vec<String>,
    /// The most urgent result that the files can't support, along with every less urgent one.
    pub doubts: Option<ReviewStatus>,
    pub gap: String,
    pub advice: String,
}

impl Import {
    /// Records what the files show. `copy` must be exactly as it was made from them.
    pub fn new(shown: Shown, copy: &World) -> Self {
        let record = Record::new(shown, copy);
        Self {
            at: copy.clock,
            evidence: saved::to_value(&record),
            record: OnceCell::from(Rc::new(record) as Rc<dyn Any>),
            checks: Vec::new(),
        }
    }

    /// Returns `None` if version 0.2.0 made the copy. A record that can't be read shows nothing.
    pub(crate) fn record(&self) -> Option<&Record> {
        if self.evidence.is_null() {
            return None;
        }
        let parse = || saved::try_from_value::<Record>(&self.evidence).unwrap_or_default();
        self.record.get_or_init(|| Rc::new(parse())).downcast_ref()
    }
}

impl PartialEq for Import {
    fn eq(&self, other: &Self) -> bool {
        (self.at, &self.evidence, &self.checks) == (other.at, &other.evidence, &other.checks)
    }
}

impl Eq for Import {}
