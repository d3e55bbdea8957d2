//! Stores an instructor's grade overrides, so that they apply again when the results are reopened.

use std::collections::{BTreeMap, BTreeSet};

use dojo_classroom::results::{GradeOverride, OverrideStore, StoredOverride};
use serde::{Deserialize, Serialize};

use super::{fallback_store, keys::OVERRIDE_PREFIX, migrate};

/// The overrides in this browser's storage.
pub(crate) struct SavedOverrides;

fn attempt_key(id: &str) -> String {
    format!("{OVERRIDE_PREFIX}attempt.{id}")
}

fn lesson_key(id: &str) -> String {
    format!("{OVERRIDE_PREFIX}lesson.{id}")
}

impl OverrideStore for SavedOverrides {
    fn attempt(&self, id: &str) -> Option<StoredOverride> {
        fallback_store::read(&attempt_key(id))
    }

    fn set_attempt(&mut self, id: &str, stored: Option<&StoredOverride>) {
        match stored {
            Some(stored) => fallback_store::replace(&attempt_key(id), stored),
            None => fallback_store::remove(&attempt_key(id)),
        }
    }

    fn lessons(&self) -> BTreeMap<String, GradeOverride> {
        let prefix = lesson_key("");
        let read = |key: &String| {
            Some((
                key.strip_prefix(&prefix)?.to_owned(),
                fallback_store::read(key)?,
            ))
        };
        fallback_store::keys(&prefix)
            .iter()
            .filter_map(read)
            .collect()
    }

    fn set_lesson(&mut self, id: &str, grade: Option<&GradeOverride>) {
        match grade {
            Some(grade) => fallback_store::replace(&lesson_key(id), grade),
            None => fallback_store::remove(&lesson_key(id)),
        }
    }

    fn original_ids(&self) -> BTreeSet<String> {
        migrate::original_override_ids()
    }

    fn move_original(&mut self, original_id: &str, id: &str) {
        migrate::move_original_override(original_id, &attempt_key(id));
    }
}

#[derive(Serialize, Deserialize)]
struct Excuse {
    reason: String,
}

fn excuse_key(id: &str) -> String {
    format!("{OVERRIDE_PREFIX}excuse.{id}")
}

/// Reads the reason for each excused lesson, by its override's ID.
pub(crate) fn excuses() -> BTreeMap<String, String> {
    let prefix = excuse_key("");
    let read = |key: &String| {
        let excuse: Excuse = fallback_store::read(key)?;
        Some((key.strip_prefix(&prefix)?.to_owned(), excuse.reason))
    };
    fallback_store::keys(&prefix)
        .iter()
        .filter_map(read)
        .collect()
}

pub(crate) fn save_excuse(id: &str, reason: Option<String>) {
    match reason {
        Some(reason) => fallback_store::replace(&excuse_key(id), &Excuse { reason }),
        None => fallback_store::remove(&excuse_key(id)),
    }
}
