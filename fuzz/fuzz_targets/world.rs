//! Fuzzes loading a simulated environment from a state file (`HSM_DOJO_STATE`).

#![no_main]

use dojo_test_lab::fuzz;

libfuzzer_sys::fuzz_target!(|data: &[u8]| fuzz::world(data));
