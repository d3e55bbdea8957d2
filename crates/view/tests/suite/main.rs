//! Tests for the view models and the runbooks.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod diagnosis;
mod guides;
mod keys;
mod lookup;
mod regions;
mod runbooks;
mod why;

use dojo_test_lab as support;
