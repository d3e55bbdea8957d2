//! Decides when to write a lab and whether this tab is allowed to. Browser events and timers are
//! handled in [`saving`](mod@super::saving).
//!
//! Attempts, progress, the lab, and its unfinished input are written immediately, in that order.
//! Terminal output, undo history, and large labs are written shortly after the input, or as soon as
//! the page is hidden or closed. The first save also asks the browser to make storage persistent.
//!
//! A tab may write a lab's records only if it was the last tab to read or write them. If another
//! tab has changed them, this tab stops saving and asks the learner which version to keep. The
//! other version is saved as a recovery copy. If the learner leaves without choosing, this tab's
//! unsaved work is saved as a recovery copy. In an exam there's no choice, and this tab stops
//! recording its attempt, so it can't change the grade.

use std::rc::Rc;

use dojo_lab::{Attempt, save::chunks::ChunkWriter};

use super::{
    BrowserStorage, OpenedRecord, RecoveryReason, StorageError,
    attempts::save_attempts,
    browser_storage::request_persistence,
    dates::Dates,
    eviction::{history_size, keep_within_budget},
    fallback_store,
    keys::lab_key,
    lab_record::{back_up_lab, back_up_stored_lab, remove_unused_chunks, save_lab, stored_head},
    progress::save_progress,
    screens::save_screens,
    status::SaveProblem,
    undo::{save_undo, stored_undo_chunks},
    unfinished,
    unsaved::{UnsavedLab, drop_unsaved_lab, keep_unsaved, unsaved_lab},
};
use crate::web::{
    deferred,
    state::{Action, LabHandle},
};

/// A lab whose main record exceeds this size is saved on a timer, so that saving doesn't delay a
/// command's output.
const LARGE_HEAD_BYTES: usize = 200_000;

const NO_ROOM_FOR_BOTH: &str = "There isn't enough space to keep a copy of the other tab's work, \
    so your work in this tab still isn't being saved. Export this lab from Settings, or free up \
    storage for this site and try again.";

const ERASED: &str = "Another tab erased or replaced this lab's saved data, so your work in this \
    tab is no longer being saved. To keep your work, export this lab from Settings and then import \
    the file.";

/// Whether this browser tab may write a lab to storage, and if not, why.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TabOwnership {
    ThisTab,
    /// Another tab has written the lab since this tab last did.
    OtherTab,
    /// The lab is too large to store, or saving it would overwrite data that has no recovery copy.
    ReadOnly,
    /// Another tab has erased the lab, so this tab must not write it back.
    Erased,
}

/// Writes the open lab to storage and tracks which parts of it still need saving.
///
/// Some methods return [`Action`]s, which the caller must dispatch. They show messages to the
/// learner, such as a warning that storage is full.
pub(crate) struct Saver {
    handle: LabHandle,
    ownership: TabOwnership,
    /// The lab's main storage entry, as this tab last read or wrote it. If the stored value
    /// differs, another tab has changed it.
    last_seen_head: Option<String>,
    chunk_writer: ChunkWriter,
    /// The lab's attempts as of the last write.
    saved_attempts: Vec<Rc<Attempt>>,
    /// How many times the learner had chosen this tab's version over another tab's, as of the last
    /// save. If the model's count differs, there's a new choice to apply.
    takeover_count: u64,
    /// The model's change count when the lab was last marked as dirty.
    change_count: u64,
    /// The record of unfinished input as of this tab's last write. A tab that has nothing new
    /// leaves the stored one alone, because it may be another tab's.
    saved_input: Option<String>,
    /// The error that the learner has been warned about, until saving works again.
    warned_about: Option<StorageError>,
    last_write_failed: bool,
    progress_error: Option<StorageError>,
    is_lab_dirty: bool,
    /// Whether the screens and undo history have changes that haven't been written yet.
    is_history_dirty: bool,
    /// Whether there are changes that aren't in the stored lab or a recovery copy yet.
    has_unsaved_work: bool,
    /// Whether [`Saver::prepare_for_import`] added this lab to the in-memory list of unsaved labs.
    is_held_for_import: bool,
}

