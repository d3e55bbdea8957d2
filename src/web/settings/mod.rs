//! The Settings dialog, where the learner can change settings and export, import, or erase their
//! work.
//!
//! `settings_dialog` renders the Settings button and the dialog's frame, which are part of the
//! first download. The dialog's contents load later, through [`deferred`](super::deferred).

mod dialog;
mod importing;
mod saved_work;

pub use dialog::close;
pub(super) use dialog::dialog_contents;
pub(crate) use dialog::{SettingsDialog, settings_dialog};
pub use importing::import_text;
