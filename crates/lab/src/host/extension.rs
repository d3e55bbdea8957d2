//! What the app adds to the machines, and how they reach its world.

use dojo_base::{clock::LabTime, saved::Value};
use dojo_cluster::{
    client::{PORT, SDK_PORT},
    cloudhsm_cli::Environment,
};
use dojo_machine::{Extension, Machine, MachineId, Port, Service};

use super::{
    World, account,
    client::{daemon, install},
    registry, tools,
};

pub(super) static EXTENSION: Extension = Extension {
    programs: tools::INSTALLED,
    code: registry::code,
    services: daemon::SERVICES,
    packages: install::PACKAGES,
    refuses_download: install::refuses_download,
    accounts: &[install::ACCOUNT],
    key_file: install::KEY_FILE,
};

impl dojo_machine::World for World {
    fn machine(&self, id: MachineId) -> &Machine {
        self.machine(id)
    }

    fn machine_mut(&mut self, id: MachineId) -> &mut Machine {
        self.machine_mut(id)
    }

    fn now(&self) -> LabTime {
        self.clock
    }

    fn advance(&mut self, micros: u64) {
        self.clock = self.clock.plus_micros(micros);
    }

    fn chance(&self, words: &str) -> [u8; 32] {
        self.salt.chance(words)
    }

    fn extension(&self) -> &'static Extension {
        &EXTENSION
    }

    /// The security group of the cluster admits only the client instance, and only to these ports
    /// (`docs/reference/lifecycle.md` 8).
    fn port(&self, from: MachineId, address: &str, port: u16) -> Port {
        let is_reached = self
            .cluster
            .with_hsm_at(address)
            .is_some_and(|cluster| cluster.is_reached(address, port));
        match port {
            _ if from != MachineId::Instance || !is_reached => Port::Silent,
            SDK_PORT..=PORT => Port::Open,
            _ => Port::Silent,
        }
    }

    fn archived(&self, name: &str) -> Option<&'static str> {
        account::root(name)
    }

    fn service_started(&mut self, machine: MachineId, _: &Service) {
        daemon::list_hsms(self, machine);
    }

    fn service_log(&self, machine: MachineId, _: &Service) -> Option<&'static str> {
        daemon::log_line(self, machine)
    }

    /// CloudHSM CLI reads its variables from here, because some saved labs have its password only as this digest.
    fn variable_set(&self, name: &str, value: &str, derived: &mut Value) {
        if Environment::reads(name) {
            let mut environment = tools::environment(derived);
            environment.set(name, value, &self.salt);
            *derived = tools::derived(&environment);
        }
    }
}
