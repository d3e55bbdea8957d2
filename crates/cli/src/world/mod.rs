//! Finding the world that a command is for, and keeping it in step with its state file and installation.

pub(crate) mod client_folder;
pub(crate) mod handle;
pub(crate) mod installation;
pub(crate) mod lab_clock;
pub(crate) mod lookup;
pub(crate) mod settings;
pub(crate) mod target;
