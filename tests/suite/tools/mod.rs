//! CMU, CloudHSM CLI and the configuration tools.

mod bad_input;
mod cli_lines;
mod cloudhsm_cli;
mod configure;
mod encryption;
mod errors;
pub mod faults;
mod get_cert;
pub mod mutual_tls;
mod not_simulated;
mod published_sessions;
pub mod quorum;
mod transcript_files;
mod transcripts;
