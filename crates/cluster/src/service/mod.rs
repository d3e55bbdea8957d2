//! The simulated AWS APIs: CloudHSM, plus the parts of EC2, KMS, and STS that a cluster needs
//! (`docs/reference/lifecycle.md`, `docs/reference/cluster-setup.md`).
//!
//! An [`Account`] holds all of the state: security groups, backups, key stores, and one
//! [`ClusterRecord`] per cluster. A lab reaches its account and its current cluster through
//! [`Clusters`].
//!
//! To call an operation, a client puts a [`Request`] in a [`Call`] and passes it to [`invoke`],
//! which validates it against the [operation table](table) and runs the handler. The result is a
//! JSON response or a [`Stop`], which is either an [`ApiError`] or a request for a cryptographic
//! job.
//!
//! For a slow change, such as creating an HSM, the handler only records a due time, and
//! [`Account::settle`] completes the change later. That way the service needs no timers, and an
//! account can be saved at any point during cluster setup.

mod account;
mod activation;
mod api_fault;
mod backup_list;
mod backups;
mod call;
mod caveats;
mod cluster_set;
mod clusters;
mod copy;
mod current_cluster;
mod describe;
mod ec2;
mod hsms;
pub mod identity;
mod image;
mod initialize;
pub(crate) mod kms;
pub(crate) mod logs;
mod model;
pub mod network;
mod omitted;
mod operation;
mod pages;
mod progress;
mod replacement;
mod retention;
mod shapes;
pub mod table;
mod tags;
pub mod validation;

pub use account::{Account, Backup, ClusterRecord, HsmPhase, PendingHsm};
pub use api_fault::{ApiFault, ApiFaultKind};
pub use backup_list::{BackupList, BackupSummary};
pub use call::{ApiError, Call, Request, Stop};
pub use cluster_set::{ClusterIndex, Clusters};
pub use copy::{RealBackup, RealCluster};
pub use image::ClusterImage;
pub use kms::{KMS_USER, KeyStore};
pub use operation::{Service, invoke};
pub use progress::PendingChange;
