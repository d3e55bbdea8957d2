//! What people can look up: errors and their causes, and one search over everything.

mod article;
mod commands;
mod diagnosis;
mod errors;
mod manual;
mod search;

pub use self::{
    article::{Article, Body, articles},
    commands::{Command, commands},
    diagnosis::{Diagnosis, diagnose},
    errors::{Cause, ErrorEntry, UNTESTED_ADVICE, Wording, errors},
    search::{QUERY_BYTES_MAX, search, search_among},
};
