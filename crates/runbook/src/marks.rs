//! Identifies check marks, and decides which still apply after a cluster ID or a step changes.

use std::collections::BTreeSet;

use dojo_base::bytes::to_hex;
use sha2::{Digest, Sha256};

use super::{Entry, Runbook, RunbookStep, Values, migrate};

/// The IDs of the clusters and backups that a runbook creates along the way.
const LATER_TARGETS: [&str; 4] = ["TEST_CLUSTER_ID", "TEST_BACKUP_ID", "COPY_ID", "STANDBY_ID"];

/// Explains a check mark on a step that [has changed](RunbookStep::has_changed_since).
pub const CHANGED_STEP: &str = "This step may have changed since you checked it, so make sure that \
    what you did still meets it.";

pub(super) fn digest(text: &str) -> String {
    to_hex(&Sha256::digest(text)[..4])
}

impl Runbook {
    /// Returns the `marks` that are still valid for the `new` values, given that the reader checked
    /// them with the `old` ones. Filling in a blank value changes nothing.
    pub fn valid_marks(
        &self,
        marks: &BTreeSet<String>,
        old: &Values,
        new: &Values,
    ) -> BTreeSet<String> {
        let has_changed = |name: &str| {
            let [old, new] =
                [old, new].map(|values| values.get(name).map_or("", |value| value.trim()));
            !old.is_empty() && old != new
        };
        if has_changed("CLUSTER_ID") || migrate::cluster_variable(self).is_some_and(has_changed) {
            return BTreeSet::new();
        }

        let mut marks = marks.clone();
        let is_affected = |step: &RunbookStep| {
            LATER_TARGETS
                .iter()
                .any(|name| has_changed(name) && step.sets(name))
        };
        for step in self.steps().skip_while(|step| !is_affected(step)) {
            marks.remove(&step.id);
        }
        marks
    }
}

impl RunbookStep {
    /// Identifies what a check mark approves: the commands and the pass condition, or a manual
    /// step's text. Fingerprints are saved, so the way they're computed can't change.
    pub fn fingerprint(&self) -> String {
        let mut lines: Vec<_> = self.entries.iter().filter_map(Entry::command).collect();
        if lines.is_empty() {
            lines.extend(self.text.as_deref());
        }
        lines.extend(self.expected.as_deref());
        lines.extend(self.meaning.as_deref());
        digest(&lines.join("\n"))
    }

    /// Returns `true` if the step differs from the one that a check mark approved. `approved` is the
    /// mark's [fingerprint](Self::fingerprint). Without one, the mark counts as approving the step's
    /// first release.
    pub fn has_changed_since(&self, approved: Option<&str>) -> bool {
        let current = self.fingerprint();
        match approved {
            Some(approved) => approved != current,
            None => !self.unversioned_fingerprints.contains(&current),
        }
    }

    fn sets(&self, name: &str) -> bool {
        self.entries.iter().any(|entry| {
            matches!(entry, Entry::Variables(all) if all.iter().any(|variable| variable.name == name))
        })
    }
}
