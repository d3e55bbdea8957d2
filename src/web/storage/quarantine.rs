//! Keeps records that can't be read or are about to be replaced. Settings lists them as recovery copies.
//!
//! A lab or the progress record is copied here before it's removed or replaced, unless the learner erases everything.
//! The copy's key is `hsm-dojo.aside.<key>.<number>`, plus a suffix for the [`QuarantineReason`]: `.replaced`, `.tabs`,
//! `.failure`, `.platform`, or none if the record was unreadable. The app never overwrites or reopens a copy. If
//! there's no room for one, the original stays under its own key and isn't overwritten.
//!
//! An unreadable record is copied unchanged. A readable lab is copied with its screens but without its undo history, in
//! one of the [export](super::export) formats: a lab file normally, or a records file if the app hasn't finished
//! loading.

use super::{
    BrowserStorage, StorageError,
    export::records_file,
    keys::{QUARANTINE, RECORD},
    parts::own_parts,
};

/// Why a text is in quarantine. Its name ends in a word for the reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuarantineReason {
    /// It could not be read.
    Unreadable,
    /// A record from a file replaced it.
    Replaced,
    /// Two tabs worked in the same lab, and only one state can stay under its key.
    Tabs,
    /// The learner asked for it after a failure of the app.
    Failure,
    /// A learning platform has begun anew: with another learner, or with another enrolment.
    Platform,
}

/// A text in quarantine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quarantined {
    /// Its key.
    pub name: String,
    /// Why it is there.
    pub reason: QuarantineReason,
    /// Its length in characters.
    pub length: u32,
}

impl QuarantineReason {
    /// The empty suffix is last, because every name ends in it.
    const ALL: [Self; 5] = [
        Self::Replaced,
        Self::Tabs,
        Self::Failure,
        Self::Platform,
        Self::Unreadable,
    ];

    const fn suffix(self) -> &'static str {
        match self {
            Self::Unreadable => "",
            Self::Replaced => ".replaced",
            Self::Tabs => ".tabs",
            Self::Failure => ".failure",
            Self::Platform => ".platform",
        }
    }

    /// Returns the reason in words for the learner.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Unreadable => "couldn't be opened",
            Self::Replaced => "replaced by an import",
            Self::Tabs => "edited in two tabs at once",
            Self::Failure => "saved after a crash",
            Self::Platform => "saved before the learning platform started a new attempt",
        }
    }
}

impl Quarantined {
    /// Returns the part of its name that a learner may recognise.
    pub fn title(&self) -> &str {
        let rest = self.name.strip_prefix(QUARANTINE).unwrap_or(&self.name);
        rest.strip_prefix(RECORD).unwrap_or(rest)
    }
}

/// Returns true for the key of a quarantined text.
pub fn is_quarantined(key: &str) -> bool {
    key.starts_with(QUARANTINE)
}

impl BrowserStorage {
    /// Returns the texts in quarantine.
    pub fn quarantined(&self) -> Vec<Quarantined> {
        let names = self.keys().into_iter().filter(|key| is_quarantined(key));
        let of_name = |name: String| {
            let reason = QuarantineReason::ALL
                .into_iter()
                .find(|reason| name.ends_with(reason.suffix()));
            let (reason, length) = (
                reason.unwrap_or(QuarantineReason::Unreadable),
                self.length(&name),
            );
            Quarantined {
                name,
                reason,
                length,
            }
        };
        names.map(of_name).collect()
    }

    /// Puts a text that belongs under `key` into quarantine, under an unused name, and returns that name.
    ///
    /// # Errors
    /// [`StorageError`] where there is no room for it.
    pub fn quarantine_text(
        &self,
        key: &str,
        text: &str,
        reason: QuarantineReason,
    ) -> Result<String, StorageError> {
        let (prefix, suffix) = (
            if is_quarantined(key) { "" } else { QUARANTINE },
            reason.suffix(),
        );
        let mut number = 1_u32;
        loop {
            let name = format!("{prefix}{key}.{number}{suffix}");
            if self.read(&name)?.is_none() {
                self.write(&name, text)?;
                return Ok(name);
            }
            number += 1;
        }
    }

    /// Moves the unreadable text under a key into quarantine, and returns its new name. A text that has parts of its
    /// own goes there with them, as a file of these records; those of an undo history belong to the lab and stay. It
    /// is removed only when its copy is there.
    ///
    /// # Errors
    /// [`StorageError`] where there is no room for the copy; then it stays under its key.
    pub fn quarantine_unreadable(&self, key: &str) -> Result<String, StorageError> {
        let text = self.read(key)?.unwrap_or_default();
        let mut records = own_parts(self, key);
        records.insert(0, (key.to_owned(), text.clone()));
        let kept = if records.len() == 1 {
            text
        } else {
            records_file(&records)
        };
        let name = self.quarantine_text(key, &kept, QuarantineReason::Unreadable)?;
        self.remove(key)?;
        for (part, _) in &records[1..] {
            // A part that stays costs room and nothing else.
            _ = self.remove(part);
        }
        Ok(name)
    }
}

/// Moves an unreadable record into quarantine. Returns what to tell the learner, and whether its key is free now.
pub fn quarantine_record(
    storage: &BrowserStorage,
    key: &str,
    what: &str,
    why: &str,
) -> (String, bool) {
    match storage.quarantine_unreadable(key) {
        Ok(name) => (
            format!(
                "Couldn't open {what}: {why}. An unmodified copy is saved in browser storage as {name}. If the data \
                 came from a newer version of HSM Dojo, reload the page to get the latest version. If you report this \
                 problem, attach the copy."
            ),
            true,
        ),
        Err(_) => (
            format!(
                "Couldn't open {what}: {why}. There wasn't enough space to make a recovery copy, so the original data \
                 is still in browser storage as {key}. To avoid overwriting that data, HSM Dojo won't save your new \
                 work. Free up storage for this site, then reload the page."
            ),
            false,
        ),
    }
}
