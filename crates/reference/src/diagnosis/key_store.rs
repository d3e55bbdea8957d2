//! Finds out why AWS KMS couldn't connect a key store.

use dojo_cluster::{
    cloud::Node,
    hsm::{Hsm, User, UserType},
    service::KMS_USER,
};
use dojo_world::World;

use super::Finding;

/// Looks for a setting on a failed key store's cluster that produces the error `code`.
pub(super) fn obstacle(code: &str, world: &World) -> Option<Finding> {
    let account = world.account()?;
    let clusters = account
        .live_records()
        .map(|it| &it.cluster)
        .filter(|cluster| {
            let mut failed = account.key_stores.iter().filter(|store| store.has_failed());
            failed.any(|store| store.uses_cluster(cluster.id()))
        });
    let mut hsms = clusters.flat_map(|it| it.nodes()).map(Node::hsm);
    let needs_second_factor = |hsm: &Hsm| {
        hsm.user(UserType::Cu, KMS_USER)
            .is_some_and(User::has_two_factor)
    };
    match code {
        "NETWORK_ERRORS" => hsms
            .any(|hsm| hsm.mutual_tls().is_enforced)
            .then_some(Finding::MutualTls),
        "INVALID_CREDENTIALS" => hsms
            .any(needs_second_factor)
            .then_some(Finding::SecondFactor),
        _ => None,
    }
}
