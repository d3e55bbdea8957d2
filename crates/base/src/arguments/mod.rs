//! Command-line parsing for simulated tools whose real counterparts are built with clap.
//!
//! Each tool describes its commands and options in a static table of [`CommandSpec`]s. [`parse()`]
//! turns the table into a clap command, so help and error messages come from clap itself.
//! Completion and password masking read the same table.

mod build;
mod command;
mod parse;

pub use build::BinName;
pub use command::{CommandSpec, HelpLayout, Opt, Value, ValueValidator};
pub use parse::{EarlyExit, Matches, parse};
