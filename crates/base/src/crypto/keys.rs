//! What an HSM computes with its keys: it makes them, signs, verifies, wraps and unwraps.

use serde::{Deserialize, Serialize};

use super::{Job, JobOutput};
use crate::{bytes::Bytes, saved};

/// The algorithm of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Algorithm {
    /// AES.
    Aes,
    /// Triple DES.
    Des3,
    /// Bytes for any purpose, such as HMAC.
    GenericSecret,
    /// RSA.
    Rsa,
    /// An elliptic curve.
    Ec(Curve),
    /// ML-DSA with this set of parameters: 44, 65 or 87.
    MlDsa(u8),
}

/// An elliptic curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Curve {
    /// P-224.
    P224,
    /// P-256.
    P256,
    /// P-384.
    P384,
    /// P-521.
    P521,
    /// secp256k1.
    K256,
    /// Ed25519.
    Ed25519,
}

/// The numbers of a key. What a key does not have is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Material {
    /// Its algorithm.
    pub algorithm: Algorithm,
    /// The bytes of a secret key, a private key in DER as PKCS#8 has it, or the seed of ML-DSA.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub secret: Bytes,
    /// The public key in DER, as a certificate has it.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub public: Bytes,
    /// The modulus of RSA, or the point on a curve.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub number: Bytes,
    /// The public exponent of RSA.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub exponent: Bytes,
    /// The check value: three bytes (`docs/reference/hsm-model.md` 6.3).
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub check: Bytes,
}

impl Material {
    /// Returns the public half of a pair.
    #[must_use]
    pub fn public_half(&self) -> Self {
        Self {
            secret: Bytes::default(),
            ..self.clone()
        }
    }
}

/// A hash function. A later one is stronger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Hash {
    /// SHA-1.
    Sha1,
    /// SHA-224.
    Sha224,
    /// SHA-256.
    Sha256,
    /// SHA-384.
    Sha384,
    /// SHA-512.
    Sha512,
}

/// How a signature is made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scheme {
    /// ECDSA. The signature is r and s, one after the other.
    Ecdsa(Hash),
    /// RSA with PKCS#1 v1.5. Data that is hashed already is a `DigestInfo`.
    RsaPkcs(Hash),
    /// RSA with PSS, and the bytes of its salt.
    RsaPss(Hash, usize),
    /// Ed25519.
    Ed25519,
    /// Ed25519 over a digest of SHA-512.
    Ed25519ph,
    /// ML-DSA. Data that is hashed already is its value mu.
    MlDsa,
}

impl Scheme {
    /// Returns the hash function that reduces a message to a digest before it's signed, or `None` if the scheme needs
    /// the whole message.
    pub fn prehash(self) -> Option<Hash> {
        match self {
            Self::Ecdsa(hash) | Self::RsaPkcs(hash) | Self::RsaPss(hash, _) => Some(hash),
            Self::Ed25519ph => Some(Hash::Sha512),
            Self::Ed25519 | Self::MlDsa => None,
        }
    }
}

/// What is signed, and how.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// The scheme.
    pub scheme: Scheme,
    /// The data.
    pub data: Bytes,
    /// The data is hashed already.
    pub is_digest: bool,
}

impl Message {
    /// Creates a message from a digest that was computed with the scheme's [`Scheme::prehash`] function.
    pub fn from_digest(scheme: Scheme, digest: Vec<u8>) -> Self {
        let data = match scheme {
            Scheme::RsaPkcs(hash) => hash.digest_info(&digest),
            _ => digest,
        };
        Self {
            scheme,
            data: Bytes(data),
            is_digest: true,
        }
    }
}

/// How a key is encrypted under another one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Wrapping {
    /// AES-GCM. The tag follows the ciphertext.
    Gcm {
        /// The initialization vector: 12 bytes.
        iv: Bytes,
        /// The additional data that the tag covers.
        aad: Bytes,
        /// The bytes of the tag.
        tag: usize,
    },
    /// AES key wrap (RFC 3394).
    NoPad,
    /// The same after the padding of PKCS#5.
    Pkcs5Pad,
    /// AES key wrap with padding (RFC 5649).
    ZeroPad,
    /// RSA with PKCS#1 v1.5.
    RsaPkcs,
    /// RSA with OAEP.
    RsaOaep(Hash),
    /// A new AES key under OAEP, followed by the payload under that key (RFC 5649).
    RsaAes(Hash),
}

/// What the bytes of a key are taken for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reading {
    /// A secret key of this algorithm.
    Secret(Algorithm),
    /// A private RSA key.
    RsaPrivate,
    /// A private key on any curve.
    EcPrivate,
    /// A public RSA key in PEM.
    RsaPublic,
    /// A public key on any curve in PEM.
    EcPublic,
}

/// The form of a file that tells of a key, without its secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyFile {
    /// The public key.
    Public,
    /// A private key of PKCS#8 that has this handle in the place of its secret.
    Reference(u32),
    /// This handle, and the public key.
    OwnReference(u32),
}

/// Something to compute. A seed is 32 bytes of chance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Task {
    /// A new key, from its algorithm, the bytes of a secret key, and a seed. RSA needs a [search](super::Search).
    Generate(Algorithm, usize, Bytes),
    /// The key that these bytes are.
    Read(Reading, Bytes),
    /// A file in PEM.
    Write(Material, KeyFile),
    /// A signature, with a seed.
    Sign(Material, Message, Bytes),
    /// Whether a signature is right.
    Verify(Material, Message, Bytes),
    /// A payload under a key, with a seed.
    Wrap(Material, Wrapping, Bytes, Bytes),
    /// The key that is in wrapped bytes.
    Unwrap(Material, Wrapping, Bytes, Reading),
}

/// What a task has given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    /// A key.
    Key(Material),
    /// A signature, a wrapped key, or a file.
    Made(Bytes),
    /// Whether the signature is right.
    Verified(bool),
    /// The key or the data does not fit the task.
    Refused,
}

impl From<&Task> for Job {
    fn from(task: &Task) -> Self {
        Self::Key(Box::new(task.clone()))
    }
}

impl From<&JobOutput> for Answer {
    fn from(output: &JobOutput) -> Self {
        match output {
            JobOutput::Key(answer) => answer.clone(),
            _ => Self::Refused,
        }
    }
}
