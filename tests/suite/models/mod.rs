//! Model-based property tests.
//!
//! Each test runs a random sequence of commands and faults against both the simulator and a much
//! simpler model of it, and compares the two after every step.

mod keys;
mod users;
