//! What people can look up: errors and their causes, and one search over everything.

mod commands;
mod diagnosis;
mod errors;

pub use self::{
    commands::{Command, commands},
    diagnosis::{Diagnosis, diagnose},
    errors::{Cause, ErrorEntry, Wording, errors},
};
