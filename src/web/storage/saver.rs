//! Decides when to write a lab and whether this tab is allowed to. Browser events and timers are handled in
//! [`saving`](super::saving).
//!
//! Attempts, progress and the lab are written immediately, with progress ahead of the lab. Screens, undo history and
//! large labs are written 300 ms after the input, or as soon as the page is hidden or closed. The first save also asks
//! the browser to make the storage persistent.
//!
//! A tab may write a lab's records only if it was the last tab to read or write them. If another tab has changed them,
//! this tab stops saving and asks the learner which version to keep. Work that exists only in the other version is
//! quarantined, and so is this tab's unsaved work if the learner leaves without choosing.

use std::rc::Rc;

use super::{
    BrowserStorage, OpenedRecord, QuarantineReason, StorageError,
    attempts::save_attempts,
    browser_storage::ask_to_persist,
    lab_record::{
        quarantine_lab, quarantine_stored_lab, remove_other_chunks, save_lab, stored_head,
    },
    progress::save_progress,
    screens::save_screens,
    undo::{save_undo, stored_undo_chunks},
    unsaved::{UnsavedLab, drop_unsaved_lab, keep_unsaved, unsaved_lab},
};
use crate::{
    lab::{Attempt, ChunkWriter},
    web::state::{Action, LabHandle},
};

/// Bytes from which a lab is too large to be written while the learner waits for an answer.
const LARGE: usize = 200_000;

const NO_ROOM_FOR_BOTH: &str = "There isn't enough space to keep a copy of the other tab's work, so your work in this \
    tab still isn't being saved. Export this lab from Settings, or free up storage for this site and try again.";

const ERASED: &str = "Another tab erased or replaced this lab's saved data, so your work in this tab is no longer \
    being saved. To keep your work, export this lab from Settings and then import the file.";

/// Who may write the records of a lab.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TabOwnership {
    /// This tab.
    Own,
    /// Another tab, which has written last.
    OtherTab,
    /// No tab: an unreadable record is under its key.
    Unreadable,
    /// No tab: another tab has erased the record, and it must not be written again.
    Erased,
}

/// What is saved of a lab, and what still has to be.
pub struct Saver {
    handle: LabHandle,
    ownership: TabOwnership,
    /// The head of the lab's record as this tab last read or wrote it.
    known: Option<String>,
    chunk_writer: ChunkWriter,
    /// The attempts as they were written last.
    attempts: Vec<Rc<Attempt>>,
    takeovers: u64,
    /// The learner was told that the browser stores nothing.
    told: bool,
    /// The last attempt to write the lab failed.
    has_failed: bool,
    /// The lab still has to be written.
    lab_due: bool,
    /// Output and undo still have to be written.
    rest_due: bool,
    /// No record has the present state of the lab.
    unsaved: bool,
    /// The present state was handed to an import as an unsaved lab.
    handed_over: bool,
}

impl Saver {
    /// Returns the saver of a lab that was opened.
    pub fn new(handle: &LabHandle, record: &OpenedRecord) -> Self {
        let unsaved = record.is_outdated || unsaved_lab(handle.address()).is_some();
        Self {
            handle: handle.clone(),
            ownership: if record.may_save {
                TabOwnership::Own
            } else {
                TabOwnership::Unreadable
            },
            known: record.known.as_deref().map(str::to_owned),
            chunk_writer: ChunkWriter::default(),
            attempts: Vec::new(),
            takeovers: 0,
            told: false,
            has_failed: false,
            lab_due: unsaved,
            rest_due: unsaved,
            unsaved,
            handed_over: false,
        }
    }

    /// Returns the handle of the lab as it is.
    pub fn handle(&self) -> &LabHandle {
        &self.handle
    }

    /// Returns true while output and undo have to be written later.
    pub fn has_late_writes(&self) -> bool {
        self.rest_due
    }

    /// Saves what the last input has changed. Returns what to tell the learner.
    pub fn save(&mut self, handle: &LabHandle) -> Vec<Action> {
        self.handle = handle.clone();
        let model = handle.model();
        let takes_over =
            std::mem::replace(&mut self.takeovers, model.takeovers()) != model.takeovers();
        if model.inputs() == 0 && !takes_over {
            // Another tab may have written before this part of the program had come.
            return self.check_other_tab().into_iter().collect();
        }
        (self.lab_due, self.rest_due, self.unsaved, self.handed_over) = (true, true, true, false);
        let news = self.check_other_tab();
        let erased = self.ownership == TabOwnership::Erased;
        let failed = self.write_attempts();
        let failed = if erased {
            None
        } else {
            save_progress(handle.address(), model.lab())
                .err()
                .or(failed)
        };
        if let Some(news) = news {
            return vec![news];
        }
        // The note with the button stays: there may be room later.
        if takes_over && !self.take_over() {
            return vec![Action::OtherTabTookOver, Action::Notify(NO_ROOM_FOR_BOTH)];
        }
        let is_large = self.known.as_ref().is_some_and(|head| head.len() > LARGE);
        let warning = if is_large { None } else { self.write_lab() };
        warning
            .or_else(|| self.warn_once(failed))
            .into_iter()
            .collect()
    }

    /// Writes the attempts that have changed. They count also where another tab has the lab.
    fn write_attempts(&mut self) -> Option<StorageError> {
        let lab = self.handle.model().lab();
        if self.ownership == TabOwnership::Erased || lab.attempts().is_empty() {
            return None;
        }
        let written = std::mem::replace(&mut self.attempts, lab.attempts().to_vec());
        save_attempts(self.handle.address(), lab, &written).err()
    }

