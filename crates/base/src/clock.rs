//! Lab time: a number that comes with every input.
//!
//! The core has no system clock, so that the same inputs at the same times give the same bytes. A front end counts
//! microseconds since the lab began and passes them on. This module turns them into the dates that tools print.

use serde::{Deserialize, Serialize};
use time::{OffsetDateTime, format_description::parse_strftime_borrowed};

/// Unix time, in seconds, at which lab time begins: 2023-05-12T14:02:11Z (`docs/reference/README.md`, "Data").
const LAB_BEGINS_UNIX_SECONDS: u64 = 1_683_900_131;

/// A moment of lab time, in microseconds since the lab began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LabTime(u64);

/// When a lab takes place. [`Era::versions`] lists what depends on it. Later eras compare as greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Era {
    /// May 2023: Amazon Linux 2, `hsm1.medium`, and both generations of the client.
    #[default]
    #[serde(rename = "2023")]
    Y2023,
    /// September 2026 and later: Amazon Linux 2023, `hsm2m.medium`, and Client SDK 5.
    #[serde(rename = "2026")]
    Y2026,
}

impl Era {
    /// Returns the earliest time at which a lab of this era begins.
    pub const fn beginning(self) -> LabTime {
        match self {
            Self::Y2023 => LabTime(0),
            Self::Y2026 => LabTime(1_221 * 86_400 * 1_000_000),
        }
    }
}

impl LabTime {
    /// Returns the moment of a Unix time in seconds. An earlier time gives the first moment.
    pub const fn from_unix_seconds(seconds: u64) -> Self {
        Self(
            seconds
                .saturating_sub(LAB_BEGINS_UNIX_SECONDS)
                .saturating_mul(1_000_000),
        )
    }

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

/// Formats a Unix time as a UTC date, such as `2026-09-14`. Unlike [`LabTime`], it may be before any lab begins.
pub fn unix_date(seconds: u64) -> String {
    let time = i64::try_from(seconds)
        .ok()
        .and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    time.map_or(time::Date::MAX, OffsetDateTime::date)
        .to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_begins_on_the_documented_second() {
        assert_eq!(
            LabTime::default().format("%a %b %e %T %Y"),
            "Fri May 12 14:02:11 2023"
        );
        assert_eq!(
            Era::Y2026.beginning().format("%F %T"),
            "2026-09-14 14:02:11"
        );
        assert_eq!(
            LabTime::from_unix_seconds(1_798_156_800).format("%F %T"),
            "2026-12-25 00:00:00"
        );
    }

    #[test]
    fn time_does_not_overflow() {
        let late = LabTime::from_micros(u64::MAX).plus_micros(1);
        assert_eq!(late.micros(), u64::MAX);
        assert!(late.utc().year() >= 9999);
    }
}
