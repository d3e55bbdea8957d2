//! Assembles the world that holds a copy.

use std::{net::Ipv4Addr, rc::Rc};

use dojo_base::{clock::LabTime, saved};
use dojo_cluster::{
    cloud::{ClusterState, Fault, Node},
    hsm::Card,
    secret::Secret,
    service::{
        Account, KeyStore, RealCluster,
        network::{HSM_PORTS, Subnet},
    },
};
use dojo_machine::Flavour;
use dojo_world::{COPY_PASSWORD, Import, Preset, Software, World, probe::Component};

use crate::{
    aws, certificates, client,
    facts::Facts,
    hsms::{self, Contents},
    plain, shown,
};

/// The client instance's IP address if an HSM has its usual one.
const SPARE_ADDRESS: &str = "192.0.2.10";

/// Returns the world, and sentences that say what's made up in it.
pub(crate) fn build(facts: &Facts, seed: u64, now: u64) -> (World, Vec<String>) {
    let now = LabTime::from_unix_seconds(now.min(u32::MAX.into()));
    let mut world = Preset::EmptyAccount.world_with(Software::Sdk5, Flavour::Linux, seed);
    world.set_start_time(now);
    for machine in [&mut world.laptop, &mut world.instance] {
        machine.region = Some(facts.region.to_owned());
    }
    let real_address = facts
        .network
        .instance()
        .and_then(|it| it.private_ip_address.as_ref());
    if let Some(address) = real_address.filter(|it| it.parse::<Ipv4Addr>().is_ok()) {
        world.instance.address.clone_from(address);
    }
    if facts.cluster.has_hsm_at(&world.instance.address) {
        SPARE_ADDRESS.clone_into(&mut world.instance.address);
    }

    let mut notes = Vec::new();
    if facts.state == ClusterState::Active {
        notes.push(format!("Every user's password is `{COPY_PASSWORD}`."));
    }
    let signing_keys = hsms::assign_signing_keys(facts);
    client::write_signing_keys(&mut world, &signing_keys, &mut notes);
    let contents = Contents::new(facts, &signing_keys, &world.salt, now, &mut notes);
    world.cluster = account(facts, &world, &contents, seed, &mut notes).into();
    client::configure(&mut world, facts, &mut notes);
    for address in silent_hsms(facts).filter_map(|hsm| hsm.eni_ip.as_ref()) {
        (world.cluster.current_mut()).set_fault(address, Fault::Unreachable);
    }
    notes.extend(other_stand_ins(facts));
    client::write_note(&mut world, &mut notes);
    world.import = Some(Rc::new(Import::new(shown::of(facts), &world)));
    (world, notes)
}

fn account(
    facts: &Facts,
    world: &World,
    contents: &Contents,
    seed: u64,
    notes: &mut Vec<String>,
) -> Account {
    let Facts {
        cluster, network, ..
    } = facts;
    let mut account = Account::empty(world.era(), &world.instance.address);
    let subnets = network.copy_subnets();
    let (nodes, unusable_nodes) = nodes(facts, contents, &subnets, seed, world.clock);
    account.copy_network(
        network.copy_vpc(&subnets),
        subnets,
        network.copy_groups(),
        &world.salt,
    );
    if network.has_every_route() {
        account.network.route_tables = network.own_route_tables().map(saved::to_value).collect();
    }

    // The lab's own group stays attached to let the learner log in, unless a real one has its ID.
    let real_groups: Vec<_> = network
        .instance_groups()
        .into_iter()
        .map(str::to_owned)
        .collect();
    account
        .instance_groups
        .retain(|id| network.group(id).is_none());
    account.instance_groups.extend(real_groups.iter().cloned());
    let is_admitted = (network.hsm_rules())
        .any(|rule| rule.allows(HSM_PORTS.0, &world.instance.address, &real_groups));
    if !is_admitted {
        notes.push(
            "The files don't show how a client reaches the HSMs, so the client instance can \
             connect whatever the security groups allow."
                .to_owned(),
        );
    }

    let key_store = |store: &aws::KeyStore| {
        let name = plain(&store.custom_key_store_name);
        let state = match store.connection_state.as_deref() {
            Some("CONNECTED") => "CONNECTED",
            Some("FAILED") => store.connection_error_code.as_deref().unwrap_or_default(),
            _ => "DISCONNECTED",
        };
        KeyStore::copy(
            [store.id(), &name, facts.region, &cluster.cluster_id],
            state,
            Secret::new(&world.salt, COPY_PASSWORD),
            aws::time(&store.creation_date).unwrap_or(world.clock),
        )
    };
    let real = RealCluster {
        id: cluster.cluster_id.clone(),
        state: facts.state,
        nodes,
        unusable_nodes,
        contents: contents.usual().clone(),
        interfaces: (cluster.hsms.iter())
            .filter_map(|hsm| hsm.eni_ip.clone().zip(hsm.eni_id.clone()))
            .collect(),
        certificate: (facts.certificate.as_ref())
            .map(|it| certificates::to_pem(std::slice::from_ref(it))),
        trust_anchor: facts.ca.as_ref().map(|ca| certificates::to_pem(&ca.links)),
        hsm_type: cluster.hsm_type.clone(),
        mode: facts.mode().unwrap_or("FIPS").to_owned(),
        retention_days: cluster.retention_days(),
        created: aws::time(&cluster.create_timestamp).unwrap_or(world.clock),
        tags: (cluster.tag_list.iter())
            .map(|tag| (plain(&tag.key), plain(&tag.value)))
            .collect(),
        source_backup: cluster
            .source_backup_id
            .clone()
            .filter(|id| aws::is_id(id, "backup")),
        placement: network.placement.clone(),
        subnets: cluster.subnet_mapping.values().cloned().collect(),
        security_group: cluster
            .security_group
            .as_deref()
            .unwrap_or("sg-00000000")
            .to_owned(),
        has_external_client: !is_admitted,
        backups: facts.backups.copies(notes),
        key_stores: facts.key_stores().map(key_store).collect(),
    };
    account.copy_cluster(real, world.clock, &world.salt);
    account
}

