//! Tests for the readiness review, on clusters that were built by running commands in a lab.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod key_checks;
mod probe;
mod resilience;
mod review;

use dojo_test_lab as support;
