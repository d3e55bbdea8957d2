//! The provider's service: an account with its network, its clusters and their backups, and the operations of its API
//! (`docs/reference/lifecycle.md`, `docs/reference/road-from-an-empty-account.md`).
//!
//! A change that takes time has a moment at which it is due, and [`Account::settle`] completes it. So the service needs
//! no timer, and a road that is half done is a plain value.

mod account;
mod backup_list;
mod backups;
mod call;
mod clusters;
mod describe;
mod ec2;
mod hsms;
pub mod identity;
mod image;
mod initialize;
mod kms;
mod model;
pub mod network;
mod omitted;
mod operation;
mod owner;
mod pages;
mod progress;
mod retention;
mod shapes;
pub mod table;
mod tags;
pub mod validation;

pub use account::{Account, Backup, Phase, Record, Slot};
pub use backup_list::{BackupList, BackupSummary};
pub use call::{ApiError, Call, Request, Stop};
pub use image::ClusterImage;
pub use kms::{KMS_USER, KeyStore};
pub use operation::{Service, invoke};
pub use owner::Clusters;
pub use progress::{Pending, QUERY_MICROS};
