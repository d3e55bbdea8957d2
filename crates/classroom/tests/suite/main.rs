//! Tests for tasks, lesson files, grade overrides, and learning platforms.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod file_names;
mod lesson_identity;
mod many_errors;
mod overrides;
mod platform;
mod task_capture;
mod task_identity;
mod tasks;

use dojo_test_lab as support;
