//! Remembers when each lab, draft, runbook record, and recovery copy was last written.
//!
//! A record may have no date. It's then evicted first, and an import asks before replacing it.

use std::collections::BTreeMap;

use super::{
    BrowserStorage, fallback_store,
    keys::{DATES_KEY, LAB_PREFIX},
};
use crate::web::{addresses::LabAddress, browser};

/// ISO 8601 timestamps in UTC, by storage key. They sort chronologically as strings.
#[derive(Default)]
pub(crate) struct Dates(BTreeMap<String, String>);

impl Dates {
    pub(super) fn read(storage: &BrowserStorage) -> Self {
        Self::parse(&storage.read(DATES_KEY).ok().flatten().unwrap_or_default())
    }

    pub(super) fn parse(text: &str) -> Self {
        Self(fallback_store::parse(text).unwrap_or_default())
    }

    pub(super) fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    /// Records that `key` was written just now, and forgets the records that no longer exist.
    pub(super) fn touch(key: &str) {
        let Ok(storage) = BrowserStorage::open() else {
            return;
        };
        let Self(mut dates) = Self::read(&storage);
        dates.insert(key.to_owned(), browser::now());
        dates.retain(|key, _| storage.length(key) > 0);
        _ = storage.write(DATES_KEY, &fallback_store::serialize(&dates));
    }
}

/// Returns the sandbox that was saved most recently, apart from a real cluster's copy.
pub(crate) fn latest_sandbox() -> Option<LabAddress> {
    let Dates(dates) = Dates::read(&BrowserStorage::open().ok()?);
    let mut latest = ("", None);
    for (key, date) in &dates {
        let address = key.strip_prefix(LAB_PREFIX).and_then(LabAddress::from_name);
        if matches!(address, Some(LabAddress::Sandbox { .. })) && date.as_str() > latest.0 {
            latest = (date, address);
        }
    }
    latest.1
}
