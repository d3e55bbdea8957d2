//! Tests for CloudHSM Management Utility (CMU), CloudHSM CLI, and their configuration tools.
//!
//! Ordinary sessions are checked against expected output in `tests/transcripts`. These modules
//! each cover one feature or one kind of failure. Key management has its own tests in [`crate::keys`].

mod bad_input;
mod cloudhsm_cli;
mod cmu_session;
mod configure;
mod current_client;
mod encryption;
mod errors;
pub(crate) mod faults;
mod get_cert;
pub(crate) mod helpers;
mod multiple_clusters;
pub(crate) mod mutual_tls;
mod not_simulated;
mod pkcs11_tool;
pub(crate) mod quorum;
mod signing;
mod upgrades;
