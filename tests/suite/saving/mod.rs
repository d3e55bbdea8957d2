//! Saved labs: every released format, partial saves, damage, and passwords.

mod damaged;
mod parts;
mod reloads;
mod samples;
mod secrets;
