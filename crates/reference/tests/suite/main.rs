//! Tests for error diagnosis, the search, and the guides.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod answers;
mod diagnosis;
mod guides;
mod lookup;
mod why;

use dojo_test_lab as support;
