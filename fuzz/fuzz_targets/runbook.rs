//! Fuzzes the Markdown that someone asks to rehearse.

#![no_main]

use dojo_test_lab::fuzz;

libfuzzer_sys::fuzz_target!(|data: &[u8]| fuzz::runbook(data));
