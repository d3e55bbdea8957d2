//! Tells the linker to keep relocations in the web app's release build. `cargo xtask seal` needs
//! them to split the WebAssembly module into separately downloaded chunks.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "a build script talks to Cargo through stdout and environment variables"
)]

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_CFG_IN_PARTS").is_some() {
        println!("cargo::rustc-link-arg-bin=hsm-dojo=--emit-relocs");
    }
}
