//! The operating system layer, which finds programs, starts them, and connects their streams.
//!
//! A [`Session`](session::Session) owns one terminal's [`Processes`](process::Processes) and
//! [`Pipes`](streams::Pipes). Each process runs a [`Program`](program::Program), a state machine
//! that implements [`Run`](run::Run). The session delivers one event at a time, along with a
//! [`ProgramContext`](context::ProgramContext) for accessing streams, files, and the environment.
//!
//! Programs never block. Between events, a program keeps all its state in serializable fields, so a
//! session can be saved or cloned at any point.

pub(crate) mod context;
pub(crate) mod environment;
pub(crate) mod installed;
pub(crate) mod launch;
mod open_files;
mod output;
mod passwords;
pub(crate) mod process;
pub(crate) mod program;
pub(crate) mod run;
pub(crate) mod search_path;
pub(crate) mod session;
pub(crate) mod streams;
pub(crate) mod system_paths;
pub(crate) mod unsaved;
