//! Invariants that must hold after every step, regardless of the input.

use dojo_cluster::{cloud::ClusterState, hsm::UserType};
use dojo_world::World;

/// Checks that audit logs are chronological with no gaps, that a PRECO exists exactly when the
/// cluster is `INITIALIZED`, and that every HSM has a CO or a PRECO. These cover invariants 3, 4,
/// and 10 from `docs/reference/hsm-model.md` §13.
pub(super) fn assert_invariants(world: &World) {
    let mut has_preco = false;
    for node in world.cluster.current().nodes() {
        let hsm = node.hsm();
        let log = hsm.audit_log();
        let sequence_numbers = log.iter().map(|event| event.sequence);
        assert!(
            sequence_numbers.eq(0..log.len() as u64),
            "invariant 3: audit log sequence numbers have no gaps"
        );
        assert!(log.iter().is_sorted_by_key(|event| event.at));

        let user_types: Vec<_> = hsm.users().iter().map(|user| user.user_type()).collect();
        let is_unactivated = user_types.contains(&UserType::Preco);
        assert!(
            is_unactivated || user_types.iter().any(|user_type| user_type.is_officer()),
            "invariant 10: every HSM has a CO or a PRECO"
        );
        has_preco |= is_unactivated;
    }

    assert_eq!(
        has_preco,
        world.cluster.current().state() == ClusterState::Initialized,
        "invariant 4: a cluster has a PRECO exactly when it's INITIALIZED"
    );
}
