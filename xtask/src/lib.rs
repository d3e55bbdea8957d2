//! Packages the web app for release, as `docs/loading.md` describes.
//!
//! Each task builds its output in memory and writes it only after every step has succeeded. The
//! output depends only on the input files and the versions of the tools.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "build tools use real files and print warnings, unlike the simulator"
)]

mod compressed;
mod digest;
mod document;
mod files;
pub mod offline;
mod output;
pub mod release;
pub mod seal;
pub mod single;
mod tools;
