//! Tests for cryptographic jobs that need only this crate.

mod key_search;
