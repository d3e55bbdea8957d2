//! The pane next to the terminal, which shows either a lesson or the sandbox.
//!
//! [`lesson_pane()`] shows the current step with its hints, the list of steps, and a summary once
//! the lesson is complete. [`sandbox_pane()`] describes the scenario and how to start each tool.
//! Both end with the undo controls, except during an exam.
//!
//! This module also renders lesson content that appears elsewhere on the page, such as the coach
//! notes below the terminal ([`notes()`]), and the form for sharing a task ([`ShareForm`]).

mod achievement;
mod code_block;
mod current_step;
mod damage;
mod demonstration;
mod hints;
mod lesson_pane;
mod more_below;
mod notes;
mod prose;
mod quiz;
mod sandbox_pane;
mod scenarios;
mod share;
mod steps;
mod summary;
mod terms;
mod undo_controls;
mod why;

pub(super) use achievement::achievement_badge;
pub(super) use code_block::CopyableCode;
pub use current_step::{step_banner, step_status};
pub use demonstration::demonstration_status;
pub use lesson_pane::lesson_pane;
pub use notes::notes;
pub(super) use prose::{list_item, paragraph, prose};
pub(super) use quiz::quiz;
pub use sandbox_pane::sandbox_pane;
pub(super) use sandbox_pane::{scenario, tools};
pub(super) use scenarios::{system_name, system_picker};
pub(crate) use share::{Outcome as ShareOutcome, create_link};
pub use share::{ShareForm, link_field, parse_time_limit};
pub(super) use terms::with_terms;
pub(super) use undo_controls::undo_controls;
pub(super) use why::why;

#[doc(hidden)]
pub use crate::web::deprecated::lesson::*;
