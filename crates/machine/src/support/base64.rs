//! Base64 encoding and decoding that behaves like the `base64` command.

use base64::{
    Engine, alphabet,
    engine::{GeneralPurpose, general_purpose::NO_PAD},
    prelude::BASE64_STANDARD,
};

/// A decoder for one unpadded group of up to four Base64 characters. Like the `base64` command, it
/// ignores unused trailing bits.
const GROUP_DECODER: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    NO_PAD.with_decode_allow_trailing_bits(true),
);

/// Encodes `bytes` as newline-terminated lines of `width` characters. If `width` is 0, the output
/// has no newlines at all.
pub(crate) fn encode(bytes: &[u8], width: usize) -> Vec<u8> {
    let encoded = BASE64_STANDARD.encode(bytes).into_bytes();
    if width == 0 {
        encoded
    } else {
        encoded
            .chunks(width)
            .flat_map(|line| [line, b"\n"].concat())
            .collect()
    }
}

/// Decodes `input` up to the first error. Returns the decoded bytes and whether all of the input
/// was valid.
///
/// Newlines are always skipped. If `ignore_garbage` is `true`, so are other non-Base64 characters.
/// Decoding continues after `=` padding.
pub(crate) fn decode(input: &[u8], ignore_garbage: bool) -> (Vec<u8>, bool) {
    let encoded: Vec<u8> = input
        .iter()
        .copied()
        .filter(|byte| *byte != b'\n')
        .filter(|byte| !ignore_garbage || *byte == b'=' || is_base64_digit(*byte))
        .collect();

    let mut decoded = Vec::new();
    for group in encoded.chunks(4) {
        let digit_count = group
            .iter()
            .take_while(|byte| is_base64_digit(**byte))
            .count();
        let (digits, padding) = group.split_at(digit_count);
        decoded.extend(GROUP_DECODER.decode(digits).unwrap_or_default());
        if group.len() < 4 || digits.len() < 2 || padding.iter().any(|byte| *byte != b'=') {
            return (decoded, false);
        }
    }
    (decoded, true)
}

fn is_base64_digit(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"+/".contains(&byte)
}
