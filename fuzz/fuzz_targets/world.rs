//! Fuzzes loading a simulated environment from a state file (`HSM_DOJO_STATE`).

#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| entries::world(data));
