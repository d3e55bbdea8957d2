//! Drives browsers and other outside programs for the end-to-end tests and the benchmarks.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]
#![allow(missing_docs, reason = "test helpers aren't a public API")]

pub mod download;
pub mod driver;
pub mod lesson;
pub mod lighthouse;
pub mod moto;
pub mod page;
pub mod real_programs;
pub mod site;
pub mod transcript;
