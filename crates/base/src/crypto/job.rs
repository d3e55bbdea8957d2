//! Jobs, which are cryptographic computations that a program asks the front end to run, and their
//! results.

use serde::{Deserialize, Serialize};

use super::{keys, search::RsaKeySearch, x509};
use crate::{bytes::Bytes, saved::embedded};

/// A deterministic cryptographic computation that a program asks the front end to run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Job {
    /// Runs the next step of RSA key generation. Steps are short so that Ctrl-C works promptly.
    Search(RsaKeySearch),
    /// Generates an EC key from this seed. The curve is P-256 for a 32-byte seed or P-384 for a
    /// 48-byte seed.
    NewEcKey(Bytes),
    /// Parses a key file, decrypting it if necessary.
    Read {
        /// The contents of the key file, in PEM or DER format.
        key: Bytes,
        /// The passphrase, if the key is encrypted.
        passphrase: Option<String>,
        /// Whether to expect a public key instead of a private key.
        is_public: bool,
    },
    /// Converts a key to another format. A public key can only be written as [`KeyFormat::Public`].
    Write {
        /// The contents of the key file, in PEM or DER format.
        key: Bytes,
        /// The output format, including any encryption settings.
        #[serde(rename = "form")]
        format: KeyFormat,
    },
    /// Signs a SHA-2 digest, using PKCS #1 v1.5 for an RSA key or ECDSA for an EC key.
    Sign {
        /// The contents of the private key file.
        key: Bytes,
        /// The digest to sign. Its length identifies the hash function.
        digest: Bytes,
    },
    /// Signs raw bytes without a `DigestInfo` wrapper, as `openssl pkeyutl` does when no digest
    /// algorithm is specified. An HSM rejects such a signature.
    SignBytes {
        /// The contents of the private key file.
        key: Bytes,
        /// The data to sign, which must be short enough for the key size.
        bytes: Bytes,
    },
    /// Verifies a signature over a SHA-2 digest.
    Verify {
        /// The contents of the public key file.
        key: Bytes,
        /// The digest that was signed. Its length identifies the hash function.
        digest: Bytes,
        /// The signature to check, in binary form.
        signature: Bytes,
    },
    /// Verifies a signature over raw bytes, such as one from [`Job::SignBytes`].
    VerifyBytes {
        /// The contents of the public key file.
        key: Bytes,
        /// The data that was signed.
        bytes: Bytes,
        /// The signature to check, in binary form.
        signature: Bytes,
    },
    /// Parses, signs, or verifies a certificate.
    X509(#[serde(with = "embedded")] Box<x509::Task>),
    /// Performs an HSM key operation, such as signing or wrapping.
    Key(#[serde(with = "embedded")] Box<keys::Task>),
}

impl Job {
    /// Returns the passphrase that the job encrypts or decrypts a key with, if it does either.
    pub fn passphrase_mut(&mut self) -> Option<&mut String> {
        match self {
            Self::Read { passphrase, .. } => passphrase.as_mut(),
            Self::Write { format, .. } => match format {
                KeyFormat::Traditional { encryption, .. } => encryption.as_mut(),
                KeyFormat::Protected(encryption) | KeyFormat::ProtectedWithSha1(encryption) => {
                    Some(encryption)
                }
                KeyFormat::Pkcs8 { .. } | KeyFormat::Public { .. } => None,
            }
            .map(|encryption| &mut encryption.passphrase),
            _ => None,
        }
    }
}

/// The result of a [`Job`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum JobOutput {
    /// A step of RSA key generation finished, and the key isn't complete yet.
    #[serde(rename = "searched")]
    SearchProgress {
        /// How many prime candidates were tested in this step.
        tested: u32,
        /// The state to pass to the next [`Job::Search`].
        next: RsaKeySearch,
    },
    /// RSA key generation is complete.
    #[serde(rename = "found")]
    KeyFound {
        /// How many prime candidates were tested in the final step.
        tested: u32,
        /// The new private key, in PKCS #8 DER format.
        key: Bytes,
    },
    /// A key parsed by [`Job::Read`].
    Read {
        /// The key's algorithm and size.
        kind: KeyKind,
        /// The key in DER format. A private key is unencrypted PKCS #8.
        key: Bytes,
        /// The modulus of an RSA key. Empty for an EC key.
        modulus: Bytes,
    },
    /// The bytes that a job produced: a new EC key, a converted key file, or a signature.
    #[serde(rename = "made")]
    Data(Bytes),
    /// The outcome of a signature check by [`Job::Verify`] or [`Job::VerifyBytes`].
    Verified {
        /// The algorithm and size of the public key.
        kind: KeyKind,
        /// Whether the signature matches the key and the data.
        is_valid: bool,
    },
    /// The certificates, CSRs, or chain produced by a [`Job::X509`].
    X509(#[serde(with = "embedded")] x509::TaskOutput),
    /// The outcome of a [`Job::Key`] operation, such as a new key or a signature.
    Key(#[serde(with = "embedded")] keys::TaskOutput),
    /// The job failed because its input was invalid.
    #[serde(rename = "refused")]
    Failed(JobError),
}

impl JobOutput {
    /// Returns the job that continues RSA key generation, or `None` if this output is final.
    pub fn next_job(&self) -> Option<Job> {
        if let Self::SearchProgress { next, .. } = self {
            Some(Job::Search(next.clone()))
        } else {
            None
        }
    }
}

/// The algorithm and size of a key in a file or certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyKind {
    /// An RSA key. Holds the modulus size in bits.
    Rsa(u32),
    /// ECDSA on the P-256 curve.
    P256,
    /// ECDSA on the P-384 curve.
    P384,
}

/// Why a [`Job`] failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum JobError {
    /// The file doesn't contain the expected kind of key.
    NotAKey,
    /// The key is encrypted, and the passphrase doesn't decrypt it.
    WrongPassphrase,
    /// The passphrase was entered before the lab was reloaded, so only its stand-in is left.
    PassphraseNotSaved,
    /// The digest's length doesn't match any SHA-2 function.
    NotADigest,
    /// The data is too long to sign with a key of this size.
    TooLong,
}

