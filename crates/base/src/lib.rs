//! The foundation that every other HSM Dojo crate builds on.
//!
//! The simulator does no I/O, so this crate represents input and output as values. A simulated
//! program receives a [`program::Event`], writes to a [`console::Console`], and reports what it's
//! [waiting for](program::Waiting). A front end then carries out the resulting
//! [`console::Effect`]s.
//!
//! - [`program`], [`console`], [`event`], and [`replay`] make up the interface between programs,
//!   front ends, and lessons.
//! - [`clock`] provides simulated time, and [`versions`] lists the software versions for each era.
//! - [`text`], [`arguments`], and [`diagnosis`] help programs format output, parse command lines,
//!   and explain why they rejected a file.
//! - [`crypto`] describes cryptographic jobs, which the `dojo-jobs` crate runs.
//! - [`saved`] and [`bytes`] convert state to and from JSON, and [`passwords`] keeps passwords out
//!   of it.

pub mod arguments;
pub mod bytes;
pub mod clock;
pub mod completion;
pub mod console;
pub mod copying;
pub mod crypto;
pub mod diagnosis;
pub mod event;
pub mod iter;
pub mod passwords;
pub mod program;
pub mod reason;
pub mod record;
pub mod replay;
pub mod saved;
pub mod text;
pub mod text_file;
pub mod versions;

/// The product name, as it appears in the simulator's own notices.
pub const SIMULATOR: &str = "HSM Dojo";
