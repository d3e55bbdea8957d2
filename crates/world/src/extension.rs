//! Adds CloudHSM support to the general-purpose machine emulator. This module registers the tools,
//! services, and packages, and implements [`dojo_machine::World`] for the lab's [`World`].

use dojo_base::{clock::LabTime, passwords::PasswordMemory, saved::Value};
use dojo_cluster::{
    client::{CMU_PORT, SDK_PORT},
    cloudhsm_cli::Environment,
};
use dojo_machine::{Extension, Machine, MachineId, Port, Service, key_module::KeyModule};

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
    refuses_download: install::is_missing_download,
    accounts: &[(install::DAEMON_USER, install::DAEMON_UID)],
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

    /// AWS's Windows images include AWS Tools for PowerShell, whose nouns start with the service.
    fn has_module_cmdlet(&self, name: &str) -> bool {
        let name = name.to_ascii_lowercase();
        name.split_once('-').is_some_and(|(_, noun)| {
            noun.bytes().all(|byte| byte.is_ascii_alphanumeric())
                && ["hsm2", "ec2", "kms", "sts"]
                    .iter()
                    .any(|service| noun.starts_with(service))
        })
    }

    fn chance(&self, label: &str) -> [u8; 32] {
        self.salt.random_bytes(label)
    }

    fn extension(&self) -> &'static Extension {
        &EXTENSION
    }

    /// Only the client instance can reach an HSM, and only on the CloudHSM ports. The cluster's
    /// security group silently drops all other traffic (`docs/reference/lifecycle.md` §8).
    fn port(&self, from: MachineId, address: &str, port: u16) -> Port {
        let is_reachable = self
            .cluster
            .with_hsm_at(address)
            .is_some_and(|cluster| cluster.can_connect(address, port));
        if from == MachineId::Instance && is_reachable && (SDK_PORT..=CMU_PORT).contains(&port) {
            Port::Open
        } else {
            Port::Silent
        }
    }

    fn archived(&self, name: &str) -> Option<&'static str> {
        account::root_certificate(name)
    }

    fn key_module(&self) -> Option<&'static dyn KeyModule> {
        registry::key_module()
    }

    fn service_started(&mut self, machine: MachineId, _: &Service) {
        daemon::write_cluster_info(self, machine);
    }

    fn service_log(&self, machine: MachineId, _: &Service) -> Option<&'static str> {
        daemon::log_line(self, machine)
    }

    fn passwords(&self) -> Option<&PasswordMemory> {
        self.salt.memory.as_ref()
    }

    fn password_accepted(&self, text: &str) {
        self.salt.remember(text);
    }

    fn takes_as_passwords(&self, name: &str, arguments: &[String]) -> bool {
        crate::passwords::takes_as_passwords(name, arguments)
    }

    /// Mirrors CloudHSM CLI's environment variables into `derived`, storing the password as a
    /// digest. CloudHSM CLI reads `derived` instead of the shell's variables, because some saved
    /// labs contain only the digest.
    fn variable_set(&self, name: &str, value: &str, derived: &mut Value) {
        if Environment::is_known_variable(name) {
            if let Some(passwords) = &self.salt.memory {
                // Only what follows a PIN's colon is hashed.
                passwords.examine(value.split(':').next().unwrap_or_default());
            }
            let mut environment = tools::decode_environment(derived);
            environment.set(name, value, &self.salt);
            *derived = tools::encode_environment(&environment);
        }
    }
}
