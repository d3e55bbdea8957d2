//! Converts between Rust's byte offsets and the UTF-16 offsets that browsers use for selections.

use std::ops::Range;

/// Returns the byte offset of the character that starts at or after `utf16_offset`.
pub(crate) fn byte_offset(text: &str, utf16_offset: u32) -> usize {
    let mut units = 0;
    for (offset, character) in text.char_indices() {
        if units >= utf16_offset as usize {
            return offset;
        }
        units += character.len_utf16();
    }
    text.len()
}

/// Converts a byte range of `text` to its start and end in UTF-16 code units.
pub(crate) fn utf16_range(text: &str, range: Range<usize>) -> [u32; 2] {
    [range.start, range.end]
        .map(|offset| u32::try_from(text[..offset].encode_utf16().count()).unwrap_or(u32::MAX))
}
