//! The interface between the machines and a simulator that uses them.

use std::any::Any;

use dojo_base::{clock::LabTime, saved::Value};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    Code, Flavour, Installed, LINUX_CODE, Machine, MachineId, OTHER_CODE, Package, Service,
    WINDOWS_CODE, programs::registry::INSTALLED,
};

/// What all terminals share. A program of a simulator casts it down to the simulator's own type.
pub trait World: Any {
    /// Returns a machine.
    fn machine(&self, id: MachineId) -> &Machine;

    /// Returns a machine, to be changed.
    fn machine_mut(&mut self, id: MachineId) -> &mut Machine;

    /// Returns the present time.
    fn now(&self) -> LabTime;

    /// Lets time pass.
    fn advance(&mut self, micros: u64);

    /// Returns 32 bytes of chance. They are the same for the same words.
    fn chance(&self, words: &str) -> [u8; 32];

    /// Returns what the simulator adds to the machines.
    fn extension(&self) -> &'static Extension;

    /// Returns what a machine finds at a port of an address that is not one of the machines.
    fn port(&self, _from: MachineId, _address: &str, _port: u16) -> Port {
        Port::Silent
    }

    /// Returns the text of the file of this name in an [`archive`](crate::archive).
    fn archived(&self, _name: &str) -> Option<&'static str> {
        None
    }

    /// Is called when a service of the extension has started.
    fn service_started(&mut self, _machine: MachineId, _service: &Service) {}

    /// Returns the line that a running service of the extension has in the log of the system.
    fn service_log(&self, _machine: MachineId, _service: &Service) -> Option<&'static str> {
        None
    }

    /// Is called when an environment variable is set, or removed with an empty value. What the simulator keeps in
    /// `derived` is inherited and saved together with the variables.
    fn variable_set(&self, _name: &str, _value: &str, _derived: &mut Value) {}
}

/// What a connection finds at a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Port {
    /// A server listens there.
    Open,
    /// The connection is refused.
    Closed,
    /// No answer comes.
    Silent,
}

/// What a simulator adds to the machines.
pub struct Extension {
    /// Its programs.
    pub programs: &'static [Installed],
    /// Finds the code of any program by its id. While that gives `None`, the terminal that has started it waits.
    /// A shell shows its prompt without its code, and must have it before the first input.
    pub code: fn(&str) -> Option<&'static Code>,
    /// Its services, for each system.
    pub services: &'static [(Flavour, Service)],
    /// The packages that can be downloaded and installed.
    pub packages: &'static [Package],
    /// Returns true for an address at which the server of the packages has nothing.
    pub refuses_download: fn(&str) -> bool,
    /// Further accounts on Linux, with their numbers.
    pub accounts: &'static [(&'static str, u32)],
    /// Name of the file in the home folder of the laptop whose key the instance accepts.
    pub key_file: &'static str,
}

impl Extension {
    /// Nothing is added, and all code is there.
    pub const NONE: Self = Self {
        programs: &[],
        code: |id| Code::find(&[LINUX_CODE, WINDOWS_CODE, OTHER_CODE], id),
        services: &[],
        packages: &[],
        refuses_download: |_| false,
        accounts: &[],
        key_file: "key.pem",
    };

    /// Returns every program that can be started.
    pub(crate) fn installed(&self) -> impl Iterator<Item = &'static Installed> + use<> {
        INSTALLED.iter().chain(self.programs)
    }
}

/// A world of nothing but the machines and the clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machines {
    clock: LabTime,
    laptop: Machine,
    instance: Machine,
}

impl Machines {
    /// Returns two new machines of one system.
    pub fn new(flavour: Flavour) -> Self {
        let [laptop, instance] =
            [MachineId::Laptop, MachineId::Instance].map(|id| Machine::new(id, flavour));
        Self {
            clock: LabTime::default(),
            laptop,
            instance,
        }
    }
}

impl World for Machines {
    fn machine(&self, id: MachineId) -> &Machine {
        if id == MachineId::Laptop {
            &self.laptop
        } else {
            &self.instance
        }
    }

    fn machine_mut(&mut self, id: MachineId) -> &mut Machine {
        if id == MachineId::Laptop {
            &mut self.laptop
        } else {
            &mut self.instance
        }
    }

    fn now(&self) -> LabTime {
        self.clock
    }

    fn advance(&mut self, micros: u64) {
        self.clock = self.clock.plus_micros(micros);
    }

    fn chance(&self, words: &str) -> [u8; 32] {
        Sha256::digest(words).into()
    }

    fn extension(&self) -> &'static Extension {
        &Extension::NONE
    }
}
