//! Integration tests that need only this crate. Tests that run a tool in a lab are in the
//! workspace's `tests/suite`.

#![allow(
    clippy::disallowed_methods,
    reason = "tests may read environment variables, unlike simulator code"
)]

mod arguments;
#[allow(
    dead_code,
    reason = "other test suites share this file and use more of it"
)]
#[path = "../../../../tests/suite/support/effort.rs"]
mod effort;
mod model_quorum;
