//! End-to-end tests that drive the web app in a real browser.
//!
//! The tests use the app the way a learner does. The app is served from a subdirectory of a static
//! web server, and the tests exercise the browser's real keyboard input, focus, clipboard, storage,
//! and accessibility tree. They find elements as an external tool would: by accessible name, role,
//! and data attribute.
//!
//! Most tests start by opening a [`page::Page`], which owns a fresh [`driver::Browser`] and its own
//! web server, a [`site::Site`]. Tests never sleep for a fixed time. They poll for a condition, and
//! give up once the page stops changing.
//!
//! The tests in `shipped/` need the release build, because they cover its Content Security Policy,
//! chunks, offline mode, single-file version, and packages. The rest also run on a development
//! build, which compiles much faster. These commands build the app and run the matching tests:
//!
//! ```text
//! make test-journey ONLY=optional_step
//! make test-shipped ONLY=shipped::policy
//! ```
//!
//! The following variables control a run:
//!
//! - `HSM_DOJO_DIST` is the directory of the build to test. The Makefile sets it.
//! - `HSM_DOJO_HEADED=1` shows the browser window.
//! - `HSM_DOJO_BROWSER=firefox` or `webkit` selects another browser. Only the tests in
//!   `every_browser.rs`, `habits.rs`, and `single_file.rs` support those browsers.
//! - `BROWSERS=N` tells `make` how many browsers to run at once.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "these lints keep the simulator deterministic, and don't apply to tests"
)]

mod account;
mod activation;
mod announcements;
mod bad_input;
mod build_course;
mod certificates;
mod check;
mod cloudhsm_cli;
mod early_input;
mod exam_tabs;
mod keyboard;
mod keys;
mod layout;
mod mistakes_in_view;
mod page_audits;
mod persistent_storage;
mod printing;
mod quorum;
mod recalled_passwords;
mod rehearsal;
mod released;
mod reloads;
mod runbook_tabs;
mod small_windows;
mod steps_in_view;
mod surprises;
mod terminal_room;
mod terminal_search;
mod translation;
mod zoom;

/// Tests that need the release build.
mod shipped {
    mod activation;
    mod authoring;
    mod chunks;
    mod every_browser;
    mod first_load;
    mod habits;
    mod jobs;
    mod lrs;
    mod notifications;
    mod offline;
    mod page_audits;
    mod platform;
    mod policy;
    mod readme_demo;
    mod results;
    mod saved_files;
    mod screenshots;
    mod service_worker;
    mod single_file;
}

use dojo_e2e::{driver, lesson, lighthouse, page, site, transcript};
use dojo_test_support::{effort, solution, walk_through};
