//! Tests for result files and their verification, class reports, and learning platform (SCORM and
//! cmi5) integration.

mod class;
mod common;
mod exams;
mod packages;
mod platform;
mod replay;
mod rewording;
mod tampering;
