//! Saves work between visits, in browser storage and in exported files. `docs/saving.md` describes
//! this for users.
//!
//! Each kind of data has its own record under a versioned key (`keys.rs` lists them). A lab has
//! three records: the lab itself, its terminal output ("screens"), and its undo history.
//! Append-only data is split into chunks that are written once, so the cost of a save doesn't
//! depend on how many commands have run. The exception is the current attempt at a lesson, which is
//! always written in full.
//!
//! [`open_lab()`] restores a lab, and [`saving()`] renders a component that saves the lab after
//! every input. All access to local storage goes through [`BrowserStorage`].
//!
//! A save either succeeds completely or leaves the stored lab unchanged, so that lab always
//! opens. `saver.rs` decides when to write, `eviction.rs` frees space when storage is full, and
//! `recovery.rs` keeps copies of records that can't be read or are about to be replaced. Anything
//! that the browser won't store stays in memory (`unsaved.rs` and `fallback_store.rs`), every page
//! says so (`status.rs`), and the browser asks for confirmation before the page closes.

mod attempts;
mod browser_storage;
mod chunks;
mod conflicts;
mod custom_lessons;
mod dates;
mod draft;
mod eviction;
mod exam_session;
mod export;
mod fallback_store;
mod format;
mod grade_overrides;
mod import;
mod keys;
mod lab_record;
mod learner_name;
pub(crate) mod migrate;
mod open_lab;
mod progress;
mod recovery;
mod rehearsal;
mod restore;
mod runbook;
mod saver;
mod saving;
mod screens;
mod settings;
mod status;
mod tab_store;
mod undo;
mod unsaved;

pub use attempts::attempts;
pub use browser_storage::{BrowserStorage, StorageError, close, erase};
pub(crate) use conflicts::newer_work;
pub use custom_lessons::{
    all_custom_lessons, custom_lesson, custom_lesson_address, remove_custom_lesson, save_handout,
    shared_exam_minutes,
};
pub(crate) use draft::DraftId;
pub use draft::TaskStart;
pub use exam_session::ExamSession;
pub use export::{EXPORT_WARNING, export_everything, lab_file, with_attempts};
pub use fallback_store::in_memory;
pub(crate) use fallback_store::write_text;
pub(crate) use grade_overrides::{grade_override, save_grade_override};
pub use import::{Contents, import, read_file};
pub(crate) use keys::OVERRIDE_PREFIX;
pub use keys::{LEARNER_KEY, PLATFORM_PREFIX, PROGRESS_KEY, lab_key, screens_key, undo_key};
pub(super) use lab_record::assemble_lab_file;
pub use lab_record::{clear_all, clear_lab, save_lab};
pub use learner_name::{learner_name, save_learner_name};
pub(super) use open_lab::has_saved_state;
pub use open_lab::{OpenedLab, OpenedRecord, is_stored, open_lab, open_next};
pub use progress::{AttemptSummary, LessonRecord, SavedProgress, read_progress, save_progress};
pub(crate) use progress::{save_achievement, save_answer};
pub use recovery::{RecoveryCopy, RecoveryReason};
pub(crate) use rehearsal::RehearsalRecord;
pub(crate) use runbook::RunbookRecord;
pub use saving::{
    current_lab, prepare_for_import, save_now, saving, set_save_observer, use_unload_confirmation,
};
pub(crate) use saving::{is_stale, retry_saving};
pub use screens::{save_screens, serialize_screens};
pub use settings::{save_settings, settings};
pub(crate) use status::{SaveProblem, use_save_problem};
pub use undo::save_undo;
pub(crate) use unsaved::all_unsaved;
pub use unsaved::drop_unsaved;
