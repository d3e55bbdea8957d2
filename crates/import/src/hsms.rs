//! Fills the copy's HSMs with the listed users, quorums, and keys.
//!
//! CloudHSM CLI says that HSMs differ, but not which ones, so the copy puts the differences on its
//! last HSM.

use dojo_world::COPY_PASSWORD;
use std::collections::{BTreeMap, BTreeSet};

use dojo_base::clock::LabTime;
use dojo_cluster::{
    cloud::ClusterState,
    hsm::{Hsm, HsmType, MutualTls, Policy, PublicKey, Service, TrustAnchor, UserType},
    secret::{Salt, Secret},
};

use crate::{
    cli::{Extent, QuorumValue, Role, User},
    client::{MutualTlsFiles, uses_mutual_tls},
    facts::Facts,
    material::signing_keys,
};

/// What the copy's HSMs hold, by their distance from the end of the list.
pub(crate) struct Contents([Hsm; 3]);

/// Each user's private and public key in PEM format, for those who have registered one.
pub(crate) type SigningKeys<'a> = Vec<(&'a User, [String; 2])>;

/// Assigns the built-in keys in turn, starting with the admins. Users with one name share a key.
pub(crate) fn assign_signing_keys<'a>(facts: &Facts<'a>) -> SigningKeys<'a> {
    let has_key =
        |user: &&User| user.quorum_key != Extent::Nowhere || user.mfa_key != Extent::Nowhere;
    let mut users: Vec<_> = facts.users().iter().filter(has_key).collect();
    users.sort_by_key(|user| !user.may_be(Role::Admin));
    let keys = signing_keys();
    let mut turns = BTreeMap::new();
    let assign = |user: &'a User| {
        let next = turns.len();
        let turn = *turns.entry(&user.name).or_insert(next);
        let turn = if crate::client::has_own_key_file(user, turn) {
            turn
        } else {
            0
        };
        (user, keys[turn % keys.len()].clone())
    };
    users.into_iter().map(assign).collect()
}

impl Contents {
    pub(crate) fn new(
        facts: &Facts,
        signing_keys: &SigningKeys,
        salt: &Salt,
        now: LabTime,
        notes: &mut Vec<String>,
    ) -> Self {
        let password = Secret::new(salt, COPY_PASSWORD);
        let keys = facts.keys.copies(salt, now, notes);
        Self([0, 1, 2].map(|from_end| {
            let is_last = from_end == 0;
            let mut hsm = with_users(facts, &password, salt, is_last);
            apply_user_states(&mut hsm, from_end, facts.users(), signing_keys, &password);
            let services = [Service::Users, Service::Quorum, Service::Cluster];
            for (service, value) in services
                .into_iter()
                .zip(facts.quorums.iter().flat_map(|it| it.1))
            {
                match *value {
                    QuorumValue::Known(count) => hsm.require_approvals(service, count),
                    QuorumValue::Inconsistent if !is_last => hsm.require_approvals(service, 2),
                    _ => {}
                }
            }
            hsm.replace_mutual_tls(mutual_tls(facts, is_last));
            let list = if is_last { &keys.drifted } else { &keys.usual };
            hsm.replace_keys(list.clone(), keys.last_handle);
            hsm
        }))
    }

    /// Returns the contents of an HSM that has no drift.
    pub(crate) fn usual(&self) -> &Hsm {
        &self.0[2]
    }

    /// Returns the contents of the HSM at `index` in a cluster of `count`.
    pub(crate) fn at(&self, index: usize, count: usize) -> &Hsm {
        let drifted = self.0.get(count - 1 - index).filter(|_| count > 1);
        drifted.unwrap_or(self.usual())
    }
}

fn user_type(user: &User) -> Option<UserType> {
    match user.role {
        Role::Admin | Role::Inconsistent => Some(UserType::Co),
        Role::CryptoUser => Some(UserType::Cu),
        Role::UnactivatedAdmin => Some(UserType::Preco),
        Role::Appliance => None,
    }
}

