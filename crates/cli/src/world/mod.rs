//! Loads a command's world (the simulated cluster and machines) and keeps it in sync with the disk.
//!
//! [`Settings`](settings::Settings) decides which state file to use and how to create a new world.
//! Commands read the world through a [`Target`](target::Target) and change it through a
//! [`WorldHandle`](handle::WorldHandle), which locks the state file for each update so that several
//! processes can share it.
//!
//! `hsm-dojo install` creates an [`Installation`](installation::Installation), which connects a
//! directory of links to a state file. Its [`ClientDirectory`](client_directory::ClientDirectory)
//! holds the tools' configuration as real files that scripts can edit.

pub(crate) mod client_directory;
pub(crate) mod handle;
pub(crate) mod installation;
pub(crate) mod lab_clock;
pub(crate) mod lookup;
pub(crate) mod settings;
pub(crate) mod target;
