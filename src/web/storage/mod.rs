//! Saves work between visits, in browser storage and in exported files. `docs/saving.md` describes
//! this for users.
//!
//! Each kind of data has its own record under a versioned key (`keys.rs` lists them). A lab has
//! four records: the lab itself, its terminal output ("screens"), its undo history, and any
//! unfinished input.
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
//!
//! To make room for a write, `BrowserStorage` evicts only undo history and terminal output. Except
//! for settings and save dates, an unreadable record is never overwritten.

mod attempts;
mod browser_storage;
mod chunks;
mod cluster_copy;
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
pub(crate) mod half_typed;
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
mod same_lab;
mod saver;
mod saving;
mod screens;
mod settings;
mod status;
mod tab_store;
mod undo;
mod unfinished;
mod unsaved;

pub use attempts::attempts;
pub(crate) use browser_storage::erase;
pub use browser_storage::{BrowserStorage, StorageError, close};
pub(crate) use cluster_copy::ClusterCopy;
pub(crate) use conflicts::newer_work;
pub use custom_lessons::custom_lesson;
pub(crate) use custom_lessons::{
    all_custom_lessons, custom_lesson_address, remove_custom_lesson, save_handout,
    shared_exam_minutes,
};
pub(crate) use dates::latest_sandbox;
pub(crate) use draft::DraftId;
pub use draft::TaskStart;
pub(crate) use exam_session::ExamSession;
pub(crate) use export::{EXPORT_WARNING, with_attempts};
pub use export::{export_everything, lab_file};
pub(crate) use fallback_store::{in_memory, write_text};
pub(crate) use grade_overrides::{SavedOverrides, excuses, save_excuse};
pub(crate) use import::unreadable_labs;
pub use import::{Contents, import, read_file};
pub(crate) use keys::OVERRIDE_PREFIX;
pub(crate) use keys::{LEARNER_KEY, PLATFORM_PREFIX, lab_key, screens_key};
pub use keys::{PROGRESS_KEY, undo_key};
pub(super) use lab_record::assemble_lab_file;
pub(crate) use lab_record::clear_all;
pub use lab_record::{clear_lab, save_lab};
pub(crate) use learner_name::{learner_name, save_learner_name};
pub(super) use open_lab::has_saved_state;
pub use open_lab::{OpenedLab, OpenedRecord, open_lab};
pub(crate) use open_lab::{is_stored, open_next};
pub use progress::{AttemptSummary, LessonRecord, SavedProgress, read_progress, save_progress};
pub(crate) use progress::{save_achievement, save_answer};
pub(crate) use recovery::RecoveryCopy;
pub use recovery::RecoveryReason;
pub(crate) use rehearsal::RehearsalRecord;
pub(crate) use runbook::RunbookRecord;
pub use saving::saving;
pub(crate) use saving::{
    current_lab, is_stale, prepare_for_import, retry_saving, save_now, set_save_observer,
    use_unload_confirmation,
};
pub use screens::{save_screens, serialize_screens};
pub(crate) use settings::save_settings;
pub use settings::settings;
pub(crate) use status::{SaveProblem, use_save_problem};
pub use undo::save_undo;
pub(crate) use unfinished::{INPUT_CODE, InputCode};
pub(crate) use unsaved::all_unsaved;
pub use unsaved::drop_unsaved;
