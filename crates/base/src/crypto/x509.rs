//! Plain data types for X.509 certificates and certificate signing requests (CSRs), plus the
//! cryptographic jobs that parse, sign, and verify them.

use serde::{Deserialize, Serialize};

use super::{Job, JobOutput, KeyKind};
use crate::bytes::Bytes;

/// The maximum number of certificates in one file. Each certificate requires a signature check, so
/// this limit keeps parsing from taking too long.
pub const CERTIFICATES_MAX: usize = 200;

/// A certificate operation to run as a [`Job`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Task {
    /// Parses every certificate or CSR in a file. The result is [`TaskOutput::Read`].
    Read {
        /// The contents of the file to parse.
        file: Bytes,
        /// Whether to look for certificates or CSRs. PEM blocks of any other type are skipped.
        kind: Kind,
        /// Whether the file is in PEM format instead of DER.
        is_pem: bool,
    },
    /// Creates and signs a certificate or CSR. The result is [`TaskOutput::Read`].
    Sign(Box<Template>),
    /// Builds and verifies the chain from a certificate to a root. The result is
    /// [`TaskOutput::Checked`].
    Check {
        /// The certificate at the start of the chain.
        certificate: Box<Certificate>,
        /// The trust anchors, like those in OpenSSL's `-CAfile`.
        trusted: Vec<Certificate>,
        /// Intermediate certificates that the chain can use.
        untrusted: Vec<Certificate>,
        /// The Unix time, in seconds, at which the certificates must be valid.
        now: u64,
        /// Whether the chain must also suit a TLS server, like OpenSSL's `-purpose sslserver`.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        for_tls_server: bool,
    },
}

/// The result of a certificate [`Task`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TaskOutput {
    /// The certificates or CSRs that were parsed or signed. The list is empty if any of them is
    /// malformed.
    Read(Vec<Certificate>),
    /// The chain built by [`Task::Check`], including any verification errors.
    Checked(Chain),
}

impl Task {
    /// Wraps the task in a [`Job`] that a program can wait for.
    pub fn into_job(self) -> Job {
        Job::X509(Box::new(self))
    }
}

impl TaskOutput {
    /// Extracts the parsed or signed certificates from a job's output. Returns an empty list for
    /// any other kind of output.
    pub fn certificates(output: &JobOutput) -> Vec<Certificate> {
        if let JobOutput::X509(Self::Read(certificates)) = output {
            certificates.clone()
        } else {
            Vec::new()
        }
    }

    /// Extracts the certificate chain from a verification job's output. For any other kind of
    /// output, returns a chain with the error [`ChainError::NoLocalIssuer`].
    pub fn chain(output: &JobOutput) -> Chain {
        match output {
            JobOutput::X509(Self::Checked(chain)) => chain.clone(),
            _ => Chain {
                subjects: vec![Name::default()],
                errors: vec![(0, ChainError::NoLocalIssuer)],
                unsupported_algorithm: None,
            },
        }
    }
}

/// Distinguishes certificates from certificate signing requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// An X.509 certificate.
    Certificate,
    /// A PKCS #10 certificate signing request (CSR).
    Request,
}

impl Kind {
    /// Returns the label that follows `BEGIN` in a PEM file of this kind.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Certificate => "CERTIFICATE",
            Self::Request => "CERTIFICATE REQUEST",
        }
    }
}

/// Maps distinguished name attributes to their OIDs, as `(short name, OID)` pairs.
pub const ATTRIBUTES: [(&str, &str); 10] = [
    ("C", "2.5.4.6"),
    ("ST", "2.5.4.8"),
    ("L", "2.5.4.7"),
    ("O", "2.5.4.10"),
    ("OU", "2.5.4.11"),
    ("CN", "2.5.4.3"),
    ("emailAddress", "1.2.840.113549.1.9.1"),
    ("serialNumber", "2.5.4.5"),
    ("street", "2.5.4.9"),
    ("DC", "0.9.2342.19200300.100.1.25"),
];

