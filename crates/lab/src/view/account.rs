//! Builds the AWS account diagram, which shows the network and how far cluster setup has
//! progressed.

use dojo_base::clock::LabTime;
use dojo_cluster::{
    client::SDK_PORT,
    cloud::ClusterState,
    service::{
        HsmPhase, PendingChange,
        network::{ACCOUNT, REGION, VPC_CIDR, ZONES},
    },
};

use crate::host::{World, account::is_signed};

const MICROS_PER_MINUTE: u64 = 60_000_000;

/// The number of Availability Zones where the VPC has a subnet. These zones are listed first in
/// [`ZONES`].
const ZONES_WITH_SUBNETS: usize = 3;

/// An overview of the AWS account and its current cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccountView {
    /// A heading with the account ID and Region.
    pub title: String,
    /// A label with the VPC's CIDR block.
    pub network: String,
    /// The ID of the current cluster, or `None` if the account has no clusters.
    pub cluster: Option<String>,
    /// The Availability Zones where the VPC has a subnet.
    pub zones: Vec<Zone>,
    /// Whether the cluster's security group lets the client instance reach the HSMs. It's `None`
    /// until the cluster has been created.
    pub ports_are_open: Option<bool>,
    /// The cluster setup milestones, as `(label, is_reached)` pairs.
    pub milestones: [(&'static str, bool); 4],
    /// The ID and state of each of the account's other clusters, formatted for display.
    pub other_clusters: Vec<String>,
    /// The operation in progress, if any, as a `(description, finish time)` pair.
    pub pending: Option<(String, LabTime)>,
}

/// An Availability Zone in the account diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zone {
    /// The zone's name, such as `us-west-2a`.
    pub name: &'static str,
    /// Whether the current cluster uses a subnet in this zone.
    pub is_used: bool,
    /// The state of each of the cluster's HSMs in this zone: `ready`, `creating`, `failed`, or
    /// `deleting`.
    pub hsms: Vec<&'static str>,
}

/// Summarizes the AWS account, or returns `None` if there isn't one yet. Some presets don't create
/// the account until the first AWS API call.
pub fn account(world: &World) -> Option<AccountView> {
    let account = world.account()?;
    let cluster = &world.cluster;
    let state = cluster.state();
    let record = account.selected_record();

    let zone = |name: &&'static str| {
        let ready = cluster
            .nodes()
            .iter()
            .filter(|node| node.availability_zone == *name)
            .map(|_| "ready");
        let others = record
            .into_iter()
            .flat_map(|record| &record.pending_hsms)
            .filter(|slot| slot.zone == *name)
            .map(|slot| phase_label(slot.phase));
        Zone {
            name,
            is_used: record.is_some_and(|record| record.subnet_in(name).is_some()),
            hsms: ready.chain(others).collect(),
        }
    };

    let is_created = record.is_some() && state != ClusterState::CreateInProgress;
    let has_csr = record.is_some_and(|record| record.identity().is_some());
    let is_claimed = state.is_claimed();
    let is_initialized = matches!(state, ClusterState::Initialized | ClusterState::Active);

    Some(AccountView {
        title: format!("Account {ACCOUNT}, {REGION}"),
        network: format!("VPC {VPC_CIDR}"),
        cluster: record.map(|_| cluster.id().to_owned()),
        zones: ZONES[..ZONES_WITH_SUBNETS].iter().map(zone).collect(),
        ports_are_open: is_created.then(|| cluster.allows_port(SDK_PORT)),
        milestones: [
            ("CSR", is_claimed || has_csr),
            ("Signed", is_claimed || is_signed(world)),
            ("Initialized", is_initialized),
            ("Active", state == ClusterState::Active),
        ],
        other_clusters: account
            .other_records()
            .map(|other| format!("{}: {}", other.cluster.id(), other.cluster.state()))
            .collect(),
        pending: account
            .next_change()
            .map(|pending| (describe_pending(&pending, world.clock), pending.due)),
    })
}

fn phase_label(phase: HsmPhase) -> &'static str {
    match phase {
        HsmPhase::Uninitialized => "ready",
        HsmPhase::Creating(_) => "creating",
        HsmPhase::Degraded => "failed",
        HsmPhase::Deleting(_) => "deleting",
    }
}

fn describe_pending(pending: &PendingChange, now: LabTime) -> String {
    let remaining_micros = pending.due.micros().saturating_sub(now.micros());
    let minutes = remaining_micros.div_ceil(MICROS_PER_MINUTE).max(1);
    format!(
        "{} in about {minutes} min (simulated time).",
        pending.description
    )
}
