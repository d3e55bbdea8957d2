//! State files, which let separate processes work on one simulated environment.
//!
//! [`Settings`](settings::Settings) decides which state file to use and how to create a new world.
//! The command and the PKCS #11 library change the world through a
//! [`WorldHandle`](handle::WorldHandle), which locks the file for each update. An
//! [`Installation`](installation::Installation) connects a directory of links to a state file, and
//! its [`ClientDirectory`](client_directory::ClientDirectory) holds the tools' configuration as
//! real files that scripts can edit.
//!
//! To work with a file directly, open a [`StateFile`], [lock](StateFile::lock) it, read the
//! [`State`], change it, and save it through the [`FileLock`]. The state is either a
//! [`SharedWorld`], which many processes can modify in turn, or a lab, which belongs to one shell
//! at a time. A process that opens HSM sessions also holds a `ProcessSlot`, so that other
//! processes can tell when it has exited.
//!
//! The crate handles atomic writes and the append-only journal for large files. It also reads every
//! format written by earlier releases.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this crate does I/O"
)]

pub mod choices;
pub mod client_directory;
pub mod environment;
mod error;
pub mod handle;
pub mod installation;
mod journal;
pub mod lab_clock;
pub mod local_file;
mod lock_file;
mod migrate;
pub mod notice;
mod origin;
pub mod paths;
mod private_keys;
pub mod run_log;
pub mod settings;
mod state;
mod state_file;

pub use error::{FileError, StateError, StoreError};
pub use origin::Origin;
pub use state::{SharedWorld, State};
pub(crate) use state_file::ProcessSlot;
pub use state_file::{FileLock, StateFile};
