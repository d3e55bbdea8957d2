//! Repairs the records that earlier releases saved in the browser.

use std::collections::BTreeSet;

use dojo_classroom::results::StoredOverride;

use super::{RehearsalRecord, fallback_store, keys::OVERRIDE_PREFIX};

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

/// Lists the overrides that 0.1.2 stored. Their keys have only an ID after the prefix.
pub(super) fn original_override_ids() -> BTreeSet<String> {
    fallback_store::keys(OVERRIDE_PREFIX)
        .iter()
        .filter_map(|key| key.strip_prefix(OVERRIDE_PREFIX))
        .filter(|id| !id.contains('.'))
        .map(str::to_owned)
        .collect()
}

/// Moves an override that 0.1.2 stored to `key`. The original stays if the copy might be only in
/// memory.
pub(super) fn move_original_override(original_id: &str, key: &str) {
    let old_key = format!("{OVERRIDE_PREFIX}{original_id}");
    if let Some(stored) = fallback_store::read::<StoredOverride>(&old_key) {
        fallback_store::replace(key, &stored);
        if fallback_store::is_all_stored() {
            fallback_store::remove(&old_key);
        }
    }
}
