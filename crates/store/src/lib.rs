//! State files, which let separate processes work on one simulated environment.
//!
//! Open a [`StateFile`], [lock](StateFile::lock) it, read the [`State`], change it, and save it
//! through the [`FileLock`]. The state is either a [`SharedWorld`], which many processes can modify
//! in turn, or a lab, which belongs to one shell at a time. A process that opens HSM sessions also
//! holds a [`ProcessSlot`], so that other processes can tell when it has exited.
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

mod error;
mod journal;
mod lock_file;
mod origin;
pub mod paths;
mod state;
mod state_file;

pub use error::{FileError, StateError};
pub use origin::Origin;
pub use state::{SharedWorld, State};
pub use state_file::{FileLock, ProcessSlot, StateFile};
