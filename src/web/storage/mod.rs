//! What is kept between visits, in the browser's storage and in files.
//!
//! Each concern has a record of its own under a key with a version: progress, settings, and for each lab the lab
//! itself, the output of its terminals, and what can be taken back. What only grows is written in parts ([`parts`]):
//! the record names them, and each is written once.
//!
//! **Quarantine** means: a text that cannot be used, or that another text replaces, is kept under
//! `hsm-dojo.aside.<key>.<number>`, followed by a word for the reason. The app does not read it again; the settings
//! list it. Without room for quarantine, the text stays under its key and is not overwritten.

mod attempts;
mod browser_storage;
mod draft;
mod eviction;
mod export;
mod format;
mod import;
mod keys;
mod lab_record;
mod open_lab;
mod own;
mod parts;
mod progress;
mod quarantine;
mod saver;
mod saving;
mod screens;
mod settings;
mod shelf;
mod sitting;
mod undo;
mod unsaved;

pub use attempts::attempts;
pub use browser_storage::{BrowserStorage, StorageError, close, erase};
pub use draft::{TaskStart, read_draft, remove_draft, save_draft, save_task_start};
pub use export::{READABLE, everything_file, lab_file, with_attempts};
pub use import::{Contents, import, read_file};
pub use keys::{LEARNER, PLATFORM, PROGRESS, lab_key, screens_key, undo_key};
pub(super) use lab_record::complete_file;
pub use lab_record::{clear_all, clear_lab, save_lab};
pub(super) use open_lab::was_used;
pub use open_lab::{OpenedLab, OpenedRecord, is_stored, open_lab, open_next};
pub use own::{address_of, all_own, exam_of, keep_handout, own, remove_own};
pub use progress::{Attempt, LessonRecord, ProgressBook, read_progress, save_progress};
pub use quarantine::{QuarantineReason, Quarantined};
pub use saving::{
    follow_saves, hand_over, save_now, saving, use_labs_from_memory, use_memory_until_saved, use_unload_question,
};
pub(super) use saving::{leave, store_left};
pub use screens::{save_screens, screens_text};
pub use settings::{save_settings, settings};
pub use shelf::in_memory;
pub use sitting::Sitting;
pub use undo::save_undo;
pub use unsaved::drop_unsaved;
