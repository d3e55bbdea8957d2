//! Repairs the worlds that earlier releases saved.

use dojo_cluster::aws_cli::NetworkChange;

use crate::UnsupportedCall;

/// Classifies the calls in a log that was saved without their changes. It goes by their summaries,
/// whose wording can no longer change.
pub(crate) fn network_changes(listed: &[UnsupportedCall], unlisted: u32) -> Vec<NetworkChange> {
    let is_mentioned = |word: &&str| {
        let mut summaries = listed.iter().map(|call| &call.summary);
        summaries.any(|summary| summary.contains(word) && !summary.contains("describe-"))
    };
    [
        (
            NetworkChange::Routing,
            ["route", "internet-gateway", "subnet"],
        ),
        (
            NetworkChange::Firewall,
            ["--ip-permissions", "security-group", "network-interface"],
        ),
    ]
    .into_iter()
    .filter(|(_, words)| unlisted > 0 || words.iter().any(is_mentioned))
    .map(|(change, _)| change)
    .collect()
}
