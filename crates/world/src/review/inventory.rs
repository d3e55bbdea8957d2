//! Lists a cluster's keys, users, and other contents from the same evidence as its review.

use dojo_cluster::cloud::Cluster;

use super::evidence::{
    Backup, Certificate, Client, Evidence, Gap, Hsm, Inquiry, Key, Member, UnevenKey,
};
use crate::World;

/// The known items of one kind.
#[derive(Clone, Debug, PartialEq)]
pub struct List<T> {
    /// The items.
    pub items: Vec<T>,
    /// Why the list might be incomplete or out of date.
    pub doubts: Vec<Gap>,
    /// Whether it includes changes that have been made to a real cluster's copy.
    pub is_changed: bool,
}

/// What a cluster has.
#[derive(Clone, Debug, PartialEq)]
pub struct Inventory {
    /// The token keys that are described in full.
    pub keys: List<Key>,
    /// The reference and label of each key that's listed, but not described.
    pub unexamined_keys: Vec<(u64, String)>,
    /// The keys that aren't the same on every HSM.
    pub uneven_keys: Vec<UnevenKey>,
    /// The cluster's certificate, its CAs, and the trust anchors, each after what it's for.
    pub certificates: List<(&'static str, Certificate)>,
    /// The users.
    pub users: List<Member>,
    /// The HSMs.
    pub hsms: List<Hsm>,
    /// The backups.
    pub backups: List<Backup>,
    /// The Client SDK 5 clients, and whether each one turns the key availability check off.
    pub clients: List<(Client, bool)>,
}

impl Inventory {
    /// Takes the inventory of `cluster`, which must be one of the clusters in `world`.
    pub fn of(world: &World, cluster: &Cluster) -> Self {
        let evidence = Evidence::of(world, cluster);
        Self {
            keys: list(&evidence, |it| it.keys().all().to_vec()),
            unexamined_keys: list(&evidence, |it| it.unexamined_keys().all().to_vec()).items,
            uneven_keys: list(&evidence, |it| it.uneven_keys().all().to_vec()).items,
            certificates: list(&evidence, certificates),
            users: list(&evidence, |it| it.members().all().to_vec()),
            hsms: list(&evidence, |it| it.hsms().all().to_vec()),
            backups: list(&evidence, |it| it.backups().all().to_vec()),
            clients: list(&evidence, |it| {
                let (clients, unprotected) = (it.clients().all(), it.unprotected_clients().all());
                let row = |client: &Client| (client.clone(), unprotected.contains(&client.config));
                (clients.iter().filter(|it| it.config.is_sdk_5()).map(row)).collect()
            }),
        }
    }
}

fn certificates(inquiry: &Inquiry) -> Vec<(&'static str, Certificate)> {
    let own = inquiry.certificate().all().iter().map(|it| ("Cluster", it));
    let chain = inquiry.ca_chain().all().iter().map(|it| ("CA", it));
    let anchors = inquiry.anchors().all().iter();
    let anchors = anchors.map(|it| ("Mutual TLS trust anchor", &it.certificate));
    let all = own.chain(chain).chain(anchors);
    all.map(|(role, it)| (role, it.clone())).collect()
}

fn list<T>(evidence: &Evidence, read: impl FnOnce(&Inquiry) -> Vec<T>) -> List<T> {
    // A copy from version 0.2.0 doesn't say which of its parts are made up.
    if evidence.import().is_some_and(|it| it.record().is_none()) {
        return List {
            items: Vec::new(),
            doubts: vec![Gap::imported_too_early()],
            is_changed: false,
        };
    }
    let (items, notes) = evidence.inquire(read);
    let mut doubts = notes.gaps;
    doubts.dedup();
    List {
        items,
        doubts,
        is_changed: notes.is_changed,
    }
}
