//! Tests of the whole page, with real keys in a real browser.
//!
//! They use the page as learners do: below a path of a static host, with the browser's focus, clipboard, storage and
//! accessibility tree. Elements are found by their accessible names, roles and data attributes, as outside tools find
//! them.
//!
//! There are two groups, and `HSM_DOJO_DIST` names the build for them:
//!
//! - The tests in `shipped/` need the build as it ships: its policy, its parts, offline use, the one file, packages.
//! - All others need what the app does, and also run on a plain build of Trunk, which is built in much less time.
//!
//! To build what a test needs and run it:
//!
//! ```text
//! make test-journey ONLY=an_optional_step
//! make test-shipped ONLY=shipped::policy
//! ```
//!
//! `HSM_DOJO_HEADED=1` shows the browser. `HSM_DOJO_BROWSER=firefox` or `webkit` selects another browser: the tests in
//! `every_browser.rs` and `one_file.rs` run in each of them, and the others need Chromium. `BROWSERS=N` says how many
//! run at once. No test waits for a fixed time: every wait is a condition that is checked until the page stands still.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests"
)]
#![cfg(not(target_arch = "wasm32"))]

mod account;
mod activation;
mod announcements;
mod assets;
mod bad_input;
mod circumstances;
mod cloudhsm_cli;
mod driver;
#[allow(dead_code, reason = "no journey is a property test")]
#[path = "../suite/support/effort.rs"]
mod effort;
mod keyboard;
mod keys;
mod layout;
mod lesson;
mod lighthouse;
mod page;
mod page_audits;
mod quorum;
mod reloads;
mod site;
#[path = "../suite/support/solution.rs"]
mod solution;
mod transcript;
#[path = "../suite/support/walk_through.rs"]
mod walk_through;

/// Tests that need the shipped build.
mod shipped {
    mod activation;
    mod class;
    mod every_browser;
    mod first_load;
    mod jobs;
    mod later;
    mod lrs;
    mod news;
    mod offline;
    mod one_file;
    mod page_audits;
    mod picture;
    mod platform;
    mod policy;
    mod saved_files;
    mod worker;
}
