//! Lists what's on a cluster's HSMs. A user or key appears once for each HSM that has it.

use std::rc::Rc;

use dojo_cluster::{
    cloud::Cluster,
    hsm::{Key, User},
};

pub(crate) fn users(cluster: &Cluster) -> impl Iterator<Item = &Rc<User>> {
    cluster.nodes().iter().flat_map(|node| node.hsm().users())
}

pub(crate) fn keys(cluster: &Cluster) -> impl Iterator<Item = &Rc<Key>> {
    cluster.nodes().iter().flat_map(|node| node.hsm().keys())
}