/// Picks as many HSMs as didn't respond. CloudHSM CLI reached one that it lists, so that one is spared.
fn silent_hsms<'a>(facts: &Facts<'a>) -> impl Iterator<Item = &'a aws::Hsm> {
    let hosts = (facts.simulated_client(Component::Cli).into_iter()).flat_map(|it| &it.entry.hosts);
    let spared = (hosts.filter_map(|host| facts.cluster.hsm_at(host))).find(|hsm| hsm.is_active());
    let hsms = facts.cluster.hsms.iter().rev();
    (hsms.filter(move |hsm| hsm.is_active() && Some(*hsm) != spared)).take(facts.silent_count())
}

/// Returns the `ACTIVE` HSMs, and then the others.
fn nodes(
    facts: &Facts,
    contents: &Contents,
    subnets: &[(Subnet, Option<String>)],
    seed: u64,
    now: LabTime,
) -> (Vec<Node>, Vec<Node>) {
    let cluster = facts.cluster;
    let silent: Vec<_> = silent_hsms(facts).collect();
    let count = cluster.active_hsms().count() - silent.len();
    let mut position = 0;
    let (mut active, mut others) = (Vec::new(), Vec::<Node>::new());
    for (index, hsm) in cluster.hsms.iter().enumerate() {
        // AWS doesn't report the IP address of an HSM that it's still creating.
        let address = hsm.eni_ip.clone().or_else(|| {
            let id = cluster.subnet_mapping.get(&hsm.availability_zone)?;
            let (subnet, _) = subnets.iter().find(|(subnet, _)| subnet.id == *id)?;
            let mut free = subnet.addresses().filter(|it| !cluster.has_hsm_at(it));
            free.find(|it| others.iter().all(|node| node.eni_ip != *it))
        });
        let (source, list) = if silent.contains(&hsm) {
            (contents.usual(), &mut active)
        } else if hsm.is_active() {
            position += 1;
            (contents.at(position - 1, count), &mut active)
        } else {
            (contents.usual(), &mut others)
        };
        let copy = source
            .restored(hsm.hsm_id.clone(), Card::for_hsm(seed, index), now)
            .with_node_id(index as u32);
        list.push(Node::new(
            address.unwrap_or_default(),
            &hsm.availability_zone,
            copy,
        ));
    }
    (active, others)
}

fn other_stand_ins(facts: &Facts) -> impl Iterator<Item = String> {
    let is_active = facts.state == ClusterState::Active;
    let notes = [
        (
            is_active && facts.users.is_none(),
            "There's no user list, so the copy has only a made-up `admin` and the users that the key \
             lists name.",
        ),
        (
            is_active && facts.quorums.is_none(),
            "The quorum values are missing, so admins need no approvals in the copy.",
        ),
        (
            facts.has_drift(),
            "The files say that HSMs differ, but not which ones or how, so the copy puts made-up \
             differences on its last HSM.",
        ),
        (
            facts.silent_count() > 0,
            "The files say how many HSMs didn't respond, but not which ones, so the copy picks them.",
        ),
        (
            !facts.reaches.outages.is_empty(),
            "A client reached no HSM, but the files don't say why, so the copy's clients can connect.",
        ),
        (
            facts.mode().is_none(),
            "The files don't show the cluster's mode, so the copy is in FIPS mode.",
        ),
        (
            facts.cluster.hsms.iter().any(|hsm| !hsm.is_active()),
            "An HSM that wasn't `ACTIVE` stays `DEGRADED` in the copy.",
        ),
        (
            facts.state.is_claimed() && facts.ca.is_none(),
            "The CA certificate, `/opt/cloudhsm/etc/customerCA.crt`, is made up.",
        ),
        (
            !facts.network.has_every_subnet(),
            "The subnets' IP address ranges are guesses.",
        ),
        (
            facts.key_stores().next().is_some(),
            "In the copy, the key store has no KMS keys, and a failure has no cause to fix.",
        ),
        (
            true,
            "The account ID, the client instance, the HSMs' serial numbers, and the audit logs are \
             made up.",
        ),
    ];
    (notes.into_iter().filter(|(applies, _)| *applies)).map(|(_, note)| note.to_owned())
}
