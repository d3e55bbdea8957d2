//! The state of the lab page.
//!
//! [`Model`] holds the lab along with the UI state around it: a [`Terminal`] for each session, the
//! [`Notes`], any running [`Demonstration`], and the cluster panel's selections. Components reach
//! it through a [`LabHandle`] and change it only by dispatching an [`Action`].
//!
//! Everything here is plain data with a pure reducer. This module doesn't depend on any component
//! or on storage.

mod action;
mod demonstration;
mod handle;
mod inputs;
mod model;
mod notes;
pub mod panel;
mod pending;
mod questions;
mod show_me;
mod simulator_commands;
mod snapshots;
mod terminal;
mod terminals;
mod unfinished;

pub use action::{Action, TimedAction};
pub use demonstration::Demonstration;
pub(crate) use demonstration::END_OF_INPUT;
pub use handle::LabHandle;
pub use model::Model;
pub use notes::{Note, NoteKind, Notes};
pub(crate) use pending::register_actions;
pub(crate) use simulator_commands::Help;
pub use snapshots::ScreenHistory;
pub use terminal::{Fill, Terminal};
pub(crate) use unfinished::Unfinished;
