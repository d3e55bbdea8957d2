//! Tests the command reference and the search.

mod commands;
mod errors;
mod questions;
mod search;
