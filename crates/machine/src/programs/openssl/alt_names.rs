//! The subject alternative name extension, which lists the names that a certificate is valid for
//! (`docs/reference/cluster-setup.md` §7.6).
//!
//! [`Extension`] has no variant for it, so this module handles its DER encoding.

use std::net::{IpAddr, Ipv4Addr};

use dojo_base::{
    bytes::to_hex,
    crypto::{
        der_elements,
        x509::{Certificate, ENCODED_VALUE, Extension},
    },
};

use super::config::Config;

/// The extension's name in options and configuration files.
pub(super) const NAME: &str = "subjectAltName";
pub(super) const OID: &str = "2.5.29.17";
const ENCODED_OID: &[u8] = &[0x55, 0x1d, 0x11];

const OBJECT_IDENTIFIER: u8 = 0x06;
const OCTET_STRING: u8 = 0x04;
const SEQUENCE: u8 = 0x30;
/// The bit that's set in the tag of an element that contains other elements.
const CONSTRUCTED: u8 = 0x20;
/// How deeply a CSR nests an extension. A certificate's extensions are closer to the top.
const DEPTH_MAX: u8 = 7;

const IP_ADDRESS: u8 = 0x87;
/// The label and DER tag of each kind of name that's stored as text.
const TEXT_KINDS: [(&str, u8); 3] = [("email", 0x81), ("DNS", 0x82), ("URI", 0x86)];

pub(super) enum NameError {
    /// OpenSSL rejects the name. Holds its library error.
    Invalid(String),
    Unsupported,
}

/// Parses items such as `DNS:example.com`, or one `@SECTION` of `config` that lists the names.
pub(super) fn parse(items: &[&str], config: Option<&Config>) -> Result<Extension, NameError> {
    let mut names = Vec::new();
    if let [item] = items
        && let Some(section) = item.strip_prefix('@')
    {
        let settings = config.and_then(|config| config.section(section));
        for (kind, value) in settings.ok_or(NameError::Unsupported)? {
            names.extend(encode_name(kind, value)?);
        }
    } else {
        for item in items {
            let (kind, value) = item.split_once(':').ok_or_else(|| {
                NameError::Invalid(
                    "1100007C:X509 V3 routines:v2i_GENERAL_NAME_ex:missing value:\
                     ../crypto/x509/v3_san.c:607:"
                        .to_owned(),
                )
            })?;
            names.extend(encode_name(kind.trim(), value.trim())?);
        }
    }
    Ok(writable(&encode(SEQUENCE, &names)?))
}

/// Encodes one name. `kind` can have a suffix, as in `DNS.1`, so that a section can repeat it.
fn encode_name(kind: &str, value: &str) -> Result<Vec<u8>, NameError> {
    let label = kind.split('.').next().unwrap_or_default();
    if label == "IP" {
        return match value.parse() {
            Ok(IpAddr::V4(address)) => encode(IP_ADDRESS, &address.octets()),
            Ok(IpAddr::V6(address)) => encode(IP_ADDRESS, &address.octets()),
            Err(_) => Err(NameError::Invalid(format!(
                "11000076:X509 V3 routines:a2i_GENERAL_NAME:bad ip address:\
                 ../crypto/x509/v3_san.c:552:value={value}"
            ))),
        };
    }
    let uses_subject = label == "email" && matches!(value, "copy" | "move");
    let is_literal = !uses_subject && value.bytes().all(|byte| byte.is_ascii_graphic());
    match TEXT_KINDS.iter().find(|(name, _)| *name == label) {
        Some((_, tag)) if is_literal => encode(*tag, value.as_bytes()),
        _ => Err(NameError::Unsupported),
    }
}

/// Encodes an element that isn't empty. The limit keeps a whole certificate below 64 KB, which is
/// the most that [`der_elements`] reads.
fn encode(tag: u8, contents: &[u8]) -> Result<Vec<u8>, NameError> {
    let header = match contents.len().to_be_bytes() {
        _ if !(1..0x8000).contains(&contents.len()) => return Err(NameError::Unsupported),
        [.., 0, length @ ..0x80] => vec![tag, length],
        [.., 0, length] => vec![tag, 0x81, length],
        [.., high, low] => vec![tag, 0x82, high, low],
    };
    Ok([&header, contents].concat())
}

fn writable(der: &[u8]) -> Extension {
    Extension::Other(format!("{OID}{ENCODED_VALUE}{}", to_hex(der)))
}

/// Returns `request`'s extension in the form that a new certificate takes.
pub(super) fn copy(request: &Certificate) -> Option<Extension> {
    find(&request.der.0, DEPTH_MAX).map(writable)
}

/// Formats the names as OpenSSL displays them, such as `DNS:example.com, IP Address:10.0.0.1`.
pub(super) fn format(certificate: &Certificate) -> String {
    let der = find(&certificate.der.0, DEPTH_MAX).unwrap_or_default();
    let names: Vec<String> = der_elements(der)
        .into_iter()
        .flat_map(|(_, names)| der_elements(names))
        .map(|(tag, value)| format_name(tag, value))
        .collect();
    names.join(", ")
}

fn format_name(tag: u8, value: &[u8]) -> String {
    if let Some((label, _)) = TEXT_KINDS.iter().find(|(_, other)| *other == tag) {
        let text = String::from_utf8_lossy(value).replace(char::is_control, ".");
        return format!("{label}:{text}");
    }
    if tag != IP_ADDRESS {
        return "<unsupported>".to_owned();
    }
    if let Ok(octets) = <[u8; 4]>::try_from(value) {
        return format!("IP Address:{}", Ipv4Addr::from(octets));
    }
    let groups: Vec<String> = (value.as_chunks().0.iter())
        .map(|group| format!("{:X}", u16::from_be_bytes(*group)))
        .collect();
    format!("IP Address:{}", groups.join(":"))
}

/// Returns the extension's value from anywhere in the first `depth` levels of `der`.
fn find(der: &[u8], depth: u8) -> Option<&[u8]> {
    let depth = depth.checked_sub(1)?;
    let elements = der_elements(der).into_iter();
    elements
        .filter(|(tag, _)| tag & CONSTRUCTED != 0)
        .find_map(|(_, contents)| match der_elements(contents)[..] {
            [(OBJECT_IDENTIFIER, ENCODED_OID), .., (OCTET_STRING, value)] => Some(value),
            _ => find(contents, depth),
        })
}
