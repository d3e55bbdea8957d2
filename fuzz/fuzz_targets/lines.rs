//! Fuzzes terminal input to CMU and the shells.

#![no_main]

use dojo_test_lab::fuzz;

libfuzzer_sys::fuzz_target!(|data: &[u8]| {
    fuzz::lines(data);
});
