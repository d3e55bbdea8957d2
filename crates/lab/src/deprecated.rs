//! Former names of public items, kept so that existing programs still compile.
//!
//! Each submodule's items are re-exported from the module that originally defined them.

use std::rc::Rc;

use dojo_cluster::hsm::Client;

use crate::{
    course::{Document, Guide, Inline, Step},
    lab::{
        Attempt, ChunkedSave, CustomLesson, Lab, LoadError, Start, TerminalId,
        chunks::{ChunkReader, ChunkWriter},
    },
};

pub mod course {
    #[deprecated = "renamed to `ConditionalText`"]
    pub type Aside = crate::course::ConditionalText;

    #[deprecated = "renamed to `InputSource`"]
    pub type Cause = crate::course::InputSource;

    #[deprecated = "renamed to `UserState`"]
    pub type Condition = crate::course::UserState;

    #[deprecated = "renamed to `LessonMismatch`"]
    pub type NotTheLesson = crate::course::LessonMismatch;
}

pub mod lab {
    #[deprecated = "renamed to `RecordedInput`"]
    pub type Done = crate::lab::RecordedInput;

    #[deprecated = "renamed to `EditRequest`"]
    pub type Editing = crate::lab::EditRequest;

    #[deprecated = "renamed to `CustomLesson`"]
    pub type Own = crate::lab::CustomLesson;

    #[deprecated = "renamed to `TaskOptions`"]
    pub type Preparation = crate::lab::TaskOptions;

    #[deprecated = "renamed to `RecordingEntry`"]
    pub type Recorded = crate::lab::RecordingEntry;

    #[deprecated = "renamed to `ChunkedSave`"]
    pub type SavedParts = crate::lab::ChunkedSave;
}

pub mod lab_chunks {
    #[deprecated = "renamed to `HsmChunks`"]
    pub type DeviceChunks = crate::lab::chunks::HsmChunks;
}

#[doc(hidden)]
impl Lab {
    #[deprecated = "renamed to `from_custom_lesson`"]
    pub fn of_own(start: Start, custom: Rc<CustomLesson>) -> Self {
        Self::from_custom_lesson(start, custom)
    }

    #[deprecated = "renamed to `custom_lesson`"]
    pub fn own(&self) -> Option<&Rc<CustomLesson>> {
        self.custom_lesson()
    }

    #[deprecated = "renamed to `allows_faults`"]
    pub fn offers_faults(&self) -> bool {
        self.allows_faults()
    }

    #[deprecated = "renamed to `with_edited_lesson`"]
    pub fn with_version(&self, custom: Rc<CustomLesson>) -> Option<Self> {
        self.with_edited_lesson(custom)
    }

    #[deprecated = "renamed to `save_chunked`"]
    pub fn save_parts(&self, chunk_writer: &mut ChunkWriter) -> ChunkedSave {
        self.save_chunked(chunk_writer)
    }

    #[deprecated = "renamed to `save_undo_chunked`"]
    pub fn save_undo_parts(&self, steps_max: usize, chunk_writer: &mut ChunkWriter) -> ChunkedSave {
        self.save_undo_chunked(steps_max, chunk_writer)
    }

    #[deprecated = "renamed to `load_undo_chunked`"]
    pub fn load_undo_parts(
        &mut self,
        head: &str,
        chunks: &mut ChunkReader<'_>,
    ) -> Result<(), LoadError> {
        self.load_undo_chunked(head, chunks)
    }

    #[deprecated = "renamed to `awaits_confirmation`"]
    pub fn waits_for_word(&self, terminal: TerminalId) -> bool {
        self.awaits_confirmation(terminal)
    }

    #[deprecated = "renamed to `steps_completed_early`"]
    pub fn steps_done_ahead(&self) -> Vec<&Step> {
        self.steps_completed_early()
    }

    #[deprecated = "renamed to `needs_learner_passphrase`"]
    pub fn asks_own_passphrase(&self, terminal: TerminalId) -> bool {
        self.needs_learner_passphrase(terminal)
    }

    #[deprecated = "renamed to `step_feedback`"]
    pub fn missing(&self, terminal: TerminalId, requested: bool) -> Vec<Vec<Inline>> {
        self.step_feedback(terminal, requested)
    }

    #[deprecated = "renamed to `unmet_conditions`"]
    pub fn missing_parts(&self, terminal: TerminalId, requested: bool) -> Vec<Vec<Inline>> {
        self.unmet_conditions(terminal, requested)
    }

    #[deprecated = "renamed to `fill_placeholders`"]
    pub fn filled(&self, document: &Document, terminal: TerminalId) -> Document {
        self.fill_placeholders(document, terminal)
    }

    #[deprecated = "renamed to `demonstrated_password`"]
    pub fn shown_password(&self) -> Option<(&str, &str)> {
        self.demonstrated_password()
    }

    #[deprecated = "renamed to `next_demonstration_line`"]
    pub fn guided_line(&self, terminal: TerminalId, guide: &mut Guide) -> Option<String> {
        self.next_demonstration_line(terminal, guide)
    }

    #[deprecated = "renamed to `start_recording`"]
    pub fn record_from_start(&mut self) {
        self.start_recording();
    }

    #[deprecated = "renamed to `resume_recording`"]
    pub fn record_after(&mut self, earlier: Vec<Rc<Attempt>>) {
        self.resume_recording(earlier);
    }

    #[deprecated = "renamed to `store_draft`"]
    pub fn keep_draft(&mut self, terminal: TerminalId, text: String) {
        self.store_draft(terminal, text);
    }

    #[deprecated = "renamed to `open_shell_as`"]
    pub fn open_shell_of(&mut self, terminal: TerminalId, client: Client) {
        self.open_shell_as(terminal, client);
    }

    #[deprecated = "renamed to `route_line`"]
    pub fn place_line<'a>(
        &mut self,
        terminal: TerminalId,
        line: &'a str,
    ) -> Option<(TerminalId, &'a str)> {
        self.route_line(terminal, line)
    }

    #[deprecated = "renamed to `next_undo_snapshot`"]
    pub fn last_snapshot(&self) -> Option<u64> {
        self.next_undo_snapshot()
    }

    #[deprecated = "renamed to `next_redo_snapshot`"]
    pub fn next_snapshot(&self) -> Option<u64> {
        self.next_redo_snapshot()
    }

    #[deprecated = "renamed to `clear_undo_history`"]
    pub fn forget_history(&mut self) {
        self.clear_undo_history();
    }
}

#[doc(hidden)]
impl Start {
    #[deprecated = "renamed to `with_real_date`"]
    pub fn on(self, today: u64) -> Self {
        self.with_real_date(today)
    }
}
