//! Identifies check marks, and decides which still apply after a value or a step changes.
//!
//! A check mark records what it approved, as a fingerprint of the step's commands and pass
//! condition.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::bytes::to_hex;
use sha2::{Digest, Sha256};

use super::{Entry, Runbook, RunbookStep, Values, Variable, library, migrate};

/// The IDs of the clusters and backups that a runbook creates along the way.
const LATER_TARGETS: [&str; 4] = ["TEST_CLUSTER_ID", "TEST_BACKUP_ID", "COPY_ID", "STANDBY_ID"];

/// The variable that takes each owner's name in turn, in a step that they all do.
const EACH_OWNER: &str = "KEY_OWNER";

/// Explains a check mark on a step that [has changed](RunbookStep::has_changed_since), or that has
/// [replaced values](ReplacedValues).
pub const CHANGED_STEP: &str = "This step or one of its values may have changed since you checked \
    it, so make sure that what you did still meets it.";

/// The values that steps were checked with and that the reader has changed since, by step ID.
pub type ReplacedValues = BTreeMap<String, Values>;

pub(super) fn digest(text: &str) -> String {
    to_hex(&Sha256::digest(text)[..4])
}

impl Runbook {
    /// Returns the `marks` that are still valid for the `new` values, given that the reader checked
    /// them with the `old` ones. Filling in a blank value changes nothing, and neither does
    /// a malformed one.
    pub fn valid_marks(
        &self,
        marks: &BTreeSet<String>,
        old: &Values,
        new: &Values,
    ) -> BTreeSet<String> {
        let has_changed = |name: &str| {
            let [old, new] =
                [old, new].map(|values| values.get(name).map_or("", |value| value.trim()));
            !old.is_empty() && old != new && !self.rejects(name, old) && !self.rejects(name, new)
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

    /// Returns `true` if `value` is malformed for the variable `name`.
    pub fn rejects(&self, name: &str, value: &str) -> bool {
        let mut variables = self.variables().into_iter();
        variables.any(|it| it.name == name && it.assign(value, self.flavour).is_err())
    }

    /// Returns the values that the steps in `marks` were checked with, where the `new` ones differ.
    /// The reader checked them with the `old` values, except for those already in `replaced`. A
    /// missing value with no default wasn't used, so filling it in replaces nothing.
    pub fn replaced_values(
        &self,
        marks: &BTreeSet<String>,
        replaced: &ReplacedValues,
        old: &Values,
        new: &Values,
    ) -> ReplacedValues {
        let in_step = |step: &RunbookStep| {
            let earlier = replaced.get(&step.id);
            let values: Values = (step.variables_used())
                .filter_map(|variable| {
                    let used = earlier
                        .and_then(|earlier| variable.value_in(earlier))
                        .or_else(|| variable.value_or_default(old))?;
                    (variable.value_or_default(new) != Some(used))
                        .then(|| (variable.name.clone(), used.to_owned()))
                })
                .collect();
            (!values.is_empty()).then(|| (step.id.clone(), values))
        };
        let checked = self.steps().filter(|step| marks.contains(&step.id));
        checked.filter_map(in_step).collect()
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

    /// Iterates over the variables that a check mark on this step depends on.
    fn variables_used(&self) -> impl Iterator<Item = &'static Variable> {
        library::variables().iter().filter(|variable| {
            let mut commands = self.entries.iter().filter_map(Entry::command);
            let takes_turns = self.is_for_each_owner && variable.name == EACH_OWNER;
            !takes_turns && commands.any(|command| variable.is_in(command))
        })
    }

    fn sets(&self, name: &str) -> bool {
        self.entries.iter().any(|entry| {
            matches!(entry, Entry::Variables(all) if all.iter().any(|variable| variable.name == name))
        })
    }
}
