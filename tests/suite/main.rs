//! The native test suite: one test binary, with a module for each subject.
//!
//! Most tests type lines into a lab through [`support::Terminal`] and check the output or the
//! resulting state. Tests with many cases run only a sample by default; see [`support::effort`].
//!
//! These tests can run Bash and the standard Unix utilities. A test that needs any other program
//! belongs in `e2e/tests/programs`.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod aws;
mod keys;
mod lab;
mod lessons;
mod models;
mod native;
mod released;
mod results;
mod saving;
mod serve;
mod shell;
// On macOS, the script would also find the browsers in /Applications.
#[cfg(target_os = "linux")]
mod system_packages;
mod tools;

use dojo_test_support as support;
