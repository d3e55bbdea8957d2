//! Sets the shared library's linker options.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "a build script talks to Cargo through the environment and standard output"
)]

fn main() {
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|system| system == "linux") {
        // Every PKCS #11 module exports the same names. Without this option, the function list
        // could point to another module in the process, such as a logging proxy.
        println!("cargo::rustc-link-arg=-Wl,-Bsymbolic");
        // Old versions of `pthread_atfork` keep calling a library's handlers after `dlclose`.
        println!("cargo::rustc-link-arg=-Wl,-z,nodelete");
    }
    println!("cargo::rerun-if-changed=build.rs");
}
