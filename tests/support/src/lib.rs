//! Helpers for the native suite, the end-to-end tests, and the benchmarks.
//!
//! [`native`], [`pty`], and [`server`] run the built `hsm-dojo` command. The helpers that drive a
//! lab in the same process are re-exported from [`dojo_test_lab`].

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]
#![allow(missing_docs, reason = "test helpers aren't a public API")]

pub mod http;
pub mod native;
mod paths;
pub mod pty;
pub mod server;

pub use dojo_test_lab::*;
pub use dojo_test_recordings as record;
pub use paths::*;
