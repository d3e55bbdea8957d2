//! Lab time: a number that comes with every input.
//!
//! The core has no system clock, so that the same inputs at the same times give the same bytes. A front end counts
//! microseconds since the lab began and passes them on. This module turns them into the dates that tools print.

use serde::{Deserialize, Serialize};
use time::{OffsetDateTime, format_description::parse_strftime_borrowed};

/// Unix time, in seconds, at which every lab begins: 2023-05-12T14:02:11Z (`docs/reference/README.md`, "Data").
const LAB_BEGINS_UNIX_SECONDS: u64 = 1_683_900_131;

/// A moment of lab time, in microseconds since the lab began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LabTime(u64);

impl LabTime {
    /// Returns the moment `micros` microseconds after the lab began.
    pub const fn from_micros(micros: u64) -> Self {
        Self(micros)
    }

    /// Returns the microseconds since the lab began.
    pub const fn micros(self) -> u64 {
        self.0
    }

    /// Returns the moment `micros` microseconds later, or the last moment that a number can hold.
    #[must_use]
    pub const fn plus_micros(self, micros: u64) -> Self {
        Self(self.0.saturating_add(micros))
    }

    /// Returns the Unix time in microseconds.
    pub const fn unix_micros(self) -> u64 {
        (LAB_BEGINS_UNIX_SECONDS * 1_000_000).saturating_add(self.0)
    }

    /// Returns the date and time of day in UTC, to the second. A time beyond the calendar gives the last date.
    pub fn utc(self) -> OffsetDateTime {
        i64::try_from(self.unix_micros() / 1_000_000)
            .ok()
            .and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok())
            .unwrap_or(time::PrimitiveDateTime::MAX.assume_utc())
    }

    /// Returns the microseconds within the second.
    pub const fn subsecond_micros(self) -> u64 {
        self.unix_micros() % 1_000_000
    }

    /// Returns date and time of day in a format of `strftime`, such as `%F %T`.
    ///
    /// # Panics
    /// Where the format is none. It is a constant of the program.
    pub fn format(self, format: &'static str) -> String {
        strftime(self.utc(), format).expect("a format of strftime")
    }
}

/// Returns a date in a format of `strftime`; `None` where the format is none.
pub fn strftime(date: OffsetDateTime, format: &str) -> Option<String> {
    date.format(&parse_strftime_borrowed(format).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_begins_on_the_documented_second() {
        assert_eq!(LabTime::default().format("%a %b %e %T %Y"), "Fri May 12 14:02:11 2023");
    }

    #[test]
    fn time_does_not_overflow() {
        let late = LabTime::from_micros(u64::MAX).plus_micros(1);
        assert_eq!(late.micros(), u64::MAX);
        assert!(late.utc().year() >= 9999);
    }
}
