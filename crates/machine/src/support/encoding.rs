//! Windows text encodings, identified by the byte order mark (BOM) at the start of a file.
//!
//! PowerShell's redirections write UTF-16, which programs that expect UTF-8 can't read
//! (`docs/reference/host.md` §14.4).

const UTF_16_BOM: &[u8] = &[0xff, 0xfe];

/// The byte order mark that starts some UTF-8 files on Windows.
pub(crate) const UTF_8_BOM: &[u8] = &[0xef, 0xbb, 0xbf];

/// Decodes a file as UTF-16 if it starts with the UTF-16 byte order mark, and as UTF-8 otherwise.
/// Invalid data becomes U+FFFD.
pub(crate) fn decode(bytes: &[u8]) -> String {
    match bytes.strip_prefix(UTF_16_BOM) {
        Some(pairs) => {
            let (pairs, _) = pairs.as_chunks();
            let units: Vec<u16> = pairs.iter().copied().map(u16::from_le_bytes).collect();
            String::from_utf16_lossy(&units)
        }
        None => {
            String::from_utf8_lossy(bytes.strip_prefix(UTF_8_BOM).unwrap_or(bytes)).into_owned()
        }
    }
}

/// Encodes `text` as little-endian UTF-16. Set `with_bom` for text that starts a file.
pub(crate) fn encode_utf_16(text: &str, with_bom: bool) -> Vec<u8> {
    let bom = if with_bom { UTF_16_BOM } else { &[] };
    bom.iter()
        .copied()
        .chain(text.encode_utf16().flat_map(u16::to_le_bytes))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{decode, encode_utf_16};

    #[test]
    fn decodes_according_to_the_byte_order_mark() {
        assert_eq!(decode(&encode_utf_16("é\n", true)), "é\n");
        assert_eq!(decode(b"\xef\xbb\xbfa"), "a");
        assert_eq!(decode(b"\xff\xfea"), "");
    }
}
