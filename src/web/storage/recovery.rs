//! Keeps recovery copies of records that can't be read or are about to be replaced.
//!
//! Labs and saved progress are copied here before they're removed or replaced, unless the learner
//! erases everything. The copy's key is `hsm-dojo.aside.<key>.<number>`, plus a suffix for the
//! [`RecoveryReason`]: `.replaced`, `.tabs`, `.failure`, `.platform`, or none if the record was
//! unreadable. The Settings dialog lists and restores the copies. The app never overwrites one.
//! If there's no room for a copy, the original stays under its own key and isn't overwritten.
//!
//! An unreadable record is copied unchanged. A readable lab is copied with its screens but without
//! its undo history, in one of the [export](super::export) formats. That's normally a lab file, or
//! a records file if the app hasn't finished loading.

use super::{
    BrowserStorage, StorageError, chunks::owned_chunks, dates::Dates, export::records_file,
    keys::RECOVERY_PREFIX,
};

/// Why a recovery copy was made. The reason is stored as a suffix on the copy's key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecoveryReason {
    /// The stored data was corrupted or was saved by a newer release.
    Unreadable,
    /// The stored data was replaced by an imported file.
    Replaced,
    /// Two browser tabs changed the same lab or runbook, and the learner chose the other version.
    Tabs,
    /// The learner reset the lab from the crash page.
    Crash,
    /// A learning platform launched the app for a different learner or a new enrollment.
    Platform,
}

/// A recovery copy's metadata, as listed in the Settings dialog. It excludes the copied data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RecoveryCopy {
    /// The browser storage key that the copy is saved under.
    pub key: String,
    /// Why the copy was made, as indicated by the key's suffix.
    pub reason: RecoveryReason,
    /// The size of the copy in UTF-16 code units.
    pub length: u32,
}

impl RecoveryReason {
    /// Every reason, in the order to try when matching a key's suffix. `Unreadable` is last because
    /// its empty suffix matches every key.
    const ALL: [Self; 5] = [
        Self::Replaced,
        Self::Tabs,
        Self::Crash,
        Self::Platform,
        Self::Unreadable,
    ];

    const fn suffix(self) -> &'static str {
        match self {
            Self::Unreadable => "",
            Self::Replaced => ".replaced",
            Self::Tabs => ".tabs",
            Self::Crash => ".failure",
            Self::Platform => ".platform",
        }
    }

    /// Returns the reason as it's shown in Settings, such as "replaced by an import".
    pub const fn description(self) -> &'static str {
        match self {
            Self::Unreadable => "couldn't be opened",
            Self::Replaced => "replaced by an import",
            Self::Tabs => "edited in two tabs at once",
            Self::Crash => "saved after a crash",
            Self::Platform => "saved before the learning platform started a new attempt",
        }
    }
}

impl RecoveryCopy {
    /// Returns the key of the record that was copied.
    pub(super) fn original_key(&self) -> &str {
        let mut key = self.key.strip_prefix(RECOVERY_PREFIX).unwrap_or(&self.key);
        key = key.strip_suffix(self.reason.suffix()).unwrap_or(key);
        key.rsplit_once('.').map_or(key, |(original, _)| original)
    }
}

pub(crate) fn is_recovery_key(key: &str) -> bool {
    key.starts_with(RECOVERY_PREFIX)
}

impl BrowserStorage {
    /// Lists the recovery copies without reading their contents.
    pub(crate) fn recovery_copies(&self) -> Vec<RecoveryCopy> {
        self.keys()
            .into_iter()
            .filter(|key| is_recovery_key(key))
            .map(|key| RecoveryCopy {
                reason: RecoveryReason::ALL
                    .into_iter()
                    .find(|reason| key.ends_with(reason.suffix()))
                    .unwrap_or(RecoveryReason::Unreadable),
                length: self.length(&key),
                key,
            })
            .collect()
    }

    /// Stores `text` as a new recovery copy of the record under `key`. Returns the copy's key.
    ///
    /// # Errors
    ///
    /// Fails if there's no room for the copy.
    pub(crate) fn save_recovery_copy(
        &self,
        key: &str,
        text: &str,
        reason: RecoveryReason,
    ) -> Result<String, StorageError> {
        let prefix = if is_recovery_key(key) {
            ""
        } else {
            RECOVERY_PREFIX
        };
        let suffix = reason.suffix();

        let mut number = 1_u32;
        loop {
            let copy_key = format!("{prefix}{key}.{number}{suffix}");
            if self.read(&copy_key)?.is_none() {
                self.write(&copy_key, text)?;
                Dates::touch(&copy_key);
                return Ok(copy_key);
            }
            number += 1;
        }
    }

    /// Moves an unreadable record to a recovery copy and returns the copy's key.
    ///
    /// If the record has chunks, they're bundled with it in a records file (the "Export everything"
    /// format). An undo history's chunks stay in place because they belong to its lab.
    ///
    /// # Errors
    ///
    /// Fails if there's no room for the copy, in which case the record isn't removed.
    pub(crate) fn move_to_recovery(&self, key: &str) -> Result<String, StorageError> {
        let text = self.read(key)?.unwrap_or_default();
        let mut records = owned_chunks(self, key);
        records.insert(0, (key.to_owned(), text.clone()));
        let copy = if records.len() == 1 {
            text
        } else {
            records_file(&records)
        };
        let copy_key = self.save_recovery_copy(key, &copy, RecoveryReason::Unreadable)?;

        self.remove(key)?;
        for (chunk_key, _) in &records[1..] {
            // Ignore errors, because a leftover chunk only wastes space.
            _ = self.remove(chunk_key);
        }
        Ok(copy_key)
    }
}

/// Tries to move an unreadable record to a recovery copy. Returns a warning for the learner, and
/// whether the record was moved.
///
/// In the warning, `description` names the record (such as "the saved lab") and `cause` explains
/// what's wrong with it.
pub(crate) fn set_aside_unreadable(
    storage: &BrowserStorage,
    key: &str,
    description: &str,
    cause: &str,
) -> (String, bool) {
    let result = storage.move_to_recovery(key);
    let warning = match &result {
        Ok(copy_key) => format!(
            "Couldn't open {description}: {cause}. An unmodified copy is saved in browser storage \
             as {copy_key}. If the data came from a newer version of HSM Dojo, reload the page to \
             get the latest version. If you report this problem, attach the copy."
        ),
        Err(_) => format!(
            "Couldn't open {description}: {cause}. There wasn't enough space to make a recovery \
             copy, so the original data is still in browser storage as {key}. To avoid \
             overwriting that data, HSM Dojo won't save your new work. Free up storage for this \
             site, then reload the page."
        ),
    };
    (warning, result.is_ok())
}

/// Removes the recovery copies of each record whose key `is_wanted`.
pub(super) fn remove_recovery_copies(is_wanted: impl Fn(&str) -> bool) {
    let Ok(storage) = BrowserStorage::open() else {
        return;
    };
    for copy in storage.recovery_copies() {
        if is_wanted(copy.original_key()) {
            _ = storage.remove(&copy.key);
        }
    }
}
