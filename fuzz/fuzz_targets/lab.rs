//! Fuzzes loading a saved lab, as stored by `--state` and the web app.

#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| entries::lab(data));
