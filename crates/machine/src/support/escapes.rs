//! Escapes with a backslash, as `echo -e`, `printf` and `$'…'` have them.

/// Who reads the escapes. They differ in `\101`, `\c` and `\"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// `echo -e`: a code in octal digits begins with a zero.
    Echo,
    /// An argument of `printf %b`.
    Argument,
    /// The format of `printf`, and `$'…'`: quotes may be escaped, and nothing ends the text.
    Code,
}

/// Returns a text with its escapes replaced, and false if `\c` has ended it.
pub fn unescape(text: &str, reader: Reader) -> (Vec<u8>, bool) {
    let (mut shown, mut rest) = (Vec::with_capacity(text.len()), text);
    while let Some(at) = rest.find('\\') {
        shown.extend(rest[..at].bytes());
        rest = &rest[at + 1..];
        let Some(letter) = rest.chars().next() else {
            shown.push(b'\\');
            break;
        };
        let after = &rest[letter.len_utf8()..];
        let code = match letter {
            'c' if reader != Reader::Code => return (shown, false),
            'x' => code(after, 16, 2),
            'u' => code(after, 16, 4),
            'U' => code(after, 16, 8),
            '0' if reader != Reader::Code => code(after, 8, 3).or(Some((0, after))),
            '0'..='7' if reader != Reader::Echo => code(rest, 8, 3),
            _ => None,
        };
        let byte = match letter {
            'a' => 7,
            'b' => 8,
            'e' | 'E' => 27,
            'f' => 12,
            'n' => b'\n',
            'r' => b'\r',
            't' => b'\t',
            'v' => 11,
            '\\' => b'\\',
            '\'' | '"' if reader == Reader::Code => letter as u8,
            _ => {
                rest = code.map_or(after, |(_, after)| after);
                match code {
                    Some((code, _)) if matches!(letter, 'u' | 'U') => {
                        let character = char::from_u32(code).unwrap_or(char::REPLACEMENT_CHARACTER);
                        shown.extend(character.encode_utf8(&mut [0; 4]).bytes());
                    }
                    Some((code, _)) => shown.push(code as u8),
                    None => shown.extend(format!("\\{letter}").bytes()),
                }
                continue;
            }
        };
        shown.push(byte);
        rest = after;
    }
    shown.extend(rest.bytes());
    (shown, true)
}

/// Reads a code of up to so many digits, and returns what follows it.
fn code(text: &str, radix: u32, digits: usize) -> Option<(u32, &str)> {
    let length = text
        .chars()
        .take(digits)
        .take_while(|digit| digit.is_digit(radix))
        .count();
    Some((
        u32::from_str_radix(&text[..length], radix).ok()?,
        &text[length..],
    ))
}

#[cfg(test)]
mod tests {
    use super::{Reader, unescape};

    #[test]
    fn escapes_are_those_of_their_reader() {
        for (reader, written, shown) in [
            (Reader::Echo, r"a\tb\n", "a\tb\n"),
            (Reader::Echo, r"\x41\x4g\xg", "A\u{4}g\\xg"),
            (Reader::Echo, r"\0101\0\101", "A\0\\101"),
            (Reader::Echo, r"\u00e9", "é"),
            (Reader::Echo, r#"\q\\\""#, r#"\q\\""#),
            (Reader::Echo, "end\\", "end\\"),
            (Reader::Argument, r"\0101\101", "AA"),
            (Reader::Code, r#"\0101\101\"\c"#, "\u{8}1A\"\\c"),
        ] {
            assert_eq!(
                unescape(written, reader),
                (shown.as_bytes().to_vec(), true),
                "{written}"
            );
        }
        assert_eq!(unescape(r"a\cb", Reader::Echo), (b"a".to_vec(), false));
        assert_eq!(unescape(r"\xff", Reader::Echo), (vec![0xff], true));
    }
}
