//! The instructor's tools, built on a lab. They're deterministic and do no I/O.
//!
//! [`authoring`] handles custom lessons and tasks, [`results`] verifies and grades attempts, and
//! [`platform`] builds the reports for a learning platform.

pub mod authoring;
pub mod exchange_file;
pub mod platform;
pub mod results;
