//! Checks the clients on the client instance, and says how to fix one that doesn't work.

use std::collections::BTreeSet;

use dojo_cluster::{
    client::{CMU_PORT, ConnectError, SDK_PORT},
    cloud::Cluster,
};
use dojo_lesson::{ClientKind, ReviewStatus};
use dojo_machine::Flavour;

use super::{Finding, list_names, problems, users::active_nodes};
use crate::{
    ClientConfig, ClientPaths, World,
    client::read_as,
    probe::{self, Client, Component, Problem},
};

pub(super) fn connect(world: &World, cluster: &Cluster) -> Finding {
    let finding = connect_from_instance(world, cluster);
    if finding.is_problem() {
        return finding;
    }
    failed_key_store(world, cluster).unwrap_or(finding)
}

fn failed_key_store(world: &World, cluster: &Cluster) -> Option<Finding> {
    let mut stores = world.account()?.key_stores.iter();
    let store = stores.find(|store| store.uses_cluster(cluster.id()) && store.has_failed())?;
    let finding = Finding::warning("AWS KMS failed to connect to the cluster")
        .risk(format!(
            "The key store `{}` is `FAILED`, so none of its KMS keys can be used.",
            store.name()
        ))
        .fix(
            "Read the `ConnectionErrorCode` in `aws kms describe-custom-key-stores`. Then \
             disconnect the key store, fix the cause, and connect it again.",
        );
    Some(finding)
}

fn connect_from_instance(world: &World, cluster: &Cluster) -> Finding {
    if active_nodes(cluster).is_empty() {
        return Finding::not_applicable("There are no active HSMs to connect to");
    }
    let mut unable_to_start = Component::ALL.to_vec();
    unable_to_start.retain(|&component| {
        component.is_installed(world)
            && ClientConfig::read(&world.instance, component).is_malformed()
    });
    let clients = probe::clients(world, cluster, Component::ALL);
    let failures: Vec<_> = clients
        .iter()
        .filter(|client| is_testable(client))
        .filter_map(|client| Some((client, client.start(&[]).err()?)))
        .filter(|(_, problem)| problem.prevents_connecting())
        .collect();
    let disconnected = failures.iter().map(|(client, _)| &client.component);
    let failing = unable_to_start.iter().chain(disconnected);
    let problems = failing.map(|&it| cannot_connect(it.into())).collect();

    if let Some(component) = unable_to_start.first() {
        return Finding::of(problems, "A client can't start")
            .risk(format!(
                "`{}` isn't a valid configuration file, so {} fails before it connects.",
                component.config_path(world.instance.flavour),
                component.name()
            ))
            .fix(
                "Correct the file, or restore it from a backup. If you create a new one instead, \
                 add back its other settings, such as the mutual TLS certificate and key.",
            );
    }
    if clients.is_empty() {
        return Finding::not_applicable("No client is configured for this cluster yet");
    }

    let Some((client, problem)) = failures.first() else {
        return Finding::passed("Every configured client can connect");
    };
    let results: Vec<_> = failures
        .iter()
        .map(|(Client { component, .. }, problem)| {
            format!("{} {}", component.name(), problem.describe(*component))
        })
        .collect();
    let finding = Finding::counting(
        problems,
        "A client can't connect to the cluster",
        "clients can't connect to the cluster",
    )
    .risk(format!(
        "In a test on a copy of the cluster, {}.",
        results.join("; ")
    ));

    let port = match client.component {
        Component::Cmu => CMU_PORT,
        _ => SDK_PORT,
    };
    match (problem, network_fix(cluster, port)) {
        (Problem::Connect(ConnectError::Unreachable), Some(fix)) => finding.fix(fix),
        _ => fix_client(finding, client, problem),
    }
}

fn cannot_connect(client: ClientKind) -> problems::Problem {
    let title = format!("{} can't connect to the cluster", client.title());
    problems::Problem::new(ReviewStatus::MustFix, &client.to_string(), title)
}

pub(super) fn private_keys(world: &World, cluster: &Cluster) -> Finding {
    let machine = &world.instance;
    let clients = probe::clients(world, cluster, Component::SDK_5);
    let keys: BTreeSet<_> = clients
        .iter()
        .map(Client::entry)
        .filter_map(|entry| {
            let [_, path] = entry.client_files()?;
            read_as(machine, path, "root").map(|_| (path, entry.is_client_key_exposed(machine)))
        })
        .collect();
    if keys.is_empty() {
        return Finding::not_applicable("There are no mutual TLS private keys to check");
    }
    if machine.flavour == Flavour::Windows {
        return Finding::not_applicable("Windows permissions on key files aren't simulated");
    }

    let exposed: Vec<_> = keys
        .into_iter()
        .filter_map(|(path, is_exposed)| is_exposed.then_some(path))
        .collect();
    if exposed.is_empty() {
        return Finding::passed("No mutual TLS private key is world-readable");
    }
    Finding::warning("A mutual TLS private key is world-readable")
        .risk(format!(
            "Any account on the client instance can copy the key and connect to the HSMs as a \
             trusted client. This affects {}.",
            list_names(exposed)
        ))
        .fix(
            "Make the account that runs the client the file's owner, and then run `chmod 600` on \
             it. If a client runs as another account, give it a private copy first.",
        )
}

