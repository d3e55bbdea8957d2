//! URL routing.
//!
//! The URL fragment (the hash) selects the page, so the app can be hosted under any path. [`Route`]
//! is a parsed hash, and [`LabAddress`] identifies a lab both in URLs and in storage.

mod help;
mod lab;
mod route;

pub(crate) use help::guide_hash;
pub use lab::LabAddress;
pub(crate) use lab::{lesson_hash, result_hash};
pub(crate) use route::{
    CHECK, GLOSSARY, INSTRUCTORS, REFERENCE, REHEARSE, RUNBOOKS, TASKS, WORKSHEET, course_hash,
    course_summary_hash, practice_hash, reference_hash, runbook_hash, use_route,
};
pub use route::{HOME, InstructorPage, PRACTICE, Route, SANDBOX};
