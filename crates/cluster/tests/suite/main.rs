//! Tests that need only this crate. Those that run a tool in a lab are in the workspace's `tests/suite`.

#![allow(clippy::disallowed_methods, reason = "tests")]

mod arguments;
#[allow(dead_code, reason = "the file is shared with the other suites")]
#[path = "../../../../tests/suite/support/effort.rs"]
mod effort;
mod model_quorum;
