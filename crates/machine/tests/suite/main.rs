//! Tests for Bash and the Unix programs, on a machine with no simulator around it.
//!
//! Tests that need a simulator's programs or files, or a cryptographic job, are in the root
//! package's `tests/suite/shell/`.

#![cfg(not(target_arch = "wasm32"))]

mod helpers;
mod jq_versions;
mod limits;
mod notices;
mod patterns;
mod pipes;
mod prompt;
mod real_options;
mod real_shell;
mod scripting;
mod syntax;
mod terminal;
mod waiting_programs;
mod warnings;
