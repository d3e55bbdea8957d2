//! Explains why a tool rejected a file.
//!
//! The real tools report a file in the wrong encoding or format with a generic error. A simulated
//! tool prints that same error and then adds a notice from this module. These functions only
//! identify the likely cause, so call them after a tool rejects a file, not to validate the file.

use std::fmt;

use crate::{crypto::der, saved};

const UTF_8_BOM: &[u8] = b"\xef\xbb\xbf";

/// The maximum length, in bytes, of a PEM label quoted in a notice. Real labels are much shorter.
const LABEL_MAX: usize = 64;

/// What a tool expects to find in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// An X.509 certificate in PEM format.
    Certificate,
    /// A public key in PEM format, labeled `PUBLIC KEY`.
    PublicKey,
    /// An unencrypted private key in PEM format.
    PrivateKey,
    /// A JSON document.
    Json,
    /// UTF-8 text with no particular format. Only the file's encoding is checked.
    Text,
    /// Raw bytes, such as a signature.
    Binary,
}

/// The likely reason a tool rejected a file, such as the wrong encoding or PEM type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The file contains nothing but whitespace.
    Empty,
    /// The file is UTF-8 with a byte-order mark.
    ByteOrderMark,
    /// The file is UTF-16, which is what `>` writes in Windows PowerShell.
    Utf16,
    /// The file is binary DER instead of PEM.
    Der,
    /// The file is an OpenSSH public key.
    OpenSsh,
    /// The file is PEM, but not the expected type. Holds the label of its first block.
    PemType(String),
    /// The file is a private key that's protected by a passphrase.
    Encrypted,
    /// The file has a `BEGIN` line, but the block is incomplete or corrupt.
    DamagedPem,
    /// The file has no PEM block at all.
    NotPem,
    /// The file isn't valid JSON. Holds the parser's message, with the line and column.
    JsonSyntax(String),
}

/// An explanation of how a file differs from what a tool expected.
///
/// The `Display` output is meant to follow the file's name. It states the problem and then suggests
/// a fix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnosis {
    /// The kind of content the tool expected.
    pub expected: Expected,
    /// What's wrong with the file.
    pub cause: Cause,
}

/// Works out why a tool rejected a file. Returns `None` if the encoding and format look right.
pub fn diagnose(bytes: &[u8], expected: Expected) -> Option<Diagnosis> {
    let cause = find_cause(bytes, expected)?;
    Some(Diagnosis { expected, cause })
}

/// Builds a notice that explains why the file `name` was rejected, or returns `None` if
/// [`diagnose`] finds nothing wrong. `name` is also substituted into any suggested command.
pub fn explain(name: &str, bytes: &[u8], expected: Expected) -> Option<String> {
    let explanation = diagnose(bytes, expected)?.to_string().replace("FILE", name);
    Some(format!("{name} {explanation}"))
}

fn find_cause(bytes: &[u8], expected: Expected) -> Option<Cause> {
    if bytes.trim_ascii().is_empty() {
        return Some(Cause::Empty);
    }
    let has_utf_16_bom = matches!(bytes, [0xff, 0xfe, ..] | [0xfe, 0xff, ..]);
    if has_utf_16_bom || (expected != Expected::Binary && is_unmarked_utf_16(bytes)) {
        return Some(Cause::Utf16);
    }

    // Like OpenSSL, the key parsers skip a byte-order mark, so it can't cause a key to be rejected.
    let is_key = matches!(expected, Expected::PublicKey | Expected::PrivateKey);
    if !is_key && bytes.starts_with(UTF_8_BOM) {
        return Some(Cause::ByteOrderMark);
    }
    let bytes = bytes.strip_prefix(UTF_8_BOM).unwrap_or(bytes);

    match expected {
        Expected::Certificate | Expected::PublicKey | Expected::PrivateKey => {
            pem_cause(bytes, expected)
        }
        Expected::Json => {
            let error = saved::parse(&String::from_utf8_lossy(bytes)).err()?;
            Some(Cause::JsonSyntax(error.to_string()))
        }
        Expected::Text | Expected::Binary => None,
    }
}

/// Detects UTF-16 text that has no byte-order mark. In UTF-16, one of each ASCII character's two
/// bytes is zero, so this looks for that pattern in the first two characters.
fn is_unmarked_utf_16(bytes: &[u8]) -> bool {
    matches!(
        bytes,
        [1..=127, 0, 1..=127, 0, ..] | [0, 1..=127, 0, 1..=127, ..]
    )
}

