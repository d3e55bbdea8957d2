//! Tests for result files, result verification, and class reports.

mod added_lessons;
mod assigned_exams;
mod class;
mod common;
mod course;
mod exams;
mod grading;
mod lesson_record;
mod other_builds;
mod overrides;
mod pending_scores;
mod replay;
mod rewording;
mod scenario_exams;
mod submitting;
mod tampering;
mod tickets;
mod version_digest;
