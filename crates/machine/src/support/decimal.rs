//! Numbers with fractions as programs read and print them, without floating point: code that formats it is large.

/// Digits behind the point that a number keeps.
const PLACES: usize = 15;

/// A number in units of 10⁻¹⁵.
pub type Decimal = i128;

/// One.
pub const ONE: Decimal = 10_i128.pow(PLACES as u32);

/// Returns the number at the beginning of a text, and what follows it. Without digits it is 0.
pub fn read(text: &[u8]) -> (Decimal, &[u8]) {
    let text = text.trim_ascii_start();
    let (is_negative, text) = text
        .strip_prefix(b"-")
        .map_or((false, text), |text| (true, text));
    let digits = |text: &[u8]| text.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let (whole, rest) = text.split_at(digits(text));
    let (part, rest) = rest
        .strip_prefix(b".")
        .map_or((&[][..], rest), |after| after.split_at(digits(after)));
    let padded = part.iter().chain(std::iter::repeat(&b'0')).take(PLACES);
    let add = |number: Decimal, digit: &u8| {
        number
            .saturating_mul(10)
            .saturating_add(Decimal::from(digit - b'0'))
    };
    let number = whole.iter().chain(padded).fold(0, add);
    (if is_negative { -number } else { number }, rest)
}

/// Returns the whole text as a number; `None` where it is none.
pub fn parse(text: &str) -> Option<Decimal> {
    let text = text.strip_prefix('+').unwrap_or(text);
    let (number, rest) = read(text.as_bytes());
    (rest.is_empty() && text.bytes().any(|byte| byte.is_ascii_digit()) && !text.starts_with(' '))
        .then_some(number)
}

/// Returns a number with so many digits behind the point, the last one rounded.
pub fn show(number: Decimal, places: usize) -> String {
    let kept = places.min(PLACES);
    let unit = 10_u128.pow((PLACES - kept) as u32);
    let size = number.unsigned_abs();
    let (mut shown, rest) = (size / unit, size % unit);
    // A number in the middle goes to the even digit.
    if rest * 2 > unit || rest * 2 == unit && shown % 2 == 1 {
        shown += 1;
    }
    let digits = format!("{shown:0>width$}", width = kept + 1);
    let (whole, part) = digits.split_at(digits.len() - kept);
    let sign = if number < 0 { "-" } else { "" };
    if places == 0 {
        format!("{sign}{whole}")
    } else {
        format!("{sign}{whole}.{part:0<places$}")
    }
}

#[cfg(test)]
mod tests {
    use super::{ONE, parse, read, show};

    #[test]
    fn numbers_are_read_and_shown() {
        assert_eq!(read(b" -1.5x"), (-ONE * 3 / 2, &b"x"[..]));
        assert_eq!(
            [parse("+3"), parse(".5"), parse("x"), parse(""), parse("1x")],
            [Some(3 * ONE), Some(ONE / 2), None, None, None]
        );
        let shown = |text, places| show(parse(text).unwrap(), places);
        assert_eq!(shown("3.14159", 2), "3.14");
        assert_eq!(
            [
                shown("2.25", 1),
                shown("2.35", 1),
                shown("0.5", 0),
                shown("-0.04", 1)
            ],
            ["2.2", "2.4", "0", "-0.0"]
        );
        assert_eq!(shown("7", 17), "7.00000000000000000");
    }
}
