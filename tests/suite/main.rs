//! The native test suite: one test binary, with a module for each subject.
//!
//! Most tests type lines into a lab through [`support::Terminal`] and check the output or the
//! resulting state. Tests with many cases run only a sample by default; see [`support::effort`].

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

// The fuzz targets' entry points, so that the suite can call them without a fuzzer.
#[path = "../../fuzz/entries.rs"]
mod entries;

mod aws;
mod keys;
mod lab;
mod lessons;
mod models;
mod native;
#[cfg(target_os = "linux")]
mod pkcs11;
mod repository;
mod results;
mod saving;
mod serve;
mod shell;
mod support;
mod tools;
