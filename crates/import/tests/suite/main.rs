//! Tests for importing a cluster, which start from the example in `examples/own-cluster`.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod collection;
mod example;
mod files;
mod lab;
mod planted;
mod report;
mod review;

use dojo_test_lab as support;
