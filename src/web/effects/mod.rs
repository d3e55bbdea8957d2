//! The lab page's side effects, which run after rendering.
//!
//! `use_wake_timer` runs the programs' timers, [`jobs()`] runs their cryptography in a web
//! worker, `use_demonstration` types for **Show me**, and `use_reveal` scrolls the lesson. They
//! read the model and change it only by dispatching actions.

mod after_render;
mod copying;
mod demonstration;
mod jobs;
mod reveal;
mod waking;

pub(crate) use after_render::{
    act_and_focus, after_render, focus_after_render, then_focus, then_reveal, use_has_appeared,
};
pub(crate) use copying::{CLIPBOARD_BLOCKED, copy_then};
pub(crate) use demonstration::use_demonstration;
pub use jobs::jobs;
pub(crate) use reveal::{reveal_current_step, show_whole_overview, use_reveal};
pub(crate) use waking::{delay_speedup, use_wake_timer};