fn pem_cause(bytes: &[u8], expected: Expected) -> Option<Cause> {
    if der::is_sequence(bytes) {
        return Some(Cause::Der);
    }

    let text = String::from_utf8_lossy(bytes);
    if ["ssh-", "ecdsa-sha2-", "---- BEGIN SSH2"]
        .iter()
        .any(|start| text.starts_with(start))
    {
        return Some(Cause::OpenSsh);
    }

    let blocks = pem::parse_many(bytes).unwrap_or_default();
    let Some(first) = blocks.first() else {
        return Some(if text.contains("-----BEGIN ") {
            Cause::DamagedPem
        } else {
            Cause::NotPem
        });
    };
    match blocks.iter().find(|block| expected.accepts(block.tag())) {
        Some(_) if expected == Expected::PrivateKey && crate::crypto::is_protected(bytes) => {
            Some(Cause::Encrypted)
        }
        Some(block) if der::is_sequence(block.contents()) => None,
        None if first.tag().len() <= LABEL_MAX => Some(Cause::PemType(first.tag().to_owned())),
        _ => Some(Cause::DamagedPem),
    }
}

impl Expected {
    fn accepts(self, label: &str) -> bool {
        match self {
            Self::Certificate => label == "CERTIFICATE",
            Self::PublicKey => label == "PUBLIC KEY",
            Self::PrivateKey => label.ends_with("PRIVATE KEY") && label != "OPENSSH PRIVATE KEY",
            Self::Json | Self::Text | Self::Binary => false,
        }
    }

    fn noun(self) -> &'static str {
        match self {
            Self::Certificate => "certificate",
            Self::PublicKey => "public key",
            Self::PrivateKey => "private key",
            Self::Json | Self::Text | Self::Binary => "file",
        }
    }

    fn openssl_command(self) -> &'static str {
        match self {
            Self::Certificate => "x509",
            Self::PublicKey => "pkey -pubin",
            _ => "pkey",
        }
    }
}

impl fmt::Display for Diagnosis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SAVE_AS_UTF_8: &str = "Save it as UTF-8 without a byte-order mark.";
        let noun = self.expected.noun();
        match &self.cause {
            Cause::Empty => f.write_str("is empty. Check the command that created it."),
            Cause::ByteOrderMark | Cause::Utf16 if self.expected == Expected::Binary => write!(
                f,
                "was saved as text, which corrupts binary data. Create it again with OpenSSL's \
                 -out option or a binary copy, not with PowerShell's > or an editor."
            ),
            Cause::ByteOrderMark => write!(f, "begins with a byte-order mark. {SAVE_AS_UTF_8}"),
            Cause::Utf16 => write!(f, "is in UTF-16. {SAVE_AS_UTF_8}"),
            Cause::Der => write!(
                f,
                "is in DER format, not PEM. Convert the {noun} with: \
                 openssl {} -inform DER -in FILE -out FILE.pem",
                self.expected.openssl_command()
            ),
            Cause::OpenSsh if self.expected == Expected::PublicKey => f.write_str(
                "is in OpenSSH format, not PEM. Convert it with: \
                 ssh-keygen -e -m PKCS8 -f FILE",
            ),
            Cause::OpenSsh => write!(
                f,
                "is an OpenSSH public key. Use a {noun} in PEM format instead."
            ),
            Cause::PemType(label) => {
                write!(f, "is {} (BEGIN {label}). ", describe(label))?;
                match conversion(label, self.expected) {
                    Some(command) => {
                        write!(f, "Get the {noun} in the expected format with: {command}")
                    }
                    None => write!(f, "Use the {noun} instead."),
                }
            }
            Cause::Encrypted => f.write_str(
                "is protected by a passphrase. Decrypt it with: \
                 openssl pkey -in FILE -out FILE.pem",
            ),
            Cause::DamagedPem => write!(
                f,
                "doesn't contain a complete {noun}: the PEM block is truncated or corrupt. Copy it \
                 again, including the BEGIN and END lines."
            ),
            Cause::NotPem => write!(
                f,
                "isn't a {noun} in PEM format: it has no -----BEGIN line."
            ),
            Cause::JsonSyntax(error) => write!(
                f,
                "isn't valid JSON: {error}. Fix the syntax and try again."
            ),
        }
    }
}

fn describe(label: &str) -> &'static str {
    match label {
        "CERTIFICATE" => "a certificate",
        "PUBLIC KEY" => "a public key",
        "RSA PUBLIC KEY" => "a public key in PKCS #1 format",
        "OPENSSH PRIVATE KEY" => "a private key in OpenSSH format",
        "PKCS7" => "a PKCS #7 bundle",
        _ if label.ends_with("PRIVATE KEY") => "a private key",
        _ if label.ends_with("CERTIFICATE REQUEST") => "a certificate signing request",
        _ => "another type of PEM file",
    }
}

