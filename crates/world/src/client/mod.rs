//! The CloudHSM client software on an emulated machine: its packages, file locations, configuration
//! files, and the Client SDK 3 daemon.

mod component;
pub(crate) mod config;
pub(crate) mod daemon;
mod files;
pub(crate) mod install;
pub(super) mod log;
pub(crate) mod openssl;
mod paths;
mod readiness;
mod settings;
mod standalone_daemon;

pub use component::Component;
pub use files::ClientFiles;
pub use paths::ClientPaths;
pub(crate) use settings::read_as;
pub use settings::{ClientConfig, ClientEntry};
pub use standalone_daemon::StandaloneDaemon;
