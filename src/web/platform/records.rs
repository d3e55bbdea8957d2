//! The records of this browser, beside those of the platform: whose they are, and which lab continues.

use dojo_base::{bytes::to_hex, saved};
use sha2::{Digest, Sha256};

use crate::{
    lab::SavedLab,
    platform,
    platform::{Newer, Record},
    web::{
        addresses::LabAddress,
        browser, storage,
        storage::{BrowserStorage, Contents, LEARNER, PLATFORM, QuarantineReason},
    },
};

const STARTS_OVER: &str = "Your lab was too large for the learning platform to store, so the lesson is restarting \
    from the beginning. You still get credit for the steps you completed.";

const BEGINS_ANEW: &str = "The learning platform started a new attempt at this lesson. You can find your earlier work \
    in Settings, under \"Recovery copies.\"";

/// Puts the records of another learner into quarantine. Where there is no room for that, this page stores nothing.
pub fn separate_learners(learner: &str) {
    let digest = digest(learner);
    let Ok(storage) = BrowserStorage::open() else {
        return;
    };
    let before = storage.read(LEARNER).ok().flatten();
    if before.is_some_and(|before| before != digest)
        && storage::clear_all(QuarantineReason::Platform).is_err()
    {
        return storage::close();
    }
    // Without room, the next learner is not recognised as another one, and neither is there anything to separate.
    _ = storage.write(LEARNER, &digest);
}

/// Ids may be names, and others can read this storage.
fn digest(learner: &str) -> String {
    to_hex(&Sha256::digest(learner)[..8])
}

/// Returns a number that stands for a learner; where the platform names none, for the last one in this browser.
pub fn number_of(learner: Option<&str>) -> u64 {
    let digest = learner
        .map(digest)
        .or_else(|| BrowserStorage::open().ok()?.read(LEARNER).ok()?);
    digest
        .and_then(|digits| u64::from_str_radix(&digits, 16).ok())
        .unwrap_or(0)
}

/// Returns the record of a lesson in this browser.
pub fn stored(address: LabAddress) -> Option<Record> {
    saved::read(&BrowserStorage::open().ok()?.read(&key(address)).ok()??).ok()
}

/// Stores the record of a lesson.
pub fn store(address: LabAddress, record: &Record) {
    // The lab is stored before, and the learner is told where that fails.
    _ = BrowserStorage::open().map(|storage| storage.write(&key(address), &saved::write(record)));
}

fn key(address: LabAddress) -> String {
    PLATFORM.to_owned() + &address.name()
}

/// Joins what the browser and the platform have of a lesson, and makes the newer lab the stored one. Also returns what
/// to tell the learner.
///
/// # Errors
/// Why the platform's record cannot be read. Nothing must be written over it.
pub fn resume(
    address: LabAddress,
    kept: Option<String>,
) -> Result<(Record, Option<String>), String> {
    let browser = stored(address);
    let (platform, lab) = match kept.as_deref().map(platform::read) {
        None => (None, None),
        Some(Ok((record, lab))) => (Some(record), lab),
        Some(Err(why)) => return Err(not_read(&why)),
    };
    let (record, newer) = Record::join(browser, platform, browser::seed());
    let warning = match (newer, lab) {
        (Newer::Browser, _) => None,
        (Newer::Platform, Some(lab)) => continue_lab(address, &lab).map(|()| None)?,
        (Newer::Platform, None) => clear(address, STARTS_OVER),
        (Newer::Neither, _) => clear(address, BEGINS_ANEW),
    };
    Ok((record, warning))
}

/// Makes a lab the stored one, or the one that is opened next where nothing can be stored.
fn continue_lab(address: LabAddress, lab: &str) -> Result<(), String> {
    match storage::read_file(lab) {
        Ok(contents @ Contents::Lab { address: own, .. }) if own == address => {
            if storage::import(&contents).is_err() {
                SavedLab::read(lab)
                    .into_iter()
                    .for_each(|lab| storage::open_next(address, lab));
            }
            Ok(())
        }
        Ok(_) => Err(not_read("it belongs to a different lesson")),
        Err(why) => Err(not_read(&why)),
    }
}

fn clear(address: LabAddress, why: &str) -> Option<String> {
    // Where there is no room for a copy, the lab stays and continues.
    storage::clear_lab(address, QuarantineReason::Platform)
        .is_ok()
        .then(|| why.to_owned())
}

fn not_read(why: &str) -> String {
    format!(
        "Couldn't load your saved progress for this lesson from the learning platform: {why}. To avoid overwriting \
         that progress, HSM Dojo will save your new work in this browser only and won't report it to the platform."
    )
}
