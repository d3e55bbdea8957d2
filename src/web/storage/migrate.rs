//! Repairs the records that earlier releases saved in the browser.

use std::collections::BTreeSet;

use dojo_classroom::results::{ResultFile, StoredOverride, migrate::original_override_ids};

use super::{
    RehearsalRecord, fallback_store,
    grade_overrides::{attempts, key},
    keys::OVERRIDE_PREFIX,
};

/// Keys an older record's actions by the offsets of the steps that its runbook has now.
///
/// This doesn't run when the record is read, because the page compares the record with the stored
/// one to detect another tab's changes.
pub(crate) fn rehearsal(mut record: RehearsalRecord) -> RehearsalRecord {
    // Only the first release, which found fewer steps, saved a rehearsal without choices.
    if record.actions.is_none() && record.choices.is_none() {
        record.actions = record.plan.original_actions();
    }
    if let (Some(actions), None) = (&mut record.actions, &record.launch) {
        record.plan.regroup(actions);
    }
    record
}

/// Moves the overrides that 0.1.2 stored for `result`. Their keys are digests, so this can't be
/// done until the result is opened.
pub(crate) fn grade_overrides(result: &ResultFile) {
    let keys = fallback_store::keys(OVERRIDE_PREFIX);
    let ids = keys
        .iter()
        .filter_map(|it| it.strip_prefix(OVERRIDE_PREFIX));
    let mut original: BTreeSet<_> = ids.filter(|id| !id.contains('.')).collect();
    if original.is_empty() {
        return;
    }
    // Two attempts can begin with the same inputs, so prefer one that has no more than those.
    let mut matches = Vec::new();
    for attempt in attempts(result) {
        let ids = original_override_ids(result, attempt).into_iter().rev();
        let stored = ids
            .enumerate()
            .filter(|(_, id)| original.contains(id.as_str()));
        matches.extend(stored.map(|(distance, id)| (distance, id, attempt)));
    }
    matches.sort_by_key(|(distance, ..)| *distance);
    matches.retain(|(_, id, _)| original.remove(id.as_str()));
    for (_, id, attempt) in matches.into_iter().rev() {
        let old_key = format!("{OVERRIDE_PREFIX}{id}");
        if let Some(stored) = fallback_store::read::<StoredOverride>(&old_key) {
            fallback_store::replace(&key(result, attempt), &stored);
            if fallback_store::is_all_stored() {
                fallback_store::remove(&old_key);
            }
        }
    }
}
