//! Finds the users and keys that differ between two states of a cluster.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::hsm::{Hsm, Key, User, UserType};

use crate::host::World;

/// Every HSM's copy of each user or key, by name or handle.
pub(super) struct Copies<'a, Id, T> {
    by_id: BTreeMap<Id, Vec<&'a T>>,
    hsm_count: usize,
}

/// Returns the users in `world` by name, except for the appliance user.
pub(super) fn users(world: &World) -> Copies<'_, &str, User> {
    Copies::new(world, |hsm| {
        hsm.users()
            .iter()
            .filter(|user| user.user_type() != UserType::Au)
            .map(|user| (user.name(), &**user))
    })
}

/// Returns the token keys in `world` by handle.
pub(super) fn token_keys(world: &World) -> Copies<'_, u32, Key> {
    Copies::new(world, |hsm| {
        hsm.keys()
            .iter()
            .filter(|key| key.is_token())
            .map(|key| (key.handle, &**key))
    })
}

impl<'a, Id: Copy + Ord, T: PartialEq> Copies<'a, Id, T> {
    fn new<Items>(world: &'a World, items: impl Fn(&'a Hsm) -> Items) -> Self
    where
        Items: Iterator<Item = (Id, &'a T)>,
    {
        let nodes = world.cluster.nodes();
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
    pub(super) fn get(&self, id: Id) -> &[&'a T] {
        self.by_id.get(&id).map_or(&[], Vec::as_slice)
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = Id> {
        self.by_id.keys().copied()
    }

    /// Returns the IDs that were created, deleted, changed, or copied to more HSMs in `later`.
    /// Adding an HSM doesn't change anything that was already on every HSM.
    pub(super) fn changed_in(&self, later: &Self) -> BTreeSet<Id> {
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

    fn is_everywhere(&self, id: Id) -> bool {
        self.get(id).len() == self.hsm_count
    }
}
