//! Records when an exam started and whether it has ended.

use serde::{Deserialize, Serialize};

use super::{keys::SITTING, shelf};
use crate::web::{addresses::LabAddress, browser};

/// An examination that was begun.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sitting {
    /// Unix time of its beginning, in milliseconds.
    pub began: u64,
    /// It was handed in, or its time has passed.
    pub is_over: bool,
}

fn key(address: LabAddress) -> String {
    SITTING.to_owned() + &address.name()
}

impl Sitting {
    /// Returns the examination at an address; `None` before its beginning.
    pub fn of(address: LabAddress) -> Option<Self> {
        shelf::read(&key(address))
    }

    /// Returns the examinations of the lesson at an address that were begun, whatever their minutes.
    pub fn all(address: LabAddress) -> Vec<LabAddress> {
        let minutes = |key: &String| {
            key.strip_prefix(SITTING)?
                .strip_prefix("exam-")?
                .split('.')
                .next()?
                .parse()
                .ok()
        };
        let keys = shelf::keys(SITTING);
        keys.iter()
            .map(|key| address.with_exam(minutes(key)))
            .filter(|exam| keys.contains(&key(*exam)))
            .collect()
    }

    /// Returns the seconds that are left of the examination at an address; `None` before its beginning.
    pub fn seconds_left(address: LabAddress) -> Option<u64> {
        let (sitting, all) = (Self::of(address)?, u64::from(address.exam()?) * 60);
        let passed = browser::now_millis().saturating_sub(sitting.began) / 1_000;
        Some(if sitting.is_over {
            0
        } else {
            all.saturating_sub(passed)
        })
    }

    /// Begins an examination now, unless another tab has.
    pub fn begin(address: LabAddress) {
        if Self::of(address).is_none() {
            shelf::replace(
                &key(address),
                &Self {
                    began: browser::now_millis(),
                    is_over: false,
                },
            );
        }
    }

    /// Ends an examination.
    pub fn end(address: LabAddress) {
        Self::of(address).into_iter().for_each(|sitting| {
            shelf::write(
                &key(address),
                &Self {
                    is_over: true,
                    ..sitting
                },
            )
        });
    }
}
