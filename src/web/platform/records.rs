//! The browser's copy of the progress record that a learning platform keeps for each lesson.
//!
//! This module keeps each learner's data separate and decides whether to resume from the browser's
//! or the platform's copy of the lab.

use dojo_base::{bytes::to_hex, saved};
use dojo_classroom::platform::{self, Record, ResumeFrom};
use dojo_lab::save::SavedLab;
use dojo_lesson::Question;
use sha2::{Digest, Sha256};

use crate::web::{
    addresses::LabAddress,
    browser,
    storage::{self, BrowserStorage, Contents, LEARNER_KEY, PLATFORM_PREFIX, RecoveryReason},
};

const LAB_TOO_LARGE: &str = "Your lab was too large for the learning platform to store, so the \
    lesson is restarting from the beginning. You still get credit for the steps you completed.";

const NEW_ATTEMPT: &str = "The learning platform started a new attempt at this lesson. You can \
    find your earlier work in Settings, under \"Recovery copies.\"";

/// Marks the browser's saved work as belonging to `learner`.
///
/// If the saved work belongs to a different learner, it's first moved to recovery copies. If
/// there's no room for the copies, storage is disabled until the page is reloaded.
pub(crate) fn switch_learner(learner: &str) {
    let digest = learner_digest(learner);
    let Ok(storage) = BrowserStorage::open() else {
        return;
    };

    let previous = storage.read(LEARNER_KEY).ok().flatten();
    if previous.is_some_and(|previous| previous != digest)
        && storage::clear_all(RecoveryReason::Platform).is_err()
    {
        storage::close();
        return;
    }

    // Ignore failure. If even this small write doesn't fit, the learner can't save any work either,
    // so there will be nothing to hide from the next learner.
    _ = storage.write(LEARNER_KEY, &digest);
}

/// Hashes a learner ID for storage. The ID may be a real name, and other people can read browser
/// storage.
fn learner_digest(learner: &str) -> String {
    to_hex(&Sha256::digest(learner)[..8])
}

/// Derives a stable seed from a learner's ID. If `learner` is `None`, this returns the seed of the
/// last learner to use this browser, or 0 if there hasn't been one.
pub(crate) fn learner_seed(learner: Option<&str>) -> u64 {
    let digest = learner
        .map(learner_digest)
        .or_else(|| BrowserStorage::open().ok()?.read(LEARNER_KEY).ok()?);
    digest
        .and_then(|hex| u64::from_str_radix(&hex, 16).ok())
        .unwrap_or(0)
}

/// Reads a lesson's progress record from browser storage, or returns `None` if it's missing or
/// unreadable.
pub(super) fn load(address: LabAddress) -> Option<Record> {
    let storage = BrowserStorage::open().ok()?;
    let text = storage.read(&storage_key(address)).ok()??;
    saved::try_read(&text)
}

/// Writes a lesson's progress record to browser storage, or keeps it in memory if that fails.
pub(super) fn save(address: LabAddress, record: &Record) {
    storage::write_text(&storage_key(address), saved::write(record));
}

/// Keeps an answer until the platform launches its lesson, which won't ask the question again if
/// the answer was right.
pub(crate) fn keep_answer(address: LabAddress, question: &Question, answer: &str) {
    let LabAddress::Lesson { exercise, .. } = address else {
        return;
    };
    let mut record = load(address).unwrap_or_else(|| Record::new(browser::seed()));
    if record.observe_answer(&exercise.id(), question, answer) {
        save(address, &record);
    }
}

fn storage_key(address: LabAddress) -> String {
    PLATFORM_PREFIX.to_owned() + &address.name()
}

/// Merges a lesson's progress records from the browser and the platform, and arranges for the newer
/// copy of the lab to be opened. Returns the merged record and any warning for the learner.
///
/// # Errors
///
/// Returns a message for the learner if the platform's data can't be loaded. In that case, the
/// caller must not overwrite that data.
pub(super) fn resume(
    address: LabAddress,
    platform_data: Option<String>,
) -> Result<(Record, Option<String>), String> {
    let browser_record = load(address);
    let (platform_record, platform_lab) = match platform_data.as_deref().map(platform::read) {
        None => (None, None),
        Some(Ok((record, lab))) => (Some(record), lab),
        Some(Err(reason)) => return Err(load_error(&reason)),
    };

    let (record, newer) = Record::reconcile(browser_record, platform_record, browser::seed());
    let warning = match (newer, platform_lab) {
        (ResumeFrom::Browser, _) => None,
        (ResumeFrom::Platform, Some(lab)) => {
            import_lab(address, &lab)?;
            None
        }
        (ResumeFrom::Platform, None) => reset_lab(address, LAB_TOO_LARGE),
        (ResumeFrom::Neither, _) => reset_lab(address, NEW_ATTEMPT),
    };
    Ok((record, warning))
}

/// Replaces the lab in browser storage with the platform's copy. If the copy can't be stored, it's
/// opened from memory instead.
fn import_lab(address: LabAddress, text: &str) -> Result<(), String> {
    let contents = storage::read_file(text).map_err(|reason| load_error(&reason))?;
    if !matches!(contents, Contents::Lab { address: saved_at, .. } if saved_at == address) {
        return Err(load_error("it belongs to a different lesson"));
    }

    if storage::import(&contents).is_err()
        && let Ok(lab) = SavedLab::read(text)
    {
        storage::open_next(address, lab);
    }
    Ok(())
}

/// Moves the saved lab to a recovery copy and returns `warning`. If there's no room for a copy,
/// this leaves the lab in place and returns `None`.
fn reset_lab(address: LabAddress, warning: &str) -> Option<String> {
    storage::clear_lab(address, RecoveryReason::Platform).ok()?;
    Some(warning.to_owned())
}

fn load_error(reason: &str) -> String {
    format!(
        "Couldn't load your saved progress for this lesson from the learning platform: {reason}. \
         To avoid overwriting that progress, HSM Dojo will save your new work in this browser only \
         and won't report it to the platform."
    )
}
