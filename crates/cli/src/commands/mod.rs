//! The subcommands that run once and exit, one module each.

pub(crate) mod audit;
pub(crate) mod certificate;
pub(crate) mod check;
pub(crate) mod fault;
pub(crate) mod init;
pub(crate) mod input_file;
pub(crate) mod lesson;
pub(crate) mod list;
pub(crate) mod users;
pub(crate) mod verify;