/// A distinguished name, which identifies a certificate's subject or issuer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Name {
    /// The relative distinguished names. Each is a list of one or more `(short name, value)` pairs.
    #[serde(rename = "parts")]
    pub rdns: Vec<Vec<(String, String)>>,
    /// The name's original DER encoding. Empty if the name wasn't parsed from a certificate or CSR.
    pub der: Bytes,
    /// The name hash that OpenSSL uses to look up a certificate in a directory.
    pub hash: u32,
}

impl Name {
    /// Returns the first `CN` attribute, or an empty string if there isn't one.
    pub fn common_name(&self) -> &str {
        self.rdns
            .iter()
            .flatten()
            .find(|(name, _)| name == "CN")
            .map_or("", |(_, value)| value)
    }
}

/// The key usage flags, in bit order. Each entry has the flag's name in an OpenSSL configuration
/// file, followed by its name in OpenSSL's output.
pub const KEY_USAGES: [(&str, &str); 9] = [
    ("digitalSignature", "Digital Signature"),
    ("nonRepudiation", "Non Repudiation"),
    ("keyEncipherment", "Key Encipherment"),
    ("dataEncipherment", "Data Encipherment"),
    ("keyAgreement", "Key Agreement"),
    ("keyCertSign", "Certificate Sign"),
    ("cRLSign", "CRL Sign"),
    ("encipherOnly", "Encipher Only"),
    ("decipherOnly", "Decipher Only"),
];

/// The `keyCertSign` bit of [`Extension::KeyUsage`].
pub const KEY_CERT_SIGN: u16 = 1 << 5;

/// An X.509 v3 certificate extension.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Extension {
    /// The subject key identifier. In a [`Template`], leave it empty to have it computed.
    SubjectKey(Bytes),
    /// The authority key identifier. In a [`Template`], leave it empty to have it computed.
    AuthorityKey(Bytes),
    /// The basic constraints extension, which identifies CA certificates.
    Constraints {
        /// Whether the subject is a CA that can sign certificates.
        is_ca: bool,
        /// The maximum number of intermediate CAs below this one, or `None` for no limit.
        path_length: Option<u8>,
    },
    /// The key usage extension. Holds a bit mask in which bit `n` is entry `n` of [`KEY_USAGES`].
    KeyUsage(u16),
    /// The subject alternative names, which the certificate is valid for.
    AltNames(Vec<AltName>),
    /// Any other extension. Holds its OID.
    Other(String),
}

/// One of a certificate's subject alternative names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AltName {
    /// A host name, in ASCII. It can start with a wildcard.
    Dns(String),
    /// An email address, in ASCII.
    Email(String),
    /// A URI, in ASCII.
    Uri(String),
    /// The 4 or 16 bytes of an IP address, in network order.
    Ip(Bytes),
    /// Any other name, or a malformed one. Holds its DER encoding, so that it can be copied.
    Other(Bytes),
}

/// A certificate's issuer, serial number, and validity period. A CSR has none of these.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issuance {
    /// The name of the CA that signs the certificate.
    pub issuer: Name,
    /// The serial number, without leading zeros.
    pub serial: Bytes,
    /// The start of the validity period, as a Unix time in seconds.
    pub not_before: u64,
    /// The end of the validity period, as a Unix time in seconds.
    pub not_after: u64,
}

/// A parsed certificate or CSR.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificate {
    /// The complete DER encoding, including the signature.
    pub der: Bytes,
    /// The SHA-1 digest of the DER encoding.
    pub fingerprint: Bytes,
    /// The X.509 version as OpenSSL displays it, from 1 to 3.
    pub version: u8,
    /// The distinguished name of the entity that owns the public key.
    pub subject: Name,
    /// The issuer, serial number, and validity period, or `None` for a CSR.
    pub issuance: Option<Issuance>,
    /// The subject's public key, in DER format.
    pub public_key: Bytes,
    /// The public key's algorithm and size, or `None` if that kind of key isn't simulated.
    pub kind: Option<KeyKind>,
    /// The modulus of an RSA key, or the public point of an EC key.
    #[serde(rename = "number")]
    pub public_value: Bytes,
    /// The public exponent of an RSA key.
    pub exponent: u64,
    /// The extensions, as `(is_critical, extension)` pairs.
    pub extensions: Vec<(bool, Extension)>,
    /// OpenSSL's name for the signature algorithm, such as `sha256WithRSAEncryption`.
    pub algorithm: String,
    /// The signature, made with the issuer's key for a certificate or the subject's key for a CSR.
    pub signature: Bytes,
    /// The digest that was signed. It's empty if the signature algorithm isn't simulated.
    pub digest: Bytes,
    /// Whether the certificate's own public key verifies its signature.
    pub is_self_signed: bool,
}

