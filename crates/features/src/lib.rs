//! An empty crate whose manifest makes the project's Cargo commands share build artifacts.
//!
//! Cargo selects features separately for each command. If a test-only dependency turns on one more
//! feature of `serde`, for example, then `cargo test` and `cargo run` each compile their own copy
//! of everything that uses `serde`. This crate turns those features on for every command.
//!
//! `e2e/tests/programs/tooling/shared_builds.rs` reports any feature that needs to be added.
