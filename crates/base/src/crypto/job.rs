//! What can be computed, and what comes of it.

use serde::{Deserialize, Serialize};

use super::{keys, search::Search, x509};
use crate::{bytes::Bytes, saved::embedded};

/// Something to compute.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Job {
    /// A part of the search for an RSA key, short enough to be heard in between.
    Search(Search),
    /// A new key from a seed: on the curve P-256 for 32 bytes, and on P-384 for 48.
    NewEcKey(Bytes),
    /// What the file of a key holds.
    Read {
        /// The file: PEM, or DER.
        key: Bytes,
        /// What protects it.
        passphrase: Option<String>,
        /// It is a public key, or else a private one.
        is_public: bool,
    },
    /// A key in another form. A public key has no form but that.
    Write {
        /// The file of the key: PEM, or DER.
        key: Bytes,
        /// The form.
        form: Form,
    },
    /// The signature over a digest of SHA-2: PKCS#1 v1.5 with an RSA key, ECDSA with an EC key.
    Sign {
        /// The file of the private key.
        key: Bytes,
        /// 32 bytes for SHA-256.
        digest: Bytes,
    },
    /// The signature over a few bytes that are not marked as a digest: what `pkeyutl` makes when nobody names one. A
    /// device refuses it.
    SignBytes {
        /// The file of the private key.
        key: Bytes,
        /// The bytes.
        bytes: Bytes,
    },
    /// Whether a signature over a digest of SHA-2 is that of a key.
    Verify {
        /// The file of the public key.
        key: Bytes,
        /// 32 bytes for SHA-256.
        digest: Bytes,
        /// The signature.
        signature: Bytes,
    },
    /// The same for a signature over bytes that are not marked as a digest.
    VerifyBytes {
        /// The file of the public key.
        key: Bytes,
        /// The bytes.
        bytes: Bytes,
        /// The signature.
        signature: Bytes,
    },
    /// Reads, signs or checks a certificate.
    X509(#[serde(with = "embedded")] Box<x509::Task>),
    /// An operation that an HSM performs with a key.
    Key(#[serde(with = "embedded")] Box<keys::Task>),
}

/// What a job has given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum JobOutput {
    /// The search goes on.
    Searched {
        /// The number of candidates that were tested.
        tested: u32,
        /// The next part.
        next: Search,
    },
    /// The search has ended.
    Found {
        /// The number of candidates that were tested.
        tested: u32,
        /// The key, in DER as PKCS#8 has it.
        key: Bytes,
    },
    /// The file holds a key.
    Read {
        /// The kind of the key.
        kind: KeyKind,
        /// The key in DER: a private one as PKCS#8 has it.
        key: Bytes,
        /// The modulus of an RSA key.
        modulus: Bytes,
    },
    /// A new key, a file or a signature.
    Made(Bytes),
    /// The signature was compared.
    Verified {
        /// The kind of the key.
        kind: KeyKind,
        /// It is the key's signature over the digest.
        is_valid: bool,
    },
    /// The result of a [`Job::X509`].
    X509(#[serde(with = "embedded")] x509::Answer),
    /// The result of a [`Job::Key`].
    Key(#[serde(with = "embedded")] keys::Answer),
    /// It cannot be done.
    Refused(Refusal),
}

impl JobOutput {
    /// Returns the job with which a search goes on.
    pub fn next_job(&self) -> Option<Job> {
        if let Self::Searched { next, .. } = self {
            Some(Job::Search(next.clone()))
        } else {
            None
        }
    }
}

/// What a key is for, and how large it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyKind {
    /// RSA, with the bits of its modulus.
    Rsa(u32),
    /// ECDSA on the curve P-256.
    P256,
    /// ECDSA on the curve P-384.
    P384,
}

/// Why a job cannot be done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Refusal {
    /// The file holds no key of that kind.
    NotAKey,
    /// The key is protected, and this is not its passphrase.
    WrongPassphrase,
    /// No digest of SHA-2 has so many bytes.
    NotADigest,
    /// The key is too small to sign so many bytes.
    TooLong,
}

/// The form of a key in a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Form {
    /// The private key as PKCS#1 or SEC 1 has it: what OpenSSL 1.0.2 writes.
    Traditional {
        /// PEM, or else DER.
        pem: bool,
        /// How it is protected; for PEM only.
        encryption: Option<Encryption>,
    },
    /// The private key as PKCS#8 has it: what `genpkey` and OpenSSL 3 write.
    Pkcs8 {
        /// PEM, or else DER.
        pem: bool,
    },
    /// The same in PEM, protected: what OpenSSL 3 writes.
    Protected(Encryption),
    /// The same with HMAC-SHA-1 for the passphrase: what `genpkey -aes256` of OpenSSL 1.0.2 writes.
    ProtectedWithSha1(Encryption),
    /// The public key.
    Public {
        /// PEM, or else DER.
        pem: bool,
    },
}

/// AES-256 in CBC mode, as the option `-aes256` of OpenSSL protects a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Encryption {
    /// The passphrase.
    pub passphrase: String,
    /// The initialization vector: 16 bytes of chance.
    pub vector: Bytes,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::saved;

    #[test]
    fn key_and_certificate_results_are_saved_as_json_strings() {
        for (output, text) in [
            (
                JobOutput::Key(keys::Answer::Verified(true)),
                r#"{"key":"{\"verified\":true}"}"#,
            ),
            (
                JobOutput::X509(x509::Answer::Read(Vec::new())),
                r#"{"x509":"{\"read\":[]}"}"#,
            ),
        ] {
            assert_eq!(saved::write(&output), text);
            assert_eq!(saved::read(text), Ok(output));
        }
    }
}
