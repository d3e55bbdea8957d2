//! Compares the emulated OpenSSL with the real one.

mod interop;
