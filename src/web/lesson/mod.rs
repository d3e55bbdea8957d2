//! The pane next to the terminal, which shows either a lesson or the sandbox.
//!
//! `lesson_pane` shows the current step with its hints, the list of steps, and a summary once
//! the lesson is complete. `sandbox_pane` describes the preset and how to start each tool.
//! Both end with the undo controls, except during an exam.
//!
//! This module also renders lesson content that appears elsewhere on the page, such as the coach
//! notes below the terminal ([`notes()`]), and the form for sharing a task (`ShareForm`).

mod achievement;
mod announcer;
mod cluster_copy;
mod code_block;
mod current_step;
mod current_work;
mod damage;
mod demonstration;
mod ending;
mod hints;
mod lesson_pane;
mod more_below;
mod notes;
mod overview;
mod presets;
mod prose;
mod question;
mod sandbox_pane;
mod share;
mod step_question;
mod steps;
mod summary;
mod terms;
mod undo_controls;
mod why;

pub(super) use achievement::{achievement_badge, earned_badge};
pub(crate) use announcer::step_status;
pub(super) use cluster_copy::{copy_section, missing_copy};
pub(super) use code_block::{CopyableCode, code_block, code_with_action};
pub(crate) use current_step::step_banner;
pub(crate) use demonstration::demonstration_status;
pub(super) use ending::{ending, set_answer_observer};
pub(super) use hints::use_typed_hint;
pub(super) use lesson_pane::header;
pub(crate) use lesson_pane::lesson_pane;
pub(super) use more_below::MoreBelow;
pub use notes::notes;
pub(super) use presets::{preset_picker, system_name, system_picker};
pub(super) use prose::{list_item, paragraph, prose};
pub(crate) use sandbox_pane::sandbox_pane;
pub(super) use sandbox_pane::{preset_section, tools};
pub(crate) use share::{
    Outcome as ShareOutcome, ShareForm, create_link, link_field, parse_time_limit,
};
pub(super) use step_question::ask_before;
pub(super) use steps::{STEP_FOCUS_TARGETS, StepBody, step_list_with};
pub(super) use summary::after_course;
pub(super) use terms::with_terms;
pub(super) use undo_controls::{history_controls, undo_controls};
pub(super) use why::why;
