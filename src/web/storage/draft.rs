//! Stores the draft of a task that is being created in a sandbox.
//!
//! The task's starting point has its own record because it's large and rarely changes.

use dojo_base::saved::Value;

use super::{keys::DRAFT, shelf};
use crate::{
    authoring::Draft,
    lab::{Lab, SavedLab},
    web::addresses::LabAddress,
};

/// How a task begins: a lab, and its saved screens.
#[derive(Clone, Debug)]
pub struct TaskStart {
    /// The lab.
    pub lab: Lab,
    /// Its screens.
    pub screens: Value,
}

fn keys(address: LabAddress) -> [String; 2] {
    ["text", "start"].map(|part| format!("{DRAFT}{}.{part}", address.name()))
}

/// Returns the draft of a sandbox.
pub fn read_draft(address: LabAddress) -> Option<(Draft, TaskStart)> {
    let [text, start] = keys(address);
    let (lab, screens): (String, Value) = shelf::read(&start)?;
    let lab = SavedLab::read(&lab)
        .ok()
        .filter(|lab| address.owns(lab.start()))?
        .open(None);
    Some((shelf::read(&text)?, TaskStart { lab, screens }))
}

/// Writes what an instructor has written.
pub fn save_draft(address: LabAddress, draft: &Draft) {
    shelf::replace(&keys(address)[0], draft);
}

/// Writes how the task begins.
pub fn save_task_start(address: LabAddress, TaskStart { lab, screens }: &TaskStart) {
    shelf::replace(&keys(address)[1], &(lab.save(), screens.clone()));
}

/// Removes the draft of a sandbox.
pub fn remove_draft(address: LabAddress) {
    keys(address).iter().for_each(|key| shelf::remove(key));
}
