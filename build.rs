//! Keeps the relocations in the release build of the web app, because `scripts/seal` needs them to split it.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    reason = "build script"
)]

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_CFG_IN_PARTS").is_some() {
        println!("cargo::rustc-link-arg-bin=hsm-dojo=--emit-relocs");
    }
}
