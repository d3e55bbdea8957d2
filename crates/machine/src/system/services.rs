//! A machine's services and their running state (`docs/reference/host.md` §10 and 14.3).

use std::collections::BTreeMap;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{flavour::Flavour, machine::Machine};
use crate::ProgramContext;

/// A systemd unit or Windows service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Service {
    /// The name used in commands such as `systemctl start`.
    pub name: &'static str,
    /// The service's description on Linux, or its display name on Windows.
    pub title: &'static str,
    /// The service's background process. This is `None` for system services, which start at boot.
    pub daemon: Option<Daemon>,
}

/// The background process of a simulator-provided [`Service`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Daemon {
    /// The name of the daemon's program. The service exists only while that program is installed.
    pub program: &'static str,
    /// The command line shown in process listings.
    pub command: &'static str,
    /// The user that the daemon runs as.
    pub user: &'static str,
    /// The process ID, which is the same every time the daemon starts.
    pub pid: u32,
}

const fn system(name: &'static str, title: &'static str) -> Service {
    Service {
        name,
        title,
        daemon: None,
    }
}

const LINUX: &[Service] = &[
    system("amazon-ssm-agent", "amazon-ssm-agent"),
    system("chronyd", "NTP client/server"),
    system("crond", "Command Scheduler"),
    system("rsyslog", "System Logging Service"),
    system("sshd", "OpenSSH server daemon"),
];

const WINDOWS: &[Service] = &[
    system("AmazonSSMAgent", "Amazon SSM Agent"),
    system("Dnscache", "DNS Client"),
    system("EventLog", "Windows Event Log"),
    system("LanmanServer", "Server"),
    system("LanmanWorkstation", "Workstation"),
    system("Spooler", "Print Spooler"),
    system("TermService", "Remote Desktop Services"),
    system("W32Time", "Windows Time"),
];

impl Service {
    /// Returns `true` if the service is part of the operating system and starts at boot.
    pub(crate) fn is_system_service(&self) -> bool {
        self.daemon.is_none()
    }
}

/// Tracks which of a machine's services have been started or stopped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Services {
    /// Maps each service's name to its start time, or to `None` if it's stopped. Services still in
    /// their initial state have no entry.
    changed: BTreeMap<String, Option<LabTime>>,
}

impl Services {
    /// Returns `true` if no service has been started or stopped.
    pub fn is_unchanged(&self) -> bool {
        self.changed.is_empty()
    }
}

impl Machine {
    /// Returns when `service` started, or `None` if it isn't running.
    pub fn running_since(&self, service: &Service) -> Option<LabTime> {
        match self.services.changed.get(service.name) {
            Some(start_time) => *start_time,
            None => service.is_system_service().then_some(self.start_time),
        }
    }
}

impl ProgramContext<'_> {
    /// Returns the machine's services, running or not, sorted by name.
    pub(crate) fn services(&self) -> impl Iterator<Item = &'static Service> + use<> {
        let system_services = match self.flavour() {
            Flavour::Linux => LINUX,
            Flavour::Windows => WINDOWS,
        };
        let mut services: Vec<_> = system_services.iter().collect();

        for (flavour, service) in self.world.extension().services {
            let is_installed = *flavour == self.flavour()
                && service
                    .daemon
                    .is_none_or(|daemon| self.files().has_program(daemon.program));
            if is_installed {
                let name = service.name.to_ascii_lowercase();
                let index =
                    services.partition_point(|other| other.name.to_ascii_lowercase() < name);
                services.insert(index, service);
            }
        }
        services.into_iter()
    }

    /// Finds a service by name. On Windows, the search ignores case and also matches display names.
    pub(crate) fn service(&self, name: &str) -> Option<&'static Service> {
        self.services().find(|service| match self.flavour() {
            Flavour::Linux => service.name == name,
            Flavour::Windows => {
                service.name.eq_ignore_ascii_case(name) || service.title.eq_ignore_ascii_case(name)
            }
        })
    }

    pub(crate) fn daemons(&self) -> impl Iterator<Item = Daemon> {
        self.services()
            .filter(|service| self.machine().running_since(service).is_some())
            .filter_map(|service| service.daemon)
    }

    /// Starts or stops `service`. Starting a simulator-provided service also calls
    /// `World::service_started`.
    pub(crate) fn set_service_running(&mut self, service: &Service, running: bool) {
        let start_time = running.then(|| self.now());
        let services = &mut self.world.machine_mut(self.machine).services;
        services.changed.insert(service.name.to_owned(), start_time);

        if running && !service.is_system_service() {
            self.world.service_started(self.machine, service);
        }
    }
}
