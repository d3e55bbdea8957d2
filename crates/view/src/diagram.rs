//! Builds the cluster diagram: the two machines, the network, the HSMs in each Availability Zone,
//! and how far cluster setup has progressed.
//!
//! The diagram has no geometry. A front end lays it out to fit the space that it has.

use std::collections::BTreeMap;

use dojo_base::clock::LabTime;
use dojo_cluster::{
    client::SDK_PORT,
    cloud::{Cluster, ClusterState},
    service::{
        Account, ClusterRecord,
        network::{Network, Placement, VPC, VPC_CIDR},
    },
};
use dojo_lab::{Lab, TerminalId};
use dojo_machine::MachineId;
use dojo_world::{World, account::is_signed, keys};

use super::{commands::tool_name, hsm_card::HsmCard};

/// The most HSMs that the diagram shows in detail. A larger cluster, or one of several, gets
/// compact cards.
const DETAILED_HSMS_MAX: usize = 3;

const MICROS_PER_MINUTE: u64 = 60_000_000;

const LONG_SLEEP_MICROS: u64 = 10_000_000;

/// Everything that the cluster diagram shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagram {
    /// The learner's own computer, which is outside the VPC.
    pub laptop: MachineCard,
    /// The client instance, which runs the CloudHSM tools.
    pub instance: MachineCard,
    /// A label with the VPC's CIDR block.
    pub network: String,
    /// The state of the connection from the client instance to the HSMs.
    pub link: Link,
    /// The current cluster, or `None` if the account has no clusters.
    pub cluster: Option<ClusterCard>,
    /// The ID and state of each of the account's other clusters.
    pub other_clusters: Vec<(String, ClusterState)>,
    /// The same clusters as in `other_clusters`, with their HSMs.
    pub other_cards: Vec<ClusterCard>,
    /// The stages of cluster setup, as `(label, is_reached)` pairs. A stage that hasn't been
    /// reached is worded as an action. The list is empty if the lab started with an active cluster.
    pub milestones: Vec<(&'static str, bool)>,
}

/// The local computer or the client instance in the diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MachineCard {
    /// The machine's IP address.
    pub address: String,
    /// The program that's running in each terminal on this machine, such as `CMU`. If the lab has
    /// several terminals, each name starts with the terminal's number.
    pub programs: Vec<String>,
}

/// The state of the connection from the client instance to the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Link {
    /// No tool has a session on an HSM.
    Idle,
    /// A tool has a session on at least one reachable HSM.
    Connected,
    /// The cluster's security group doesn't let the client instance reach the HSMs.
    Blocked,
}

/// A cluster in the diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterCard {
    /// The cluster's ID, such as `cluster-igklspoyj5v`.
    pub id: String,
    /// The cluster's Region, if the account has several clusters.
    pub region: Option<String>,
    /// The HSM type, or `None` if the lab hasn't used the AWS API.
    pub hsm_type: Option<String>,
    /// The Availability Zones where the cluster has a subnet or an HSM, in alphabetical order.
    pub zones: Vec<Zone>,
    /// Whether there are few enough HSMs for each card to list its users, keys, and last event.
    pub is_detailed: bool,
}

/// An Availability Zone in the diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zone {
    /// The zone's name, such as `us-west-2a`.
    pub name: String,
    /// The name of the cluster's subnet in this zone, such as `private-a`, if it's known.
    pub subnet: Option<String>,
    /// The cluster's HSMs in this zone, including any that are being created or deleted.
    pub hsms: Vec<HsmCard>,
}

impl Diagram {
    /// Iterates over the current cluster's HSMs, one Availability Zone at a time.
    pub fn hsms(&self) -> impl Iterator<Item = &HsmCard> {
        self.cluster
            .iter()
            .flat_map(|cluster| &cluster.zones)
            .flat_map(|zone| &zone.hsms)
    }
}

/// Builds the diagram of a lab's current cluster.
pub fn diagram(lab: &Lab) -> Diagram {
    let world = lab.world();
    let cluster = world.cluster.current();
    let record = world.record_of(cluster);
    let has_cluster = world.account().is_none() || record.is_some();

    let mut diagram = Diagram {
        laptop: machine_card(lab, MachineId::Laptop),
        instance: machine_card(lab, MachineId::Instance),
        network: match record.map(|record| &record.placement) {
            Some(Placement { vpc, .. }) if vpc != VPC => {
                "Separate client and cluster VPCs".to_owned()
            }
            _ => format!("VPC {VPC_CIDR}"),
        },
        link: Link::Idle,
        cluster: has_cluster.then(|| cluster_card(lab, cluster, record)),
        other_clusters: world
            .account()
            .into_iter()
            .flat_map(Account::other_records)
            .map(|other| (other.cluster.id().to_owned(), other.cluster.state()))
            .collect(),
        other_cards: world
            .account()
            .into_iter()
            .flat_map(Account::other_records)
            .map(|other| cluster_card(lab, &other.cluster, Some(other)))
            .collect(),
        milestones: Vec::new(),
    };

    let is_created = has_cluster && cluster.state() != ClusterState::CreateInProgress;
    if let Some(card) = &diagram.cluster {
        diagram.link = link_to(cluster, card);
    }

    // With several clusters, it wouldn't be clear which one the milestones describe.
    if lab.start().preset.needs_setup() && diagram.other_clusters.is_empty() {
        diagram.milestones = milestones(world, cluster, record, is_created);
    }
    diagram
}

