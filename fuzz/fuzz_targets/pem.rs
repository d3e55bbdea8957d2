//! Fuzzes key file parsing and use. Each input holds a passphrase, a signature, and a key file.

#![no_main]

use dojo_test_lab::fuzz;

libfuzzer_sys::fuzz_target!(|data: &[u8]| fuzz::pem(data));
