//! Takes each HSM and each Availability Zone offline in a copy of the cluster, and checks that a
//! newly started client can still use a key.

use std::collections::BTreeMap;

use dojo_cluster::{
    client::{
        ClientError, ClientOptions, ConnectError, Connections, Probe, ProbeError, SDK_PORT,
        mutual_tls_anchors,
    },
    cloud::Cluster,
};

use super::{
    Finding,
    clients::{ClientSettings, Clients},
    network::{create_hsm_command, live_record},
    users::active_nodes,
};
use crate::host::{Flavour, World};

/// A set of HSMs that fail together.
struct Outage<'a> {
    /// A clause such as "if the HSM at `10.0.1.12` fails".
    condition: String,
    addresses: Vec<&'a str>,
}

pub(super) fn survives_failure(world: &World, cluster: &Cluster) -> Finding {
    if active_nodes(cluster).is_empty() {
        return Finding::not_applicable("There are no active HSMs to take offline yet");
    }
    let outages = outages(cluster);
    let first_failure = |probe: &Probe| {
        outages.iter().find_map(|outage| {
            let error = probe.run(cluster, &outage.addresses, world.clock).err()?;
            Some((outage, error))
        })
    };

    // Start with a client that lists every HSM, because reconfiguring can't fix what stops it.
    let clients = Clients::of(world, cluster);
    let mut configured = clients.configured().peekable();
    let skip_availability_check =
        configured.peek().is_some() && configured.all(|client| client.skips_availability_check);
    let best_case = Probe {
        servers: Connections::for_cluster(cluster).servers().to_vec(),
        trust_anchor: cluster.trust_anchor().into(),
        issuers: mutual_tls_anchors(cluster),
        options: ClientOptions {
            skip_availability_check,
            ..ClientOptions::default()
        },
    };
    if let Some((outage, error)) = first_failure(&best_case) {
        return fix_cluster(
            describe("a Client SDK 5 application", outage, error),
            world,
            cluster,
        );
    }

    for client in clients.configured() {
        if let Some((outage, error)) = first_failure(&probe_for(client, &best_case, world)) {
            return fix_client(
                describe(client.name, outage, error),
                client,
                error,
                world,
                cluster,
            );
        }
    }
    Finding::passed("A new client can still use keys if any one HSM or Availability Zone fails")
}

/// Returns what the test had to assume, as the title for a skipped finding.
pub(super) fn assumption(world: &World, cluster: &Cluster) -> Option<&'static str> {
    let clients = Clients::of(world, cluster);
    let mut nodes = cluster.nodes().iter();
    if nodes.clone().any(|node| node.faults().has_scheduled()) {
        Some(
            "There are enough HSMs to survive a failure, but an HSM's scheduled fault wasn't tested",
        )
    } else if clients.unreadable.is_some() {
        Some(
            "There are enough HSMs to survive a failure, but a client's configuration is unreadable",
        )
    } else if clients.configured().next().is_none() {
        Some(
            "There are enough HSMs to survive a failure, but there's no Client SDK 5 client to test",
        )
    } else if clients
        .configured()
        .any(|client| has_real_trust_anchor(client, world))
    {
        Some(
            "Clients survive a failure if their trust anchor is right, but it's outside the simulator",
        )
    } else if nodes.any(|node| node.hsm().mutual_tls().is_enforced) {
        Some(
            "Clients survive a failure if their mutual TLS certificates are valid, which wasn't tested",
        )
    } else {
        None
    }
}

/// Lists the outages to try, starting with none at all.
fn outages(cluster: &Cluster) -> Vec<Outage<'_>> {
    let mut outages = vec![Outage {
        condition: "right now".to_owned(),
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
            addresses: vec![address],
        });
    }
    // Losing a zone that has one HSM is the same as losing that HSM.
    zones.retain(|_, addresses| addresses.len() > 1);
    outages.extend(zones.into_iter().map(|(zone, addresses)| Outage {
        condition: format!("if `{zone}` fails"),
        addresses,
    }));
    outages
}

