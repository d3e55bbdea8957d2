//! `printf`-style conversion specifications, such as `%-5s` and `%03d`.

use super::decimal::{self, Decimal};

/// The largest supported width or precision in a `printf`-style conversion.
const WIDTH_MAX: usize = 4096;

const DEFAULT_PRECISION: usize = 6;

/// The feature description to report as unsupported if [`Conversion::is_too_wide`] returns `true`.
pub(crate) const TOO_WIDE: &str = "formats with a width or precision over 4096";

/// A parsed conversion specification: `%[flags][width][.precision]specifier`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Conversion {
    /// The conversion's flag characters, which can be any of `-`, `+`, space, `0`, `#`, and `'`.
    flags: String,
    /// The minimum field width, in characters.
    pub width: usize,
    /// The number after the `.`, or `None` if it's omitted or negative.
    pub precision: Option<usize>,
    /// The conversion character, such as `s` or `d`, or `\0` if the format string ends early.
    pub specifier: char,
}

impl Conversion {
    /// Parses the text that follows a `%`, returning the conversion and the remaining text.
    /// `next_argument` supplies any width or precision that's written as `*`.
    pub(crate) fn parse(text: &str, mut next_argument: impl FnMut() -> i64) -> (Self, &str) {
        let flags_end = text.find(|c| !"-+ 0#'".contains(c)).unwrap_or(text.len());
        let mut flags = text[..flags_end].to_owned();
        let mut rest = &text[flags_end..];

        let width = take_number(&mut rest, &mut next_argument);
        if width < 0 {
            flags.push('-');
        }

        let mut precision = None;
        if let Some(after_dot) = rest.strip_prefix('.') {
            rest = after_dot;
            let number = take_number(&mut rest, &mut next_argument);
            if number >= 0 {
                precision = Some(clamp_width(number));
            }
        }

        // Length modifiers, such as the `l` in `%ld`, are accepted but have no effect.
        let mut chars = rest
            .trim_start_matches(['h', 'l', 'j', 'z', 't', 'L'])
            .chars();
        let conversion = Self {
            flags,
            width: clamp_width(width),
            precision,
            specifier: chars.next().unwrap_or_default(),
        };
        (conversion, chars.as_str())
    }

    /// Returns `true` if the width or precision is over `WIDTH_MAX`. Callers must reject such a
    /// conversion, because parsing caps the value and the output would be shorter than requested.
    pub(crate) fn is_too_wide(&self) -> bool {
        self.width.max(self.precision.unwrap_or(0)) > WIDTH_MAX
    }

    /// Returns `true` for a conversion such as `%'d`, whose separators depend on the locale.
    pub(crate) fn groups_digits(&self) -> bool {
        self.flags.contains('\'')
    }

    /// Formats a string as `%s` does.
    pub(crate) fn format_str(&self, text: &str) -> String {
        let end = self
            .precision
            .and_then(|precision| text.char_indices().nth(precision))
            .map_or(text.len(), |(index, _)| index);
        self.pad("", &text[..end], false)
    }

    /// Like [`Self::format_str`], but the width and precision count bytes, as they do in Bash.
    pub(crate) fn format_bytes(&self, bytes: &[u8]) -> Vec<u8> {
        let bytes = &bytes[..bytes.len().min(self.precision.unwrap_or(usize::MAX))];
        let padding = vec![b' '; self.width.saturating_sub(bytes.len())];
        if self.flags.contains('-') {
            [bytes, &padding].concat()
        } else {
            [&padding, bytes].concat()
        }
    }

    /// Formats an integer for a `%d`, `%i`, `%u`, `%x`, `%X`, or `%o` conversion.
    pub(crate) fn format_integer(&self, number: i64) -> String {
        // Unsigned conversions show a negative number in two's complement.
        let bits = number as u64;
        let digits = match self.specifier {
            _ if number == 0 && self.precision == Some(0) => String::new(),
            'd' | 'i' => number.unsigned_abs().to_string(),
            'x' => format!("{bits:x}"),
            'X' => format!("{bits:X}"),
            'o' => format!("{bits:o}"),
            _ => bits.to_string(),
        };

        let padded = format!("{digits:0>width$}", width = self.precision.unwrap_or(1));
        let is_alternate = self.flags.contains('#');
        let prefix = match self.specifier {
            'd' | 'i' => self.sign(number < 0),
            'x' if is_alternate && bits != 0 => "0x",
            'X' if is_alternate && bits != 0 => "0X",
            'o' if is_alternate && !padded.starts_with('0') => "0",
            _ => "",
        };

        self.pad(prefix, &padded, self.precision.is_none())
    }

    /// Formats a number as `%f` does.
    pub(crate) fn format_decimal(&self, number: Decimal) -> String {
        let text = decimal::format(number, self.precision.unwrap_or(DEFAULT_PRECISION));
        self.pad(self.sign(number < 0), text.trim_start_matches('-'), true)
    }

    fn sign(&self, is_negative: bool) -> &'static str {
        if is_negative {
            "-"
        } else if self.flags.contains('+') {
            "+"
        } else if self.flags.contains(' ') {
            " "
        } else {
            ""
        }
    }

    /// Joins a sign or radix prefix to a value and pads the result to the field width. The `0` flag
    /// applies only if `allow_zeros` is set.
    fn pad(&self, prefix: &str, value: &str, allow_zeros: bool) -> String {
        let padding = self
            .width
            .saturating_sub(prefix.len() + value.chars().count());
        if self.flags.contains('-') {
            format!("{prefix}{value}{}", " ".repeat(padding))
        } else if self.flags.contains('0') && allow_zeros {
            format!("{prefix}{}{value}", "0".repeat(padding))
        } else {
            format!("{}{prefix}{value}", " ".repeat(padding))
        }
    }
}

/// Consumes a width or precision from the start of `rest`. Returns 0 if there isn't one.
fn take_number(rest: &mut &str, next_argument: impl FnOnce() -> i64) -> i64 {
    if let Some(after_star) = rest.strip_prefix('*') {
        *rest = after_star;
        return next_argument();
    }

    let end = rest
        .find(|c: char| !c.is_ascii_digit())
        .unwrap_or(rest.len());
    let (digits, after_digits) = rest.split_at(end);
    *rest = after_digits;
    if digits.is_empty() {
        0
    } else {
        digits.parse().unwrap_or(i64::MAX)
    }
}

/// Returns a number's absolute value, capped at [`WIDTH_MAX`] + 1 so that
/// [`Conversion::is_too_wide`] can still detect an oversized value.
fn clamp_width(number: i64) -> usize {
    usize::try_from(number.unsigned_abs())
        .unwrap_or(usize::MAX)
        .min(WIDTH_MAX + 1)
}
