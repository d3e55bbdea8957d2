//! Lists a world's clusters, users, and keys, and recognizes them in a later state of that world.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::iter::Gather;
use dojo_cluster::{
    cloud::{Cluster, ClusterState, Node},
    hsm::{Hsm, Key, User, UserType},
};
use dojo_lesson::{Resource, ResourceKind};

use super::{World, keys};

/// Lists every cluster, along with its token keys and its users other than the appliance user.
pub fn list(world: &World) -> Vec<Resource> {
    clusters(world)
        .flat_map(|cluster| {
            let kinds = [ResourceKind::Cluster]
                .into_iter()
                .chain(users_in(cluster))
                .chain(keys_in(cluster));
            kinds.map(|kind| Resource {
                cluster: cluster.id().to_owned(),
                kind,
            })
        })
        .collect()
}

/// Returns `true` if `resource` hasn't been deleted. A user or key needs to be on only one HSM,
/// because it can be copied from there to the others.
pub fn exists(world: &World, resource: &Resource) -> bool {
    let Some(cluster) = cluster_of(world, resource) else {
        return false;
    };
    let mut hsms = hsms(cluster);
    match &resource.kind {
        ResourceKind::Cluster => true,
        ResourceKind::User { name, ids } => hsms.any(|hsm| has_user(hsm, name, ids)),
        ResourceKind::Key { .. } => hsms.any(|hsm| find_key(hsm, resource).is_some()),
    }
}

/// Returns `true` if every HSM in the cluster has the key `resource`, and each copy meets
/// `conditions`. See [`keys::has_key`] for their syntax.
pub fn has_key_everywhere(world: &World, resource: &Resource, conditions: &str) -> bool {
    let has_key = |hsm: &Hsm| {
        find_key(hsm, resource).is_some_and(|key| keys::meets_conditions(hsm, key, conditions))
    };
    cluster_of(world, resource)
        .is_some_and(|cluster| !cluster.nodes().is_empty() && hsms(cluster).all(has_key))
}

/// Iterates over the HSMs that have the key `resource`, along with each one's copy.
pub fn key_copies<'a>(
    world: &'a World,
    resource: &Resource,
) -> impl Iterator<Item = (&'a Hsm, &'a Key)> {
    cluster_of(world, resource)
        .into_iter()
        .flat_map(hsms)
        .filter_map(|hsm| Some((hsm, find_key(hsm, resource)?)))
}

/// Returns `true` if every remaining copy of the key `resource` meets `conditions`.
pub fn is_key_unchanged(world: &World, resource: &Resource, conditions: &str) -> bool {
    key_copies(world, resource).all(|(hsm, key)| keys::meets_conditions(hsm, key, conditions))
}

/// Returns each key in `cluster` with each user that it's shared with, once per HSM.
pub fn shares(cluster: &Cluster) -> impl Iterator<Item = (&Key, &str)> {
    hsms(cluster)
        .flat_map(Hsm::keys)
        .flat_map(|key| key.shared_with.iter().map(|user| (&**key, user.as_str())))
}

pub(crate) fn clusters(world: &World) -> impl Iterator<Item = &Cluster> {
    world.cluster.all().filter(|cluster| {
        !matches!(
            cluster.state(),
            ClusterState::Deleted | ClusterState::DeleteInProgress
        )
    })
}

fn cluster_of<'a>(world: &'a World, resource: &Resource) -> Option<&'a Cluster> {
    clusters(world).find(|cluster| cluster.id() == resource.cluster)
}

fn hsms(cluster: &Cluster) -> impl Iterator<Item = &Hsm> {
    cluster.nodes().iter().map(Node::hsm)
}

fn users_in(cluster: &Cluster) -> Vec<ResourceKind> {
    // An officer and a crypto user can have the same name.
    let identify = |user: &User| (user.name().to_lowercase(), user.user_type() == UserType::Cu);
    let absent: BTreeMap<_, _> = hsms(cluster)
        .map(|hsm| (hsm.id().to_owned(), None))
        .gather();

    let mut users = BTreeMap::new();
    for hsm in hsms(cluster) {
        for user in hsm.users() {
            if user.user_type() != UserType::Au {
                let (_, ids) = users
                    .entry(identify(user))
                    .or_insert_with(|| (user.name().to_owned(), absent.clone()));
                ids.insert(hsm.id().to_owned(), Some(user.id()));
            }
        }
    }
    users
        .into_values()
        .map(|(name, ids)| ResourceKind::User { name, ids })
        .collect()
}

fn keys_in(cluster: &Cluster) -> Vec<ResourceKind> {
    let mut seen = BTreeSet::new();
    hsms(cluster)
        .flat_map(Hsm::keys)
        .filter(|key| key.is_token() && seen.insert(key.handle))
        .map(|key| ResourceKind::Key {
            label: key.label.clone(),
            handle: key.handle,
            created: key.created.micros(),
        })
        .collect()
}

fn has_user(hsm: &Hsm, name: &str, ids: &BTreeMap<String, Option<u32>>) -> bool {
    let is_original = |id| match ids.get(hsm.id()) {
        Some(original) => *original == Some(id),
        // An HSM that was added later is a clone of one of the others.
        None => ids.values().any(|original| *original == Some(id)),
    };
    hsm.users()
        .iter()
        .any(|user| user.name().eq_ignore_ascii_case(name) && is_original(user.id()))
}

fn find_key<'a>(hsm: &'a Hsm, resource: &Resource) -> Option<&'a Key> {
    let ResourceKind::Key {
        handle, created, ..
    } = resource.kind
    else {
        return None;
    };
    hsm.keys()
        .iter()
        .map(|key| &**key)
        .find(|key| key.handle == handle && key.created.micros() == created)
}
