//! An emulated computer with files, users, processes, pipes, terminals, Bash, cmd, PowerShell, and
//! about a hundred programs. It does no I/O and never reads the real clock, and its state can be
//! saved at any point, even mid-command.
//!
//! A [`World`] contains two machines: a laptop and an instance to log in to. Each [`Machine`] has
//! its own [file system](files). A [`Session`] holds the processes running in one terminal. Worlds
//! and sessions are both plain values.
//!
//! ```
//! use dojo_base::{console::{Console, Effect}, saved};
//! use dojo_machine::{Extension, Flavour, MachineId, Machines, SavedSession, Session};
//!
//! let (mut world, mut console) = (Machines::new(Flavour::Linux), Console::default());
//! let mut session = Session::shell(1, MachineId::Instance, &world);
//! for line in ["sort | tr a-z A-Z", "pear"] {
//!     session.line(line, &mut world, &mut console);
//! }
//!
//! // Save everything while `sort` still reads, and go on from the saved text.
//! let text = saved::write(&(&world, &session));
//! let (mut world, session): (Machines, SavedSession) = saved::read(&text).unwrap();
//! let mut session = session.open(&Extension::NONE).unwrap();
//! session.line("apple", &mut world, &mut console);
//! session.end_of_input(&mut world, &mut console);
//!
//! let [Effect::Print(printed)] = &console.into_effects()[..] else { panic!("there is one output") };
//! assert_eq!(printed.plain(), "APPLE\nPEAR\n");
//! ```
//!
//! To build a simulator on this crate, implement [`World`] for your own type and add programs,
//! services, and packages through an [`Extension`]. A program implements [`SimpleProgram`] or
//! [`Run`], and accesses its machine through a [`ProgramContext`].
//!
//! `docs/reference/host.md` cites the sources that the emulated output is based on.

pub mod files;
mod kernel;
pub mod key_module;
mod migrate;
mod programs;
mod shell;
mod support;
mod system;
mod world;

pub use kernel::{
    context::ProgramContext,
    installed::InstalledProgram,
    program::ProgramCode,
    run::{Interactive, PartialCommand, Run, SimpleProgram, View},
    session::{
        PasswordPlace, SavedSession, Session,
        line_use::{LineUse, Syntax},
    },
};
pub use programs::registry::{LINUX_CODE, OTHER_CODE, WINDOWS_CODE};
pub use shell::{last_word, statement_lines};
pub use support::{options, wording::linux_error};
pub use system::{
    archive::archive,
    flavour::Flavour,
    machine::{Machine, MachineId},
    packages::Package,
    services::{Daemon, Service},
};
pub use world::{Extension, Machines, Port, World};

#[cfg(test)]
mod tests;
