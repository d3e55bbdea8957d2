//! Decodes the text files that users supply.

use std::borrow::Cow;

use encoding_rs::UTF_8;

/// The size limit for a result, task, lesson, or runbook file, in bytes.
pub const BYTES_MAX: usize = 12_000_000;

/// Decodes UTF-8, with or without a byte order mark, or UTF-16 with one. Returns the text, in which
/// invalid bytes become U+FFFD, and whether there were any.
pub fn decode_lossy(bytes: &[u8]) -> (Cow<'_, str>, bool) {
    let (text, _, has_invalid_bytes) = UTF_8.decode(bytes);
    (text, has_invalid_bytes)
}

/// Decodes a text file like [`decode_lossy`], and converts Windows line endings to `\n`.
///
/// # Errors
/// Returns a message for the user if the file is too large, empty, or not valid text.
pub fn decode_text(bytes: &[u8]) -> Result<String, String> {
    if bytes.len() > BYTES_MAX {
        return Err(format!(
            "the file is larger than the {} MB limit",
            BYTES_MAX / 1_000_000
        ));
    }

    let (text, has_invalid_bytes) = decode_lossy(bytes);
    if has_invalid_bytes {
        let valid = text
            .chars()
            .take_while(|&c| c != char::REPLACEMENT_CHARACTER);
        let line = valid.filter(|&c| c == '\n').count() + 1;
        return Err(format!(
            "line {line} isn't valid UTF-8 or UTF-16 text. The file may be truncated, or in an \
             encoding such as Windows-1252. Save it as UTF-8, or convert it with \
             `iconv -f WINDOWS-1252 -t UTF-8 FILE`"
        ));
    }
    if text.trim().is_empty() {
        return Err("the file is empty".to_owned());
    }
    Ok(text.replace("\r\n", "\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decodes_utf8_and_utf16_and_rejects_invalid_text() {
        let utf16 = |to_bytes: fn(u16) -> [u8; 2]| {
            "\u{feff}ä\r\nb"
                .encode_utf16()
                .flat_map(to_bytes)
                .collect::<Vec<_>>()
        };
        for bytes in [
            "ä\nb".into(),
            "\u{feff}ä\r\nb".into(),
            utf16(u16::to_le_bytes),
            utf16(u16::to_be_bytes),
        ] {
            assert_eq!(decode_text(&bytes).as_deref(), Ok("ä\nb"));
        }

        assert_eq!(
            decode_text(b"a\n\xe4").unwrap_err(),
            "line 2 isn't valid UTF-8 or UTF-16 text. The file may be truncated, or in an encoding \
             such as Windows-1252. Save it as UTF-8, or convert it with \
             `iconv -f WINDOWS-1252 -t UTF-8 FILE`"
        );
        assert!(decode_text(b"\xff\xfea").unwrap_err().contains("truncated"));
        assert_eq!(decode_text(b" \n").unwrap_err(), "the file is empty");
    }
}
