//! Base64, as several programs write and read it.

use base64::{
    Engine, alphabet,
    engine::{GeneralPurpose, general_purpose::NO_PAD},
    prelude::BASE64_STANDARD,
};

/// Decodes a group of up to four letters without its padding. The real programs ignore bits that are left over.
const GROUP: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    NO_PAD.with_decode_allow_trailing_bits(true),
);

/// Returns bytes in base64. Lines have this width, and end with a line break; without a width it is one text.
pub fn encode(bytes: &[u8], width: usize) -> Vec<u8> {
    let letters = BASE64_STANDARD.encode(bytes).into_bytes();
    if width == 0 {
        letters
    } else {
        letters
            .chunks(width)
            .flat_map(|line| [line, b"\n"].concat())
            .collect()
    }
}

/// Returns the bytes up to the first mistake, and whether there is none. More may follow behind a padding.
pub fn decode(letters: &[u8], ignores_others: bool) -> (Vec<u8>, bool) {
    let is_digit = |letter: &u8| letter.is_ascii_alphanumeric() || b"+/".contains(letter);
    let is_read =
        |letter: &u8| *letter != b'\n' && (!ignores_others || *letter == b'=' || is_digit(letter));
    let letters: Vec<u8> = letters.iter().copied().filter(is_read).collect();
    let mut bytes = Vec::new();
    for group in letters.chunks(4) {
        let (digits, padding) =
            group.split_at(group.iter().take_while(|letter| is_digit(letter)).count());
        bytes.extend(GROUP.decode(digits).unwrap_or_default());
        if group.len() < 4 || digits.len() < 2 || padding.iter().any(|letter| *letter != b'=') {
            return (bytes, false);
        }
    }
    (bytes, true)
}