    /// Makes this tab the one that writes. What the other tab has written goes into quarantine. Returns false where
    /// there is no room for that.
    fn take_over(&mut self) -> bool {
        let address = self.handle.address();
        let done = quarantine_stored_lab(&address.name(), QuarantineReason::Tabs).is_ok();
        if done {
            self.ownership = TabOwnership::Own;
            self.known = stored_head(address).ok().flatten();
        }
        done
    }

    /// Writes the lab if this tab may. Called right after [`Saver::check_other_tab`]. Returns a warning.
    fn write_lab(&mut self) -> Option<Action> {
        if self.ownership != TabOwnership::Own {
            return None;
        }
        let written = save_lab(
            self.handle.address(),
            self.handle.model().lab(),
            &mut self.chunk_writer,
        );
        let failed = written.as_ref().err().copied();
        if let Ok(head) = written {
            self.known = Some(head);
            // Once saving has recovered, the next failure is news again.
            self.told &= !self.has_failed;
            self.lab_due = false;
            self.mark_saved();
            ask_to_persist();
        }
        self.has_failed = failed.is_some();
        self.warn_once(failed)
    }

    fn mark_saved(&mut self) {
        self.unsaved = false;
        drop_unsaved_lab(self.handle.address());
    }

    fn warn_once(&mut self, failed: Option<StorageError>) -> Option<Action> {
        failed
            .filter(|_| !std::mem::replace(&mut self.told, true))
            .map(|error| Action::Warn(error.warning()))
    }

    /// Compares the stored head with the one that this tab knows. The browser's message about another tab may come
    /// later than an input. Returns what to tell the learner.
    pub fn check_other_tab(&mut self) -> Option<Action> {
        // A storage that cannot be read says nothing about another tab.
        let stored = stored_head(self.handle.address()).ok()?;
        self.compare(stored.as_deref())
    }

    /// Gives the lab up where the stored head was written or erased elsewhere. Returns what to tell the learner.
    fn compare(&mut self, stored: Option<&str>) -> Option<Action> {
        let (ownership, news) = match (self.ownership, stored) {
            _ if stored == self.known.as_deref() => return None,
            (TabOwnership::Own, Some(_)) => (TabOwnership::OtherTab, Action::OtherTabTookOver),
            (TabOwnership::Own | TabOwnership::OtherTab, None) => {
                (TabOwnership::Erased, Action::Warn(ERASED.to_owned()))
            }
            _ => return None,
        };
        self.ownership = ownership;
        Some(news)
    }

    /// Writes everything that is late. Returns what to tell the learner.
    pub fn flush(&mut self) -> Option<Action> {
        if !self.lab_due && !self.rest_due {
            return None;
        }
        let stored = stored_head(self.handle.address());
        let mut is_current = stored.as_ref().is_ok_and(|stored| *stored == self.known);
        let mut message = None;
        if self.lab_due {
            message = stored
                .ok()
                .and_then(|stored| self.compare(stored.as_deref()));
            if message.is_none() {
                self.write_attempts();
                message = self.write_lab();
                is_current |= !self.lab_due;
            }
        }
        // Output and undo are useful only together with their lab.
        if self.rest_due && !self.unsaved && is_current {
            self.rest_due = false;
            self.write_rest();
        }
        message
    }

    /// Writes output and undo, and removes chunks that nothing names any more. No warning is shown if there is no room,
    /// because these are the least important records.
    fn write_rest(&mut self) {
        let Ok(storage) = BrowserStorage::open() else {
            return;
        };
        let (address, model) = (self.handle.address(), self.handle.model());
        _ = save_screens(&storage, address, &model.screens(), model.left());
        // Without room, the chunks of the earlier undo record stay with it. Others go, so that there is room later.
        let named = save_undo(&storage, address, model.lab(), &mut self.chunk_writer)
            .ok()
            .or_else(|| stored_undo_chunks(&storage, address));
        if let Some(chunks) = named {
            remove_other_chunks(
                &storage,
                address,
                model.lab(),
                chunks,
                &mut self.chunk_writer,
            );
        }
    }

    /// Writes everything that is late, and puts into quarantine what only this tab has. Returns true when nothing would
    /// be lost now.
    pub fn leave(&mut self) -> bool {
        _ = self.flush();
        if self.unsaved && self.ownership == TabOwnership::OtherTab && self.quarantine() {
            self.mark_saved();
        }
        !self.unsaved
    }

    /// Puts what only this tab has into quarantine. Returns true if there was room.
    fn quarantine(&self) -> bool {
        let model = self.handle.model();
        quarantine_lab(
            self.handle.address(),
            model.lab(),
            &model.screens(),
            QuarantineReason::Tabs,
        )
        .is_ok()
    }

    /// Hands what no record has to an import, which treats it as any unsaved lab: it goes into quarantine where another
    /// lab takes its place.
    pub fn hand_over(&mut self) {
        self.handed_over = self.unsaved;
        if self.unsaved {
            self.keep_in_memory();
        }
    }

    /// Closes the lab while the page stays. What no record has is kept in memory, unless it is in quarantine since it
    /// was handed over.
    pub fn close(&mut self) {
        let is_replaced = self.handed_over && unsaved_lab(self.handle.address()).is_none();
        if !is_replaced && !self.leave() {
            self.keep_in_memory();
        }
    }

    fn keep_in_memory(&self) {
        let (address, model) = (self.handle.address(), self.handle.model());
        let (lab, screens, known) = (model.lab().clone(), model.screens(), self.known.clone());
        keep_unsaved(UnsavedLab {
            address,
            lab,
            screens,
            known,
        });
    }
}
