//! Tests for cryptographic jobs that need only this crate.

mod alt_names;
mod key_search;
