//! Tests for random input, and for the views that need fixtures from other suites.

mod diagram;
mod hsm_sharing;
mod random_input;
mod view;
