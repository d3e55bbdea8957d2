//! The command line of a tool that is made with the Rust crate clap: one table says what its commands and options are.
//! Reading a line, help and errors are derived from it, in the form of clap 4.
//!
//! It has the part of clap that the tables need: clap itself would add about 50 KB to the download.
//! The tests build a `clap::Command` from each table and compare.

mod command;
mod errors;
mod parse;
mod usage;

pub use command::{Check, CommandSpec, Opt, Page, Value};
pub use parse::{Matches, parse};
pub use usage::{EarlyExit, Name};
