//! The services of a machine, and which of them run (`docs/reference/host.md` 10 and 14.3).

use std::collections::BTreeMap;

use dojo_base::clock::LabTime;
use serde::{Deserialize, Serialize};

use super::{flavour::Flavour, machine::Machine};
use crate::ProgramContext;

/// A service that a machine can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Service {
    /// The name by which it is started.
    pub name: &'static str,
    /// What a list of services shows besides.
    pub title: &'static str,
    /// What it runs; `None` for a service of the system, which runs from the start.
    pub daemon: Option<Daemon>,
}

/// The process of a service that a simulator adds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Daemon {
    /// The name of its program. The machine has the service only while that is installed.
    pub program: &'static str,
    /// Its command, as lists of processes show it.
    pub command: &'static str,
    /// Who runs it.
    pub user: &'static str,
    /// Its process id.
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
    /// Returns true for a service that every machine has, and that runs from the start.
    pub fn is_of_system(&self) -> bool {
        self.daemon.is_none()
    }
}

/// What was started and stopped on a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Services {
    /// Since when a service runs; `None` for one that was stopped. A service that was never touched is not here.
    changed: BTreeMap<String, Option<LabTime>>,
}

impl Services {
    /// Returns true if nothing was started or stopped.
    pub fn are_untouched(&self) -> bool {
        self.changed.is_empty()
    }
}

impl Machine {
    /// Returns since when a service runs; `None` if it does not.
    pub fn runs_since(&self, service: &Service) -> Option<LabTime> {
        let from_start = service.is_of_system().then_some(self.began);
        self.services
            .changed
            .get(service.name)
            .copied()
            .unwrap_or(from_start)
    }
}

impl ProgramContext<'_> {
    /// Returns the services that the machine has, in the order of their names.
    pub(crate) fn services(&self) -> impl Iterator<Item = &'static Service> + use<> {
        let mut all: Vec<_> = if self.flavour() == Flavour::Linux {
            LINUX
        } else {
            WINDOWS
        }
        .iter()
        .collect();
        for (flavour, added) in self.world.extension().services {
            if *flavour == self.flavour()
                && added
                    .daemon
                    .is_none_or(|daemon| self.files().has_program(daemon.program))
            {
                let name = added.name.to_ascii_lowercase();
                all.insert(
                    all.partition_point(|service| service.name.to_ascii_lowercase() < name),
                    added,
                );
            }
        }
        all.into_iter()
    }

    /// Finds a service by its name. Capitals do not matter on Windows.
    pub(crate) fn service(&self, name: &str) -> Option<&'static Service> {
        self.services().find(|service| match self.flavour() {
            Flavour::Linux => service.name == name,
            Flavour::Windows => [service.name, service.title]
                .iter()
                .any(|known| known.eq_ignore_ascii_case(name)),
        })
    }

    /// Returns the daemons that run.
    pub(crate) fn daemons(&self) -> impl Iterator<Item = Daemon> {
        self.services()
            .filter_map(|service| self.machine().runs_since(service).and(service.daemon))
    }

    /// Starts a service, or stops it.
    pub(crate) fn set_service(&mut self, service: &Service, runs: bool) {
        let since = runs.then(|| self.now());
        self.world
            .machine_mut(self.machine)
            .services
            .changed
            .insert(service.name.to_owned(), since);
        if runs && !service.is_of_system() {
            self.world.service_started(self.machine, service);
        }
    }
}
