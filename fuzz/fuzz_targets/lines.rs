//! Fuzzes terminal input to CMU and the shells.

#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| {
    entries::lines(data);
});
