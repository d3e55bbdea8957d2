//! Reads the check marks and values that earlier releases saved.

use std::collections::BTreeSet;

use serde::{Deserialize, Deserializer};

use super::{Runbook, marks::digest};

/// Reads saved check marks as IDs. Older records have a prerequisite's text, so the IDs of the
/// prerequisites from those releases are digests of that text.
///
/// # Errors
/// Fails unless the value is a list of strings.
pub fn read_marks<'de, D: Deserializer<'de>>(saved: D) -> Result<BTreeSet<String>, D::Error> {
    let upgrade = |mark: String| {
        if mark.contains(' ') {
            digest(&mark)
        } else {
            mark
        }
    };
    Ok(Vec::deserialize(saved)?.into_iter().map(upgrade).collect())
}

/// Returns the variable that identifies the cluster in values that have no `CLUSTER_ID`. Before
/// version 4, an activation identified its cluster by its only HSM.
pub(super) fn cluster_variable(runbook: &Runbook) -> Option<&'static str> {
    let is_activation = runbook.steps().any(|step| step.id == "confirm-cluster");
    is_activation.then_some("HSM_IP")
}
