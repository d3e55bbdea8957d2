//! Property tests that compare the simulator with a small model of what it should do.

mod cli;
mod faults;
mod invariants;
mod keys;
mod users;
