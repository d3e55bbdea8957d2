//! What an operating system does for programs: it finds and starts them, and connects their streams.

pub mod context;
pub mod installed;
pub mod launch;
pub mod process;
pub mod program;
pub mod run;
pub mod session;
pub mod streams;
