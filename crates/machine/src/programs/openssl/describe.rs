//! Display formatting for certificates and CSRs: distinguished names, dates, and `-text` output
//! (`docs/reference/cluster-setup.md` §7.4).

use dojo_base::{
    bytes::to_hex,
    clock::strftime,
    crypto::{
        KeyKind,
        x509::{Certificate, Extension, KEY_USAGES, Name},
    },
};
use time::OffsetDateTime;

use super::alt_names;

/// The number of bytes on each line of a modulus or EC point in `-text` output.
const KEY_BYTES_PER_LINE: usize = 15;
/// The number of spaces before each line of a modulus or EC point.
const KEY_INDENT: usize = 20;
const SIGNATURE_BYTES_PER_LINE: usize = 18;

/// The format of a distinguished name, which depends on the command and the OpenSSL version.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum NameStyle {
    /// A slash-separated name, such as `/C=US/O=A`. This is the default in OpenSSL 1.0.2.
    Slashes,
    /// A comma-separated name, such as `C=US, O=A`. OpenSSL 1.0.2 uses this for `-text`.
    Commas,
    /// A name with spaces around `=`, as in `C = US, O = "A, B"`. OpenSSL 1.0.2's `verify` uses it.
    Spaced,
    /// The style that OpenSSL 3.2 uses for all names, such as `C=US + O=A, CN=B`.
    Version3,
}

impl NameStyle {
    pub(crate) fn or_v3(self, is_v3: bool) -> Self {
        if is_v3 { Self::Version3 } else { self }
    }
}

pub(super) fn name(name: &Name, style: NameStyle) -> String {
    let mut text = String::new();
    for rdn in &name.rdns {
        for (index, (attribute, value)) in rdn.iter().enumerate() {
            text += match style {
                NameStyle::Slashes => "/",
                _ if text.is_empty() => "",
                NameStyle::Commas if attribute.len() > 2 => "/",
                NameStyle::Spaced | NameStyle::Version3 if index > 0 => " + ",
                _ => ", ",
            };
            text += &match style {
                NameStyle::Version3 => format!("{attribute}={value}"),
                NameStyle::Slashes | NameStyle::Commas => {
                    format!("{attribute}={}", escape_non_ascii(value, "\\x"))
                }
                NameStyle::Spaced if value.contains([',', '+', ';', '<', '>']) => {
                    format!("{attribute} = \"{}\"", escape_non_ascii(value, "\\"))
                }
                NameStyle::Spaced => format!("{attribute} = {}", escape_non_ascii(value, "\\")),
            };
        }
    }
    text
}

/// Replaces each non-ASCII byte with `prefix` and two hex digits.
fn escape_non_ascii(value: &str, prefix: &str) -> String {
    let mut escaped = String::new();
    for byte in value.bytes() {
        if byte.is_ascii() {
            escaped.push(char::from(byte));
        } else {
            escaped += &format!("{prefix}{byte:02X}");
        }
    }
    escaped
}

/// Formats a Unix timestamp as a certificate date, such as `May 12 14:10:31 2023 GMT`.
pub(super) fn date(seconds: u64) -> String {
    let date = i64::try_from(seconds)
        .ok()
        .and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    date.and_then(|date| strftime(date, "%b %e %T %Y GMT"))
        .unwrap_or_else(|| "Bad time value".to_owned())
}

/// Formats `bytes` as colon-separated hex, such as `0a:1b:2c`.
pub(super) fn colon_hex(bytes: &[u8]) -> String {
    bytes
        .iter()
        .map(|byte| to_hex(&[*byte]))
        .collect::<Vec<_>>()
        .join(":")
}

/// Formats bytes as indented lines of colon-separated hex.
fn hex_block(bytes: &[u8], bytes_per_line: usize, indent: usize) -> String {
    let lines: Vec<_> = bytes
        .chunks(bytes_per_line)
        .map(|line| " ".repeat(indent) + &colon_hex(line))
        .collect();
    lines.join(":\n") + "\n"
}

pub(super) fn text(certificate: &Certificate, is_v3: bool) -> String {
    let Certificate {
        version, algorithm, ..
    } = certificate;
    let style = NameStyle::Commas.or_v3(is_v3);

    let header = match &certificate.issuance {
        None => format!(
            "Certificate Request:\n    Data:\n        Version: {} (0x0)\n",
            u8::from(is_v3)
        ),
        Some(issuance) => format!(
            concat!(
                "Certificate:\n",
                "    Data:\n",
                "        Version: {version} (0x{encoded_version})\n",
                "        Serial Number:{serial}\n",
                "{indent}Signature Algorithm: {algorithm}\n",
                "        Issuer: {issuer}\n",
                "        Validity\n",
                "            Not Before: {not_before}\n",
                "            Not After : {not_after}\n",
            ),
            version = version,
            encoded_version = version.saturating_sub(1),
            serial = serial(&issuance.serial.0),
            indent = " ".repeat(if is_v3 { 8 } else { 4 }),
            algorithm = algorithm,
            issuer = name(&issuance.issuer, style),
            not_before = date(issuance.not_before),
            not_after = date(issuance.not_after),
        ),
    };

    let (title, indent) = match (&certificate.issuance, &certificate.extensions[..]) {
        (None, []) if is_v3 => (
            "        Attributes:\n            (none)\n            Requested Extensions:\n",
            0,
        ),
        (None, []) => ("        Attributes:\n            a0:00\n", 0),
        (None, _) if is_v3 => (
            "        Attributes:\n            Requested Extensions:\n",
            16,
        ),
        (None, _) => ("        Attributes:\n        Requested Extensions:\n", 12),
        (Some(_), []) => ("", 0),
        (Some(_), _) => ("        X509v3 extensions:\n", 12),
    };
    let mut extensions = title.to_owned();
    for extension in &certificate.extensions {
        extensions += &format_extension(extension, indent, is_v3);
    }

    let (signature_title, signature_indent) = if is_v3 {
        ("    Signature Value:\n", 8)
    } else {
        ("", 9)
    };
    format!(
        concat!(
            "{header}",
            "        Subject: {subject}\n",
            "        Subject Public Key Info:\n",
            "{public_key}",
            "{extensions}",
            "    Signature Algorithm: {algorithm}\n",
            "{signature_title}",
            "{signature}",
        ),
        header = header,
        subject = name(&certificate.subject, style),
        public_key = public_key(certificate, is_v3),
        extensions = extensions,
        algorithm = algorithm,
        signature_title = signature_title,
        signature = hex_block(
            &certificate.signature.0,
            SIGNATURE_BYTES_PER_LINE,
            signature_indent
        ),
    )
}

