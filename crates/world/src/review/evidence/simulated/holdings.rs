//! Reads the keys and users for the key checks and the inventory.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::{bytes::to_hex, crypto::keys::Algorithm};
use dojo_cluster::{
    cloud::group_by_handle,
    hsm::{Class, Hsm, User, UserType},
};

use super::Scene;
use crate::review::evidence::{Extent, Half, Key, Member, Part, Role};

impl Scene<'_> {
    pub(in super::super) fn keys(&self) -> Part<Key> {
        let keys = self.active_hsms().flat_map(Hsm::keys);
        let groups = group_by_handle(keys.filter(|key| key.is_token()));
        Part::known(groups.iter().filter_map(|copies| {
            let key = copies.first()?;
            let flags: Vec<_> = copies.iter().map(|it| it.flags).collect();
            let users: BTreeSet<_> = copies.iter().flat_map(|it| &it.shared_with).collect();
            Some(Key {
                reference: key.handle.into(),
                label: key.label.clone(),
                class: key.class,
                algorithm: key.material.algorithm,
                bits: match key.material.algorithm {
                    Algorithm::Rsa => key.modulus_bits(),
                    _ if key.class == Class::Secret => 8 * key.reported_length(),
                    _ => 0,
                },
                flags: Some(Key::loosest(&flags)),
                owner: key.owner.clone(),
                shared_with: users.into_iter().cloned().collect(),
                quorum: Some(key.quorum).filter(|it| copies.iter().all(|key| key.quorum == *it)),
            })
        }))
    }

    pub(in super::super) fn rsa_pairs(&self) -> Part<Half> {
        let keys = self.active_hsms().flat_map(Hsm::keys);
        let rsa = keys.filter(|key| key.is_token() && key.material.algorithm == Algorithm::Rsa);
        Part::known(group_by_handle(rsa).iter().filter_map(|copies| {
            let key = copies.first()?;
            let modulus = &key.material.public_value.0;
            Some(Half {
                reference: key.handle.into(),
                pair: to_hex(&modulus[modulus.len().saturating_sub(8)..]),
            })
        }))
    }

    #[expect(clippy::unused_self, reason = "every part is read through a method")]
    pub(in super::super) fn unexamined_keys(&self) -> Part<(u64, String)> {
        Part::known([])
    }

    pub(in super::super) fn members(&self) -> Part<Member> {
        let nodes = self.cluster.nodes();
        let mut rows = BTreeMap::<_, Vec<(&Hsm, &User)>>::new();
        for hsm in nodes.iter().map(|node| node.hsm()) {
            for user in hsm.users() {
                let role = match user.user_type() {
                    UserType::Preco => Role::UnactivatedAdmin,
                    UserType::Cu => Role::CryptoUser,
                    UserType::Au => Role::Appliance,
                    _ => Role::Admin,
                };
                let row = (role, user.name().to_ascii_lowercase());
                rows.entry(row).or_default().push((hsm, user));
            }
        }
        Part::known(rows.into_iter().map(|((role, _), copies)| {
            let extent = |test: fn(&Hsm, &User) -> bool| match copies
                .iter()
                .filter(|(hsm, user)| test(hsm, user))
                .count()
            {
                0 => Extent::Nowhere,
                count if count == copies.len() => Extent::Everywhere,
                _ => Extent::Somewhere,
            };
            Member {
                name: copies[0].1.name().to_owned(),
                role,
                is_on_every_hsm: copies.len() == nodes.len(),
                locked: extent(Hsm::is_locked),
                mfa_key: extent(|_, user| user.has_two_factor()),
                quorum_key: extent(|_, user| user.has_quorum_key()),
            }
        }))
    }
}
