//! Fuzzes reading and using a key file, along with a passphrase and a signature.

#![no_main]

libfuzzer_sys::fuzz_target!(|data: &[u8]| entries::pem(data));
