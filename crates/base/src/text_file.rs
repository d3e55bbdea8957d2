//! Decodes the text files that users supply.

/// The size limit for a result, task, lesson, or runbook file, in bytes.
pub const BYTES_MAX: usize = 12_000_000;

/// Decodes a text file and converts Windows line endings to `\n`. Editors and shells save files in
/// different encodings, so this accepts UTF-8 (with or without a byte order mark) and UTF-16 (with
/// a byte order mark).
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

    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => decode_utf16(rest, u16::from_le_bytes)?,
        [0xfe, 0xff, rest @ ..] => decode_utf16(rest, u16::from_be_bytes)?,
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => decode_utf8(rest)?,
    };
    if text.trim().is_empty() {
        return Err("the file is empty".to_owned());
    }
    Ok(text.replace("\r\n", "\n"))
}

fn decode_utf16(bytes: &[u8], to_code_unit: fn([u8; 2]) -> u16) -> Result<String, String> {
    let (pairs, remainder) = bytes.as_chunks();
    let code_units = pairs.iter().copied().map(to_code_unit);
    match char::decode_utf16(code_units).collect::<Result<String, _>>() {
        Ok(text) if remainder.is_empty() => Ok(text),
        _ => Err("the file is truncated or corrupted (invalid UTF-16)".to_owned()),
    }
}

fn decode_utf8(bytes: &[u8]) -> Result<String, String> {
    str::from_utf8(bytes).map(str::to_owned).map_err(|error| {
        let line = bytes[..error.valid_up_to()]
            .split(|byte| *byte == b'\n')
            .count();
        format!("line {line} isn't valid UTF-8 text")
    })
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
            "line 2 isn't valid UTF-8 text"
        );
        assert!(decode_text(b"\xff\xfea").unwrap_err().contains("truncated"));
        assert_eq!(decode_text(b" \n").unwrap_err(), "the file is empty");
    }
}
