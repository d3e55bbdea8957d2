//! Stores each attempt at a lesson in its own record.
//!
//! A record is only ever replaced by the same attempt with more inputs, so nothing that happens to a lab can remove an
//! attempt. If two tabs or an older file continue the same attempt differently, both branches are kept.
//!
//! When a lab is opened, it's matched to its attempt by its start, clock, counts and steps. If there's no match, a new
//! attempt begins with a gap in its inputs and can't be replayed.

use std::rc::Rc;

use super::{BrowserStorage, StorageError, eviction::write_important, keys::ATTEMPT, shelf};
use crate::{
    lab::{Attempt, Lab},
    results::{Dated, VERSION},
    web::{addresses::LabAddress, browser},
};

/// Returns the attempts at a lesson by its id, and the number of their records that cannot be read.
pub fn attempts(id: &str) -> (Vec<Dated>, usize) {
    let keys = shelf::keys(&format!("{ATTEMPT}{id}."));
    let read: Vec<Dated> = keys.iter().filter_map(|key| shelf::read(key)).collect();
    let unread = keys.len() - read.len();
    (read, unread)
}

/// Returns the attempts that were made in a lab.
pub fn attempts_in(lab: &Lab) -> Vec<Dated> {
    let mut all = lab
        .start()
        .lesson
        .as_deref()
        .map(|id| attempts(id).0)
        .unwrap_or_default();
    all.retain(|dated| dated.attempt.start == *lab.start());
    all
}

/// Writes the attempts of a lab, but for those that are `written` as they are.
///
/// # Errors
/// [`StorageError`] where there is no room. They stay in memory then.
pub fn save_attempts(
    address: LabAddress,
    lab: &Lab,
    written: &[Rc<Attempt>],
) -> Result<(), StorageError> {
    let is_new = |attempt: &&Rc<Attempt>| !written.iter().any(|other| Rc::ptr_eq(attempt, other));
    // Who has seen an examination has begun it.
    for attempt in lab
        .attempts()
        .iter()
        .filter(is_new)
        .filter(|attempt| !attempt.inputs.is_empty() || lab.is_exam())
    {
        let now = browser::now();
        add_attempt(Dated {
            began: now.clone(),
            ended: now,
            version: VERSION.to_owned(),
            attempt: Rc::clone(attempt),
        });
    }
    let storage = BrowserStorage::open()?;
    write_important(&storage, address, &mut || shelf::retry(&storage, ATTEMPT))
}

/// Writes an attempt, unless a record has it already. A second tab, or a lab from an older file, may go on from an
/// earlier place of it; then both ways are kept.
pub fn add_attempt(mut new: Dated) {
    let Attempt { start, number, .. } = &*new.attempt;
    let stem = format!(
        "{ATTEMPT}{}.{}.{number}",
        start.lesson.as_deref().unwrap_or_default(),
        start.seed
    );
    let mut began = None;
    for way in 1.. {
        let key = format!("{stem}.{way}");
        match shelf::text(&key).map(|text| shelf::parse::<Dated>(&text)) {
            Some(Some(old)) if old.attempt == new.attempt => return,
            Some(Some(old)) if new.attempt.continues(&old.attempt) => {
                let is_known = old.version.ends_with(&new.version);
                new.version = if is_known {
                    old.version
                } else {
                    format!("{}, {}", old.version, new.version)
                };
                return shelf::write(
                    &key,
                    &Dated {
                        began: old.began,
                        ..new
                    },
                );
            }
            Some(old) => began = began.or(old.map(|old| old.began)),
            None => {
                return shelf::write(
                    &key,
                    &Dated {
                        began: began.unwrap_or(new.began),
                        ..new
                    },
                );
            }
        }
    }
}