pub(super) fn link_to(cluster: &Cluster, card: &ClusterCard) -> Link {
    let mut hsms = card.zones.iter().flat_map(|zone| &zone.hsms);
    if cluster.state() != ClusterState::CreateInProgress && !cluster.allows_port(SDK_PORT) {
        Link::Blocked
    } else if hsms.any(|hsm| hsm.is_connected) {
        Link::Connected
    } else {
        Link::Idle
    }
}

/// Describes the AWS operation that's in progress, such as an HSM being created, and returns the
/// time when it will finish.
pub fn pending_change(world: &World) -> Option<(String, LabTime)> {
    let pending = world.account()?.next_change()?;
    Some(describe_wait(pending.description, pending.due, world))
}

/// Like [`pending_change`], for a `sleep` in `terminal` that's long enough to be worth skipping.
pub fn long_sleep(lab: &Lab, terminal: TerminalId) -> Option<(String, LabTime)> {
    let world = lab.world();
    let session = lab.session(terminal).filter(|it| it.program() == "sleep")?;
    let due = session.wake_time(world)?;
    (due >= world.clock.plus_micros(LONG_SLEEP_MICROS))
        .then(|| describe_wait("The sleep command ends", due, world))
}

fn describe_wait(what: &str, due: LabTime, world: &World) -> (String, LabTime) {
    let remaining_micros = due.micros().saturating_sub(world.clock.micros());
    let minutes = remaining_micros.div_ceil(MICROS_PER_MINUTE).max(1);
    (
        format!("{what} in about {minutes} min (simulated time)."),
        due,
    )
}

fn machine_card(lab: &Lab, machine: MachineId) -> MachineCard {
    let has_one_terminal = lab.terminals().count() == 1;
    let programs = lab.terminals().filter_map(|terminal| {
        let session = lab.session(terminal)?;
        if session.is_connected() != (machine == MachineId::Instance) {
            return None;
        }
        let program = tool_name(session.program());
        Some(if has_one_terminal {
            program.to_owned()
        } else {
            format!("{terminal}: {program}")
        })
    });
    MachineCard {
        address: lab.world().machine(machine).address.clone(),
        programs: programs.collect(),
    }
}

pub(super) fn cluster_card(
    lab: &Lab,
    cluster: &Cluster,
    record: Option<&ClusterRecord>,
) -> ClusterCard {
    let pending = record.map_or(&[][..], |record| &record.pending_hsms);
    let is_only_cluster = lab.world().cluster.all().nth(1).is_none();
    let is_detailed = is_only_cluster && cluster.nodes().len() + pending.len() <= DETAILED_HSMS_MAX;
    let mut key_summaries = if is_detailed && cluster.has_keys() {
        keys::summaries(cluster).into_iter()
    } else {
        Vec::new().into_iter()
    };

    let standard = Network::default();
    let network = lab
        .world()
        .account()
        .map_or(&standard, |account| &account.network);
    let mut zones = BTreeMap::<&str, Vec<HsmCard>>::new();
    for subnet in record
        .into_iter()
        .flat_map(|record| network.subnets_of(record))
    {
        zones.entry(&subnet.zone).or_default();
    }
    for (index, node) in cluster.nodes().iter().enumerate() {
        let mut card = HsmCard::running(node, index);
        if is_detailed {
            card.add_details(lab, node, key_summaries.next());
        }
        zones.entry(&node.availability_zone).or_default().push(card);
    }
    for hsm in pending {
        let card = HsmCard::pending(hsm);
        zones.entry(&hsm.zone).or_default().push(card);
    }

    ClusterCard {
        id: cluster.id().to_owned(),
        region: record
            .filter(|_| !is_only_cluster)
            .map(|record| record.placement.region.clone()),
        hsm_type: record.map(|record| record.hsm_type.clone()),
        zones: zones
            .into_iter()
            .map(|(name, hsms)| Zone {
                name: name.to_owned(),
                subnet: subnet_name(network, record, name, &hsms),
                hsms,
            })
            .collect(),
        is_detailed,
    }
}

/// Finds the cluster's subnet in `zone`. Some presets take their IP addresses from AWS's examples,
/// which don't match the lab's subnets, so a subnet is named only if it contains all of `hsms`.
fn subnet_name(
    network: &Network,
    record: Option<&ClusterRecord>,
    zone: &str,
    hsms: &[HsmCard],
) -> Option<String> {
    let subnet = match record {
        Some(record) => network.subnet_in(record, zone),
        None => network.subnets.iter().find(|subnet| subnet.zone == zone),
    }?;
    let name = network.name(&subnet.id).unwrap_or(&subnet.id);
    hsms.iter()
        .all(|hsm| subnet.can_assign(&hsm.address))
        .then(|| name.to_owned())
}

fn milestones(
    world: &World,
    cluster: &Cluster,
    record: Option<&ClusterRecord>,
    is_created: bool,
) -> Vec<(&'static str, bool)> {
    let state = cluster.state();
    let is_claimed = state.is_claimed();
    let has_first_hsm = record.is_some_and(ClusterRecord::has_identity);
    let is_initialized = matches!(state, ClusterState::Initialized | ClusterState::Active);
    let milestone =
        |action, result, is_reached| (if is_reached { result } else { action }, is_reached);
    vec![
        milestone("Create a cluster", "Cluster created", is_created),
        milestone("Add an HSM", "HSM added", is_claimed || has_first_hsm),
        milestone(
            "Sign the CSR",
            "CSR signed",
            is_claimed || is_signed(world, cluster),
        ),
        milestone("Initialize", "Initialized", is_initialized),
        milestone("Activate", "Activated", state == ClusterState::Active),
    ]
}
