//! The subject alternative name extension, which lists the names that a certificate is valid for
//! (`docs/reference/cluster-setup.md` §7.6).

use std::net::{IpAddr, Ipv4Addr};

use dojo_base::{
    bytes::Bytes,
    crypto::x509::{AltName, Extension},
};

use super::config::Config;

/// The extension's name in options and configuration files.
pub(super) const NAME: &str = "subjectAltName";

/// Keeps a whole certificate below 64 KB, which is the most that a goal can recognize.
const ENCODED_BYTES_MAX: usize = 0x7fff;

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
            names.push(parse_name(kind, value)?);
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
            names.push(parse_name(kind.trim(), value.trim())?);
        }
    }
    if !(1..=ENCODED_BYTES_MAX).contains(&names.iter().map(encoded_size).sum()) {
        return Err(NameError::Unsupported);
    }
    Ok(Extension::AltNames(names))
}

/// Parses one name. `kind` can have a suffix, as in `DNS.1`, so that a section can repeat it.
fn parse_name(kind: &str, value: &str) -> Result<AltName, NameError> {
    let is_literal = !value.is_empty() && value.bytes().all(|byte| byte.is_ascii_graphic());
    match kind.split('.').next().unwrap_or_default() {
        "IP" => match value.parse() {
            Ok(IpAddr::V4(address)) => Ok(AltName::Ip(Bytes(address.octets().into()))),
            Ok(IpAddr::V6(address)) => Ok(AltName::Ip(Bytes(address.octets().into()))),
            Err(_) => Err(NameError::Invalid(format!(
                "11000076:X509 V3 routines:a2i_GENERAL_NAME:bad ip address:\
                 ../crypto/x509/v3_san.c:552:value={value}"
            ))),
        },
        "DNS" if is_literal => Ok(AltName::Dns(value.to_owned())),
        "URI" if is_literal => Ok(AltName::Uri(value.to_owned())),
        // These two words take the address from the subject.
        "email" if is_literal && !matches!(value, "copy" | "move") => {
            Ok(AltName::Email(value.to_owned()))
        }
        _ => Err(NameError::Unsupported),
    }
}

/// Estimates a name's size in a certificate, including its tag and length.
fn encoded_size(name: &AltName) -> usize {
    2 + match name {
        AltName::Dns(text) | AltName::Email(text) | AltName::Uri(text) => text.len(),
        AltName::Ip(bytes) | AltName::Other(bytes) => bytes.0.len(),
    }
}

/// Formats the names as OpenSSL displays them, such as `DNS:example.com, IP Address:10.0.0.1`.
pub(super) fn format(names: &[AltName]) -> String {
    let format_name = |name: &AltName| match name {
        AltName::Dns(name) => format!("DNS:{name}"),
        AltName::Email(address) => format!("email:{address}"),
        AltName::Uri(uri) => format!("URI:{uri}"),
        AltName::Ip(address) => format!("IP Address:{}", format_address(&address.0)),
        AltName::Other(_) => "<unsupported>".to_owned(),
    };
    let names: Vec<_> = names.iter().map(format_name).collect();
    names.join(", ").replace(char::is_control, ".")
}

fn format_address(address: &[u8]) -> String {
    if let Ok(octets) = <[u8; 4]>::try_from(address) {
        return Ipv4Addr::from(octets).to_string();
    }
    let groups: Vec<String> = (address.as_chunks().0.iter())
        .map(|group| format!("{:X}", u16::from_be_bytes(*group)))
        .collect();
    groups.join(":")
}
