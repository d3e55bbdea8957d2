//! Runs the emulated shell or a standalone tool on the real terminal.
//!
//! [`shell`] gives the user a shell on a simulated machine, with lesson guidance from [`coach`].
//! Everything in the shell uses the simulated file system.
//!
//! [`tool`] and [`configure`] run a single tool without a shell, so that scripts can call it like
//! the real program. A standalone tool works with the user's real files.
//! [`daemon`] stands in for the client daemon that those scripts start.

pub(crate) mod audit_view;
pub(crate) mod coach;
pub(crate) mod config_file;
pub(crate) mod configure;
pub(crate) mod daemon;
pub(crate) mod file_editor;
mod greeting;
mod quiz;
pub(crate) mod shell;
mod step_question;
pub(crate) mod tool;
mod tool_errors;
mod tool_log;
