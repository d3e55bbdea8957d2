//! Takes each HSM and each Availability Zone offline in a copy of the cluster, and checks that a
//! newly started client can still use a key.

use std::collections::BTreeMap;

use dojo_cluster::{
    client::{ClientError, ClientOptions, Connections, Probe, SDK_PORT, mutual_tls_anchors},
    cloud::Cluster,
};

use super::{
    Finding,
    clients::{fix_client, is_testable, malformed_config, network_fix},
    network::{create_hsm_command, live_record},
    users::active_nodes,
};
use crate::{
    World,
    probe::{self, Component, Problem},
};

/// A set of HSMs that fail together.
struct Outage<'a> {
    /// A clause such as "if the HSM at `10.0.1.12` fails".
    condition: String,
    /// Tells outages apart. Losing one HSM is the same kind of outage as losing another.
    kind: &'a str,
    addresses: Vec<&'a str>,
}

pub(super) fn survives_failure(world: &World, cluster: &Cluster) -> Finding {
    if active_nodes(cluster).is_empty() {
        return Finding::not_applicable("There are no active HSMs to take offline yet");
    }
    let outages = outages(cluster);

    // Start with a client that lists every HSM, because reconfiguring can't fix what stops it.
    let clients = probe::clients(world, cluster, Component::SDK_5);
    let skip_availability_check = !clients.is_empty()
        && clients
            .iter()
            .all(|client| client.entry().skips_availability_check());
    let best_case = Probe {
        servers: Connections::for_cluster(cluster).servers().to_vec(),
        trust_anchor: cluster.trust_anchor().into(),
        issuers: mutual_tls_anchors(cluster),
        options: ClientOptions {
            skip_availability_check,
            ..ClientOptions::default()
        },
    };
    for outage in &outages {
        if let Err(error) = best_case.run(cluster, &outage.addresses, world.clock) {
            let finding = describe("a Client SDK 5 application", outage, &error.into());
            return fix_cluster(finding, world, cluster);
        }
    }

    for client in clients.iter().filter(|client| is_testable(client)) {
        for outage in &outages {
            if let Err(problem) = client.start(&outage.addresses) {
                let finding = describe(client.component.name(), outage, &problem);
                return fix_client(finding, client, &problem);
            }
        }
    }
    Finding::passed("A new client can still use keys if any one HSM or Availability Zone fails")
}

/// Returns what the test had to assume, as the title for a skipped finding.
pub(super) fn assumption(world: &World, cluster: &Cluster) -> Option<&'static str> {
    let clients = probe::clients(world, cluster, Component::SDK_5);
    let mut nodes = cluster.nodes().iter();
    if nodes.any(|node| node.faults().has_scheduled()) {
        Some(
            "There are enough HSMs to survive a failure, but an HSM's scheduled fault wasn't tested",
        )
    } else if malformed_config(world, Component::SDK_5).is_some() {
        Some(
            "There are enough HSMs to survive a failure, but a client's configuration is unreadable",
        )
    } else if clients.is_empty() {
        Some(
            "There are enough HSMs to survive a failure, but there's no Client SDK 5 client to test",
        )
    } else if !clients.iter().all(is_testable) {
        Some(
            "There are enough HSMs to survive a failure, but a client's files are outside the simulator",
        )
    } else {
        None
    }
}

/// Lists the outages to try, starting with none at all.
fn outages(cluster: &Cluster) -> Vec<Outage<'_>> {
    let mut outages = vec![Outage {
        condition: "right now".to_owned(),
        kind: "none",
        addresses: Vec::new(),
    }];
    let mut zones = BTreeMap::<_, Vec<_>>::new();
    for node in cluster.nodes() {
        let address = node.eni_ip.as_str();
        zones
            .entry(&node.availability_zone)
            .or_default()
            .push(address);
        outages.push(Outage {
            condition: format!("if the HSM at `{address}` fails"),
            kind: "hsm",
            addresses: vec![address],
        });
    }
    // Losing a zone that has one HSM is the same as losing that HSM.
    zones.retain(|_, addresses| addresses.len() > 1);
    outages.extend(zones.into_iter().map(|(zone, addresses)| Outage {
        condition: format!("if `{zone}` fails"),
        kind: zone,
        addresses,
    }));
    outages
}

fn describe(client: &str, outage: &Outage, problem: &Problem) -> Finding {
    let action = match problem {
        Problem::LogIn => "log in",
        Problem::UseKey(_) => "use keys",
        _ => "connect",
    };
    // Every Client SDK 5 component fails with the same errors.
    let result = problem.describe(Component::Cli);
    let mut risk = format!("In a test on a copy of the cluster, {client} {result}.");
    if matches!(problem, Problem::UseKey(ClientError::KeyUnavailable))
        && !outage.addresses.is_empty()
    {
        risk.push_str(
            " A running application can keep using the keys that it holds, but only until it \
             restarts or looks them up again.",
        );
    }
    Finding::warning(format!("A new client can't {action} {}", outage.condition))
        .kind(&format!("{action} {}", outage.kind))
        .risk(risk)
}

fn fix_cluster(finding: Finding, world: &World, cluster: &Cluster) -> Finding {
    if let Some(fix) = network_fix(cluster, SDK_PORT) {
        return finding.fix(fix);
    }

    let account = world.effective_account();
    let Some(record) = live_record(&account, cluster) else {
        return finding;
    };
    let subnets = account.network.subnets_of(record);
    let mut finding = match subnets.filter(|subnet| !subnet.is_public()).count() {
        3.. => finding.fix(
            "Run three HSMs in three Availability Zones, and then configure each client with all \
             of them.",
        ),
        2 => finding.fix(
            "A third HSM covers the loss of one HSM. This cluster has private subnets in only two \
             Availability Zones, so it needs two HSMs in each to survive the loss of a zone. To \
             use three zones instead, restore a backup into a new cluster.",
        ),
        _ => {
            return finding.fix_with_new_cluster(
                "Restore a backup into a new cluster with private subnets in three Availability \
                 Zones, and run three HSMs.",
            );
        }
    };
    finding.command = create_hsm_command(&account, record);
    finding
}
