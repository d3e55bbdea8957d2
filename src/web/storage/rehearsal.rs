//! Stores the runbook that's being rehearsed. Results aren't stored, because the plan reproduces them.

use std::collections::BTreeMap;

use dojo_machine::Flavour;
use dojo_rehearsal::{Action, Choices, Launch, Plan};
use dojo_world::Preset;
use serde::{Deserialize, Serialize};

use super::{
    BrowserStorage, RecoveryReason, StorageError, dates::Dates, fallback_store,
    keys::REHEARSAL_KEY, recovery::remove_recovery_copies,
};

const FORMAT: u32 = 3;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RehearsalRecord {
    /// The runbook's file name.
    pub name: String,
    pub preset: Preset,
    pub flavour: Flavour,
    pub plan: Plan,
    /// The user's changes to the inferred starting point. If this is `None`, the rehearsal starts
    /// from `preset` and `flavour`, and assumes nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub choices: Option<Choices>,
    /// The plan's actions by step offset. Older records have them only by index.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub actions: Option<BTreeMap<usize, Action>>,
    /// How a Bash script is started. Older records don't have this, and may have other steps.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub launch: Option<Launch>,
    /// The name of the state file or cluster copy that the rehearsal starts from, instead of
    /// `choices` or `preset`. Its contents aren't stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<String>,
}

impl RehearsalRecord {
    pub(crate) fn read() -> Option<Self> {
        Self::parse(&fallback_store::read_text(REHEARSAL_KEY)?)
    }

    fn parse(text: &str) -> Option<Self> {
        fallback_store::parse_up_to(FORMAT, text)
    }

    fn to_text(&self) -> String {
        fallback_store::serialize_as(FORMAT, self)
    }

    /// Unlike [`Self::read`], this doesn't need the code that parses a plan.
    pub(crate) fn exists() -> bool {
        fallback_store::read_text(REHEARSAL_KEY).is_some()
    }

    pub(crate) fn write(&self) {
        fallback_store::replace_text(REHEARSAL_KEY, self.to_text(), Self::parse);
        Dates::touch(REHEARSAL_KEY);
    }

    /// Makes a recovery copy of a version that would overwrite another tab's work.
    pub(crate) fn back_up(&self) -> Result<(), StorageError> {
        let text = self.to_text();
        BrowserStorage::open()?.save_recovery_copy(REHEARSAL_KEY, &text, RecoveryReason::Tabs)?;
        Ok(())
    }

    pub(crate) fn remove() {
        fallback_store::remove(REHEARSAL_KEY);
    }

    /// Like [`Self::remove`], along with any recovery copies.
    pub(crate) fn erase() {
        Self::remove();
        remove_recovery_copies(|original| original == REHEARSAL_KEY);
    }
}