impl Certificate {
    /// Returns `true` if this certificate can sign other certificates. A self-signed version 1
    /// certificate counts as a CA, even though it has no extensions.
    pub fn is_ca(&self) -> bool {
        let mut is_ca = self.version == 1 && self.is_self_signed;
        for (_, extension) in &self.extensions {
            match extension {
                Extension::Constraints { is_ca: true, .. } => is_ca = true,
                Extension::KeyUsage(bits) if bits & KEY_CERT_SIGN == 0 => return false,
                _ => {}
            }
        }
        is_ca
    }

    /// Returns the subject key identifier, if the certificate has that extension.
    pub fn subject_key(&self) -> Option<&Bytes> {
        self.extensions
            .iter()
            .find_map(|(_, extension)| match extension {
                Extension::SubjectKey(id) => Some(id),
                _ => None,
            })
    }
}

/// The contents of a certificate or CSR that hasn't been signed yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Template {
    /// The private key to sign with, in DER format.
    pub key: Bytes,
    /// The size of the SHA-2 digest to sign, in bits: 256, 384, or 512.
    pub digest_bits: u16,
    /// The distinguished name of the entity that owns the public key.
    pub subject: Name,
    /// The subject's public key in DER format, or `None` to derive it from `key`.
    pub public_key: Option<Bytes>,
    /// The issuer, serial number, and validity period, or `None` to create a CSR.
    pub issuance: Option<Issuance>,
    /// The certificate's extensions, or the ones that a CSR requests, as `(is_critical, extension)`
    /// pairs. An empty list produces a version 1 certificate.
    pub extensions: Vec<(bool, Extension)>,
}

/// The result of verifying a certificate chain. The chain is incomplete if an issuer is missing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chain {
    /// The subject of each certificate, starting with the one being verified.
    pub subjects: Vec<Name>,
    /// The verification errors as `(depth, error)` pairs, in the order that OpenSSL reports them.
    #[serde(rename = "flaws")]
    pub errors: Vec<(usize, ChainError)>,
    /// The name of an unsimulated signature algorithm, if the chain uses one. In that case, the
    /// chain couldn't be verified and `errors` is meaningless.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unsupported_algorithm: Option<String>,
}

/// A certificate verification error. Each discriminant is OpenSSL's code for that error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ChainError {
    /// A trusted certificate isn't a root, and its issuer wasn't found.
    NoIssuer = 2,
    /// The signature doesn't match the issuer's key.
    #[serde(rename = "signature")]
    BadSignature = 7,
    /// The certificate's validity period hasn't started.
    NotYetValid = 9,
    /// The certificate's validity period has ended.
    Expired = 10,
    /// The certificate being verified is self-signed and isn't trusted.
    SelfSigned = 18,
    /// The chain ends in a root that isn't trusted.
    UntrustedRoot = 19,
    /// No issuer was found for an untrusted certificate.
    NoLocalIssuer = 20,
    /// A CA has more intermediate CAs below it than its basic constraints allow.
    PathTooLong = 25,
    /// The certificate can't be used for the requested purpose.
    WrongPurpose = 26,
    /// The issuer's key usage doesn't include `keyCertSign`.
    NoCertificateSigning = 32,
    /// The issuer isn't allowed to sign certificates.
    #[serde(rename = "no-ca")]
    InvalidCa = 79,
}
