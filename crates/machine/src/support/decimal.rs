//! Fixed-point decimal numbers.
//!
//! Programs use these instead of floats because float formatting adds a lot to the binary's size.

use std::cmp::Ordering;

/// The number of decimal places that a [`Decimal`] stores.
const PLACES: usize = 15;

/// A fixed-point number, in units of 10⁻¹⁵.
pub(crate) type Decimal = i128;

/// The number 1 as a [`Decimal`]. Multiply an integer by this to convert it to fixed point.
pub(crate) const ONE: Decimal = 10_i128.pow(PLACES as u32);

/// Parses the number at the start of `text`, skipping leading whitespace. Returns the number and
/// the remaining text. The number is 0 if there are no digits, and it saturates on overflow.
pub(crate) fn parse_prefix(text: &[u8]) -> (Decimal, &[u8]) {
    let text = text.trim_ascii_start();
    let is_negative = text.starts_with(b"-");
    let unsigned = text.strip_prefix(b"-").unwrap_or(text);

    let (integer, rest) = split_digits(unsigned);
    let (fraction, rest) = match rest.strip_prefix(b".") {
        Some(after_dot) => split_digits(after_dot),
        None => (&[][..], rest),
    };

    let padded_fraction = fraction.iter().chain(std::iter::repeat(&b'0')).take(PLACES);
    let mut magnitude: Decimal = 0;
    for digit in integer.iter().chain(padded_fraction) {
        magnitude = magnitude
            .saturating_mul(10)
            .saturating_add(Decimal::from(digit - b'0'));
    }

    let number = if is_negative { -magnitude } else { magnitude };
    (number, rest)
}

fn split_digits(text: &[u8]) -> (&[u8], &[u8]) {
    let digit_count = text.iter().take_while(|byte| byte.is_ascii_digit()).count();
    text.split_at(digit_count)
}

/// Parses all of `text` as a number, or returns `None` if it isn't one.
pub(crate) fn parse(text: &str) -> Option<Decimal> {
    let text = text.strip_prefix('+').unwrap_or(text);
    let (number, rest) = parse_prefix(text.as_bytes());
    let has_digits = text.bytes().any(|byte| byte.is_ascii_digit());
    let is_valid = rest.is_empty() && has_digits && !text.starts_with(' ');
    is_valid.then_some(number)
}

/// Formats a number with exactly `places` decimal places, rounded as a `long double` would be.
pub(crate) fn format(number: Decimal, places: usize) -> String {
    let stored_places = places.min(PLACES);
    let unit = 10_u128.pow((PLACES - stored_places) as u32);
    let magnitude = number.unsigned_abs();

    let mut rounded = magnitude / unit;
    let remainder = magnitude % unit;
    let order = (remainder * 2)
        .cmp(&unit)
        .then_with(|| conversion_error(magnitude));
    if order.is_gt() || (order.is_eq() && rounded % 2 == 1) {
        rounded += 1;
    }

    let digits = format!("{rounded:0>width$}", width = stored_places + 1);
    let (integer, fraction) = digits.split_at(digits.len() - stored_places);
    let sign = if number < 0 { "-" } else { "" };
    if places == 0 {
        format!("{sign}{integer}")
    } else {
        format!("{sign}{integer}.{fraction:0<places$}")
    }
}

/// Compares the nearest `long double` with the exact `magnitude`. That decides which way
/// a number such as 2.675 is rounded.
fn conversion_error(magnitude: u128) -> Ordering {
    const MANTISSA_BITS: u32 = 64;

    let one = ONE.unsigned_abs();
    let mut mantissa = magnitude / one;
    let mut fraction = magnitude % one;
    while fraction != 0 && mantissa >> (MANTISSA_BITS - 1) == 0 {
        mantissa = mantissa * 2 + fraction * 2 / one;
        fraction = fraction * 2 % one;
    }
    if fraction == 0 {
        Ordering::Equal
    } else {
        (fraction * 2).cmp(&one)
    }
}

#[cfg(test)]
mod tests {
    use super::{ONE, format, parse, parse_prefix};

    #[test]
    fn parses_and_formats_numbers() {
        assert_eq!(parse_prefix(b" -1.5x"), (-ONE * 3 / 2, &b"x"[..]));
        assert_eq!(parse("+3"), Some(3 * ONE));
        assert_eq!(parse(".5"), Some(ONE / 2));
        assert_eq!(parse("x"), None);
        assert_eq!(parse(""), None);
        assert_eq!(parse("1x"), None);

        let reformat = |text, places| format(parse(text).unwrap(), places);
        assert_eq!(reformat("3.14159", 2), "3.14");
        assert_eq!(reformat("2.25", 1), "2.2");
        assert_eq!(reformat("2.35", 1), "2.3");
        assert_eq!(reformat("0.5", 0), "0");
        assert_eq!(reformat("-0.04", 1), "-0.0");
        assert_eq!(reformat("7", 17), "7.00000000000000000");
    }
}
