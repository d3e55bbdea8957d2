//! Conversions such as `%-5s` and `%03d`, as `printf` and other programs have them.

use super::decimal::{self, Decimal};

/// The largest supported width or precision.
const WIDTH_MAX: usize = 4096;

/// Names a conversion that [`Conversion::is_too_wide`] in a "not simulated" notice.
pub const TOO_WIDE: &str = "formats with a width or precision over 4096";

/// What follows a `%`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conversion {
    /// Characters of `-+ 0#` and `'`.
    flags: String,
    /// Characters that the value takes at least.
    pub width: usize,
    /// What follows the point.
    pub precision: Option<usize>,
    /// The kind of the value: `s`, `d` and so on.
    pub letter: char,
}

impl Conversion {
    /// Reads what follows a `%`, and returns the rest of the text. `star` gives the numbers that are written as `*`.
    /// The letter is `\0` where the text ends before it.
    pub fn read<'a>(text: &'a str, mut star: impl FnMut() -> i64) -> (Self, &'a str) {
        let end = text
            .find(|character| !"-+ 0#'".contains(character))
            .unwrap_or(text.len());
        let (mut flags, mut rest) = (text[..end].to_owned(), &text[end..]);
        let mut number = |rest: &mut &'a str| {
            if let Some(after) = rest.strip_prefix('*') {
                *rest = after;
                return star();
            }
            let end = rest
                .find(|digit: char| !digit.is_ascii_digit())
                .unwrap_or(rest.len());
            let (digits, after) = rest.split_at(end);
            *rest = after;
            digits
                .parse()
                .unwrap_or(if digits.is_empty() { 0 } else { i64::MAX })
        };
        let limited = |number: i64| {
            usize::try_from(number.unsigned_abs())
                .unwrap_or(usize::MAX)
                .min(WIDTH_MAX + 1)
        };
        let width = number(&mut rest);
        if width < 0 {
            flags.push('-');
        }
        let precision = rest.strip_prefix('.').map(|after| {
            rest = after;
            number(&mut rest)
        });
        rest = rest.trim_start_matches(['h', 'l', 'j', 'z', 't', 'L']);
        let letter = rest.chars().next();
        let precision = precision.filter(|precision| *precision >= 0).map(limited);
        let conversion = Self {
            flags,
            width: limited(width),
            precision,
            letter: letter.unwrap_or_default(),
        };
        (conversion, &rest[letter.map_or(0, char::len_utf8)..])
    }

    /// Returns true if the width or precision is over the limit. Callers must reject such a conversion, because its
    /// output would be too short.
    pub fn is_too_wide(&self) -> bool {
        self.width.max(self.precision.unwrap_or(0)) > WIDTH_MAX
    }

    /// Returns a text as `%s` has it.
    pub fn text(&self, text: &str) -> String {
        let end = self
            .precision
            .and_then(|precision| text.char_indices().nth(precision))
            .map_or(text.len(), |at| at.0);
        self.filled("", &text[..end], false)
    }

    /// Returns an integer as `%d`, `%u`, `%x`, `%X` or `%o` has it.
    pub fn integer(&self, number: i64) -> String {
        let has = |flag| self.flags.contains(flag);
        let is_signed = matches!(self.letter, 'd' | 'i');
        // The others take the bits of a negative number as they are.
        let bits = number as u64;
        let (mut sign, digits) = match self.letter {
            'x' => (
                if has('#') && bits != 0 { "0x" } else { "" },
                format!("{bits:x}"),
            ),
            'X' => (
                if has('#') && bits != 0 { "0X" } else { "" },
                format!("{bits:X}"),
            ),
            'o' => (if has('#') { "0" } else { "" }, format!("{bits:o}")),
            _ if is_signed => ("", number.unsigned_abs().to_string()),
            _ => ("", bits.to_string()),
        };
        if is_signed {
            sign = self.sign(number < 0);
        }
        let digits = format!("{digits:0>width$}", width = self.precision.unwrap_or(1));
        self.filled(sign, &digits, self.precision.is_none())
    }

    /// Returns a number as `%f` has it.
    pub fn decimal(&self, number: Decimal) -> String {
        let shown = decimal::show(number, self.precision.unwrap_or(6));
        self.filled(self.sign(number < 0), shown.trim_start_matches('-'), true)
    }

    fn sign(&self, is_negative: bool) -> &'static str {
        match () {
            () if is_negative => "-",
            () if self.flags.contains('+') => "+",
            () if self.flags.contains(' ') => " ",
            () => "",
        }
    }

    /// Returns a value behind its sign, filled up to the width.
    fn filled(&self, sign: &str, value: &str, takes_zeros: bool) -> String {
        let missing = self
            .width
            .saturating_sub(sign.len() + value.chars().count());
        match () {
            () if self.flags.contains('-') => format!("{sign}{value}{}", " ".repeat(missing)),
            () if self.flags.contains('0') && takes_zeros => {
                format!("{sign}{}{value}", "0".repeat(missing))
            }
            () => format!("{}{sign}{value}", " ".repeat(missing)),
        }
    }
}
