//! What holds in every world of the property tests of `users`.

use hsm_dojo::{cloud::ClusterState, host::World, hsm::UserType};

/// Checks what holds in every world (`docs/reference/hsm-model.md` 13).
pub fn hold_invariants(world: &World) {
    let hsms = || world.cluster.nodes().iter().map(|node| node.hsm());
    for hsm in hsms() {
        assert!(
            hsm.audit_log()
                .iter()
                .map(|event| event.sequence)
                .eq(0..hsm.audit_log().len() as u64),
            "3: gaps"
        );
        assert!(hsm.audit_log().iter().is_sorted_by_key(|event| event.at));
        let officer = |user_type: UserType| user_type.is_officer() || user_type == UserType::Preco;
        assert!(
            hsm.users().iter().any(|user| officer(user.user_type())),
            "10: every HSM has an officer"
        );
    }
    let preco = hsms().any(|hsm| {
        hsm.users()
            .iter()
            .any(|user| user.user_type() == UserType::Preco)
    });
    assert_eq!(
        preco,
        world.cluster.state() == ClusterState::Initialized,
        "4"
    );
}
