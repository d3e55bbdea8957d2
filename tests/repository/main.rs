//! Checks on the repository itself, such as links in the docs, citations in comments, and lock
//! files.

#![cfg(not(target_arch = "wasm32"))]
#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "these checks read files, unlike the simulator"
)]

mod citations;
mod docs;
mod helpers;
mod inferred_messages;
mod lesson_list;
mod lesson_reference;
mod tidy;