fn with_users(facts: &Facts, password: &Secret, salt: &Salt, is_last: bool) -> Hsm {
    let policy = Policy {
        hsm_type: match facts.cluster.mode.as_deref() {
            _ if facts.cluster.is_hsm1() => HsmType::Hsm1,
            Some("NON_FIPS") => HsmType::Hsm2mNonFips,
            _ => HsmType::Hsm2m,
        },
        ..Policy::default()
    };
    if facts.state != ClusterState::Active {
        let preco = (UserType::Preco, "admin", Secret::new(salt, "password"));
        return Hsm::initialized("", policy, preco);
    }

    let mut users = facts.users().to_vec();
    if facts.users.is_none() {
        let shared = facts.keys.tokens().flat_map(|key| &key.shared_with);
        let owners = facts.keys.tokens().map(|key| &key.owner);
        let names: BTreeSet<_> = owners.chain(shared.map(|(name, _)| name)).collect();
        let names = names.into_iter().take(dojo_cluster::hsm::USERS_MAX - 2);
        users.push(User::stand_in("admin", Role::Admin));
        users.extend(names.map(|name| User::stand_in(name, Role::CryptoUser)));
    }
    // A user who's missing from an HSM gets a last ID, so that creating them there gives the same one.
    users.sort_by_key(|user| !user.is_on_every_hsm);
    let admin = users.iter().find(|user| user.may_be(Role::Admin));
    let first = admin.map_or("admin", |user| &user.name);
    let mut hsm = Hsm::initialized("", policy, (UserType::Co, first, password.clone()));
    if admin.is_none() {
        hsm.remove_user(UserType::Co, first);
    }
    for user in users.iter().filter(|user| user.is_on_every_hsm || !is_last) {
        if let Some(user_type) = user_type(user) {
            hsm.set_user_password(user_type, &user.name, password.clone());
        }
    }
    hsm
}

/// Applies lockouts, registered keys, and drift to the HSM that's `from_end` places from the last.
fn apply_user_states(
    hsm: &mut Hsm,
    from_end: usize,
    users: &[User],
    signing_keys: &SigningKeys,
    password: &Secret,
) {
    for user in users {
        let Some(mut user_type) = user_type(user) else {
            continue;
        };
        let name = &user.name;
        if !user.is_on_every_hsm && from_end == 0 {
            if hsm.user(user_type, name).is_some() {
                hsm.remove_user(user_type, name);
            }
            continue;
        }
        // A user differs on the last HSM that has them.
        let differs = from_end == usize::from(!user.is_on_every_hsm);
        if differs && user.role == Role::Inconsistent {
            hsm.remove_user(user_type, name);
            user_type = UserType::Cu;
            hsm.set_user_password(user_type, name, password.clone());
        }
        if user.locked == Extent::Everywhere || (differs && user.locked == Extent::Somewhere) {
            hsm.set_login_failures(user_type, name, hsm.policy().login_failures_max + 1);
        }

        let Some((_, [_, public])) = signing_keys.iter().find(|(it, _)| std::ptr::eq(*it, user))
        else {
            continue;
        };
        let has = |key| key == Extent::Everywhere || (!differs && key == Extent::Somewhere);
        if has(user.quorum_key) {
            hsm.register_quorum_key(user_type, name, PublicKey::new(public));
        }
        if has(user.mfa_key) {
            hsm.register_two_factor_key(user_type, name, PublicKey::new(public));
        }
    }
}

fn mutual_tls(facts: &Facts, is_last: bool) -> MutualTls {
    let stand_in = || MutualTlsFiles::built_in().anchor.to_owned();
    let mut listed: Vec<_> = facts.anchors().iter().collect();
    listed.retain(|it| matches!(it.reference, 1 | 2) && it.pem.is_some());
    listed.sort_by_key(|it| (it.reference, !it.is_on_every_hsm));
    listed.dedup_by_key(|it| it.reference);
    let in_use = listed.iter().copied().min_by_key(|it| !it.is_on_every_hsm);
    let mut anchors: Vec<_> = (listed.iter().filter(|it| it.is_on_every_hsm || !is_last))
        .map(|&it| TrustAnchor {
            reference: it.reference,
            pem: it.pem.clone().unwrap_or_default(),
            stand_in: (uses_mutual_tls(facts) && Some(it) == in_use).then(stand_in),
        })
        .collect();
    if listed.is_empty() && uses_mutual_tls(facts) {
        anchors.push(TrustAnchor {
            reference: 1,
            pem: stand_in(),
            stand_in: None,
        });
    }
    let enforcement = facts.enforcement().unwrap_or(Extent::Nowhere);
    MutualTls {
        anchors,
        is_enforced: enforcement == Extent::Everywhere
            || (enforcement == Extent::Somewhere && !is_last),
    }
}