/// Returns `true` if the client's CA certificate may be one of the user's real files.
fn has_real_trust_anchor(client: &ClientSettings, world: &World) -> bool {
    world.real_time.is_some()
        && world
            .instance
            .read_file(&client.trust_anchor_path)
            .is_none()
}

fn probe_for(client: &ClientSettings, best_case: &Probe, world: &World) -> Probe {
    let mut probe = best_case.clone();
    probe.servers.clone_from(&client.servers);
    probe.options.skip_availability_check = client.skips_availability_check;
    if !client.has_certificate {
        probe.issuers.clear();
    }
    if !has_real_trust_anchor(client, world) {
        let file = world.instance.read_file(&client.trust_anchor_path);
        probe.trust_anchor = file.unwrap_or_default().to_vec();
    }
    probe
}

fn describe(client: &str, outage: &Outage, error: ProbeError) -> Finding {
    let action = match error {
        ProbeError::Connect(_) => "connect",
        ProbeError::LogIn => "log in",
        ProbeError::UseKey(_) => "use keys",
    };
    let result = match error {
        ProbeError::Connect(ConnectError::Unreachable) => {
            "reached none of the HSMs in its configuration: `Failed to initialize hsm1 context`"
        }
        ProbeError::Connect(ConnectError::WrongTrustAnchor) => {
            "couldn't verify the HSMs, because its trust anchor is missing or wrong"
        }
        ProbeError::Connect(ConnectError::ClientCertificateRejected) => {
            "had no certificate for mutual TLS: `HSM is disconnected`"
        }
        ProbeError::UseKey(ClientError::KeyUnavailable) => {
            "failed the key availability check: `the key must be available on at least 2 HSMs`"
        }
        ProbeError::LogIn | ProbeError::UseKey(_) => "was rejected by an HSM",
    };
    Finding::warning(format!("A new client can't {action} {}", outage.condition)).risk(format!(
        "In a test on a copy of the cluster, {client} {result}."
    ))
}

fn fix_cluster(finding: Finding, world: &World, cluster: &Cluster) -> Finding {
    if !cluster.allows_port(SDK_PORT) {
        return finding.fix("Attach the cluster's security group to the client instance.");
    }
    if let Some(node) = cluster
        .nodes()
        .iter()
        .find(|node| !node.faults().is_reachable())
    {
        return finding.fix(format!(
            "Replace the HSM at `{}`, which isn't responding.",
            node.eni_ip
        ));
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

fn fix_client(
    finding: Finding,
    client: &ClientSettings,
    error: ProbeError,
    world: &World,
    cluster: &Cluster,
) -> Finding {
    let configure = client.configure;
    match error {
        ProbeError::Connect(ConnectError::WrongTrustAnchor) => finding.fix(format!(
            "Copy the cluster's CA certificate to `{}`.",
            client.trust_anchor_path
        )),
        ProbeError::Connect(ConnectError::ClientCertificateRejected) => finding.fix(format!(
            "Run `{configure}` with `--client-cert-hsm-tls-file` and `--client-key-hsm-tls-file`."
        )),
        _ => {
            let program = match world.instance.flavour {
                Flavour::Linux => format!("sudo /opt/cloudhsm/bin/{configure}"),
                Flavour::Windows => {
                    format!(r#""C:\Program Files\Amazon\CloudHSM\bin\{configure}.exe""#)
                }
            };
            let nodes = cluster.nodes().iter();
            let addresses: Vec<_> = nodes.map(|node| node.eni_ip.as_str()).collect();
            finding
                .fix(format!(
                    "Give `{configure}` every HSM's IP address, or have it look them up with \
                     `--cluster-id` and `--region`. Do this again whenever an HSM is added or \
                     replaced."
                ))
                .command(format!("{program} -a {}", addresses.join(" ")))
        }
    }
}
