//! Fuzzes loading a saved lab, as stored by `--state` and the web app.

#![no_main]

use dojo_test_lab::fuzz;

libfuzzer_sys::fuzz_target!(|data: &[u8]| fuzz::lab(data));
