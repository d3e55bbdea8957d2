//! Stores an instructor's grade overrides, so that they apply again when the results are reopened.

use std::collections::BTreeMap;

use dojo_base::{bytes::to_hex, saved};
use dojo_classroom::results::{GradeOverride, ResultFile, StoredOverride};
use sha2::{Digest, Sha256};

use super::{fallback_store, keys::OVERRIDE_PREFIX};

/// The key covers the learner and their graded work, so it survives downloading the file again.
fn key(result: &ResultFile) -> String {
    let work = result
        .graded()
        .map(|attempt| (&attempt.start, &attempt.inputs));
    let digest = Sha256::digest(saved::write(&(&result.name, &result.exercise, work)));
    format!("{OVERRIDE_PREFIX}{}", to_hex(&digest[..16]))
}

pub(crate) fn grade_override(result: &ResultFile) -> Option<GradeOverride> {
    let stored: StoredOverride = fallback_store::read(&key(result))?;
    Some(stored.for_result(result))
}

pub(crate) fn save_grade_override(result: &ResultFile, grade: Option<&GradeOverride>) {
    match grade {
        Some(grade) => fallback_store::replace(&key(result), &StoredOverride::new(grade, result)),
        None => fallback_store::remove(&key(result)),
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
