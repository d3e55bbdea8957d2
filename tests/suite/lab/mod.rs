//! Tests for the released API, random input, and the views that need fixtures from other suites.

mod diagram;
mod hsm_sharing;
mod random_input;
mod view;
