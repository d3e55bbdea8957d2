//! Reads what the HSMs hold: users, quorums, keys, certificates, and mutual TLS settings.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_cluster::{
    cloud::{ClusterState, Node, group_by_handle},
    hsm::{self, Hsm, Key},
};

use super::Scene;
use crate::{
    review::evidence::{
        AdminQuorum, Anchor, Certificate, Difference, Extent, KeyQuorum, Part, Required, UnevenKey,
        User,
    },
    trust,
};

/// Everyone who has one username, with the position of their HSM.
type Namesakes<'a> = Vec<(usize, &'a hsm::User)>;

impl<'w> Scene<'w> {
    /// Returns the HSMs whose contents the review checks, which is none of them before activation.
    pub(super) fn active_nodes(&self) -> &'w [Node] {
        match self.cluster.state() {
            ClusterState::Active => self.cluster.nodes(),
            _ => &[],
        }
    }

    pub(super) fn active_hsms(&self) -> impl Iterator<Item = &'w Hsm> + use<'w> {
        self.active_nodes().iter().map(Node::hsm)
    }

    fn extent(&self, positions: impl IntoIterator<Item = usize>) -> Extent {
        let bits =
            (positions.into_iter()).fold(0, |bits: u32, position| bits | 1 << (position % 32));
        match bits.count_ones() as usize {
            0 => Extent::Nowhere,
            count if count == self.active_nodes().len() => Extent::Everywhere,
            _ if self.hides_positions => Extent::Somewhere,
            _ => Extent::Only(bits),
        }
    }

    fn where_true(&self, test: impl Fn(&Hsm) -> bool) -> Extent {
        let hsms = self.active_hsms().enumerate();
        self.extent(hsms.filter_map(|(position, hsm)| test(hsm).then_some(position)))
    }

    /// `values` has one entry for each HSM, which is 0 if the HSM lacks the key.
    fn required(&self, values: Vec<u32>) -> Required {
        let is_compared = |value: &&u32| **value > 0 || !self.hides_positions;
        let distinct: BTreeSet<_> = values.iter().filter(is_compared).copied().collect();
        match Vec::from_iter(distinct)[..] {
            [value] => Required::Same(value),
            _ if self.hides_positions => Required::Inconsistent,
            _ => Required::PerHsm(values),
        }
    }

    fn namesakes(&self) -> impl Iterator<Item = Namesakes<'w>> + use<'w> {
        let mut by_name = BTreeMap::<_, Namesakes>::new();
        for (position, hsm) in self.active_hsms().enumerate() {
            for user in hsm.users() {
                let name = user.name().to_ascii_lowercase();
                by_name.entry(name).or_default().push((position, user));
            }
        }
        by_name.into_values()
    }

    /// Compares the HSMs' copies of each user in `namesakes`.
    fn differences(&self, namesakes: &Namesakes) -> BTreeSet<Difference> {
        let mut found = BTreeSet::new();
        let is_everywhere = |positions: Vec<usize>| self.extent(positions) == Extent::Everywhere;
        let has_gaps = !is_everywhere(namesakes.iter().map(|(at, _)| *at).collect());
        let types = namesakes.iter().map(|(_, user)| user.user_type());
        let has_several_types = types.clone().any(|it| Some(it) != types.clone().next());
        found.extend(has_gaps.then_some(Difference::Coverage));

        for (_, user) in namesakes {
            let copies = (namesakes.iter()).filter(|(_, it)| it.user_type() == user.user_type());
            if has_several_types && !is_everywhere(copies.clone().map(|(at, _)| *at).collect()) {
                found.insert(Difference::Role);
            }
            let Some((_, first)) = copies.clone().next() else {
                continue;
            };
            let comparisons = [
                (Difference::Mfa, first.two_factor() == user.two_factor()),
                (
                    Difference::QuorumKey,
                    first.quorum_key() == user.quorum_key(),
                ),
                (Difference::Password, first.shares_password(user)),
                (Difference::Id, first.id() == user.id()),
            ];
            found.extend(comparisons.iter().filter(|it| !it.1).map(|it| it.0));
        }
        found
    }

    pub(in super::super) fn users(&self) -> Part<User> {
        let nodes = self.active_nodes();
        Part::known(self.namesakes().map(|namesakes| {
            let is_locked = |(at, user): &(usize, &hsm::User)| nodes[*at].hsm().is_locked(user);
            let usable_if = |test: fn(&hsm::User) -> bool| {
                let usable = namesakes.iter().filter(|it| !is_locked(it) && test(it.1));
                self.extent(usable.map(|(at, _)| *at))
            };
            let mut differences = self.differences(&namesakes);
            differences.retain(|it| !is_hidden(*it));
            User {
                name: namesakes[0].1.name().to_owned(),
                administers: usable_if(|user| user.user_type().is_officer()),
                approves: usable_if(hsm::User::has_quorum_key),
                is_locked: namesakes.iter().any(is_locked),
                differences,
            }
        }))
    }

    pub(in super::super) fn hidden_differences(&self) -> Part<(String, Difference)> {
        Part::known(self.namesakes().flat_map(|namesakes| {
            let name = namesakes[0].1.name();
            let differences = self.differences(&namesakes).into_iter();
            (differences.filter(|it| is_hidden(*it))).map(move |it| (name.to_owned(), it))
        }))
    }

    pub(in super::super) fn admin_quorums(&self) -> Part<AdminQuorum> {
        let services = self.active_hsms().take(1).flat_map(Hsm::services);
        Part::known(services.map(|&service| AdminQuorum {
            service,
            required: self.required(self.active_hsms().map(|it| it.m_value(service)).collect()),
        }))
    }

    pub(in super::super) fn has_keys(&self) -> Part<bool> {
        Part::known([self.cluster.has_keys()])
    }

    pub(in super::super) fn key_quorums(&self) -> Part<KeyQuorum> {
        let required = |key: &Key| key.quorum.usage.max(key.quorum.management);
        let mut protected = BTreeMap::<_, Vec<_>>::new();
        for (position, hsm) in self.active_hsms().enumerate() {
            for key in hsm.keys().iter().filter(|key| required(key) > 1) {
                (protected.entry(key.handle).or_default()).push((position, key));
            }
        }
        Part::known(protected.into_iter().map(|(handle, copies)| {
            let mut values = vec![0; self.active_nodes().len()];
            let mut users = BTreeMap::<_, Vec<_>>::new();
            for (position, key) in &copies {
                values[*position] = required(key);
                for name in key.shared_with.iter().chain([&key.owner]) {
                    (users.entry(name.to_ascii_lowercase()).or_default()).push(*position);
                }
            }
            KeyQuorum {
                reference: handle.into(),
                label: copies[0].1.label.clone(),
                is_everywhere: copies.len() == values.len(),
                required: self.required(values),
                users: (users.into_iter().map(|(name, at)| (name, self.extent(at)))).collect(),
            }
        }))
    }

    pub(in super::super) fn uneven_keys(&self) -> Part<UnevenKey> {
        let is_same = |a: &Rc<Key>, b: &Rc<Key>| {
            Rc::ptr_eq(a, b)
                || (a.label == b.label
                    && a.id == b.id
                    && a.flags == b.flags
                    && a.shared_with.len() == b.shared_with.len()
                    && a.shared_with.iter().all(|user| b.is_shared_with(user)))
        };
        let nodes = self.cluster.nodes();
        let keys = nodes.iter().flat_map(|node| node.hsm().keys());
        let copies = group_by_handle(keys.filter(|key| key.is_token()));
        Part::known(copies.iter().filter_map(|copies| {
            let (first, others) = copies.split_first()?;
            let is_missing = copies.len() < nodes.len();
            let differs = !others.iter().all(|other| is_same(first, other));
            (is_missing || differs).then(|| UnevenKey {
                reference: first.handle.into(),
                label: first.label.clone(),
                is_missing,
                differs,
            })
        }))
    }

    pub(in super::super) fn enforcement(&self) -> Part<Extent> {
        Part::known([self.where_true(|hsm| hsm.mutual_tls().is_enforced)])
    }

    pub(in super::super) fn anchors(&self) -> Part<Anchor> {
        let anchors = self.active_hsms().flat_map(|hsm| &hsm.mutual_tls().anchors);
        let anchors: BTreeSet<_> = anchors.map(|it| (it.reference, &it.pem)).collect();
        Part::known(anchors.into_iter().filter_map(|(reference, pem)| {
            let extent = self.where_true(|hsm| hsm.mutual_tls().anchor(pem).is_some());
            Some(Anchor {
                reference,
                certificate: Certificate::read_all(pem).max_by_key(|it| it.expires)?,
                is_everywhere: extent == Extent::Everywhere,
            })
        }))
    }

    pub(in super::super) fn certificate(&self) -> Part<Certificate> {
        let info = trust::cluster_certificate(self.world, self.cluster);
        let exists = info.is_some() || self.cluster.certificate().is_some();
        Part::known(exists.then(|| info.into()))
    }

    pub(in super::super) fn ca_chain(&self) -> Part<Certificate> {
        let mut chain = trust::ca_chain(self.world, self.cluster);
        if chain.is_empty() && self.cluster.state().is_claimed() {
            chain.push(None);
        }
        Part::known(chain.into_iter().map(Certificate::from))
    }
}

/// Returns `true` for a difference that `user list` doesn't show.
fn is_hidden(difference: Difference) -> bool {
    matches!(difference, Difference::Password | Difference::Id)
}
