//! Grades a whole course from one file per learner.
//!
//! A [`CourseResult`] embeds ordinary results, which are verified and graded like any others.
//! [`Submissions`] collects files of both kinds, and a [`CourseReport`] arranges their grades by
//! learner and lesson.

mod file;
mod submissions;

pub use file::CourseResult;
pub use submissions::Submissions;
