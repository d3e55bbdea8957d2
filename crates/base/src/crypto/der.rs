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

// Object identifiers, in their DER encoding.
const COMMON_NAME: &[u8] = &[0x55, 0x04, 0x03];
const SUBJECT_KEY: &[u8] = &[0x55, 0x1d, 0x0e];
const ALT_NAMES: &[u8] = &[0x55, 0x1d, 0x11];
const BASIC_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 0x13];
const AUTHORITY_KEY: &[u8] = &[0x55, 0x1d, 0x23];
const EXTENSION_REQUEST: &[u8] = &[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x09, 0x0e];

/// Returns `true` if `der` is exactly one `SEQUENCE`, the outer structure of every key and
/// certificate.
pub fn is_sequence(der: &[u8]) -> bool {
    matches!(split_element(der), Some(((SEQUENCE, _), [])))
}

/// Returns `true` if `certificate`'s basic constraints say `CA:TRUE`.
pub fn has_ca_constraint(certificate: &[u8]) -> bool {
    let constraints = sequence(extension(certificate, BASIC_CONSTRAINTS));
    matches!(constraints[..], [(BOOLEAN, [0xff]), ..])
}

/// Returns `true` if the subject of a certificate or CSR has this common name, ignoring case.
pub fn has_common_name(signed: &[u8], name: &str) -> bool {
    let mut attributes = elements(subject(signed))
        .into_iter()
        .flat_map(|(_, set)| elements(set));
    attributes.any(|(_, attribute)| {
        matches!(
            elements(attribute)[..],
            [(OBJECT_IDENTIFIER, COMMON_NAME), (_, value)]
                if value.eq_ignore_ascii_case(name.as_bytes())
        )
    })
}

/// Returns `true` if a certificate or CSR has a DNS subject alternative name that covers `host`.
/// As in a browser, a wildcard stands for exactly one label.
pub fn has_alt_name(signed: &[u8], host: &str) -> bool {
    const DNS_NAME: u8 = 0x82;

    let parent = host.split_once('.').map(|(_, parent)| parent);
    let names = sequence(extension(signed, ALT_NAMES));
    names.into_iter().any(|name| match (name, parent) {
        ((DNS_NAME, [b'*', b'.', rest @ ..]), Some(parent)) => {
            rest.eq_ignore_ascii_case(parent.as_bytes())
        }
        ((tag, name), _) => tag == DNS_NAME && name.eq_ignore_ascii_case(host.as_bytes()),
    })
}

/// Returns `true` if `certificate` names `ca` as its issuer. Their key identifiers, if both have
/// one, tell apart two CAs with the same name. The signature isn't verified.
pub fn is_issued_by(certificate: &[u8], ca: &[u8]) -> bool {
    const KEY_IDENTIFIER: u8 = 0x80;

    let [_algorithm, issuer, _validity, _subject, _key] = signed_sequences(certificate)[..] else {
        return false;
    };
    let authority_key = sequence(extension(certificate, AUTHORITY_KEY));
    let ca_key = split_element(extension(ca, SUBJECT_KEY));
    issuer == subject(ca)
        && match (authority_key.first(), ca_key) {
            (Some(&(KEY_IDENTIFIER, expected)), Some(((_, actual), _))) => expected == actual,
            _ => true,
        }
}

/// Returns the fields that the signature of a certificate or CSR covers.
fn signed_fields(signed: &[u8]) -> Vec<Element<'_>> {
    match sequence(signed)[..] {
        [(SEQUENCE, body), ..] => elements(body),
        _ => Vec::new(),
    }
}

/// Returns the contents of the signed fields that are sequences. In both a certificate and a CSR,
/// the last two are the subject and its public key.
pub(super) fn signed_sequences(signed: &[u8]) -> Vec<&[u8]> {
    let fields = signed_fields(signed).into_iter();
    fields
        .filter_map(|(tag, contents)| (tag == SEQUENCE).then_some(contents))
        .collect()
}

fn subject(signed: &[u8]) -> &[u8] {
    match signed_sequences(signed)[..] {
        [.., subject, _key] => subject,
        _ => &[],
    }
}

/// Returns the value of an extension that a certificate has or a CSR requests, or an empty slice.
fn extension<'a>(signed: &'a [u8], id: &[u8]) -> &'a [u8] {
    const CERTIFICATE_EXTENSIONS: u8 = 0xa3;
    const REQUEST_ATTRIBUTES: u8 = 0xa0;

    let extensions = match signed_fields(signed).last() {
        Some(&(CERTIFICATE_EXTENSIONS, extensions)) => extensions,
        Some(&(REQUEST_ATTRIBUTES, attributes)) => {
            value_of(elements(attributes), EXTENSION_REQUEST)
        }
        _ => &[],
    };
    value_of(sequence(extensions), id)
}

/// Finds the entry that starts with the object identifier `id`, and returns its last field.
fn value_of<'a>(entries: Vec<Element<'a>>, id: &[u8]) -> &'a [u8] {
    for (_, entry) in entries {
        if let [(OBJECT_IDENTIFIER, own), .., (_, value)] = elements(entry)[..]
            && own == id
        {
            return value;
        }
    }
    &[]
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
