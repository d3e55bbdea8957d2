//! Stores an instructor's grade overrides, so that they apply again when the results are reopened.

use std::collections::BTreeMap;

use dojo_classroom::results::{AttemptEntry, GradeOverride, ResultFile, StoredOverride};
use serde::{Deserialize, Serialize};

use super::{fallback_store, keys::OVERRIDE_PREFIX};

pub(super) fn key(result: &ResultFile, attempt: Option<&AttemptEntry>) -> String {
    format!(
        "{OVERRIDE_PREFIX}attempt.{}",
        StoredOverride::id(result, attempt)
    )
}

/// Iterates over what an override can be attached to, newest first. `None` is for a result that
/// was graded before it had any attempts.
pub(super) fn attempts(result: &ResultFile) -> impl Iterator<Item = Option<&AttemptEntry>> {
    result.attempts.iter().rev().map(Some).chain([None])
}

fn read(result: &ResultFile, attempt: Option<&AttemptEntry>) -> Option<GradeOverride> {
    let stored: StoredOverride = fallback_store::read(&key(result, attempt))?;
    Some(stored.for_result(result))
}

/// Returns the override for the graded attempt.
pub(crate) fn grade_override(result: &ResultFile) -> Option<GradeOverride> {
    read(result, result.graded())
}

/// Returns an override for any of the attempts, even one that's no longer graded.
pub(crate) fn any_grade_override(result: &ResultFile) -> Option<GradeOverride> {
    attempts(result).find_map(|attempt| read(result, attempt))
}

/// Sets or removes the graded attempt's override, and removes those of the other attempts.
pub(crate) fn save_grade_override(result: &ResultFile, grade: Option<&GradeOverride>) {
    let graded = key(result, result.graded());
    for key in attempts(result).map(|attempt| key(result, attempt)) {
        match grade.filter(|_| key == graded) {
            Some(grade) => fallback_store::replace(&key, &StoredOverride::new(grade, result)),
            None => fallback_store::remove(&key),
        }
    }
}

fn lesson_key(id: &str) -> String {
    format!("{OVERRIDE_PREFIX}lesson.{id}")
}

/// Reads every score that the instructor gave for a whole lesson, by its override's ID.
pub(crate) fn lesson_overrides() -> BTreeMap<String, GradeOverride> {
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

pub(crate) fn save_lesson_override(id: &str, grade: Option<&GradeOverride>) {
    match grade {
        Some(grade) => fallback_store::replace(&lesson_key(id), grade),
        None => fallback_store::remove(&lesson_key(id)),
    }
}

/// Returns `true` if the graded attempt's override is from when one could stand in for an exam.
pub(crate) fn has_older_override(result: &ResultFile) -> bool {
    fallback_store::read::<StoredOverride>(&key(result, result.graded()))
        .is_some_and(|stored| !stored.is_only_for_attempt)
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
