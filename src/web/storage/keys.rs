//! Defines the keys that HSM Dojo uses in browser storage.
//!
//! Every key in this table starts with `hsm-dojo.1.`, and `<name>` identifies a lesson, drill,
//! task, exam, or sandbox. `docs/saving.md` lists the format versions. Chunks and pieces, which are
//! keyed by a digest of their content, aren't versioned. Neither is `learner`.
//!
//! | Key | Contents | Type |
//! | --- | --- | --- |
//! | `lab.<name>` | A lab, apart from its chunks | See `lab/save.rs` and `lab/chunked.rs` |
//! | `trail.<name>` | The lab's undo history | Same as the lab |
//! | `log.<name>.<digest>` | A chunk of the lab or its undo history | See `lab/chunks/` |
//! | `screen.<name>` | The lab's terminal output | `SavedScreens` in `screens.rs` |
//! | `output.<name>.<digest>` | A piece of that output | A list of `view::Block` |
//! | `input.<name>` | The lab's unfinished input | `InputRecord` in `unfinished.rs` |
//! | `progress` | Progress in all lessons | `SavedProgress` in `progress.rs` |
//! | `attempt.<lesson>.<seed>.<number>.<branch>` | An attempt | `DatedAttempt` in `results/file.rs` |
//! | `exam.<name>` | An exam's start time and status | `ExamSession` in `exam_session.rs` |
//! | `own.<id>` | A task or custom lesson (also saved in its lab) | `CustomLesson` |
//! | `draft.<name>.text` | A task draft | `Draft` in `authoring/task.rs` |
//! | `draft.<name>.start` | The draft's starting point | A lab with its screens |
//! | `draft.<name>.task-<number>.*` | The same, for each additional draft | |
//! | `open-draft` | The number of the draft that the task editor opens | A number or `null` |
//! | `override.attempt.<digest>` | An instructor's grade for one attempt | `StoredOverride` |
//! | `override.<digest>` | The same from 0.1.2, until its result is opened | `StoredOverride` |
//! | `override.exam.<id>` | Whether a lesson's exam is assigned | `Choice` |
//! | `dates` | When records were written | `Dates` in `dates.rs` |
//! | `runbook.<id>` | A runbook's values and check marks | `RunbookRecord` in `runbook.rs` |
//! | `runbook.rehearsal` | The user's own runbook | `RehearsalRecord` in `rehearsal.rs` |
//! | `platform.<name>` | Data for a learning platform | `Record` in `platform/record.rs` |
//! | `learner` | The platform's learner | A digest |
//! | `name` | The name on the learner's last result | A string |
//! | `settings` | The settings | `SavedSettings` in `view/settings.rs` |
//!
//! The keys of [recovery copies](super::recovery) start with `hsm-dojo.aside.` instead.

use crate::web::addresses::LabAddress;

/// The prefix of every HSM Dojo key, including recovery copies.
const APP_PREFIX: &str = "hsm-dojo.";

/// The prefix of every storage key except those for recovery copies.
pub(crate) const RECORD_PREFIX: &str = "hsm-dojo.1.";

pub(crate) const RECOVERY_PREFIX: &str = "hsm-dojo.aside.";

/// The storage key for the learner's progress in all lessons.
pub const PROGRESS_KEY: &str = "hsm-dojo.1.progress";

pub(crate) const SETTINGS_KEY: &str = "hsm-dojo.1.settings";

pub(crate) const DATES_KEY: &str = "hsm-dojo.1.dates";

pub(crate) const OPEN_DRAFT_KEY: &str = "hsm-dojo.1.open-draft";

pub(crate) const OVERRIDE_PREFIX: &str = "hsm-dojo.1.override.";

pub(crate) const NAME_KEY: &str = "hsm-dojo.1.name";

pub(crate) const LAB_PREFIX: &str = "hsm-dojo.1.lab.";

pub(crate) const SCREENS_PREFIX: &str = "hsm-dojo.1.screen.";

pub(crate) const UNDO_PREFIX: &str = "hsm-dojo.1.trail.";

const INPUT_PREFIX: &str = "hsm-dojo.1.input.";

/// The key prefix for the chunks that store a lab and its undo history.
pub(crate) const CHUNK_PREFIX: &str = "hsm-dojo.1.log.";

/// The key prefix for "pieces," the records that hold a lab's older terminal output.
pub(super) const OUTPUT_PREFIX: &str = "hsm-dojo.1.output.";

/// The storage key for a digest that identifies the learner who owns the stored work. It's set only
/// when a learning platform launches the app.
pub(crate) const LEARNER_KEY: &str = "hsm-dojo.1.learner";

/// The key prefix for data reported to a learning platform. It's followed by the lab's name.
pub(crate) const PLATFORM_PREFIX: &str = "hsm-dojo.1.platform.";

pub(crate) const ATTEMPT_PREFIX: &str = "hsm-dojo.1.attempt.";

pub(crate) const EXAM_PREFIX: &str = "hsm-dojo.1.exam.";

pub(crate) const CUSTOM_LESSON_PREFIX: &str = "hsm-dojo.1.own.";

pub(crate) const RUNBOOK_PREFIX: &str = "hsm-dojo.1.runbook.";

pub(crate) const REHEARSAL_KEY: &str = "hsm-dojo.1.runbook.rehearsal";
pub(crate) const DRAFT_PREFIX: &str = "hsm-dojo.1.draft.";

/// Returns the storage key for a lab's main record, also called its head.
pub(crate) fn lab_key(address: LabAddress) -> String {
    LAB_PREFIX.to_owned() + &address.name()
}

/// Returns the storage key for a lab's terminal output.
pub(crate) fn screens_key(address: LabAddress) -> String {
    SCREENS_PREFIX.to_owned() + &address.name()
}

/// Returns the storage key for a lab's undo history.
pub fn undo_key(address: LabAddress) -> String {
    UNDO_PREFIX.to_owned() + &address.name()
}

/// Returns the storage key for a lab's unfinished input.
pub(super) fn input_key(address: LabAddress) -> String {
    INPUT_PREFIX.to_owned() + &address.name()
}

/// Extracts the lab's name from the storage key for a lab, its screens, its undo history, or its
/// unfinished input. Returns `None` for any other key, including chunk keys.
pub(super) fn lab_name(key: &str) -> Option<&str> {
    [LAB_PREFIX, SCREENS_PREFIX, UNDO_PREFIX, INPUT_PREFIX]
        .iter()
        .find_map(|prefix| key.strip_prefix(prefix))
}

/// Like [`lab_name`], but also accepts the key of one of the lab's chunks.
pub(crate) fn owning_lab(key: &str) -> Option<&str> {
    lab_name(key).or_else(|| {
        let rest = key
            .strip_prefix(CHUNK_PREFIX)
            .or(key.strip_prefix(OUTPUT_PREFIX))?;
        rest.rsplit_once('.').map(|(name, _)| name)
    })
}

/// Returns `true` if `key` identifies either a lab chunk or a piece of terminal output.
pub(crate) fn is_chunk_key(key: &str) -> bool {
    key.starts_with(CHUNK_PREFIX) || key.starts_with(OUTPUT_PREFIX)
}

/// Returns `true` if the key belongs to HSM Dojo. Other apps on the same origin share its storage.
pub(crate) fn is_app_key(key: &str) -> bool {
    key.starts_with(APP_PREFIX)
}
