//! What people can look up: errors and their causes, and one search over everything.

mod answers;
mod article;
mod commands;
mod common;
mod diagnosis;
mod errors;
pub mod guides;
mod lessons;
mod manual;
mod search;
pub mod usage;
mod why;

pub use self::search::matching_sentences;
pub use self::{
    answers::{Answer, answers},
    article::{Article, Body, articles},
    commands::{Command, commands},
    common::{common_errors, common_questions},
    diagnosis::{Diagnosis, diagnose},
    errors::{Cause, ErrorEntry, UNTESTED_ADVICE, Wording, errors},
    search::{Match, QUERY_BYTES_MAX, find_matches, search},
    why::{Explainer, WHY_IS_A_HINT, no_explanation, why},
};
