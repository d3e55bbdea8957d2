//! The Windows machines of a lab: the learner's laptop, and a client instance with Windows Server 2019
//! (`docs/reference/host.md` 14).

use dojo_base::clock::LabTime;

use super::{
    flavour::Flavour,
    machine::{LEARNER_ADDRESS, Machine, MachineId, WINDOWS_ADDRESS},
};
use crate::files::Contents;

/// Returns the learner's own computer.
pub fn laptop() -> Machine {
    let (user, home) = ("learner", r"C:\Users\learner");
    let mut machine = Machine::bare(
        MachineId::Laptop,
        Flavour::Windows,
        LEARNER_ADDRESS,
        "LAPTOP",
        user,
        home,
    );
    machine
        .files
        .put(home, Contents::Folder, user, 0o755, LabTime::default());
    machine
}

/// Returns the client instance.
pub fn instance() -> Machine {
    let flavour = Flavour::Windows;
    let (user, home) = ("Administrator", r"C:\Users\Administrator");
    let mut machine = Machine::bare(
        MachineId::Instance,
        flavour,
        WINDOWS_ADDRESS,
        "EC2AMAZ-7K2M9QD",
        user,
        home,
    );
    let files = &mut machine.files;
    let start = LabTime::default();
    files.put(
        &format!(r"{home}\Downloads"),
        Contents::Folder,
        user,
        0o755,
        start,
    );
    machine
}
