//! Texts in files of Windows, which may begin with a mark that names their encoding. PowerShell writes UTF-16, which
//! other programs cannot read (`docs/reference/host.md` 14.4).

/// The mark of UTF-16.
const UTF_16: &[u8] = &[0xff, 0xfe];

/// The mark of UTF-8.
pub const UTF_8: &[u8] = &[0xef, 0xbb, 0xbf];

/// Returns the text in a file, as Windows itself reads it.
pub fn decode(bytes: &[u8]) -> String {
    match bytes.strip_prefix(UTF_16) {
        Some(pairs) => {
            let units: Vec<u16> = pairs
                .chunks_exact(2)
                .map(|pair| u16::from_le_bytes([pair[0], pair[1]]))
                .collect();
            String::from_utf16_lossy(&units)
        }
        None => String::from_utf8_lossy(bytes.strip_prefix(UTF_8).unwrap_or(bytes)).into_owned(),
    }
}

/// Returns a text in UTF-16, with its mark where it `begins` a file.
pub fn utf_16(text: &str, begins: bool) -> Vec<u8> {
    let mark = if begins { UTF_16 } else { &[] };
    mark.iter()
        .copied()
        .chain(text.encode_utf16().flat_map(u16::to_le_bytes))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{decode, utf_16};

    #[test]
    fn texts_come_back() {
        assert_eq!(decode(&utf_16("é\n", true)), "é\n");
        assert_eq!(decode(b"\xef\xbb\xbfa"), "a");
        assert_eq!(decode(b"\xff\xfea"), "");
    }
}
