//! The pane beside the terminal: the lesson or the sandbox, hints, undo and reset. Also the notes below the terminal.

mod current_step;
mod demonstration;
mod finish;
mod hand_out;
mod hints;
mod lesson_pane;
mod notes;
mod prose;
mod sandbox_pane;
mod steps;
mod task_form;
mod task_goal;
mod time_controls;

pub use current_step::{step_now, step_status};
pub use demonstration::demonstration;
pub use hand_out::{HandOut, exam, link_field};
pub use lesson_pane::lesson_pane;
pub use notes::notes;
pub use sandbox_pane::sandbox_pane;
pub(super) use task_form::task_form;
