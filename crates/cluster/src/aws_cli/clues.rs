//! Finds evidence in requests and responses that helps explain a failure.

use dojo_base::event::Clue;
use serde_json::Value;

use crate::service::{Account, HsmPhase, Request};

/// Returns `true` if the request passes the trust anchor as the cluster's certificate too.
pub(super) fn repeats_trust_anchor(request: &Request) -> bool {
    request
        .get("SignedCert")
        .is_some_and(|certificate| request.get("TrustAnchor") == Some(certificate))
}

/// Looks in a response's `pages` for a key store that couldn't connect, or for an HSM that couldn't
/// be created. An HSM that AWS is already replacing doesn't count.
pub(super) fn failed_resource(pages: &[Value], account: &Account) -> Option<Clue> {
    let creation_failed = |hsm: &&Value| {
        let mut pending = account.live_records().flat_map(|it| &it.pending_hsms);
        pending.any(|it| it.phase == HsmPhase::Degraded && hsm["HsmId"].as_str() == Some(&it.id))
    };
    let state = pages.iter().find_map(|page| {
        let mut hsms = items(page, "Clusters").flat_map(|cluster| items(cluster, "Hsms"));
        items(page, "CustomKeyStores")
            .find_map(|store| store["ConnectionErrorCode"].as_str())
            .or_else(|| hsms.find(creation_failed)?["State"].as_str())
    })?;
    Some(Clue::FailedResource {
        state: state.to_owned(),
    })
}

fn items<'a>(object: &'a Value, field: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
    object[field].as_array().into_iter().flatten()
}
