//! The interface between the emulated machines and a simulator built on this crate.

use std::any::Any;

use dojo_base::{clock::LabTime, passwords::PasswordMemory, saved::Value};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    Flavour, InstalledProgram, LINUX_CODE, Machine, MachineId, OTHER_CODE, Package, ProgramCode,
    Service, WINDOWS_CODE, kernel::installed, programs::registry::INSTALLED,
};

/// The state that all terminals share: the machines, the clock, and anything the simulator adds.
///
/// A simulator's programs can downcast a `dyn World` to the simulator's own type.
pub trait World: Any {
    /// Returns the laptop or the instance.
    fn machine(&self, id: MachineId) -> &Machine;

    /// Returns a mutable reference to the laptop or the instance.
    fn machine_mut(&mut self, id: MachineId) -> &mut Machine;

    /// Returns the current simulated time.
    fn now(&self) -> LabTime;

    /// Moves the simulated clock forward by `micros` microseconds.
    fn advance(&mut self, micros: u64);

    /// Derives 32 deterministic pseudo-random bytes from `label`.
    fn chance(&self, label: &str) -> [u8; 32];

    /// Returns the programs, services, and packages that the simulator adds to the machines.
    fn extension(&self) -> &'static Extension;

    /// Returns the result of connecting to a host other than the two machines. By default, the
    /// host never responds.
    fn port(&self, _from: MachineId, _address: &str, _port: u16) -> Port {
        Port::Silent
    }

    /// Returns the text to extract from an [`archive`](crate::archive) that contains a file called
    /// `name`, or `None` if the name is unknown.
    fn archived(&self, _name: &str) -> Option<&'static str> {
        None
    }

    /// Returns `true` if a real machine has the PowerShell command `name` from an added module.
    fn has_module_cmdlet(&self, _name: &str) -> bool {
        false
    }

    /// Returns the engine and provider that `openssl` can load, if the simulator has them.
    fn key_module(&self) -> Option<&'static dyn crate::key_module::KeyModule> {
        None
    }

    /// Called after one of the extension's services starts.
    fn service_started(&mut self, _machine: MachineId, _service: &Service) {}

    /// Returns the system log entry, if any, for a running service that the extension provides.
    fn service_log(&self, _machine: MachineId, _service: &Service) -> Option<&'static str> {
        None
    }

    /// Returns the passwords that the lab knows, if the simulator keeps track of any.
    fn passwords(&self) -> Option<&PasswordMemory> {
        None
    }

    /// Called when a program takes `text` as a password, wherever that came from.
    fn password_accepted(&self, _text: &str) {}

    /// Returns `true` if every stand-in in `arguments` is where the command `name` takes a password.
    fn takes_as_passwords(&self, _name: &str, _arguments: &[String]) -> bool {
        false
    }

    /// Called when an environment variable is set or removed. On removal, `value` is empty.
    ///
    /// The simulator can use `derived` to store its own data about the variables. That data is
    /// saved with the shell and inherited by child processes.
    fn variable_set(&self, _name: &str, _value: &str, _derived: &mut Value) {}
}

/// How a remote port responds to a connection attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Port {
    /// A server accepts the connection.
    Open,
    /// The connection is refused.
    Closed,
    /// Nothing responds, so the attempt times out.
    Silent,
}

/// The programs, services, packages, and accounts that a simulator adds to the machines.
pub struct Extension {
    /// The programs that the simulator adds to this crate's built-in ones.
    pub programs: &'static [InstalledProgram],
    /// Looks up a program's code by ID. Must handle both built-in and extension programs.
    ///
    /// Returns `None` if the code hasn't loaded yet, in which case a session that starts the
    /// program waits for it. Shells are the exception: a shell can show its prompt before its code
    /// has loaded, but the code must load before the shell receives any input.
    pub code: fn(&str) -> Option<&'static ProgramCode>,
    /// Additional services, as `(operating system, service)` pairs.
    pub services: &'static [(Flavour, Service)],
    /// The packages that can be downloaded and installed.
    pub packages: &'static [Package],
    /// Returns `true` if the real package server would reject a request for the given URL.
    pub refuses_download: fn(&str) -> bool,
    /// Additional Linux accounts, as `(username, UID)` pairs.
    pub accounts: &'static [(&'static str, u32)],
    /// The name of the SSH key file in the laptop's home directory, used to log in to the instance.
    pub key_file: &'static str,
}

impl Extension {
    /// An extension that adds nothing. All of this crate's programs are available immediately.
    pub const NONE: Self = Self {
        programs: &[],
        code: |id| ProgramCode::find(&[LINUX_CODE, WINDOWS_CODE, OTHER_CODE], id),
        services: &[],
        packages: &[],
        refuses_download: |_| false,
        accounts: &[],
        key_file: "key.pem",
    };

    /// Returns `true` if `name` is a simulated program or built-in on either operating system.
    pub fn simulates(&self, name: &str) -> bool {
        Flavour::ALL.into_iter().any(|flavour| {
            installed::is_built_in(flavour, name)
                || installed::find(self, name, flavour, MachineId::Laptop, false).is_some()
        })
    }

    /// Returns this crate's programs, followed by the extension's.
    pub(crate) fn installed(&self) -> impl Iterator<Item = &'static InstalledProgram> + use<> {
        INSTALLED.iter().chain(self.programs)
    }
}

/// A minimal [`World`] that contains only the two machines and a clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machines {
    clock: LabTime,
    laptop: Machine,
    instance: Machine,
}

impl Machines {
    /// Creates a world whose laptop and instance both run the given operating system.
    pub fn new(flavour: Flavour) -> Self {
        Self {
            clock: LabTime::default(),
            laptop: Machine::new(MachineId::Laptop, flavour),
            instance: Machine::new(MachineId::Instance, flavour),
        }
    }
}

impl World for Machines {
    fn machine(&self, id: MachineId) -> &Machine {
        match id {
            MachineId::Laptop => &self.laptop,
            MachineId::Instance => &self.instance,
        }
    }

    fn machine_mut(&mut self, id: MachineId) -> &mut Machine {
        match id {
            MachineId::Laptop => &mut self.laptop,
            MachineId::Instance => &mut self.instance,
        }
    }

    fn now(&self) -> LabTime {
        self.clock
    }

    fn advance(&mut self, micros: u64) {
        self.clock = self.clock.plus_micros(micros);
    }

    fn chance(&self, label: &str) -> [u8; 32] {
        Sha256::digest(label).into()
    }

    fn extension(&self) -> &'static Extension {
        &Extension::NONE
    }
}
