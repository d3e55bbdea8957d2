//! A simulated AWS CloudHSM cluster and the command-line tools that manage it.
//!
//! The crate is layered. From the bottom up:
//!
//! - [`hsm`] models one hardware security module (HSM), with its users, keys, sessions, and audit
//!   log.
//! - [`cloud`] groups HSMs into a cluster and gives each one an IP address and simulated faults.
//! - [`service`] is the AWS account and the API that creates and manages clusters.
//! - [`client`] manages the sessions and key operations that the HSM tools have in common.
//! - [`cmu`], [`kmu`], [`cloudhsm_cli`], and [`aws_cli`] are the tools. They ask the caller for
//!   files instead of opening them, so they can run on either an emulated machine or a real one.
//!
//! Messages that several tools share are in [`hsm_text`] and `key_text`, and messages that no
//! public source confirms are in [`inferred`]. The crate does no I/O and doesn't depend on the
//! emulated machines or on lessons.

pub mod assets;
pub mod aws_cli;
pub mod client;
pub mod cloud;
pub mod cloudhsm_cli;
pub mod cmu;
pub mod hsm;
pub mod hsm_text;
pub mod inferred;
mod key_text;
pub mod kmu;
mod migrate;
pub mod secret;
pub mod service;
