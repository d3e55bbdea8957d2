//! The client daemon, a service of the client instance (`docs/reference/host.md` 10 and 14.3).

use dojo_base::saved;
use dojo_cluster::{
    client::{SDK_PORT, Server},
    cloud::Cluster,
    kmu::Daemon as State,
};
use dojo_machine::{Daemon, Flavour, Machine, MachineId, Service, files::Contents};

use super::{ClientFiles, ClientPaths, install::ACCOUNT};
use crate::host::World;

const TITLE: &str = "AWS CloudHSM Client";

const ON_LINUX: Daemon = Daemon {
    program: "cloudhsm_client",
    command: "/opt/cloudhsm/bin/cloudhsm_client /opt/cloudhsm/etc/cloudhsm_client.cfg",
    user: ACCOUNT.0,
    pid: 3122,
};

const ON_WINDOWS: Daemon = Daemon {
    command: "cloudhsm_client.exe",
    user: "SYSTEM",
    pid: 2696,
    ..ON_LINUX
};

/// Its service on each system.
pub const SERVICES: &[(Flavour, Service)] = &[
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

/// Writes the list of the HSMs that the daemon finds when it starts (`docs/reference/host.md` 3.4).
pub fn list_hsms(world: &mut World, id: MachineId) {
    let Some(cluster) = reached(world, id) else {
        return;
    };
    let hosts: String = cluster
        .nodes()
        .iter()
        .map(|node| format!("{}\n", node.eni_ip))
        .collect();
    let (now, machine) = (world.clock, world.machine_mut(id));
    let owner = if machine.flavour == Flavour::Linux {
        ACCOUNT.0
    } else {
        machine.flavour.owner()
    };
    machine.files.put(
        &machine.cluster_info("1"),
        Contents::text(hosts),
        owner,
        0o644,
        now,
    );
}

/// Returns its line in the log of the system (`docs/reference/host.md` 3.6).
pub fn log_line(world: &World, id: MachineId) -> Option<&'static str> {
    reached(world, id).map(|_| "libevmulti_init: Ready !")
}

/// Selects the cluster that the daemon is configured for, or the one that a running KMU already has `servers` in, and
/// returns the daemon's state.
pub fn select_cluster(world: &mut World, runs_anyway: bool, servers: &[Server]) -> State {
    let machine = &world.instance;
    let mut own = SERVICES
        .iter()
        .filter(|(flavour, _)| *flavour == machine.flavour);
    let runs = runs_anyway || own.any(|(_, service)| machine.runs_since(service).is_some());
    let hosts: Vec<_> = servers
        .iter()
        .map(|server| server.hostname.clone())
        .chain([host(machine)])
        .collect();
    world
        .cluster
        .select_by_address(hosts.iter().map(String::as_str));
    match reached(world, MachineId::Instance) {
        _ if !runs => State::Stopped,
        Some(_) => State::Connected,
        None => State::Lost,
    }
}

/// Returns the address in the configuration of the daemon.
fn host(machine: &Machine) -> String {
    let config = machine
        .bytes(machine.client_config())
        .and_then(|bytes| std::str::from_utf8(bytes).ok());
    let config = config
        .and_then(|text| saved::read::<saved::Value>(text).ok())
        .unwrap_or_default();
    config["server"]["hostname"]
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

/// Returns the cluster whose HSM the client daemon of a machine is configured for, if it reaches that.
fn reached(world: &World, id: MachineId) -> Option<&Cluster> {
    let host = &host(world.machine(id));
    let (cluster, anchor) = (
        world.cluster.with_hsm_at(host)?,
        world.instance.bytes(world.instance.flavour.customer_ca())?,
    );
    (cluster.is_reached(host, SDK_PORT) && cluster.is_owned_by(anchor)).then_some(cluster)
}

#[cfg(test)]
mod tests {
    use dojo_base::console::{Console, Effect};
    use dojo_cluster::hsm::Client;

    use super::*;
    use crate::host::{Preset, Session, Software};

    #[test]
    fn the_client_runs_after_it_was_started_and_where_it_is_installed() {
        let run = |line: &str, world: &mut World| {
            let mut console = Console::default();
            Session::shell(Client(1), MachineId::Instance, world).line(line, world, &mut console);
            console
                .into_effects()
                .iter()
                .any(|effect| matches!(effect, Effect::Print(text) if text.plain().contains("cloudhsm_client")))
        };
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
