//! A simulated cluster of hardware security modules, with its tools. From the bottom up:
//!
//! - [`hsm`]: one device, with its users, keys, sessions and audit log;
//! - [`cloud`]: the cluster, with the addresses and faults of its devices;
//! - [`service`]: the provider's account and API, which create clusters;
//! - [`client`]: sessions and key operations, for any tool or application;
//! - [`cmu`], [`kmu`], [`cloudhsm_cli`] and [`aws_cli`]: the tools. They ask for files, so they run on an emulated
//!   machine or on a real one.

pub mod assets;
pub mod aws_cli;
pub mod client;
pub mod cloud;
pub mod cloudhsm_cli;
pub mod cmu;
pub mod hsm;
pub mod hsm_text;
pub mod inferred;
pub mod key_text;
pub mod kmu;
pub mod secret;
pub mod service;
