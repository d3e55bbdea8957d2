//! The native suite: one test binary, with a directory for each subject.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests"
)]

// The entry points of the fuzzer, which are run here with other input.
#[path = "../../fuzz/entries.rs"]
mod entries;

mod aws;
mod keys;
mod lab;
mod lessons;
mod models;
mod native;
mod repository;
mod results;
mod saving;
mod shell;
mod support;
mod tools;
