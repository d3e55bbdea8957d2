//! Times as they are typed: `5`, `1.5m`.

use super::decimal::{self, Decimal};

/// Returns a time as it is typed, such as `1.5m`, in seconds.
pub fn seconds(time: &str) -> Option<Decimal> {
    let number = time.trim_end_matches(['s', 'm', 'h', 'd']);
    let unit = match &time[number.len()..] {
        "" | "s" => 1,
        "m" => 60,
        "h" => 3600,
        "d" => 86400,
        _ => return None,
    };
    decimal::parse(number).map(|number| number.saturating_mul(unit))
}

/// Returns the microseconds of a time as it is typed.
pub fn micros_of(time: &str) -> Option<u64> {
    Some(in_micros(seconds(time)?))
}

/// Returns seconds in microseconds. Nobody waits for longer than a year.
pub fn in_micros(seconds: Decimal) -> u64 {
    const MICRO: Decimal = decimal::ONE / 1_000_000;
    u64::try_from(seconds / MICRO)
        .unwrap_or(u64::MAX)
        .min(365 * 86400 * 1_000_000)
}