impl Saver {
    pub(super) fn new(handle: &LabHandle, record: &OpenedRecord) -> Self {
        let needs_save = record.is_outdated || unsaved_lab(handle.address()).is_some();
        Self {
            handle: handle.clone(),
            ownership: if record.may_save {
                TabOwnership::ThisTab
            } else {
                TabOwnership::ReadOnly
            },
            last_seen_head: record.last_seen_head.as_deref().map(str::to_owned),
            chunk_writer: ChunkWriter::default(),
            saved_attempts: Vec::new(),
            takeover_count: 0,
            change_count: 0,
            saved_input: unfinished::serialize(handle),
            warned_about: None,
            last_write_failed: false,
            progress_error: None,
            is_lab_dirty: needs_save,
            is_history_dirty: needs_save,
            has_unsaved_work: needs_save,
            is_held_for_import: false,
        }
    }

    /// Returns the lab handle that was last passed to `new` or `save`.
    pub(super) fn handle(&self) -> &LabHandle {
        &self.handle
    }

    /// Returns `true` if there are writes waiting for [`Saver::flush`].
    pub(crate) fn has_deferred_writes(&self) -> bool {
        self.is_history_dirty
    }

    /// Saves the learner's attempts, progress, and lab. Writing the screens, the undo history, or a
    /// large lab is deferred to [`Saver::flush`]. Returns actions that report any conflict or
    /// storage error.
    pub(super) fn save(&mut self, handle: &LabHandle) -> Vec<Action> {
        self.handle = handle.clone();
        let model = handle.model();
        let wants_takeover = self.takeover_count != model.takeover_count();
        self.takeover_count = model.takeover_count();
        if model.change_count() == 0 && !wants_takeover {
            // There's nothing to save yet, but another tab may have written the lab before this tab
            // started listening for `storage` events.
            return self.check_other_tab().into_iter().collect();
        }

        self.mark_dirty();

        let conflict = self.check_other_tab();
        self.write_progress();
        let error = self.write_attempts().or(self.progress_error);
        if let Some(conflict) = conflict {
            return vec![conflict];
        }

        if wants_takeover && !self.take_over() {
            // The recovery copy didn't fit. Offer the takeover again, since the learner may free up
            // some space.
            return vec![Action::OtherTabTookOver, Action::Notify(NO_ROOM_FOR_BOTH)];
        }

        let is_large = self
            .last_seen_head
            .as_ref()
            .is_some_and(|head| head.len() > LARGE_HEAD_BYTES);
        let warning = if is_large { None } else { self.write_lab() };
        warning
            .or_else(|| self.warn_once(error))
            .into_iter()
            .collect()
    }

    fn mark_dirty(&mut self) {
        self.change_count = self.handle.model().change_count();
        self.is_lab_dirty = true;
        self.is_history_dirty = true;
        self.has_unsaved_work = true;
        self.is_held_for_import = false;
    }

    /// Returns why the lab or its progress isn't being saved, if it should be.
    pub(super) fn problem(&self) -> Option<SaveProblem> {
        match self.ownership {
            _ if !self.handle.address().is_storable() => None,
            TabOwnership::OtherTab => Some(SaveProblem::OtherTab),
            TabOwnership::ReadOnly | TabOwnership::Erased => Some(SaveProblem::Disabled),
            TabOwnership::ThisTab => (self.last_write_failed || self.progress_error.is_some())
                .then_some(SaveProblem::Storage),
        }
    }

    /// Returns `true` if this tab may record attempts and progress. Outside of an exam, it may even
    /// if another tab owns the lab.
    fn may_record(&self) -> bool {
        match self.ownership {
            TabOwnership::Erased => false,
            TabOwnership::OtherTab => self.handle.address().exam().is_none(),
            TabOwnership::ThisTab | TabOwnership::ReadOnly => true,
        }
    }

    fn write_progress(&mut self) {
        if self.may_record() {
            self.progress_error = save_progress(self.handle.model().lab()).err();
        }
    }

