//! Fuzzes the signed files that a learner supplies for quorum approval or two-factor login.

#![no_main]

use dojo_test_lab::fuzz;

libfuzzer_sys::fuzz_target!(|data: &[u8]| fuzz::files(data));
