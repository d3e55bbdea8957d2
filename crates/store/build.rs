//! Stops a native Windows build with one message. Every crate that uses Unix system calls depends
//! on this one, so none of them gets far enough to report errors of its own.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "a build script talks to Cargo through stdout and environment variables"
)]

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_CFG_WINDOWS").is_some() {
        println!(
            "cargo::error=The hsm-dojo command and its tests don't build on Windows, because they \
             need Unix terminals and file locks. Build them in Windows Subsystem for Linux (WSL), \
             or run `trunk serve` to use the web app."
        );
    }
}
