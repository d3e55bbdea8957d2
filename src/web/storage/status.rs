//! Tracks whether any work is unsaved, for the bar that every page shows until it's resolved.

use std::cell::{Cell, RefCell};

use yew::prelude::*;

use super::{fallback_store, unsaved::first_unsaved};
use crate::web::addresses::LabAddress;

/// Why some work exists only in this tab.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum SaveProblem {
    /// Storage is full or blocked.
    Storage,
    /// Another tab has saved the open lab.
    OtherTab,
    /// Saving the open lab would overwrite unreadable data or bring back a lab that was erased.
    Disabled,
    /// The learner left a lab that couldn't be saved.
    ClosedLab(LabAddress),
}

thread_local! {
    static OPEN_LAB: Cell<Option<SaveProblem>> = const { Cell::new(None) };
    static LISTENER: RefCell<Option<UseStateSetter<Option<SaveProblem>>>> = const { RefCell::new(None) };
}

fn current() -> Option<SaveProblem> {
    OPEN_LAB
        .get()
        .or_else(|| (!fallback_store::is_all_stored()).then_some(SaveProblem::Storage))
        .or_else(|| first_unsaved().map(SaveProblem::ClosedLab))
}

pub(crate) fn set_lab_problem(problem: Option<SaveProblem>) {
    OPEN_LAB.set(problem);
    refresh();
}

/// Updates the bar. Call this whenever work moves into or out of memory.
pub(crate) fn refresh() {
    if let Some(listener) = LISTENER.with_borrow(Clone::clone) {
        listener.set(current());
    }
}

/// Returns the current problem, and re-renders when it changes. Only one component can use this.
#[hook]
pub(crate) fn use_save_problem() -> Option<SaveProblem> {
    let problem = use_state_eq(current);
    LISTENER.set(Some(problem.setter()));
    *problem
}
