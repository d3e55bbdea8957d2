//! Tests for the view models.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod keys;
mod regions;

use dojo_test_lab as support;