/// Suggests a command that extracts the `expected` data from a PEM block of type `label`. Returns
/// `None` if there's no such command.
fn conversion(label: &str, expected: Expected) -> Option<&'static str> {
    Some(match (expected, label) {
        (_, "OPENSSH PRIVATE KEY") => return None,
        (Expected::PublicKey, "RSA PUBLIC KEY") => "openssl rsa -RSAPublicKey_in -in FILE -pubout",
        (Expected::PublicKey, "CERTIFICATE") => "openssl x509 -in FILE -pubkey -noout",
        (Expected::PublicKey, _) if label.ends_with("CERTIFICATE REQUEST") => {
            "openssl req -in FILE -pubkey -noout"
        }
        (Expected::PublicKey, _) if label.ends_with("PRIVATE KEY") => {
            "openssl pkey -in FILE -pubout"
        }
        (Expected::Certificate, "PKCS7") => "openssl pkcs7 -in FILE -print_certs",
        (Expected::Certificate, "TRUSTED CERTIFICATE") => "openssl x509 -in FILE",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A `SEQUENCE` that holds the integer 1.
    const DER: &[u8] = b"\x30\x03\x02\x01\x01";

    fn block(label: &str) -> String {
        pem::encode(&pem::Pem::new(label, DER))
    }

    fn cause(bytes: impl AsRef<[u8]>, expected: Expected) -> Option<Cause> {
        diagnose(bytes.as_ref(), expected).map(|diagnosis| diagnosis.cause)
    }

    #[test]
    fn files_in_the_right_format_have_no_diagnosis() {
        assert_eq!(cause(block("CERTIFICATE"), Expected::Certificate), None);
        assert_eq!(
            cause(
                block("PRIVATE KEY") + &block("CERTIFICATE"),
                Expected::Certificate
            ),
            None
        );
        assert_eq!(
            cause(
                format!("\u{feff}{}", block("PUBLIC KEY")),
                Expected::PublicKey
            ),
            None
        );
        assert_eq!(cause(block("EC PRIVATE KEY"), Expected::PrivateKey), None);
        assert_eq!(cause("{\"a\": [1]}\r\n", Expected::Json), None);
        assert_eq!(cause(b"\x01\0\x03\0", Expected::Binary), None);
    }

    #[test]
    fn encodings_are_recognized() {
        for text in ["\u{feff}{}", "{}"] {
            for unit in [u16::to_le_bytes, u16::to_be_bytes] {
                let bytes: Vec<u8> = text.encode_utf16().flat_map(unit).collect();
                assert_eq!(cause(bytes, Expected::Json), Some(Cause::Utf16));
            }
        }
        assert_eq!(
            cause("\u{feff}{}", Expected::Json),
            Some(Cause::ByteOrderMark)
        );
        assert_eq!(cause(" \r\n", Expected::Certificate), Some(Cause::Empty));
    }

    #[test]
    fn other_formats_are_recognized() {
        let key = block("PUBLIC KEY");
        assert_eq!(cause(DER, Expected::PublicKey), Some(Cause::Der));
        assert_eq!(
            cause("ssh-rsa AAAA alice", Expected::PublicKey),
            Some(Cause::OpenSsh)
        );
        assert_eq!(cause("MAMCAQE=", Expected::PublicKey), Some(Cause::NotPem));
        assert_eq!(
            cause(&key[..40], Expected::PublicKey),
            Some(Cause::DamagedPem)
        );
        assert_eq!(
            cause(key.replace("MAMCAQE=", "MAMC"), Expected::PublicKey),
            Some(Cause::DamagedPem)
        );
        assert_eq!(
            cause(&key, Expected::Certificate),
            Some(Cause::PemType("PUBLIC KEY".to_owned()))
        );
        assert_eq!(
            cause(block("ENCRYPTED PRIVATE KEY"), Expected::PrivateKey),
            Some(Cause::Encrypted)
        );
    }

    #[test]
    fn notice_includes_file_name_cause_and_fix() {
        assert_eq!(
            explain(
                "a.pem",
                block("RSA PUBLIC KEY").as_bytes(),
                Expected::PublicKey
            )
            .unwrap(),
            "a.pem is a public key in PKCS #1 format (BEGIN RSA PUBLIC KEY). Get the public key in \
             the expected format with: openssl rsa -RSAPublicKey_in -in a.pem -pubout"
        );
        assert_eq!(
            explain("token", b"{\n\"a\": 1,\n}", Expected::Json).unwrap(),
            "token isn't valid JSON: trailing comma at line 3 column 1. Fix the syntax and try \
             again."
        );
    }
}
