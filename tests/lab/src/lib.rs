//! Helpers for the tests and fuzzers that don't need the `hsm-dojo` command.
//!
//! Choose a driver based on what the test needs:
//!
//! - [`Terminal`] types lines into an in-process lab and records the screen.
//! - [`aws_shell::Shell`] wraps a `Terminal` to return each command's output and exit status.
//! - [`StandaloneTool`] runs one HSM tool directly against a simulated `World`, without a lab.
//! - [`learner::Learner`] records attempts the way the web app does, for tests of result files.
//!
//! To run a command through its delays on a lab of your own, use `dojo_lab::Driver`.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]
#![allow(missing_docs, reason = "test helpers aren't a public API")]

mod assertions;
pub mod aws_shell;
pub mod clusters;
pub mod fuzz;
pub mod key_tools;
mod labs;
pub mod learner;
pub mod lessons;
pub mod openssl;
pub mod paste;
pub mod release_samples;
pub mod released;
pub mod runbook;
pub mod samples;
pub mod solution;
mod standalone_tool;
mod terminal;
pub mod walk_through;
pub mod world_builder;

use std::path::Path;

pub use assertions::*;
pub use dojo_test_effort as effort;
pub use labs::*;
pub use standalone_tool::*;
pub use terminal::*;

/// Returns the absolute path of the repository.
pub fn root() -> &'static Path {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    package.ancestors().nth(2).unwrap()
}
