//! Tests for built-in lessons, drills, and custom lessons.
//!
//! Most tests drive a lesson with script lines, which are described in `docs/lesson-reference.md`. A
//! line that starts with `^` is a shortcut: `^log-in` runs the solution of the step `log-in`, and
//! `^before log-in` completes every earlier step.
//!
//! [`crate::support::lessons`] chooses the lessons that each test covers.

mod activation;
mod activation_drills;
mod authoring;
mod catalog;
mod cli_drills;
mod cmu_course;
mod cmu_tickets;
mod coaching;
mod common;
mod copying;
mod course;
mod credentials;
mod damage;
mod damage_and_care;
mod decisions;
mod drills;
mod each_command;
mod evidence;
mod fingerprints;
mod harm;
mod hosts;
mod library;
mod loader_errors;
mod lockout;
mod look_alikes;
mod milestones;
mod pasting;
mod playing;
mod presentation;
mod production_course;
mod questions;
mod random_input;
mod revisions;
mod saved_partway;
mod shared;
mod show_me;
mod staging;
mod step_questions;
mod story;
mod tally;
mod texts;
mod unaided;
mod whole_line;
mod writing;
