//! Certificates and certificate requests as plain data, and the jobs that read, sign and check them.

use serde::{Deserialize, Serialize};

use super::{Job, JobOutput, KeyKind};
use crate::bytes::Bytes;

/// The most certificates that are read from one file. Each one costs a signature check.
pub const CERTIFICATES_MAX: usize = 200;

/// Something to compute with certificates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Task {
    /// Gives [`Answer::Read`] for all blocks of a kind in a file.
    Read {
        /// The file.
        file: Bytes,
        /// What is looked for.
        kind: Kind,
        /// The file is PEM, or else DER.
        is_pem: bool,
    },
    /// Gives [`Answer::Read`] for a new certificate or request.
    Sign(Box<Template>),
    /// Gives [`Answer::Checked`] for the chain from a certificate to a root.
    Check {
        /// The certificate.
        certificate: Box<Certificate>,
        /// The certificates that are trusted.
        trusted: Vec<Certificate>,
        /// Further certificates that the chain may use.
        untrusted: Vec<Certificate>,
        /// The present Unix time in seconds.
        now: u64,
    },
}

/// What a [`Task`] has given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    /// Certificates or requests; none where one of them is damaged.
    Read(Vec<Certificate>),
    /// A chain.
    Checked(Chain),
}

impl Task {
    /// Returns the job that computes it.
    pub fn job(self) -> Job {
        Job::X509(Box::new(self))
    }
}

impl Answer {
    /// Returns the certificates that a job has read or signed.
    pub fn certificates(output: &JobOutput) -> Vec<Certificate> {
        if let JobOutput::X509(Self::Read(certificates)) = output {
            certificates.clone()
        } else {
            Vec::new()
        }
    }

    /// Returns the chain that a job has checked. Any other output is a chain without a root.
    pub fn chain(output: &JobOutput) -> Chain {
        match output {
            JobOutput::X509(Self::Checked(chain)) => chain.clone(),
            _ => Chain {
                subjects: vec![Name::default()],
                flaws: vec![(0, Flaw::NoLocalIssuer)],
                unsupported_algorithm: None,
            },
        }
    }
}

/// A certificate, or the request for one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// X.509.
    Certificate,
    /// PKCS#10.
    Request,
}

impl Kind {
    /// Returns the label of its PEM block.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Certificate => "CERTIFICATE",
            Self::Request => "CERTIFICATE REQUEST",
        }
    }
}

/// The attributes of a name that have a short name, with their object identifiers.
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

/// A distinguished name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Name {
    /// Its relative names. Each has one attribute or more, with short name and value.
    pub parts: Vec<Vec<(String, String)>>,
    /// Its DER; empty for a new name.
    pub der: Bytes,
    /// The number by which OpenSSL finds it in a folder.
    pub hash: u32,
}

impl Name {
    /// Returns the common name; empty if there is none.
    pub fn common(&self) -> &str {
        self.parts
            .iter()
            .flatten()
            .find(|(name, _)| name == "CN")
            .map_or("", |(_, value)| value)
    }
}

/// The uses of a key in the order of their bits, as a configuration names them and as OpenSSL prints them.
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

/// An extension of a certificate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Extension {
    /// The identifier of the subject's key. An empty one is computed.
    SubjectKey(Bytes),
    /// The identifier of the issuer's key. An empty one is computed.
    AuthorityKey(Bytes),
    /// Basic constraints.
    Constraints {
        /// The subject may sign certificates.
        is_ca: bool,
        /// The number of CAs that may follow it.
        path_length: Option<u8>,
    },
    /// The bits of [`KEY_USAGES`].
    KeyUsage(u16),
    /// Another one, by its object identifier. It can only be read.
    Other(String),
}

/// What a certificate has and a request does not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Issuance {
    /// The issuer.
    pub issuer: Name,
    /// The serial number, without leading zeros.
    pub serial: Bytes,
    /// Unix time, in seconds, at which it becomes valid.
    pub not_before: u64,
    /// The same for its end.
    pub not_after: u64,
}

/// A certificate or a request that was read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificate {
    /// All of it in DER.
    pub der: Bytes,
    /// SHA-1 of that.
    pub fingerprint: Bytes,
    /// 1 to 3.
    pub version: u8,
    /// The subject.
    pub subject: Name,
    /// `None` for a request.
    pub issuance: Option<Issuance>,
    /// The public key in DER.
    pub public_key: Bytes,
    /// The kind of the key; `None` for one that is not simulated.
    pub kind: Option<KeyKind>,
    /// The modulus of an RSA key, or the point of an EC key.
    pub number: Bytes,
    /// The exponent of an RSA key.
    pub exponent: u64,
    /// The extensions, each after whether it is critical.
    pub extensions: Vec<(bool, Extension)>,
    /// The algorithm of the signature, as OpenSSL names it.
    pub algorithm: String,
    /// The signature.
    pub signature: Bytes,
    /// The digest that was signed; empty for an algorithm that is not simulated.
    pub digest: Bytes,
    /// Its own key has made the signature.
    pub is_self_signed: bool,
}

impl Certificate {
    /// Returns true if it may sign certificates. A root of version 1 may.
    pub fn is_ca(&self) -> bool {
        let has = |test: fn(&Extension) -> bool| {
            self.extensions.iter().any(|(_, extension)| test(extension))
        };
        let is_ca =
            has(|extension| matches!(extension, Extension::Constraints { is_ca: true, .. }));
        let may_not_sign =
            has(|extension| matches!(extension, Extension::KeyUsage(bits) if bits & 1 << 5 == 0));
        (is_ca || self.version == 1 && self.is_self_signed) && !may_not_sign
    }

    /// Returns the identifier of its key, if it has one.
    pub fn subject_key(&self) -> Option<&Bytes> {
        self.extensions.iter().find_map(|(_, one)| {
            if let Extension::SubjectKey(id) = one {
                Some(id)
            } else {
                None
            }
        })
    }
}

/// A certificate or a request that is to be signed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Template {
    /// The private key that signs, in DER.
    pub key: Bytes,
    /// Bits of the digest: 256, 384 or 512.
    pub digest_bits: u16,
    /// The subject.
    pub subject: Name,
    /// The subject's public key in DER; `None` for that of the key that signs.
    pub public_key: Option<Bytes>,
    /// `None` for a request.
    pub issuance: Option<Issuance>,
    /// The extensions of a certificate. Without any it has version 1.
    pub extensions: Vec<(bool, Extension)>,
}

/// The way from a certificate to a root, as far as it was found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chain {
    /// The subjects, from the certificate up.
    pub subjects: Vec<Name>,
    /// What is wrong, each after its depth, in the order in which OpenSSL finds it.
    pub flaws: Vec<(usize, Flaw)>,
    /// The algorithm of a signature that couldn't be checked because it isn't simulated. `flaws` means nothing then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unsupported_algorithm: Option<String>,
}

/// What is wrong with a chain, with the numbers of OpenSSL.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Flaw {
    /// A trusted certificate is no root, and its issuer is missing.
    NoIssuer = 2,
    /// The issuer's key has not made the signature.
    Signature = 7,
    /// The certificate is not valid yet.
    NotYetValid = 9,
    /// The certificate has expired.
    Expired = 10,
    /// The certificate is its own root, and not trusted.
    SelfSigned = 18,
    /// The root is not trusted.
    UntrustedRoot = 19,
    /// The issuer is missing.
    NoLocalIssuer = 20,
    /// The issuer may not sign certificates.
    NoCa = 79,
}