/// Returns why some client couldn't be examined, as the title for a skipped finding.
pub(super) fn blind_spot(world: &World, cluster: &Cluster) -> Option<&'static str> {
    if malformed_config(world, Component::ALL).is_some() {
        Some("A client wasn't tested, because its configuration file is invalid")
    } else if !probe::clients(world, cluster, Component::ALL)
        .iter()
        .all(is_testable)
    {
        Some("A client wasn't tested, because its files are outside the simulator")
    } else {
        None
    }
}

/// Returns the path of a configuration file that one of `components` can't parse.
pub(super) fn malformed_config(world: &World, components: &[Component]) -> Option<&'static str> {
    components
        .iter()
        .find(|component| ClientConfig::read(&world.instance, **component).is_malformed())
        .map(|component| component.config_path(world.instance.flavour))
}

/// Returns `true` if a file that the probe can't find may be on the user's real computer. Its path
/// is then relative, or in a directory that the simulator doesn't manage.
fn is_outside_simulator(path: &str, world: &World) -> bool {
    let machine = &world.instance;
    let home = machine.files.style().display(&machine.home);
    world.real_time.is_some()
        && read_as(machine, path, "root").is_none()
        && path != machine.flavour.customer_ca()
        && !path.starts_with(machine.flavour.etc())
        && !path.starts_with(&home)
}

/// Returns `false` if the client needs a file that the review can't see.
pub(super) fn is_testable(client: &Client) -> bool {
    !client
        .entry()
        .paths()
        .any(|path| is_outside_simulator(path, client.world))
}

/// Returns the fix for a closed `port` or an HSM that's down, if the cluster has either problem.
pub(super) fn network_fix(cluster: &Cluster, port: u16) -> Option<String> {
    if !cluster.allows_port(port) {
        return Some(format!(
            "Attach the cluster's security group to the client instance, and make sure that it \
             allows its members to use port {port}."
        ));
    }
    let node = cluster
        .nodes()
        .iter()
        .find(|node| !node.faults().is_reachable())?;
    Some(format!(
        "Replace the HSM at `{}`, which isn't responding.",
        node.eni_ip
    ))
}

/// Adds the fix for a `problem` with the client's own files or settings.
pub(super) fn fix_client(finding: Finding, client: &Client, problem: &Problem) -> Finding {
    let configure = client.component.configure_tool();
    let trust_anchor = client.entry().trust_anchor_path();
    let fix = match problem {
        Problem::UnreadableFile(path) if path != trust_anchor => format!(
            "Make sure that `{path}` exists and that `{}` can read it.",
            client.world.instance.user
        ),
        Problem::UnreadableFile(_) | Problem::Connect(ConnectError::WrongTrustAnchor) => {
            format!(
                "Copy the cluster's CA certificate to `{trust_anchor}`, and make it readable. If \
                 another cluster's clients use that file, leave it, and configure this client \
                 with a different path."
            )
        }
        Problem::Connect(ConnectError::ClientCertificateRejected)
            if Component::SDK_5.contains(&client.component) =>
        {
            format!(
                "Run `{configure}` with `--client-cert-hsm-tls-file` and `--client-key-hsm-tls-file`. \
             The certificate must be unexpired, match the key, and come from a registered CA."
            )
        }
        Problem::Connect(ConnectError::ClientCertificateRejected) => {
            "Move to Client SDK 5, and then uninstall Client SDK 3.".to_owned()
        }
        _ => return fix_addresses(finding, client),
    };
    finding.fix(fix)
}

fn fix_addresses(finding: Finding, client: &Client) -> Finding {
    let configure = client.component.configure_tool();
    let program = match client.world.instance.flavour {
        Flavour::Linux => format!("sudo /opt/cloudhsm/bin/{configure}"),
        Flavour::Windows => format!(r#""C:\Program Files\Amazon\CloudHSM\bin\{configure}.exe""#),
    };
    let nodes = client.cluster.nodes().iter();
    let addresses: Vec<_> = nodes.map(|node| node.eni_ip.as_str()).collect();
    let first = addresses.first().copied().unwrap_or_default();
    match client.component {
        Component::Cli
        | Component::Pkcs11
        | Component::OpensslProvider
        | Component::OpensslEngine => finding
            .fix(format!(
                "Give `{configure}` every HSM's IP address, or have it look them up with \
                 `--cluster-id` and `--region`. Do this again whenever an HSM is added or replaced."
            ))
            .command(format!("{program} -a {}", addresses.join(" "))),
        Component::Cmu => finding
            .fix("Update CMU's list of HSMs whenever one is added, deleted, or replaced.")
            .command(format!("{program} --cmu {first}")),
        Component::Daemon => finding
            .fix("Stop the daemon, give it a current HSM's IP address, and start it again.")
            .command(format!("{program} -a {first}")),
    }
}
