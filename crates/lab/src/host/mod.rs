//! Joins the machines (`dojo-machine`) and the cluster (`dojo-cluster`), which do not know each other.
//!
//! A [`World`] is what all terminals of a lab share, and a [`Preset`] makes one. The client software is installed on
//! its instance, with the tools as programs. A [`Session`] is the processes of one terminal.

pub mod account;
mod change;
mod client;
pub mod extension;
pub mod keys;
mod preset;
pub mod registry;
mod session;
mod software;
mod tools;
mod unsupported;
mod world;

pub use change::{NodeChange, Unchanged};
pub use client::{ClientFiles, ClientPaths, install::KEY_FILE};
pub use dojo_machine::{Flavour, LINUX_ADDRESS, Machine, MachineId, WINDOWS_ADDRESS};
pub use preset::Preset;
pub use session::Session;
pub use software::Software;
pub use tools::{LATE_CODE, TOOL_CODE, Tool};
pub use unsupported::{UnsupportedCall, UnsupportedCalls};
pub use world::World;