    /// Writes the attempts that have changed. Returns the error if the write fails.
    fn write_attempts(&mut self) -> Option<StorageError> {
        let lab = self.handle.model().lab();
        if !self.may_record() || lab.attempts().is_empty() {
            return None;
        }
        let already_saved = std::mem::replace(&mut self.saved_attempts, lab.attempts().to_vec());
        save_attempts(lab, &already_saved).err()
    }

    /// Takes ownership of the lab after making a recovery copy of the other tab's version. Returns
    /// `false` if the copy couldn't be made.
    fn take_over(&mut self) -> bool {
        let address = self.handle.address();
        if back_up_stored_lab(&address.name(), RecoveryReason::Tabs).is_err() {
            return false;
        }
        self.ownership = TabOwnership::ThisTab;
        self.last_seen_head = stored_head(address).ok().flatten();
        true
    }

    /// Writes the lab if this tab owns it. Returns a warning if the write fails and the learner
    /// hasn't been warned yet. Check for writes from other tabs before calling this.
    fn write_lab(&mut self) -> Option<Action> {
        if self.ownership != TabOwnership::ThisTab {
            return None;
        }

        let result = save_lab(
            self.handle.address(),
            self.handle.model().lab(),
            &mut self.chunk_writer,
        );
        match result {
            Ok(head) => {
                self.last_seen_head = Some(head);
                self.write_input(unfinished::serialize(&self.handle));
                self.last_write_failed = false;
                self.is_lab_dirty = false;
                self.mark_saved();
                request_persistence();
                None
            }
            Err(error) => {
                self.last_write_failed = true;
                self.warn_once(Some(error))
            }
        }
    }

    fn write_input(&mut self, record: Option<String>) {
        self.saved_input.clone_from(&record);
        unfinished::write(self.handle.address(), record);
    }

    fn mark_saved(&mut self) {
        self.has_unsaved_work = false;
        drop_unsaved_lab(self.handle.address());
    }

    fn warn_once(&mut self, error: Option<StorageError>) -> Option<Action> {
        let error = error?;
        if self.warned_about.is_some() {
            return None;
        }
        self.warned_about = Some(error);
        Some(Action::Warn(error.warning()))
    }

    /// Returns the action that removes the storage warning, once everything is saved again.
    pub(super) fn withdraw_warning(&mut self) -> Option<Action> {
        let is_saving = self.problem().is_none() && fallback_store::is_all_stored();
        let error = self.warned_about.take_if(|_| is_saving)?;
        Some(Action::Withdraw(error.warning()))
    }

    /// Checks whether another tab has written or erased the lab. If so, this tab stops saving, and
    /// the returned action tells the learner.
    ///
    /// This also runs on each save, because the browser's `storage` event can arrive too late.
    pub(crate) fn check_other_tab(&mut self) -> Option<Action> {
        // A read error doesn't mean that another tab changed the lab.
        let stored = stored_head(self.handle.address()).ok()?;
        self.update_ownership(stored.as_deref())
    }

    /// Gives up ownership of the lab if its main record has changed since this tab last read or
    /// wrote that record. `stored` is the main record currently in storage.
    fn update_ownership(&mut self, stored: Option<&str>) -> Option<Action> {
        if stored == self.last_seen_head.as_deref() {
            return None;
        }
        match (self.ownership, stored) {
            (TabOwnership::ThisTab, Some(_)) => {
                self.ownership = TabOwnership::OtherTab;
                Some(Action::OtherTabTookOver)
            }
            (TabOwnership::ThisTab | TabOwnership::OtherTab, None) => {
                self.ownership = TabOwnership::Erased;
                Some(Action::Warn(ERASED.to_owned()))
            }
            _ => None,
        }
    }

