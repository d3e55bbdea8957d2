//! Repairs the records that earlier releases saved in the browser.

use super::RehearsalRecord;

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
