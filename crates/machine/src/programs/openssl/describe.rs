//! Certificates and requests in words: `-text`, names and dates (`docs/reference/road-from-an-empty-account.md` 7.4).

use dojo_base::{
    bytes::to_hex,
    clock::strftime,
    crypto::{
        KeyKind,
        x509::{Certificate, Extension, KEY_USAGES, Name},
    },
};
use time::OffsetDateTime;

/// How a name is written.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Style {
    /// `/C=US/O=A`, in 1.0.2.
    Slashes,
    /// `C=US, O=A`, in `-text` of 1.0.2.
    Commas,
    /// `C = US, O = "A, B"`, in `verify` of 1.0.2.
    Blanks,
    /// `C=US + O=A, CN=B`, everywhere in 3.2.
    Version3,
}

impl Style {
    /// Returns this style of 1.0.2, or the one of version 3.
    pub fn or_3(self, is_3: bool) -> Self {
        if is_3 { Self::Version3 } else { self }
    }
}

/// Returns a name.
pub(super) fn name(name: &Name, style: Style) -> String {
    let mut text = String::new();
    for (index, (short, value)) in name.parts.iter().flat_map(|part| part.iter().enumerate()) {
        text += match style {
            Style::Slashes => "/",
            _ if text.is_empty() => "",
            Style::Commas if short.len() > 2 => "/",
            Style::Blanks | Style::Version3 if index > 0 => " + ",
            _ => ", ",
        };
        let escaped = |prefix: &str| {
            let one = |byte: u8| {
                if byte.is_ascii() {
                    char::from(byte).into()
                } else {
                    format!("{prefix}{byte:02X}")
                }
            };
            value.bytes().map(one).collect::<String>()
        };
        text += &match style {
            Style::Version3 => format!("{short}={value}"),
            Style::Slashes | Style::Commas => format!("{short}={}", escaped("\\x")),
            Style::Blanks if value.contains([',', '+', ';', '<', '>']) => {
                format!("{short} = \"{}\"", escaped("\\"))
            }
            Style::Blanks => format!("{short} = {}", escaped("\\")),
        };
    }
    text
}

/// Returns a Unix time, such as `May 12 14:10:31 2023 GMT`.
pub(super) fn date(seconds: u64) -> String {
    let date = i64::try_from(seconds)
        .ok()
        .and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    date.and_then(|date| strftime(date, "%b %e %T %Y GMT"))
        .unwrap_or_else(|| "Bad time value".to_owned())
}

/// Returns bytes as pairs of hexadecimal digits with colons between them.
pub(super) fn pairs(bytes: &[u8]) -> String {
    bytes
        .iter()
        .map(|byte| to_hex(&[*byte]))
        .collect::<Vec<_>>()
        .join(":")
}

/// Returns the same in lines of so many bytes, each after so many blanks.
fn block(bytes: &[u8], width: usize, blanks: usize) -> String {
    let lines: Vec<_> = bytes
        .chunks(width)
        .map(|line| " ".repeat(blanks) + &pairs(line))
        .collect();
    lines.join(":\n") + "\n"
}

/// Returns what `-text` prints.
pub(super) fn text(certificate: &Certificate, is_3: bool) -> String {
    let Certificate {
        version, algorithm, ..
    } = certificate;
    let name = |shown| name(shown, Style::Commas.or_3(is_3));
    let head = match &certificate.issuance {
        None => format!(
            "Certificate Request:\n    Data:\n        Version: {} (0x0)\n",
            u8::from(is_3)
        ),
        Some(issuance) => format!(
            "Certificate:\n    Data:\n        Version: {version} (0x{})\n        Serial Number:{}\n{}Signature Algorithm: {algorithm}\n        Issuer: {}\n        Validity\n            Not Before: {}\n            Not After : {}\n",
            version.saturating_sub(1),
            serial(&issuance.serial.0),
            " ".repeat(if is_3 { 8 } else { 4 }),
            name(&issuance.issuer),
            date(issuance.not_before),
            date(issuance.not_after),
        ),
    };
    let more = match (&certificate.issuance, &certificate.extensions[..]) {
        (None, _) if is_3 => {
            "        Attributes:\n            (none)\n            Requested Extensions:\n"
                .to_owned()
        }
        (None, _) => "        Attributes:\n            a0:00\n".to_owned(),
        (Some(_), []) => String::new(),
        (Some(_), all) => all
            .iter()
            .fold("        X509v3 extensions:\n".to_owned(), |text, one| {
                text + &extension(one, is_3)
            }),
    };
    let (title, blanks) = if is_3 {
        ("    Signature Value:\n", 8)
    } else {
        ("", 9)
    };
    format!(
        "{head}        Subject: {}\n        Subject Public Key Info:\n{}{more}    Signature Algorithm: {algorithm}\n{title}{}",
        name(&certificate.subject),
        key(certificate, is_3),
        block(&certificate.signature.0, 18, blanks),
    )
}

/// Returns a serial number: one that fits into 63 bits on the same line, and any other on a line of its own.
fn serial(bytes: &[u8]) -> String {
    match bytes.iter().try_fold(0_i64, |sum, byte| {
        sum.checked_mul(256)?.checked_add((*byte).into())
    }) {
        Some(number) => format!(" {number} ({number:#x})"),
        None => format!("\n            {}", pairs(bytes)),
    }
}

fn key(certificate: &Certificate, is_3: bool) -> String {
    let (number, exponent, blanks) = (&certificate.number.0, certificate.exponent, " ".repeat(16));
    let curve = |bits: u32, name: &str| {
        let (point, blank) = (block(number, 15, 20), if is_3 { "" } else { " " });
        format!(
            "id-ecPublicKey\n{blanks}Public-Key: ({bits} bit)\n{blanks}pub:{blank}\n{point}{blanks}ASN1 OID: {name}\n{blanks}NIST CURVE: P-{bits}\n"
        )
    };
    let key = match certificate.kind {
        Some(KeyKind::Rsa(bits)) => {
            let sign: &[u8] = if bits.is_multiple_of(8) { &[0] } else { &[] };
            let modulus = block(&[sign, number].concat(), 15, 20);
            format!(
                "rsaEncryption\n{blanks}Public-Key: ({bits} bit)\n{blanks}Modulus:\n{modulus}{blanks}Exponent: {exponent} ({exponent:#x})\n"
            )
        }
        Some(KeyKind::P256) => curve(256, "prime256v1"),
        Some(KeyKind::P384) => curve(384, "secp384r1"),
        None => "\n            Unable to load Public Key\n".to_owned(),
    };
    format!("            Public Key Algorithm: {key}")
}

fn extension((is_critical, extension): &(bool, Extension), is_3: bool) -> String {
    let id = |id: &[u8]| pairs(id).to_uppercase();
    let (name, value) = match extension {
        Extension::SubjectKey(key) => ("X509v3 Subject Key Identifier", id(&key.0)),
        Extension::AuthorityKey(key) if is_3 => ("X509v3 Authority Key Identifier", id(&key.0)),
        Extension::AuthorityKey(key) => (
            "X509v3 Authority Key Identifier",
            format!("keyid:{}\n", id(&key.0)),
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
            let uses = KEY_USAGES
                .iter()
                .enumerate()
                .filter(|(bit, _)| bits & 1 << bit != 0);
            (
                "X509v3 Key Usage",
                uses.map(|(_, (_, words))| *words)
                    .collect::<Vec<_>>()
                    .join(", "),
            )
        }
        Extension::Other(oid) => (oid.as_str(), String::new()),
    };
    format!(
        "            {name}: {}\n                {value}\n",
        if *is_critical { "critical" } else { "" }
    )
}
