//! The Client SDK 3 daemon, which runs as a service on the client instance
//! (`docs/reference/host.md` §10 and 14.3).

use dojo_base::saved;
use dojo_cluster::{
    client::{ConnectError, DaemonState, SDK_PORT, Server},
    cloud::Cluster,
};
use dojo_machine::{Daemon, Flavour, Machine, MachineId, Service, files::Contents};

use super::{ClientFiles, ClientPaths, install::DAEMON_USER};
use crate::World;

/// The line that the daemon logs once it has connected to the cluster.
pub(crate) const READY_LINE: &str = "libevmulti_init: Ready !";

pub(super) const DEFAULT_DAEMON_ID: u32 = 1;

const TITLE: &str = "AWS CloudHSM Client";

const ON_LINUX: Daemon = Daemon {
    program: "cloudhsm_client",
    command: "/opt/cloudhsm/bin/cloudhsm_client /opt/cloudhsm/etc/cloudhsm_client.cfg",
    user: DAEMON_USER,
    pid: 3122,
};

const ON_WINDOWS: Daemon = Daemon {
    command: "cloudhsm_client.exe",
    user: "SYSTEM",
    pid: 2696,
    ..ON_LINUX
};

/// The daemon's service definition for each operating system.
pub(crate) const SERVICES: &[(Flavour, Service)] = &[
    (
        Flavour::Linux,
        Service {
            name: "cloudhsm-client",
            title: TITLE,
            daemon: Some(ON_LINUX),
        },
    ),
    (
        Flavour::Windows,
        Service {
            name: "AWSCloudHSMClient",
            title: TITLE,
            daemon: Some(ON_WINDOWS),
        },
    ),
];

/// Writes `cluster.info`, the list of HSMs that the daemon discovers when it starts
/// (`docs/reference/host.md` §3.4). Does nothing if the daemon can't connect.
pub(crate) fn write_cluster_info(world: &mut World, id: MachineId) {
    let Ok(cluster) = connect(world, id) else {
        return;
    };
    let hosts = addresses(cluster);
    save_hosts(world, id, DEFAULT_DAEMON_ID, &hosts);
}

pub(super) fn addresses(cluster: &Cluster) -> Vec<String> {
    cluster
        .nodes()
        .iter()
        .map(|node| node.eni_ip.clone())
        .collect()
}

pub(super) fn save_hosts(world: &mut World, id: MachineId, daemon_id: u32, hosts: &[String]) {
    let hosts: String = hosts.iter().map(|host| format!("{host}\n")).collect();
    let now = world.clock;
    let machine = world.machine_mut(id);
    let owner = if machine.flavour == Flavour::Linux {
        DAEMON_USER
    } else {
        machine.flavour.owner()
    };
    let path = machine.cluster_info_path(&daemon_id.to_string());
    machine
        .files
        .put(&path, Contents::text(hosts), owner, 0o644, now);
}

/// Returns the line that the daemon writes to the system log once it has connected, or `None` if it
/// can't connect (`docs/reference/host.md` §3.6).
pub(crate) fn log_line(world: &World, id: MachineId) -> Option<&'static str> {
    connect(world, id).ok().map(|_| READY_LINE)
}

/// Returns the IP addresses that identify KMU's cluster: the `servers` that it's already connected
/// to, and the HSM in the daemon's configuration file.
pub(crate) fn kmu_hosts(world: &World, servers: &[Server]) -> Vec<String> {
    servers
        .iter()
        .map(|server| server.hostname.clone())
        .chain([configured_host(&world.instance)])
        .collect()
}

/// Returns the daemon's state. If `assume_running` is set, the daemon counts as running even if its
/// service was never started.
pub fn state(world: &World, assume_running: bool) -> DaemonState {
    let machine = &world.instance;
    let is_running = assume_running
        || SERVICES.iter().any(|(flavour, service)| {
            *flavour == machine.flavour && machine.running_since(service).is_some()
        });

    if !is_running {
        DaemonState::Stopped
    } else if connect(world, MachineId::Instance).is_ok() {
        DaemonState::Connected
    } else {
        DaemonState::Disconnected
    }
}

/// Returns the HSM address in the daemon's configuration, or an empty string if there isn't one.
pub(super) fn configured_host(machine: &Machine) -> String {
    let config = machine
        .read_file(machine.daemon_config())
        .and_then(|bytes| std::str::from_utf8(bytes).ok())
        .and_then(|text| saved::parse(text).ok())
        .unwrap_or_default();
    config["server"]["hostname"]
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

/// Returns the cluster that the daemon on machine `id` is configured for, or why it can't connect.
pub(crate) fn connect(world: &World, id: MachineId) -> Result<&Cluster, ConnectError> {
    let host = &configured_host(world.machine(id));
    let cluster = world
        .cluster
        .with_hsm_at(host)
        .filter(|cluster| cluster.can_connect(host, SDK_PORT))
        .ok_or(ConnectError::Unreachable)?;
    if world.has_correct_certificate(cluster) {
        Ok(cluster)
    } else {
        Err(ConnectError::WrongTrustAnchor)
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::console::{Console, Effect};
    use dojo_cluster::hsm::Client;

    use super::*;
    use crate::{Preset, Session, Software};

    /// Runs a command and returns `true` if its output mentions the daemon's process.
    fn run(line: &str, world: &mut World) -> bool {
        let mut console = Console::default();
        Session::shell(Client(1), MachineId::Instance, world).line(line, world, &mut console);
        console.into_effects().iter().any(|effect| {
            matches!(effect, Effect::Print(text) if text.plain().contains("cloudhsm_client"))
        })
    }

    #[test]
    fn daemon_runs_only_if_installed_and_started() {
        for (flavour, start, list) in [
            (
                Flavour::Linux,
                "sudo systemctl start cloudhsm-client",
                "ps -ef",
            ),
            (Flavour::Windows, "net start AWSCloudHSMClient", "tasklist"),
        ] {
            for software in Software::ALL {
                let mut world = Preset::Single.world_with(software, flavour, 1);
                assert!(!run(list, &mut world));
                run(start, &mut world);
                let mut reopened = saved::read(&saved::write(&world)).unwrap();
                assert_eq!(
                    run(list, &mut reopened),
                    matches!(software, Software::Sdk3 | Software::Both)
                );
            }
        }
    }
}
