//! URL routing.
//!
//! The URL fragment (the hash) selects the page, so the app can be hosted under any path. [`Route`]
//! is a parsed hash, and [`LabAddress`] identifies a lab both in URLs and in storage.

mod help;
mod lab;
mod route;

pub(crate) use help::guide_hash;
pub use lab::{LabAddress, lesson_hash, result_hash};
pub use route::{
    GLOSSARY, HOME, INSTRUCTORS, InstructorPage, PRACTICE, Route, SANDBOX, TASKS, WORKSHEET,
    course_hash, runbook_hash, use_route,
};
pub(crate) use route::{
    REFERENCE, REHEARSE, RUNBOOKS, course_summary_hash, practice_hash, reference_hash,
};