/// The format of a key file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyFormat {
    /// A private key in PKCS #1 (RSA) or SEC 1 (EC) format, as OpenSSL 1.0.2 writes it.
    Traditional {
        /// Whether to write PEM instead of DER.
        pem: bool,
        /// How to encrypt the key, if at all. Only PEM supports encryption.
        encryption: Option<Encryption>,
    },
    /// An unencrypted private key in PKCS #8 format, as `genpkey` and OpenSSL 3 write it.
    Pkcs8 {
        /// Whether to write PEM instead of DER.
        pem: bool,
    },
    /// An encrypted private key in PKCS #8 PEM format, as OpenSSL 3 writes it.
    Protected(Encryption),
    /// Like [`Self::Protected`], but derives the encryption key with HMAC-SHA-1, as
    /// `genpkey -aes256` does in OpenSSL 1.0.2.
    ProtectedWithSha1(Encryption),
    /// A public key file. If the input is a private key, only its public half is written.
    Public {
        /// Whether to write PEM instead of DER.
        pem: bool,
    },
}

/// The parameters for encrypting a private key with AES-256-CBC, as OpenSSL's `-aes256` does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Encryption {
    /// The passphrase used to derive the encryption key.
    pub passphrase: String,
    /// The initialization vector: 16 random bytes.
    #[serde(rename = "vector")]
    pub iv: Bytes,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::saved;

    #[test]
    fn key_and_certificate_results_are_saved_as_json_strings() {
        for (output, text) in [
            (
                JobOutput::Key(keys::TaskOutput::Verified(true)),
                r#"{"key":"{\"verified\":true}"}"#,
            ),
            (
                JobOutput::X509(x509::TaskOutput::Read(Vec::new())),
                r#"{"x509":"{\"read\":[]}"}"#,
            ),
        ] {
            assert_eq!(saved::write(&output), text);
            assert_eq!(saved::read(text), Ok(output));
        }
    }
}
