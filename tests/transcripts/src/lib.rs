//! Checks the exact output of CloudHSM Management Utility (CMU) and CloudHSM CLI.
//!
//! - `published/` has sessions from public sources. Change one only by hand, to follow its source.
//! - `recorded/` has the rest. `RENEW=1 cargo test -p dojo-transcripts` regenerates their output,
//!   which you then review as a diff. To add one, write its first line and its input, and do that.
//!
//! `player.rs` describes the format.

#![cfg(test)]
#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "tests may use files, clocks, and environment variables, unlike the simulator"
)]

mod activation_page;
mod files;
mod page;
mod player;
mod published_sessions;

use dojo_test_lab as support;
