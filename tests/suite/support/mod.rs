//! Helpers that the tests share.

pub mod aws_shell;
pub mod effort;
pub mod key_tools;
pub mod learner;
pub mod native;
pub mod pty;
pub mod real_programs;
pub mod samples;
pub mod solution;
mod terminal;
pub mod walk_through;
pub mod world_builder;

pub use terminal::*;
