//! Simulated time.
//!
//! The simulator never reads the system clock, which keeps it deterministic. Instead, the front end
//! passes a [`LabTime`] with every input. This module converts those timestamps to the dates that
//! tools print.

use serde::{Deserialize, Serialize};
use time::{OffsetDateTime, format_description::parse_strftime_borrowed};

/// The Unix time of the lab epoch, 2023-05-12T14:02:11Z (`docs/reference/README.md`, "Data").
const EPOCH_UNIX_SECONDS: u64 = 1_683_900_131;

const MICROS_PER_SECOND: u64 = 1_000_000;
const SECONDS_PER_DAY: u64 = 86_400;

/// The number of days from the lab epoch to 2026-09-14, when the 2026 era starts.
const DAYS_UNTIL_2026_ERA: u64 = 1_221;

/// A point in simulated time, in microseconds since the lab epoch (2023-05-12T14:02:11Z).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LabTime(u64);

/// The time period a lab is set in, which determines its software versions (see [`Era::versions`]).
/// Eras are ordered chronologically.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Era {
    /// May 2023: Amazon Linux 2, `hsm1.medium`, and both Client SDK 3 and Client SDK 5.
    #[default]
    #[serde(rename = "2023")]
    Y2023,
    /// September 2026 and later: Amazon Linux 2023, `hsm2m.medium`, and Client SDK 5.
    #[serde(rename = "2026")]
    Y2026,
}

impl Era {
    /// Returns the earliest possible start time for a lab in this era.
    pub const fn start_time(self) -> LabTime {
        match self {
            Self::Y2023 => LabTime(0),
            Self::Y2026 => LabTime(DAYS_UNTIL_2026_ERA * SECONDS_PER_DAY * MICROS_PER_SECOND),
        }
    }
}

impl LabTime {
    /// Creates a time from a Unix timestamp in seconds. Times before the lab epoch are clamped to
    /// the epoch.
    pub const fn from_unix_seconds(seconds: u64) -> Self {
        Self(
            seconds
                .saturating_sub(EPOCH_UNIX_SECONDS)
                .saturating_mul(MICROS_PER_SECOND),
        )
    }

    /// Creates a time from a number of microseconds since the lab epoch.
    pub const fn from_micros(micros: u64) -> Self {
        Self(micros)
    }

    /// Returns the number of microseconds since the lab epoch.
    pub const fn micros(self) -> u64 {
        self.0
    }

    /// Adds `micros` microseconds, saturating instead of overflowing.
    #[must_use]
    pub const fn plus_micros(self, micros: u64) -> Self {
        Self(self.0.saturating_add(micros))
    }

    /// Returns the Unix time in microseconds.
    pub const fn unix_micros(self) -> u64 {
        (EPOCH_UNIX_SECONDS * MICROS_PER_SECOND).saturating_add(self.0)
    }

    /// Returns the UTC date and time, truncated to whole seconds. A time that's out of range is
    /// clamped to the latest supported date.
    pub fn utc(self) -> OffsetDateTime {
        unix_datetime(self.unix_micros() / MICROS_PER_SECOND)
            .unwrap_or(time::PrimitiveDateTime::MAX.assume_utc())
    }

    /// Returns the fractional part of the current second, in microseconds.
    pub const fn subsecond_micros(self) -> u64 {
        self.unix_micros() % MICROS_PER_SECOND
    }

    /// Formats the time in UTC with a `strftime` format string, such as `%F %T`.
    ///
    /// # Panics
    /// Panics if `format` is invalid. Use [`strftime`] for a format that comes from the user.
    pub fn format(self, format: &'static str) -> String {
        strftime(self.utc(), format).expect("the strftime format should be valid")
    }
}

/// Formats `date` with a `strftime` format string. Returns `None` if the format is invalid.
pub fn strftime(date: OffsetDateTime, format: &str) -> Option<String> {
    let items = parse_strftime_borrowed(format).ok()?;
    date.format(&items).ok()
}

/// Formats a Unix timestamp as a UTC date, such as `2026-09-14`. Unlike a [`LabTime`], `seconds`
/// can be earlier than the lab epoch.
pub fn unix_date(seconds: u64) -> String {
    unix_datetime(seconds)
        .map_or(time::Date::MAX, OffsetDateTime::date)
        .to_string()
}

fn unix_datetime(seconds: u64) -> Option<OffsetDateTime> {
    let seconds = i64::try_from(seconds).ok()?;
    OffsetDateTime::from_unix_timestamp(seconds).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn eras_start_at_documented_times() {
        assert_eq!(
            LabTime::default().format("%a %b %e %T %Y"),
            "Fri May 12 14:02:11 2023"
        );
        assert_eq!(
            Era::Y2026.start_time().format("%F %T"),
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
