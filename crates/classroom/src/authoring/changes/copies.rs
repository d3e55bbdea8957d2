//! Finds the users and keys that differ between two states of a cluster.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::{
    cloud::Cluster,
    hsm::{Hsm, Key, User, UserType},
};

/// Every HSM's copy of each user or key, by name or handle.
pub(crate) struct Copies<'a, Id, T> {
    by_id: BTreeMap<Id, Vec<&'a T>>,
    hsm_count: usize,
}

/// Returns the users in `cluster` by name, except for the appliance user.
pub(crate) fn users(cluster: &Cluster) -> Copies<'_, &str, User> {
    Copies::new(cluster, |hsm| {
        hsm.users()
            .iter()
            .filter(|user| user.user_type() != UserType::Au)
            .map(|user| (user.name(), &**user))
    })
}

/// Returns the token keys in `cluster` by handle.
pub(crate) fn token_keys(cluster: &Cluster) -> Copies<'_, u32, Key> {
    Copies::new(cluster, |hsm| {
        hsm.keys()
            .iter()
            .filter(|key| key.is_token())
            .map(|key| (key.handle, &**key))
    })
}

impl<'a, Id: Copy + Ord, T: PartialEq> Copies<'a, Id, T> {
    fn new<Items>(cluster: &'a Cluster, items: impl Fn(&'a Hsm) -> Items) -> Self
    where
        Items: Iterator<Item = (Id, &'a T)>,
    {
        let nodes = cluster.nodes();
        let mut by_id: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (id, item) in nodes.iter().flat_map(|node| items(node.hsm())) {
            by_id.entry(id).or_default().push(item);
        }
        Self {
            by_id,
            hsm_count: nodes.len(),
        }
    }

    /// Returns the copies of `id`. The list is empty if no HSM has it.
    pub(crate) fn get(&self, id: Id) -> &[&'a T] {
        self.by_id.get(&id).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = Id> {
        self.by_id.keys().copied()
    }

    /// Returns the IDs that were created, deleted, changed, or copied to more HSMs in `later`.
    /// Adding an HSM doesn't change anything that was already on every HSM.
    pub(crate) fn changed_in(&self, later: &Self) -> BTreeSet<Id> {
        self.ids()
            .chain(later.ids())
            .filter(|&id| {
                let (before, after) = (self.get(id), later.get(id));
                self.is_everywhere(id) != later.is_everywhere(id)
                    || before.iter().any(|copy| !after.contains(copy))
                    || after.iter().any(|copy| !before.contains(copy))
            })
            .collect()
    }

    pub(crate) fn is_everywhere(&self, id: Id) -> bool {
        self.get(id).len() == self.hsm_count
    }
}
