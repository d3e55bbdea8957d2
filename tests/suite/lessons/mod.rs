//! Built-in and custom lessons, drills and tasks.

mod authoring;
mod coaching;
mod drills;
mod hosts;
mod playing;
mod staging;
mod tally;
mod tasks;
mod texts;
