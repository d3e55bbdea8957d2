//! Integration tests that need only this crate. Tests that run a tool in a lab are in the
//! workspace's `tests/suite`.

mod arguments;
mod cli_lines;
mod model_quorum;

use dojo_test_effort as effort;
