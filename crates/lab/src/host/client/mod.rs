//! The client software on a machine: its paths, files, packages and daemon.

pub mod config;
pub mod daemon;
mod files;
pub mod install;
mod paths;

pub use files::ClientFiles;
pub use paths::ClientPaths;
