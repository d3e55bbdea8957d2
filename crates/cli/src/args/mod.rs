//! Command-line options, environment variables, and help.
//!
//! [`options`] defines the options and subcommands in tables. [`command_line`] builds the parser
//! and the shell completions from those tables, and [`help`] builds the help pages and the man
//! page. [`environment`] reads the environment variables.

pub(crate) mod command_line;
pub(crate) mod environment;
pub(crate) mod help;
pub(crate) mod lookup;
pub(crate) mod options;
