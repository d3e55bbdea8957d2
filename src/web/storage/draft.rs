//! Stores the draft of a task while an instructor is creating it in a sandbox.
//!
//! The task's starting point has its own record because it's large and rarely changes.

use dojo_base::saved::Value;

use super::{fallback_store, keys::DRAFT_PREFIX};
use crate::{
    authoring::Draft,
    lab::{Lab, SavedLab},
    web::addresses::LabAddress,
};

/// A task's starting point: the lab state and terminal output that learners begin with.
#[derive(Clone, Debug)]
pub struct TaskStart {
    /// The sandbox as it was when the instructor chose the task's starting point.
    pub lab: Lab,
    /// The sandbox's terminal output at the starting point, in its saved JSON form.
    pub screens: Value,
}

fn text_key(address: LabAddress) -> String {
    format!("{DRAFT_PREFIX}{}.text", address.name())
}

fn start_key(address: LabAddress) -> String {
    format!("{DRAFT_PREFIX}{}.start", address.name())
}

/// Returns a sandbox's task draft and starting point, or `None` if either is missing or unreadable.
pub fn read_draft(address: LabAddress) -> Option<(Draft, TaskStart)> {
    let (lab_text, screens): (String, Value) = fallback_store::read(&start_key(address))?;
    let saved_lab = SavedLab::read(&lab_text).ok()?;
    if !address.matches_start(saved_lab.start()) {
        return None;
    }

    let lab = saved_lab.open(None);
    let draft = fallback_store::read(&text_key(address))?;
    Some((draft, TaskStart { lab, screens }))
}

/// Saves what the instructor has entered in the task editor.
pub fn save_draft(address: LabAddress, draft: &Draft) {
    fallback_store::replace(&text_key(address), draft);
}

/// Saves the starting point for a sandbox's task draft.
pub fn save_task_start(address: LabAddress, TaskStart { lab, screens }: &TaskStart) {
    fallback_store::replace(&start_key(address), &(lab.save(), screens.clone()));
}

/// Removes a sandbox's task draft along with its starting point.
pub fn remove_draft(address: LabAddress) {
    fallback_store::remove(&text_key(address));
    fallback_store::remove(&start_key(address));
}
