//! Keeps labs in memory when the browser can't store them. They're lost when the page closes.

use std::cell::RefCell;

use dojo_lab::{Lab, TerminalId};
use dojo_view::Screen;

use super::{custom_lessons, fallback_store, status, unfinished};
use crate::web::addresses::LabAddress;

/// A lab whose latest state exists only in memory.
#[derive(Clone)]
pub(crate) struct UnsavedLab {
    pub address: LabAddress,
    pub lab: Lab,
    pub screens: Vec<(TerminalId, Screen)>,
    /// The lab's main record as this tab last read or wrote it. Used on reopening to detect whether
    /// another tab has saved the lab in the meantime.
    pub last_seen_head: Option<String>,
}

thread_local! {
    static UNSAVED: RefCell<Vec<UnsavedLab>> = const { RefCell::new(Vec::new()) };
}

/// Keeps an unsaved lab in memory, replacing any in-memory lab with the same address.
pub(crate) fn keep_unsaved(lab: UnsavedLab) {
    drop_unsaved_lab(lab.address);
    UNSAVED.with_borrow_mut(|labs| labs.push(lab));
    status::refresh();
}

pub(crate) fn unsaved_lab(address: LabAddress) -> Option<UnsavedLab> {
    UNSAVED.with_borrow(|labs| labs.iter().find(|lab| lab.address == address).cloned())
}

/// Returns a lab that should be in storage but isn't.
pub(crate) fn first_unsaved() -> Option<LabAddress> {
    UNSAVED.with_borrow(|labs| {
        labs.iter()
            .map(|lab| lab.address)
            .find(|address| address.is_storable())
    })
}

pub(crate) fn has_unsaved() -> bool {
    UNSAVED.with_borrow(|labs| !labs.is_empty())
}

/// Discards the in-memory lab at `address`. Call this once the lab is saved, replaced, or removed.
pub(crate) fn drop_unsaved_lab(address: LabAddress) {
    UNSAVED.with_borrow_mut(|labs| labs.retain(|lab| lab.address != address));
    status::refresh();
}

/// Discards all labs and other records that exist only in memory.
pub fn drop_unsaved() {
    fallback_store::clear_memory();
    custom_lessons::clear_cache();
    unfinished::clear_memory();
    UNSAVED.with_borrow_mut(Vec::clear);
    status::refresh();
}

/// Returns a copy of every in-memory lab, which [`set_unsaved`] can restore.
pub(crate) fn all_unsaved() -> Vec<UnsavedLab> {
    UNSAVED.with_borrow(Clone::clone)
}

/// Replaces all of the in-memory labs, to roll back a failed import.
pub(crate) fn set_unsaved(labs: Vec<UnsavedLab>) {
    UNSAVED.set(labs);
    status::refresh();
}
