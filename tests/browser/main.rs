//! Component tests for the web app, which run in a real browser (`make test-web`).
//!
//! Most tests mount the app with [`support::TestPage`], use it as a learner would, and check the
//! DOM. They never sleep for a fixed time. Instead, they poll for a condition once per frame.
//!
//! All the tests share one document and one local storage, so a test that depends on what's stored
//! has to clear it first, usually with [`support::TestPage::fresh`]. After a failure,
//! `scripts/browser-runner` runs the remaining tests in a new browser.

#![cfg(target_arch = "wasm32")]

mod achievements;
mod activation;
mod addresses;
mod announcer;
mod audit_tab;
mod browser_tabs;
mod cloudhsm_cli;
mod cluster_panel;
mod commands_tab;
mod exams;
mod export_import;
mod faults_tab;
mod files_tab;
mod full_storage;
mod guides;
mod home;
mod jobs;
mod keyboard;
mod keys_tab;
mod lesson;
mod lesson_fetching;
mod notes;
mod panes;
mod panic_page;
mod pasting;
mod platform;
mod production;
mod records;
mod reference;
mod rehearsal;
mod reloading;
mod runbook_practice;
mod runner_fixtures;
mod sandbox;
mod saved_chunks;
mod scrollback;
mod settings;
mod simulator_lines;
mod support;
mod tasks;
mod teaching;
mod terminal_line;
mod terminal_tools;
mod users_tab;
mod worksheet;

use wasm_bindgen_test::wasm_bindgen_test_configure;

wasm_bindgen_test_configure!(run_in_browser);
