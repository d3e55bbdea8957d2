//! The browser storage keys.
//!
//! Every key in this table starts with `hsm-dojo.1.`, and `<name>` identifies a lesson, drill, task, exam or sandbox.
//! `docs/saving.md` lists the format versions. Chunks and pieces are named by their content and have no version, and
//! neither does `learner`.
//!
//! | Key | Contents | Type |
//! | --- | --- | --- |
//! | `lab.<name>` | A lab, or its head if it has chunks | `Saved` in `lab/save.rs`, `Head` in `lab/parts.rs` |
//! | `trail.<name>` | Its undo history | Same as the lab |
//! | `log.<name>.<digest>` | A chunk of either one | See `lab/chunks/` |
//! | `screen.<name>` | Its terminal output | `SavedScreens` in `screens.rs` |
//! | `output.<name>.<digest>` | A piece of that output | A list of `view::Block` |
//! | `progress` | Progress in all lessons | `ProgressBook` in `progress.rs` |
//! | `attempt.<lesson>.<seed>.<number>.<branch>` | An attempt | `Dated` in `results/file.rs` |
//! | `exam.<name>` | An exam's start time and status | `Sitting` in `sitting.rs` |
//! | `own.<id>` | A task or custom lesson (also in its lab's `own` field) | `Own` in `lab/own.rs` |
//! | `draft.<name>.text` | A task draft | `Draft` in `authoring/task.rs` |
//! | `draft.<name>.start` | The draft's starting point | A lab with its screens |
//! | `platform.<name>` | What is reported to a learning platform | `Record` in `platform/record.rs` |
//! | `learner` | The platform's learner | A digest |
//! | `settings` | The settings | `SavedSettings` in `view/settings.rs` |
//!
//! [Quarantined](super::quarantine) records start with `hsm-dojo.aside.` instead.

use crate::web::addresses::LabAddress;

/// What every key of this app begins with.
const APP: &str = "hsm-dojo.";

/// What the key of every record begins with.
pub const RECORD: &str = "hsm-dojo.1.";

/// What the key of every quarantined text begins with.
pub const QUARANTINE: &str = "hsm-dojo.aside.";

/// The key of the progress in all lessons.
pub const PROGRESS: &str = "hsm-dojo.1.progress";

/// The key of the settings.
pub const SETTINGS: &str = "hsm-dojo.1.settings";

/// Precedes the name of a lab in the key of its record.
pub const LAB: &str = "hsm-dojo.1.lab.";

/// Precedes the name of a lab in the key of the output of its terminals.
pub const SCREENS: &str = "hsm-dojo.1.screen.";

/// Precedes the name of a lab in the key of its undo history.
pub const UNDO: &str = "hsm-dojo.1.trail.";

/// Precedes the name of a lab in the keys of the sealed chunks of its audit logs.
pub const LOG: &str = "hsm-dojo.1.log.";

/// Precedes the name of a lab in the keys of the sealed pieces of its output.
pub const OUTPUT: &str = "hsm-dojo.1.output.";

/// The key of the learner to whom these records belong, as a digest. Only a learning platform names one.
pub const LEARNER: &str = "hsm-dojo.1.learner";

/// Precedes the name of a lab in the key of what a learning platform is told about it.
pub const PLATFORM: &str = "hsm-dojo.1.platform.";

/// Precedes the id of a lesson in the keys of the attempts at it.
pub const ATTEMPT: &str = "hsm-dojo.1.attempt.";

/// Precedes the name of a lab in the key of the times of its examination.
pub const SITTING: &str = "hsm-dojo.1.exam.";

/// Precedes the id of a task or a lesson that is not in the catalogue.
pub const OWN: &str = "hsm-dojo.1.own.";

/// Precedes the name of a sandbox in the keys of the task that is being made there.
pub const DRAFT: &str = "hsm-dojo.1.draft.";

/// Returns the key of a lab.
pub fn lab_key(address: LabAddress) -> String {
    LAB.to_owned() + &address.name()
}

/// Returns the key of the output of a lab's terminals.
pub fn screens_key(address: LabAddress) -> String {
    SCREENS.to_owned() + &address.name()
}

/// Returns the key of the undo history of a lab.
pub fn undo_key(address: LabAddress) -> String {
    UNDO.to_owned() + &address.name()
}

/// Returns the name of the lab to whose record this key belongs; `None` for the key of a part, or of no lab.
pub fn lab_name(key: &str) -> Option<&str> {
    [LAB, SCREENS, UNDO]
        .iter()
        .find_map(|prefix| key.strip_prefix(prefix))
}

/// Returns true for the key of a part of a lab's records.
pub fn is_part(key: &str) -> bool {
    key.starts_with(LOG) || key.starts_with(OUTPUT)
}

/// Returns true for a key of this app.
pub fn is_of_app(key: &str) -> bool {
    key.starts_with(APP)
}
