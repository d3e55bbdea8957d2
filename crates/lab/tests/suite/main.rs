//! Tests for the lab API that front ends use: input, undo, and saving.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod inputs;
mod save_and_load;
mod undo;

use dojo_test_lab as support;
