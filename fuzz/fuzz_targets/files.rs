//! Fuzzes the signed files that a learner supplies for quorum approval or two-factor login.

#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| entries::files(data));
