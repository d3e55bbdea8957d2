//! Stores each lesson attempt as a separate record in browser storage.
//!
//! A record is replaced only by a longer version of the same attempt, so undoing or resetting a lab
//! never removes an attempt. An attempt can diverge, for example if it's continued in two tabs or
//! from an older exported file. Each version is then kept as a separate branch.
//!
//! When a lab is opened, it's matched to a stored attempt that has the same start settings, clock,
//! activity counts, and completed steps. If there's no match, a new attempt begins. The new attempt
//! lacks the inputs that led to the lab's current state, so it can't be replayed.

use std::rc::Rc;

use dojo_classroom::results::{DatedAttempt, VERSION};
use dojo_lab::{Attempt, Lab};

use super::{StorageError, fallback_store, keys::ATTEMPT_PREFIX};
use crate::web::browser;

/// Returns the stored attempts at a lesson, along with the number that couldn't be read.
pub fn attempts(lesson_id: &str) -> (Vec<DatedAttempt>, usize) {
    let keys = fallback_store::keys(&format!("{ATTEMPT_PREFIX}{lesson_id}."));
    let attempts: Vec<DatedAttempt> = keys
        .iter()
        .filter_map(|key| fallback_store::read(key))
        .collect();
    let unreadable = keys.len() - attempts.len();
    (attempts, unreadable)
}

/// Returns the stored attempts whose start settings and seed match `lab`.
pub(crate) fn attempts_in(lab: &Lab) -> Vec<DatedAttempt> {
    let Some(lesson_id) = lab.start().lesson.as_deref() else {
        return Vec::new();
    };
    let (mut stored, _) = attempts(lesson_id);
    stored.retain(|dated| dated.attempt.start == *lab.start());
    stored
}

/// Saves a lab's attempts, skipping any that are in `already_saved` and haven't changed.
///
/// # Errors
///
/// Fails if storage is blocked or full, in which case the attempts are kept in memory.
pub(crate) fn save_attempts(lab: &Lab, already_saved: &[Rc<Attempt>]) -> Result<(), StorageError> {
    for attempt in lab.attempts() {
        let is_saved = already_saved.iter().any(|saved| Rc::ptr_eq(attempt, saved));
        // An exam counts as started once the learner sees it, even if they haven't typed anything.
        let has_started = !attempt.inputs.is_empty() || lab.is_exam();
        if is_saved || !has_started {
            continue;
        }

        let now = browser::now();
        add_attempt(DatedAttempt {
            began: now.clone(),
            ended: now,
            version: VERSION.to_owned(),
            attempt: Rc::clone(attempt),
        });
    }

    fallback_store::retry()
}

/// Stores an attempt, unless an identical one is already stored.
///
/// If `new` continues a stored branch of the attempt, it replaces that branch. Otherwise, it's
/// stored as another branch.
pub(crate) fn add_attempt(mut new: DatedAttempt) {
    let Attempt { start, number, .. } = &*new.attempt;
    let stem = format!(
        "{ATTEMPT_PREFIX}{}.{}.{number}",
        start.lesson.as_deref().unwrap_or_default(),
        start.seed
    );

    // A new branch inherits its start time from the first readable branch.
    let mut first_start_time = None;
    for branch in 1.. {
        let key = format!("{stem}.{branch}");
        let Some(text) = fallback_store::read_text(&key) else {
            if let Some(start_time) = first_start_time {
                new.began = start_time;
            }
            return fallback_store::write(&key, &new);
        };
        let Some(old) = fallback_store::parse::<DatedAttempt>(&text) else {
            continue;
        };

        if old.attempt == new.attempt {
            return;
        }
        if new.attempt.continues(&old.attempt) {
            // The record lists each version of HSM Dojo that the attempt has run on.
            new.version = if old.version.ends_with(&new.version) {
                old.version
            } else {
                format!("{}, {}", old.version, new.version)
            };
            new.began = old.began;
            return fallback_store::write(&key, &new);
        }
        first_start_time.get_or_insert(old.began);
    }
}
