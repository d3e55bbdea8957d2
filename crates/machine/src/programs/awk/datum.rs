//! The values of `awk`: numbers, texts, and texts that may be numbers.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use super::program::leading_number;

/// A value.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Datum {
    /// Nothing yet: both an empty text and 0.
    #[default]
    Nothing,
    #[serde(with = "bits")]
    Number(f64),
    Text(String),
    /// Text that was read. It counts as a number if it looks like one.
    Read(String),
}

/// Saves a number as its bits. Saved state has no fractions.
mod bits {
    use serde::{Deserialize, Deserializer, Serializer};

    pub fn serialize<S: Serializer>(number: &f64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(number.to_bits())
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<f64, D::Error> {
        u64::deserialize(deserializer).map(f64::from_bits)
    }
}

impl Datum {
    pub fn truth(is_true: bool) -> Self {
        Self::Number(f64::from(u8::from(is_true)))
    }

    pub fn text(&self) -> String {
        match self {
            Self::Nothing => String::new(),
            Self::Number(number) => shown(*number),
            Self::Text(text) | Self::Read(text) => text.clone(),
        }
    }

    pub fn number(&self) -> f64 {
        match self {
            Self::Nothing => 0.0,
            Self::Number(number) => *number,
            Self::Text(text) | Self::Read(text) => leading_number(text.trim_start()).0,
        }
    }

    /// Returns the number that this is, or looks like.
    pub fn as_number(&self) -> Option<f64> {
        match self {
            Self::Text(_) => None,
            Self::Read(text) => {
                let (number, length) = leading_number(text.trim());
                (length > 0 && length == text.trim().len()).then_some(number)
            }
            other => Some(other.number()),
        }
    }

    pub fn is_true(&self) -> bool {
        self.as_number()
            .map_or_else(|| !self.text().is_empty(), |number| number != 0.0)
    }

    pub fn compare(&self, other: &Self) -> Ordering {
        match (self.as_number(), other.as_number()) {
            (Some(one), Some(other)) => one.partial_cmp(&other).unwrap_or(Ordering::Equal),
            _ => self.text().cmp(&other.text()),
        }
    }
}

/// Returns a number as it is printed: an integer whole, any other with six digits.
fn shown(number: f64) -> String {
    match number.fract() == 0.0 && number.abs() < 1e37 {
        true => (number as i128).to_string(),
        false => scientific(number, 6, true),
    }
}

/// Returns a number as `%e` has it, or as `%g`, which is shorter. Code that formats floats is large.
pub fn scientific(number: f64, precision: usize, is_short: bool) -> String {
    let count = if is_short {
        precision.max(1)
    } else {
        precision + 1
    }
    .min(17);
    let size = number.abs();
    let mut exponent = if size == 0.0 {
        0
    } else {
        size.log10().floor() as i32
    };
    let mut digits = (size / 10f64.powi(exponent) * 10f64.powi(count as i32 - 1)).round() as u64;
    if digits >= 10u64.pow(count as u32) {
        (digits, exponent) = (digits / 10, exponent + 1);
    }
    let digits = format!("{digits:0<count$}");
    let digits = if is_short {
        digits.trim_end_matches('0')
    } else {
        &digits
    };
    let sign = if number < 0.0 { "-" } else { "" };
    if is_short && (-4..0).contains(&exponent) {
        return format!("{sign}0.{}{digits}", "0".repeat(-exponent as usize - 1));
    }
    let is_plain = is_short && exponent >= 0 && exponent < count as i32;
    let before = if is_plain { exponent as usize + 1 } else { 1 };
    let digits = format!("{digits:0<before$}");
    let (whole, part) = digits.split_at(before);
    let dot = if part.is_empty() { "" } else { "." };
    let direction = if exponent < 0 { '-' } else { '+' };
    let power = if is_plain {
        String::new()
    } else {
        format!("e{direction}{:02}", exponent.abs())
    };
    format!("{sign}{whole}{dot}{part}{power}")
}
