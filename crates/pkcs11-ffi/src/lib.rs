//! `libcloudhsm_pkcs11.so`, the C interface to HSM Dojo's PKCS #11 token.
//!
//! This is the only crate with unsafe code, and all it does is convert between C and Rust values.
//! The token's behavior is in `dojo-pkcs11`, and `dojo-pkcs11-host` connects it to a state file.
//!
//! # Safety
//!
//! Every exported function relies on *the calling convention* of PKCS #11: a pointer that isn't
//! null is valid for its type, or for the length that's passed with it, until the call returns.
//! Pointers don't have to be aligned, and none is kept after the call.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_types,
    reason = "the library has to find its own file"
)]

#[cfg(panic = "abort")]
compile_error!(
    "a panic would abort the application, so build this crate with `panic = \"unwind\"`"
);

mod exports;
mod fork;
mod instance;
mod mechanisms;
mod memory;
mod templates;

pub use exports::C_GetFunctionList;
