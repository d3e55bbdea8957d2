//! The initial state of the Windows laptop and the Windows Server 2019 client instance
//! (`docs/reference/host.md` §14).

use dojo_base::clock::LabTime;

use super::{
    flavour::Flavour,
    machine::{LEARNER_ADDRESS, Machine, MachineId, WINDOWS_ADDRESS},
};
use crate::files::Contents;

/// Creates the learner's laptop, which starts with an empty home directory.
pub(crate) fn laptop() -> Machine {
    let user = "learner";
    let home = r"C:\Users\learner";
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
        .put(home, Contents::Directory, user, 0o755, LabTime::default());
    machine
}

/// Creates the client instance, which starts with an empty `Downloads` directory.
pub(crate) fn instance() -> Machine {
    let user = "Administrator";
    let home = r"C:\Users\Administrator";
    let mut machine = Machine::bare(
        MachineId::Instance,
        Flavour::Windows,
        WINDOWS_ADDRESS,
        "EC2AMAZ-7K2M9QD",
        user,
        home,
    );
    machine.files.put(
        &format!(r"{home}\Downloads"),
        Contents::Directory,
        user,
        0o755,
        LabTime::default(),
    );
    machine
}
