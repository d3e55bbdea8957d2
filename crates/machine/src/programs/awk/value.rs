//! `awk`'s dynamically typed values, and conversions between numbers and strings.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

/// The precision that `%e` and `%g` use if none is specified.
pub(crate) const DEFAULT_PRECISION: usize = 6;

/// The number of significant decimal digits needed to represent any `f64` unambiguously.
const MAX_SIGNIFICANT_DIGITS: usize = 17;

/// Whole numbers below this magnitude are printed without an exponent. They're formatted as an
/// `i128`, so the limit has to be within that type's range.
const INTEGER_LIMIT: f64 = 1e37;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Value {
    /// The value of a variable that was never assigned. It acts as both `""` and 0.
    #[default]
    #[serde(rename = "nothing")]
    Uninitialized,
    #[serde(with = "bits")]
    Number(f64),
    #[serde(rename = "text")]
    String(String),
    /// A string that came from input, such as a field. It compares as a number if it looks like
    /// one.
    #[serde(rename = "read")]
    StrNum(String),
}

/// Serializes an `f64` as its bit pattern so that saving and restoring it never changes its value.
mod bits {
    use serde::{Deserialize, Deserializer, Serializer};

    pub(super) fn serialize<S: Serializer>(number: &f64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(number.to_bits())
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<f64, D::Error> {
        u64::deserialize(deserializer).map(f64::from_bits)
    }
}

impl Value {
    pub(crate) fn from_bool(is_true: bool) -> Self {
        Self::Number(f64::from(u8::from(is_true)))
    }

    pub(super) fn to_text(&self) -> String {
        match self {
            Self::Uninitialized => String::new(),
            Self::Number(number) => format_number(*number),
            Self::String(text) | Self::StrNum(text) => text.clone(),
        }
    }

    /// Coerces the value to a number. A string converts to its numeric prefix, or 0 if it has none.
    pub(super) fn to_number(&self) -> f64 {
        match self {
            Self::Uninitialized => 0.0,
            Self::Number(number) => *number,
            Self::String(text) | Self::StrNum(text) => leading_number(text.trim_start()).0,
        }
    }

    /// Returns the number to use in comparisons, or `None` if the value compares as a string.
    pub(crate) fn as_number(&self) -> Option<f64> {
        match self {
            Self::String(_) => None,
            Self::StrNum(text) => {
                let (number, length) = leading_number(text.trim());
                (length > 0 && length == text.trim().len()).then_some(number)
            }
            other => Some(other.to_number()),
        }
    }

    pub(super) fn is_true(&self) -> bool {
        match self.as_number() {
            Some(number) => number != 0.0,
            None => !self.to_text().is_empty(),
        }
    }

    /// Compares numerically if both values are numeric, and as strings otherwise.
    pub(super) fn compare(&self, other: &Self) -> Ordering {
        match (self.as_number(), other.as_number()) {
            (Some(left), Some(right)) => left.partial_cmp(&right).unwrap_or(Ordering::Equal),
            _ => self.to_text().cmp(&other.to_text()),
        }
    }
}

/// Parses the decimal number at the start of `text`. Returns the number and its length in bytes, or
/// `(0.0, 0)` if `text` doesn't start with one.
pub(super) fn leading_number(text: &str) -> (f64, usize) {
    let count_digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();

    let sign_len = usize::from(text.starts_with(['+', '-']));
    let integer_len = count_digits(&text[sign_len..]);
    let mut end = sign_len + integer_len;

    let mut fraction_len = 0;
    if text[end..].starts_with('.') {
        fraction_len = count_digits(&text[end + 1..]);
        end += 1 + fraction_len;
    }
    if integer_len + fraction_len == 0 {
        return (0.0, 0);
    }

    if text[end..].starts_with(['e', 'E']) {
        let exponent_sign_len = usize::from(text[end + 1..].starts_with(['+', '-']));
        let exponent_len = count_digits(&text[end + 1 + exponent_sign_len..]);
        if exponent_len > 0 {
            end += 1 + exponent_sign_len + exponent_len;
        }
    }

    let number = text[..end]
        .parse()
        .map_or(0.0, |number: f64| number.clamp(f64::MIN, f64::MAX));
    (number, end)
}

/// Formats a number as `print` does: integers in full, and anything else like `%.6g`.
fn format_number(number: f64) -> String {
    if number.fract() == 0.0 && number.abs() < INTEGER_LIMIT {
        (number as i128).to_string()
    } else {
        format_float(number, DEFAULT_PRECISION, Notation::General)
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Notation {
    /// The `%e` format, which always includes an exponent.
    Scientific,
    /// The `%g` format, which drops trailing zeros and uses an exponent only for very large or very
    /// small numbers.
    General,
}

/// Formats a number like `printf`'s `%e` or `%g`. This is done by hand because the standard
/// library's float formatting would noticeably increase the WebAssembly binary's size.
pub(crate) fn format_float(number: f64, precision: usize, notation: Notation) -> String {
    let is_general = notation == Notation::General;
    let requested_digits = if is_general {
        precision.max(1)
    } else {
        precision + 1
    };
    let digit_count = requested_digits.min(MAX_SIGNIFICANT_DIGITS);

    let (significand, exponent) = round_to_digits(number.abs(), digit_count);
    let all_digits = format!("{significand:0<digit_count$}");
    let digits = if is_general {
        all_digits.trim_end_matches('0')
    } else {
        &all_digits
    };

    let sign = if number < 0.0 { "-" } else { "" };
    if is_general && (-4..0).contains(&exponent) {
        return format!("{sign}0.{}{digits}", "0".repeat(-exponent as usize - 1));
    }

    let is_fixed = is_general && exponent >= 0 && exponent < digit_count as i32;
    let integer_len = if is_fixed { exponent as usize + 1 } else { 1 };
    let padded = format!("{digits:0<integer_len$}");
    let (integer, fraction) = padded.split_at(integer_len);
    let dot = if fraction.is_empty() { "" } else { "." };
    let suffix = if is_fixed {
        String::new()
    } else {
        let exponent_sign = if exponent < 0 { '-' } else { '+' };
        format!("e{exponent_sign}{:02}", exponent.abs())
    };
    format!("{sign}{integer}{dot}{fraction}{suffix}")
}

/// Rounds `magnitude` to `count` significant digits. Returns `(digits, exponent)`, where `exponent`
/// is the first digit's power of ten. For example, 1234 rounded to two digits gives `(12, 3)`.
fn round_to_digits(magnitude: f64, count: usize) -> (u64, i32) {
    let exponent = if magnitude == 0.0 {
        0
    } else {
        magnitude.log10().floor() as i32
    };
    let digits = (magnitude / 10f64.powi(exponent) * 10f64.powi(count as i32 - 1)).round() as u64;
    if digits >= 10u64.pow(count as u32) {
        // Rounding carried into an extra digit, as when 9.99 becomes 10.0.
        (digits / 10, exponent + 1)
    } else {
        (digits, exponent)
    }
}