    /// Performs the deferred writes and retries saving the lab if an earlier write failed. Returns
    /// an action if there's a conflict or storage error to report.
    pub(super) fn flush(&mut self) -> Option<Action> {
        // The model changes before the render that calls `save`. Writing its screens without its
        // lab would show a command that never ran.
        if self.change_count != self.handle.model().change_count() {
            self.mark_dirty();
        }
        if self.may_record() {
            _ = fallback_store::retry();
        }
        if self.progress_error.is_some() {
            self.write_progress();
        }
        // Typing in the input field changes this record without changing the model.
        let input = unfinished::serialize(&self.handle);
        let has_new_input = input != self.saved_input;
        // The record is read only with a saved lab, which needs the code that reads one.
        let is_new_lab = self.ownership == TabOwnership::ThisTab && self.last_seen_head.is_none();
        if has_new_input && is_new_lab && deferred::saved_labs().is_some() {
            self.mark_dirty();
        }
        if !self.is_lab_dirty && !self.is_history_dirty && !has_new_input {
            return None;
        }

        let stored = stored_head(self.handle.address());
        let mut is_current = stored
            .as_ref()
            .is_ok_and(|stored| *stored == self.last_seen_head);
        let mut message = None;
        if self.is_lab_dirty {
            if let Ok(stored) = stored {
                message = self.update_ownership(stored.as_deref());
            }
            if message.is_none() {
                self.write_progress();
                self.write_attempts();
                message = self.write_lab();
                is_current |= !self.is_lab_dirty;
            }
        }

        // The other records are useful only if they match the stored lab.
        if is_current && !self.has_unsaved_work {
            if input != self.saved_input && self.last_seen_head.is_some() {
                self.write_input(input);
            }
            if std::mem::take(&mut self.is_history_dirty) {
                self.write_screens_and_undo();
            }
        }
        message
    }

    /// Writes the screens and undo history, and removes unused chunks. These are the least
    /// important records, so failures aren't reported.
    fn write_screens_and_undo(&mut self) {
        let Ok(storage) = BrowserStorage::open() else {
            return;
        };
        let address = self.handle.address();
        let model = self.handle.model();
        let size_before = history_size(&storage);
        _ = save_screens(&storage, address, &model.screens(), model.screen_history());

        // If the new undo history doesn't fit, keep the chunks that the old history refers to.
        // Either way, remove unused chunks to make room for the next save.
        let undo_chunks = save_undo(&storage, address, model.lab(), &mut self.chunk_writer)
            .ok()
            .or_else(|| stored_undo_chunks(&storage, address));
        if let Some(undo_chunks) = undo_chunks {
            remove_unused_chunks(
                &storage,
                address,
                model.lab(),
                undo_chunks,
                &mut self.chunk_writer,
            );
        }
        Dates::touch(&lab_key(address));
        keep_within_budget(&address.name(), size_before);
    }

    /// Flushes deferred writes. If another tab owns the lab, saves any unsaved work as a recovery
    /// copy. Returns `true` if the learner can now leave without losing work.
    pub(crate) fn prepare_to_leave(&mut self) -> bool {
        _ = self.flush();
        if self.has_unsaved_work
            && self.ownership == TabOwnership::OtherTab
            && self.back_up().is_ok()
        {
            self.mark_saved();
        }
        !self.has_unsaved_work
    }

    fn back_up(&self) -> Result<(), StorageError> {
        let model = self.handle.model();
        back_up_lab(
            self.handle.address(),
            model.lab(),
            &model.screens(),
            RecoveryReason::Tabs,
        )
    }

    /// If this lab has unsaved work, adds it to the in-memory list of unsaved labs. An import
    /// checks that list and makes a recovery copy before replacing the lab.
    pub(crate) fn prepare_for_import(&mut self) {
        self.is_held_for_import = self.has_unsaved_work;
        if self.has_unsaved_work {
            self.keep_in_memory();
        }
    }

    /// Closes the lab when the learner goes to another page in the app. Work that can't be saved is
    /// kept in memory, unless an import has already replaced the lab.
    pub(super) fn close(&mut self) {
        let is_replaced = self.is_held_for_import && unsaved_lab(self.handle.address()).is_none();
        if !is_replaced && !self.prepare_to_leave() {
            self.keep_in_memory();
        }
        if let Some(code) = deferred::saved_labs() {
            (code.input.keep_in_memory)(&self.handle);
        }
    }

    fn keep_in_memory(&self) {
        let model = self.handle.model();
        keep_unsaved(UnsavedLab {
            address: self.handle.address(),
            lab: model.lab().clone(),
            screens: model.screens(),
            last_seen_head: self.last_seen_head.clone(),
        });
    }
}
