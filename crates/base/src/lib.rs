//! What the crates of HSM Dojo share: lab time, text with a meaning, the form of a program, its console and its events,
//! command lines, and saving.

pub mod arguments;
pub mod bytes;
pub mod clock;
pub mod console;
pub mod crypto;
pub mod diagnosis;
pub mod event;
pub mod program;
pub mod replay;
pub mod saved;
pub mod text;
pub mod versions;

/// The name by which notices speak of the simulator.
pub const SIMULATOR: &str = "HSM Dojo";
