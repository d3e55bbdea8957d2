//! Tests for CloudHSM Management Utility (CMU), CloudHSM CLI, and their configuration tools.
//!
//! Ordinary sessions are checked against expected output in [`transcripts`] and
//! [`transcript_files`]. The other modules each cover one feature or one kind of failure. Key
//! management has its own tests in [`crate::keys`].

mod activation_page;
mod bad_input;
mod cloudhsm_cli;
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
mod published_sessions;
pub(crate) mod quorum;
mod signing;
mod transcript_files;
mod transcripts;
mod upgrades;
