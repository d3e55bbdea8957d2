//! What people can look up: errors and their causes, and one search over everything.

mod diagnosis;
mod errors;

pub use self::{
    diagnosis::{Diagnosis, diagnose},
    errors::{Cause, ErrorEntry, Wording, errors},
};