/// Formats a serial number for `-text` output. A number that fits in 63 bits stays on the same line
/// as its label, and a larger one goes on the next line in hex.
fn serial(bytes: &[u8]) -> String {
    let number = bytes.iter().try_fold(0_i64, |sum, byte| {
        sum.checked_mul(256)?.checked_add((*byte).into())
    });
    match number {
        Some(number) => format!(" {number} ({number:#x})"),
        None => format!("\n            {}", colon_hex(bytes)),
    }
}

fn public_key(certificate: &Certificate, is_v3: bool) -> String {
    let number = &certificate.public_value.0;
    let exponent = certificate.exponent;
    let indent = " ".repeat(16);
    let ec_key = |bits: u32, curve: &str| {
        let point = hex_block(number, KEY_BYTES_PER_LINE, KEY_INDENT);
        let trailing_space = if is_v3 { "" } else { " " };
        format!(
            "id-ecPublicKey\n\
             {indent}Public-Key: ({bits} bit)\n\
             {indent}pub:{trailing_space}\n\
             {point}\
             {indent}ASN1 OID: {curve}\n\
             {indent}NIST CURVE: P-{bits}\n"
        )
    };

    let key = match certificate.kind {
        Some(KeyKind::Rsa(bits)) => {
            // OpenSSL prints the modulus as a signed integer, so it adds a leading zero byte if the
            // top bit is set. That happens when the key size is a multiple of 8.
            let sign: &[u8] = if bits.is_multiple_of(8) { &[0] } else { &[] };
            let modulus = hex_block(&[sign, number].concat(), KEY_BYTES_PER_LINE, KEY_INDENT);
            format!(
                "rsaEncryption\n\
                 {indent}Public-Key: ({bits} bit)\n\
                 {indent}Modulus:\n\
                 {modulus}\
                 {indent}Exponent: {exponent} ({exponent:#x})\n"
            )
        }
        Some(KeyKind::P256) => ec_key(256, "prime256v1"),
        Some(KeyKind::P384) => ec_key(384, "secp384r1"),
        None => "\n            Unable to load Public Key\n".to_owned(),
    };
    format!("            Public Key Algorithm: {key}")
}

/// Returns the output of `x509 -ext subjectAltName`, or `None` if there's no such extension.
pub(super) fn alt_names_extension(certificate: &Certificate) -> Option<String> {
    let extension =
        (certificate.extensions.iter()).find(|(_, it)| matches!(it, Extension::AltNames(_)))?;
    Some(format_extension(extension, 0, true))
}

fn format_extension(
    (is_critical, extension): &(bool, Extension),
    indent: usize,
    is_v3: bool,
) -> String {
    let key_id = |id: &[u8]| colon_hex(id).to_uppercase();
    let (name, value) = match extension {
        Extension::SubjectKey(id) => ("X509v3 Subject Key Identifier", key_id(&id.0)),
        Extension::AuthorityKey(id) if is_v3 => ("X509v3 Authority Key Identifier", key_id(&id.0)),
        Extension::AuthorityKey(id) => (
            "X509v3 Authority Key Identifier",
            format!("keyid:{}\n", key_id(&id.0)),
        ),
        Extension::Constraints { is_ca, path_length } => {
            let length = path_length
                .map(|length| format!(", pathlen:{length}"))
                .unwrap_or_default();
            (
                "X509v3 Basic Constraints",
                format!("CA:{}{length}", if *is_ca { "TRUE" } else { "FALSE" }),
            )
        }
        Extension::KeyUsage(bits) => {
            let usages: Vec<&str> = KEY_USAGES
                .iter()
                .enumerate()
                .filter(|(bit, _)| bits & (1 << bit) != 0)
                .map(|(_, (_, label))| *label)
                .collect();
            ("X509v3 Key Usage", usages.join(", "))
        }
        Extension::AltNames(names) => ("X509v3 Subject Alternative Name", alt_names::format(names)),
        Extension::Other(oid) => (oid.as_str(), String::new()),
    };
    let critical = if *is_critical { "critical" } else { "" };
    let indent = " ".repeat(indent);
    format!("{indent}{name}: {critical}\n{indent}    {value}\n")
}
