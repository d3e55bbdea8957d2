//! Connects the emulated machines (`dojo-machine`) to the HSM clusters (`dojo-cluster`). Neither of
//! those crates depends on the other.
//!
//! A [`World`] is the environment that all of a lab's terminals share, and a [`Preset`] builds one.
//! The world's client instance has the CloudHSM [`Software`] installed. Each [`Tool`] runs there as
//! an ordinary program, with an adapter that gives it access to the clusters. A [`Session`] holds
//! one terminal's processes.
//!
//! The [`account`] and [`keys`] modules evaluate and set up the conditions that lessons refer to,
//! and [`review`] judges whether a cluster is ready for production.

pub mod account;
mod change;
mod client;
pub mod damage;
pub mod extension;
mod import;
pub mod keys;
mod migrate;
mod passwords;
mod preset;
pub mod probe;
pub mod registry;
pub mod resources;
pub mod review;
mod session;
mod software;
mod tools;
pub mod trust;
mod unsupported;
mod world;

pub use change::{NodeChange, Unchanged};
pub use client::daemon::state as daemon_state;
pub use client::install::set_up_openssl_module;
pub use client::{ClientConfig, ClientEntry};
pub use client::{
    ClientFiles, ClientPaths, StandaloneDaemon,
    install::{KEY_FILE, cli_package_version, cli_release},
};
pub use import::{COPY_PASSWORD, Import};
pub use passwords::{
    is_command, may_hold_password,
    positions::{option_values, password_arguments},
};
pub use preset::Preset;
pub use session::Session;
pub use software::Software;
pub use tools::{
    CLI_CODE, CMU_CODE, DEFERRED_TOOL_CODE, TOOL_CODE, Tool, configure_help::configure_tables,
};
pub use unsupported::{UnsupportedCall, UnsupportedCalls};
pub use world::World;
