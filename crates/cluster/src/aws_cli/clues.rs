//! Finds evidence in responses that helps explain a failure.

use dojo_base::event::ToolEvent;
use serde_json::Value;

use crate::service::{Account, HsmPhase};

/// Looks in a response's `pages` for a key store that couldn't connect, or for an HSM that couldn't
/// be created. An HSM that AWS is already replacing doesn't count.
pub(super) fn failed_resource(pages: &[Value], account: &Account) -> Option<ToolEvent> {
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
    Some(ToolEvent::FailedResource {
        state: state.to_owned(),
    })
}

fn items<'a>(object: &'a Value, field: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
    object[field].as_array().into_iter().flatten()
}
