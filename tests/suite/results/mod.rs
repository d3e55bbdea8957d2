//! Tests for result files, result verification, class reports, and integration with learning
//! platforms (SCORM and cmi5).

mod class;
mod common;
mod exams;
mod grading;
mod platform;
mod replay;
mod rewording;
mod tampering;
