//! Tells a likely typo from a different name.

use crate::placeholders::key;

/// Longer text isn't a name, and would be slow to compare.
const LENGTH_MAX: usize = 64;

/// Returns `true` if two names are the same apart from case, punctuation, and a typo or two.
pub(crate) fn is_near(one: &str, other: &str) -> bool {
    if one.len().max(other.len()) > LENGTH_MAX {
        return one == other;
    }
    let (one, other) = (key(one), key(other));
    let typos = if one.len().min(other.len()) < 8 { 1 } else { 2 };
    one.len().abs_diff(other.len()) <= typos && strsim::osa_distance(&one, &other) <= typos
}

/// Returns `true` for members of a series, such as `officer1` and `officer2`, or `app` and `app_v2`.
pub(crate) fn is_series(one: &str, other: &str) -> bool {
    key(one) != key(other)
        && [regex!(r"[_-].$|\d+$"), regex!(r"(?i)[_-]?v?\d+$")]
            .iter()
            .any(|suffix| suffix.replace(one, "") == suffix.replace(other, ""))
}
