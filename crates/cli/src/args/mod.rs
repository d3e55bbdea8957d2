//! The command line and environment variables: their tables, the parser, and the help that's derived from them.

pub(crate) mod command_line;
pub(crate) mod environment;
pub(crate) mod help;
pub(crate) mod options;
