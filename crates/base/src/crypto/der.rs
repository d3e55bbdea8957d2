//! Walks the structure of keys and certificates without validating them.
//!
//! Goals use this after every command, before the web app has loaded a full parser. It reads
//! elements of up to 64 KB.

use std::iter;

const BOOLEAN: u8 = 0x01;
pub(super) const INTEGER: u8 = 0x02;
pub(super) const BIT_STRING: u8 = 0x03;
pub(super) const OCTET_STRING: u8 = 0x04;
const OBJECT_IDENTIFIER: u8 = 0x06;
pub(super) const SEQUENCE: u8 = 0x30;

/// Returns `true` if `der` is exactly one `SEQUENCE`, the outer structure of every key and
/// certificate.
pub fn is_sequence(der: &[u8]) -> bool {
    matches!(split_element(der), Some(((SEQUENCE, _), [])))
}

/// Returns `true` if `certificate`'s basic constraints say `CA:TRUE`.
pub fn has_ca_constraint(certificate: &[u8]) -> bool {
    const EXTENSIONS: u8 = 0xa3;
    const BASIC_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 0x13];

    let [(SEQUENCE, body), ..] = sequence(certificate)[..] else {
        return false;
    };
    let [.., (EXTENSIONS, extensions)] = elements(body)[..] else {
        return false;
    };
    sequence(extensions).into_iter().any(|(_, extension)| {
        matches!(
            elements(extension)[..],
            [(OBJECT_IDENTIFIER, BASIC_CONSTRAINTS), .., (OCTET_STRING, value)]
                if matches!(sequence(value)[..], [(BOOLEAN, [0xff]), ..])
        )
    })
}

/// A DER element's tag and contents.
pub(super) type Element<'a> = (u8, &'a [u8]);

/// Returns the elements of the sequence that `der` starts with, or none if there's no sequence.
pub(super) fn sequence(der: &[u8]) -> Vec<Element<'_>> {
    match split_element(der) {
        Some(((SEQUENCE, contents), _)) => elements(contents),
        _ => Vec::new(),
    }
}

/// Returns consecutive elements, up to the first malformed one.
pub(super) fn elements(der: &[u8]) -> Vec<Element<'_>> {
    iter::successors(split_element(der), |(_, rest)| split_element(rest))
        .map(|(element, _)| element)
        .collect()
}

pub(super) fn split_element(der: &[u8]) -> Option<(Element<'_>, &[u8])> {
    let (tag, length, rest) = match der {
        [tag, 0x82, high, low, rest @ ..] => (*tag, u16::from_be_bytes([*high, *low]), rest),
        [tag, 0x81, length, rest @ ..] | [tag, length @ ..=0x7f, rest @ ..] => {
            (*tag, u16::from(*length), rest)
        }
        _ => return None,
    };
    let (contents, rest) = rest.split_at_checked(length.into())?;
    Some(((tag, contents), rest))
}
