//! Helpers shared by the native tests, the end-to-end tests, the benchmarks, and the fuzzers.
//!
//! Choose a driver based on what the test needs:
//!
//! - [`Terminal`] types lines into an in-process lab and records the screen.
//! - [`aws_shell::Shell`] wraps a `Terminal` to return each command's output and exit status.
//! - [`StandaloneTool`] runs one HSM tool directly against a simulated `World`, without a lab.
//! - [`learner::Learner`] records attempts the way the web app does, for tests of result files.
//! - [`native`] and [`pty`] run the built `hsm-dojo` command.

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
pub mod http;
pub mod key_tools;
mod labs;
pub mod learner;
pub mod native;
pub mod openssl;
mod paths;
pub mod pty;
pub mod record;
pub mod runbook;
pub mod samples;
pub mod server;
pub mod solution;
mod standalone_tool;
mod terminal;
pub mod walk_through;
pub mod world_builder;

pub use assertions::*;
pub use dojo_test_effort as effort;
pub use labs::*;
pub use paths::*;
pub use standalone_tool::*;
pub use terminal::*;
