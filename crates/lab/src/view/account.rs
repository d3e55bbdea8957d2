//! The account as a front end shows it: network, zones, security group, the way to the owner's certificate, and what is
//! under way.

use dojo_base::clock::LabTime;
use dojo_cluster::{
    client::SDK_PORT,
    cloud::ClusterState,
    service::{
        Phase,
        network::{ACCOUNT, REGION, VPC_RANGE, ZONES},
    },
};

use crate::host::{World, account::is_signed};

/// An account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccountView {
    /// Its number and its Region.
    pub title: String,
    /// Its network.
    pub network: String,
    /// The current cluster; `None` in an empty account.
    pub cluster: Option<String>,
    /// The zones that have a subnet.
    pub zones: Vec<Zone>,
    /// Whether the client instance reaches the HSMs; `None` before the cluster has its security group.
    pub ports_are_open: Option<bool>,
    /// The way to an active cluster, each part with whether it is done.
    pub trust: [(&'static str, bool); 4],
    /// The other clusters, each with its state.
    pub others: Vec<String>,
    /// What is under way in words, and when it is done.
    pub pending: Option<(String, LabTime)>,
}

/// A zone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zone {
    /// Its name.
    pub name: &'static str,
    /// The current cluster has a subnet in it.
    pub is_used: bool,
    /// Its HSMs in that cluster: `ready`, `coming`, `failed` or `leaving`.
    pub hsms: Vec<&'static str>,
}

/// Returns the account of a world; `None` where nobody has asked the service yet.
pub fn account(world: &World) -> Option<AccountView> {
    let (account, cluster, state) = (world.account()?, &world.cluster, world.cluster.state());
    let record = account.selected_record();
    let zone = |name: &&'static str| {
        let nodes = cluster
            .nodes()
            .iter()
            .filter(|node| node.availability_zone == *name)
            .map(|_| Phase::Unclaimed);
        let slots = record
            .into_iter()
            .flat_map(|record| &record.slots)
            .filter(|slot| slot.zone == *name);
        let word = |phase| match phase {
            Phase::Unclaimed => "ready",
            Phase::Creating(_) => "creating",
            Phase::Degraded => "failed",
            Phase::Deleting(_) => "deleting",
        };
        let is_used = record.is_some_and(|record| record.subnet_in(name).is_some());
        Zone {
            name,
            is_used,
            hsms: nodes
                .chain(slots.map(|slot| slot.phase))
                .map(word)
                .collect(),
        }
    };
    let is_initialized = matches!(state, ClusterState::Initialized | ClusterState::Active);
    let is_claimed = state.is_claimed();
    Some(AccountView {
        title: format!("Account {ACCOUNT}, {REGION}"),
        network: format!("VPC {VPC_RANGE}"),
        cluster: record.map(|_| cluster.id().to_owned()),
        zones: ZONES[..3].iter().map(zone).collect(),
        ports_are_open: record
            .filter(|_| state != ClusterState::CreateInProgress)
            .map(|_| cluster.admits(SDK_PORT)),
        trust: [
            (
                "CSR",
                is_claimed || record.is_some_and(|record| record.identity().is_some()),
            ),
            ("Signed", is_claimed || is_signed(world)),
            ("Initialized", is_initialized),
            ("Active", state == ClusterState::Active),
        ],
        others: account
            .other_records()
            .map(|other| format!("{}: {}", other.cluster.id(), other.cluster.state()))
            .collect(),
        pending: account.pending().map(|pending| {
            let minutes = pending
                .due
                .micros()
                .saturating_sub(world.clock.micros())
                .div_ceil(60_000_000)
                .max(1);
            (
                format!(
                    "{} in about {minutes} min (simulated time).",
                    pending.result
                ),
                pending.due,
            )
        }),
    })
}
