//! Durations in the format that `sleep` accepts, such as `5` and `1.5m`.

use super::decimal::{self, Decimal};

/// The longest supported duration (one year), in microseconds.
const MICROS_MAX: u64 = 365 * 86400 * 1_000_000;

/// Parses a duration such as `1.5m` into seconds. A number without a suffix is in seconds.
pub(crate) fn parse_seconds(text: &str) -> Option<Decimal> {
    let number = text.trim_end_matches(['s', 'm', 'h', 'd']);
    let unit = match &text[number.len()..] {
        "" | "s" => 1,
        "m" => 60,
        "h" => 3600,
        "d" => 86400,
        _ => return None,
    };
    decimal::parse(number).map(|number| number.saturating_mul(unit))
}

/// Parses a duration such as `1.5m` into microseconds, capped at one year.
pub(crate) fn parse_micros(text: &str) -> Option<u64> {
    parse_seconds(text).map(seconds_to_micros)
}

/// Converts seconds to microseconds. A duration that's negative or over a year becomes one year.
pub(crate) fn seconds_to_micros(seconds: Decimal) -> u64 {
    const MICROSECOND: Decimal = decimal::ONE / 1_000_000;
    u64::try_from(seconds / MICROSECOND)
        .unwrap_or(u64::MAX)
        .min(MICROS_MAX)
}
