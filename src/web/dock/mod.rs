//! The cluster pane: the cluster diagram, and the tabs for users, keys, audit log, files, commands and faults.
//!
//! A tab is a plain function that draws its panel. What the pane remembers is part of the page's state.

mod account;
mod audit;
mod commands;
mod controls;
mod faults;
mod files;
mod keys;
mod pane;
mod picture;
mod tabs;
mod users;

pub use audit::use_follow;
pub use files::EDITOR;
pub use pane::dock;
