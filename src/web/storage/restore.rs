//! Describes recovery copies and prepares them for importing.

use super::{
    BrowserStorage, Contents, RecoveryCopy, RecoveryReason, StorageError,
    conflicts::describe_record,
    dates::Dates,
    import::readable_lab_address,
    is_stored,
    keys::{DRAFT_PREFIX, LAB_PREFIX, OVERRIDE_PREFIX, PROGRESS_KEY, RUNBOOK_PREFIX},
    progress::parse_progress,
    read_file,
};

impl RecoveryCopy {
    /// Says what the copy contains, such as a lesson's title.
    pub(crate) fn subject(&self) -> String {
        describe_record(self.original_key(), &self.key)
    }

    /// Returns when the copy was made, in ISO 8601 format. Earlier releases didn't record this.
    pub(crate) fn date(&self) -> Option<String> {
        Dates::read(&BrowserStorage::open().ok()?)
            .get(&self.key)
            .map(str::to_owned)
    }

    /// Returns `true` if the copy is worth trying to restore. Work from before a platform's new
    /// attempt isn't, because it may be another learner's.
    pub(crate) fn is_restorable(&self) -> bool {
        let is_one_of = |prefixes: &[&str]| {
            prefixes
                .iter()
                .any(|prefix| self.original_key().starts_with(prefix))
        };
        match self.reason {
            RecoveryReason::Platform => false,
            RecoveryReason::Unreadable => is_one_of(&[LAB_PREFIX, PROGRESS_KEY]),
            _ => is_one_of(&[LAB_PREFIX, DRAFT_PREFIX, RUNBOOK_PREFIX, OVERRIDE_PREFIX]),
        }
    }

    /// Reads the copy like an exported file. On failure, returns a message for the learner.
    pub(crate) fn contents(&self) -> Result<Contents, String> {
        let text = BrowserStorage::open()
            .and_then(|storage| storage.read(&self.key))
            .map_err(StorageError::advice)?
            .ok_or("it was deleted in another tab")?;
        let key = self.original_key();
        if key == PROGRESS_KEY {
            parse_progress(&text)?;
        }
        if !key.starts_with(LAB_PREFIX) {
            return Ok(Contents::Everything(vec![(key.to_owned(), text)]));
        }

        // An import skips the labs that it can't use, which would look like success here.
        let contents = read_file(&text)?;
        if let Contents::Everything(records) = &contents {
            let address = records
                .iter()
                .find_map(|(key, text)| readable_lab_address(records, key, text))
                .ok_or("it's corrupted, or it's from a newer version of HSM Dojo")?;
            if address.exam().is_some() && is_stored(address) {
                return Err("you can't replace an exam".to_owned());
            }
        }
        Ok(contents)
    }
}
