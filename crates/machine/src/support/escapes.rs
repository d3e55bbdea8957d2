//! Backslash escapes, as used by `echo -e`, `printf`, and `$'…'`.

use dojo_base::SIMULATOR;

use crate::{kernel::context::ProgramContext, shell::BashVersion};

/// A variant of backslash escape syntax. Dialects differ in how they treat `\101`, `\c`, and `\"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EscapeDialect {
    /// The rules for `echo -e`, where an octal escape must start with `\0`.
    Echo,
    /// The rules for an argument to `printf %b`. An octal escape's leading zero is optional.
    Argument,
    /// The rules for a `printf` format, where quotes can be escaped and `\c` has no special
    /// meaning.
    Format,
}

/// Expands the backslash escapes in `text`. Returns the bytes and whether output should continue,
/// which is `false` after a `\c` escape.
pub(crate) fn unescape(text: &str, dialect: EscapeDialect) -> (Vec<u8>, bool) {
    let mut output = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some((literal, escape)) = rest.split_once('\\') {
        output.extend(literal.bytes());

        let mut chars = escape.chars();
        let Some(kind) = chars.next() else {
            output.push(b'\\');
            return (output, true);
        };
        rest = chars.as_str();

        if kind == 'c' && dialect != EscapeDialect::Format {
            return (output, false);
        }
        if let Some(byte) = simple_escape(kind, dialect) {
            output.push(byte);
            continue;
        }

        let numeric = match kind {
            'x' => parse_digits(rest, 16, 2),
            'u' => parse_digits(rest, 16, 4),
            'U' => parse_digits(rest, 16, 8),
            '0' if dialect != EscapeDialect::Format => parse_digits(rest, 8, 3).or(Some((0, rest))),
            '0'..='7' if dialect != EscapeDialect::Echo => parse_digits(escape, 8, 3),
            _ => None,
        };
        let Some((value, after_digits)) = numeric else {
            // An unrecognized escape is left as is.
            output.extend(format!("\\{kind}").bytes());
            continue;
        };

        if matches!(kind, 'u' | 'U') {
            let character = char::from_u32(value).unwrap_or(char::REPLACEMENT_CHARACTER);
            output.extend(character.encode_utf8(&mut [0; 4]).bytes());
        } else {
            output.push(value as u8);
        }
        rest = after_digits;
    }

    output.extend(rest.bytes());
    (output, true)
}

/// Expands the contents of `$'…'`. It has the escapes of a `printf` format, plus `\cX` for a
/// control character.
pub(crate) fn unescape_quoted(text: &str, version: BashVersion) -> Vec<u8> {
    let mut format = String::with_capacity(text.len());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        if character != '\\' {
            format.push(character);
            continue;
        }
        let kind = characters.next();
        match characters.next_if(|next| kind == Some('c') && next.is_ascii()) {
            Some('?') if version == BashVersion::V5_2 => format.push('\x7f'),
            Some(key) => {
                characters.next_if(|next| key == '\\' && *next == key);
                format.push(char::from(key as u8 & 0x1f));
            }
            None => {
                format.push(character);
                format.extend(kind);
            }
        }
    }
    unescape(&format, EscapeDialect::Format).0
}

/// Shows a notice if `text` has a Unicode escape that the machine's Bash wouldn't encode as UTF-8.
pub(crate) fn report_latin_1_bug(text: &str, context: &mut ProgramContext) {
    let has_latin_1 = |(prefix, width): (&str, usize)| {
        let mut escapes = text.split(prefix).skip(1);
        escapes.any(|digits| matches!(parse_digits(digits, 16, width), Some((0x80..=0xff, _))))
    };
    if BashVersion::of(context) == BashVersion::V4_2
        && [("\\u", 4), ("\\U", 8)].into_iter().any(has_latin_1)
    {
        context.console.not_simulated(format!(
            "This machine has Bash 4.2, which turns \\u0080 through \\u00ff into invalid UTF-8. \
             {SIMULATOR} doesn't simulate that bug, so you get the intended character."
        ));
    }
}

/// Returns the byte for a single-character escape such as `\n`, where `kind` is the character after
/// the backslash. Returns `None` if `dialect` has no such escape.
fn simple_escape(kind: char, dialect: EscapeDialect) -> Option<u8> {
    let byte = match kind {
        'a' => b'\x07',
        'b' => b'\x08',
        'e' | 'E' => b'\x1b',
        'f' => b'\x0c',
        'n' => b'\n',
        'r' => b'\r',
        't' => b'\t',
        'v' => b'\x0b',
        '\\' => b'\\',
        '\'' | '"' | '?' if dialect == EscapeDialect::Format => kind as u8,
        _ => return None,
    };
    Some(byte)
}

/// Parses up to `max_digits` leading digits, returning their value and the remaining text.
/// Returns `None` if there are no digits.
fn parse_digits(text: &str, radix: u32, max_digits: usize) -> Option<(u32, &str)> {
    let length = text
        .chars()
        .take(max_digits)
        .take_while(|c| c.is_digit(radix))
        .count();
    let (digits, rest) = text.split_at(length);
    let value = u32::from_str_radix(digits, radix).ok()?;
    Some((value, rest))
}

#[cfg(test)]
mod tests {
    use super::{EscapeDialect, unescape};

    #[test]
    fn expands_escapes_according_to_the_dialect() {
        for (dialect, input, expected) in [
            (EscapeDialect::Echo, r"a\tb\n", "a\tb\n"),
            (EscapeDialect::Echo, r"\x41\x4g\xg", "A\u{4}g\\xg"),
            (EscapeDialect::Echo, r"\0101\0\101", "A\0\\101"),
            (EscapeDialect::Echo, r"\u00e9", "é"),
            (EscapeDialect::Echo, r#"\q\\\""#, r#"\q\\""#),
            (EscapeDialect::Echo, "end\\", "end\\"),
            (EscapeDialect::Argument, r"\0101\101", "AA"),
            (EscapeDialect::Format, r#"\0101\101\"\c"#, "\u{8}1A\"\\c"),
        ] {
            assert_eq!(
                unescape(input, dialect),
                (expected.as_bytes().to_vec(), true),
                "{input}"
            );
        }
        assert_eq!(
            unescape(r"a\cb", EscapeDialect::Echo),
            (b"a".to_vec(), false)
        );
        assert_eq!(unescape(r"\xff", EscapeDialect::Echo), (vec![0xff], true));
    }
}
