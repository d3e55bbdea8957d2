//! The app in a real browser: each test mounts a page, uses it as a learner would, and reads it.
//!
//! No test waits for a fixed time. A wait looks for its condition, frame by frame.
#![cfg(target_arch = "wasm32")]

mod addresses;
mod browser_tabs;
mod cloudhsm_cli;
mod cluster_pane;
mod examination;
mod export_import;
mod faults_tab;
mod handing;
mod home;
mod jobs;
mod keys;
mod keys_tab;
mod lesson;
mod lesson_fetching;
mod notes;
mod panes;
mod panic_page;
mod platform;
mod records;
mod saved_parts;
mod scrollback;
mod settings;
mod tasks;
mod teaching;
mod terminal_line;
mod terminal_tools;
mod test_page;
mod worksheet;

use wasm_bindgen_test::wasm_bindgen_test_configure;

wasm_bindgen_test_configure!(run_in_browser);
