//! Makes the library's function list point to its own functions.
//!
//! Every PKCS #11 module exports the same names. Without this option, the dynamic linker could fill
//! the list with the functions of another module in the process, such as a logging proxy.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "a build script talks to Cargo through the environment and standard output"
)]

fn main() {
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "linux") {
        println!("cargo::rustc-cdylib-link-arg=-Wl,-Bsymbolic");
    }
    println!("cargo::rerun-if-changed=build.rs");
}
