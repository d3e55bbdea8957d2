//! Base64, as several programs write and read it.

const LETTERS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// Returns bytes in base64. Lines have this width, and end with a line break; without a width it is one text.
pub fn encode(bytes: &[u8], width: usize) -> Vec<u8> {
    let mut letters = Vec::with_capacity(bytes.len() / 3 * 4 + 4);
    for group in bytes.chunks(3) {
        let bits = (0..3).fold(0, |bits, index| bits << 8 | usize::from(group.get(index).copied().unwrap_or(0)));
        let letter = |index: usize| if index > group.len() { b'=' } else { LETTERS[bits >> (18 - 6 * index) & 63] };
        letters.extend((0..4).map(letter));
    }
    if width == 0 { letters } else { letters.chunks(width).flat_map(|line| [line, b"\n"].concat()).collect() }
}

/// Returns the bytes up to the first mistake, and whether there is none.
pub fn decode(letters: &[u8], ignores_others: bool) -> (Vec<u8>, bool) {
    let value = |letter: u8| LETTERS.iter().position(|known| *known == letter);
    let is_read = |letter: &u8| *letter != b'\n' && (!ignores_others || *letter == b'=' || value(*letter).is_some());
    let letters: Vec<u8> = letters.iter().copied().filter(is_read).collect();
    let mut bytes = Vec::with_capacity(letters.len() / 4 * 3);
    for group in letters.chunks(4) {
        let values: Vec<usize> = group.iter().map_while(|letter| value(*letter)).collect();
        let bits = (0..4).fold(0, |bits, index| bits << 6 | values.get(index).copied().unwrap_or(0));
        let count = (values.len() * 6 / 8).min(3);
        bytes.extend((0..count).map(|index| (bits >> (16 - 8 * index)) as u8));
        let is_filled = group.len() == 4 && group[values.len()..].iter().all(|letter| *letter == b'=');
        if !is_filled || values.len() < 2 {
            return (bytes, false);
        }
    }
    (bytes, true)
}
