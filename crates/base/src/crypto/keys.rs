//! HSM key operations, such as generating, signing, encrypting, wrapping, and deriving.

use serde::{Deserialize, Serialize};

use super::{Job, JobOutput};
use crate::{bytes::Bytes, saved};

/// A key's algorithm, including its curve or parameter set where applicable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Algorithm {
    /// A symmetric AES key of 128, 192, or 256 bits.
    Aes,
    /// A symmetric Triple DES key.
    Des3,
    /// A secret that isn't tied to a cipher, such as an HMAC key.
    GenericSecret,
    /// An RSA key pair of any size.
    Rsa,
    /// An elliptic curve key pair on the given curve.
    Ec(Curve),
    /// An ML-DSA key pair with the given parameter set: 44, 65, or 87.
    MlDsa(u8),
}

/// An elliptic curve supported by the simulated HSMs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Curve {
    /// NIST P-224, also known as `secp224r1`.
    P224,
    /// NIST P-256, also known as `secp256r1` or `prime256v1`.
    P256,
    /// NIST P-384, also known as `secp384r1`.
    P384,
    /// NIST P-521, also known as `secp521r1`.
    P521,
    /// The Koblitz curve `secp256k1`.
    K256,
    /// The Edwards curve for Ed25519 signatures. It can't be used with ECDSA.
    Ed25519,
}

/// The cryptographic contents of a key. Fields that don't apply to the key are empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyMaterial {
    /// The key's algorithm, which determines which other fields are set and how they're encoded.
    pub algorithm: Algorithm,
    /// The raw bytes of a secret key, a private key in PKCS #8 DER format, or an ML-DSA seed.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub secret: Bytes,
    /// The public key as a DER `SubjectPublicKeyInfo`, the format used in certificates.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub public: Bytes,
    /// The modulus of an RSA key, or the public point of an EC key.
    #[serde(rename = "number", default, skip_serializing_if = "saved::is_default")]
    pub public_value: Bytes,
    /// The public exponent of an RSA key.
    #[serde(default, skip_serializing_if = "saved::is_default")]
    pub exponent: Bytes,
    /// The three-byte key check value (`docs/reference/hsm-model.md` §6.3).
    #[serde(rename = "check", default, skip_serializing_if = "saved::is_default")]
    pub check_value: Bytes,
}

impl KeyMaterial {
    /// Returns a copy with `secret` cleared. For a key pair, the result is the public key.
    #[must_use]
    pub fn to_public(&self) -> Self {
        Self {
            secret: Bytes::default(),
            ..self.clone()
        }
    }
}

/// A hash function. The variants are ordered from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Hash {
    /// SHA-1, which has a 20-byte digest.
    Sha1,
    /// SHA-224, which has a 28-byte digest.
    Sha224,
    /// SHA-256, which has a 32-byte digest.
    Sha256,
    /// SHA-384, which has a 48-byte digest.
    Sha384,
    /// SHA-512, which has a 64-byte digest.
    Sha512,
}

/// A signature algorithm and its parameters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scheme {
    /// ECDSA with the given hash function. The signature is the concatenation of `r` and `s`.
    Ecdsa(Hash),
    /// ECDSA with the given hash function and a DER-encoded signature, as OpenSSL uses.
    EcdsaDer(Hash),
    /// RSA with PKCS #1 v1.5 padding and the given hash function. Prehashed data must be a
    /// `DigestInfo` structure.
    RsaPkcs(Hash),
    /// RSA with PSS padding. Holds `(hash function, salt length in bytes)`.
    RsaPss(Hash, usize),
    /// Pure Ed25519, which signs the whole message.
    Ed25519,
    /// Prehashed Ed25519, which signs the message's SHA-512 digest.
    Ed25519ph,
    /// The ML-DSA signature scheme. Prehashed data must be the FIPS 204 message representative
    /// (`mu`).
    MlDsa,
    /// ECDSA over a digest of any length. The signature is the concatenation of `r` and `s`.
    RawEcdsa,
    /// RSA with PKCS #1 v1.5 padding around the data as it is, with no `DigestInfo` added.
    RawRsaPkcs,
    /// RSA with no padding. The data is a big-endian number that's less than the modulus.
    RawRsa,
    /// A message authentication code, which uses a secret key both to sign and to verify.
    Mac(Mac),
}

/// A message authentication code algorithm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mac {
    /// HMAC with the given hash function.
    Hmac(Hash),
    /// CMAC with an AES key.
    Cmac,
}

impl Scheme {
    /// Returns the hash function applied to a message before signing, or `None` if the scheme needs
    /// the whole message.
    pub fn prehash(self) -> Option<Hash> {
        match self {
            Self::Ecdsa(hash)
            | Self::EcdsaDer(hash)
            | Self::RsaPkcs(hash)
            | Self::RsaPss(hash, _) => Some(hash),
            Self::Ed25519ph => Some(Hash::Sha512),
            Self::Ed25519
            | Self::MlDsa
            | Self::RawEcdsa
            | Self::RawRsaPkcs
            | Self::RawRsa
            | Self::Mac(_) => None,
        }
    }
}

/// The data to sign or verify, along with the signature scheme.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// The signature algorithm to apply to the data.
    pub scheme: Scheme,
    /// The message itself, or its prehashed form if `is_digest` is set.
    pub data: Bytes,
    /// Whether `data` has already been hashed.
    pub is_digest: bool,
}

impl Message {
    /// Creates a message from a precomputed digest. `digest` must have been computed with the hash
    /// function that `scheme.prehash()` returns.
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

/// A mechanism for encrypting one key with another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Wrapping {
    /// AES-GCM, with the authentication tag appended to the ciphertext.
    Gcm {
        /// The 12-byte initialization vector.
        iv: Bytes,
        /// Additional data that's authenticated but not encrypted.
        aad: Bytes,
        /// The length of the authentication tag, in bytes.
        #[serde(rename = "tag")]
        tag_len: usize,
    },
    /// AES key wrap (RFC 3394) without padding.
    NoPad,
    /// AES key wrap (RFC 3394) with PKCS #5 padding.
    Pkcs5Pad,
    /// AES key wrap with zero padding (RFC 5649).
    ZeroPad,
    /// RSA encryption with PKCS #1 v1.5 padding.
    RsaPkcs,
    /// RSA encryption with OAEP padding. Holds the OAEP hash function.
    RsaOaep(Hash),
    /// RSA-AES key wrap. The output is a temporary AES key encrypted with RSA-OAEP, followed by the
    /// payload wrapped with that AES key (RFC 5649). Holds the OAEP hash function.
    RsaAes(Hash),
}

/// A way to encrypt data. The key determines whether ECB and CBC use AES or Triple DES.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cipher {
    /// ECB mode. The data must be a whole number of blocks.
    Ecb,
    /// CBC mode with the given IV. The data must be a whole number of blocks.
    Cbc(Bytes),
    /// AES in counter mode, with a big-endian counter that spans the whole block.
    Ctr {
        /// The counter block for the start of the stream.
        first_block: [u8; 16],
        /// How many bytes of the stream come before this data.
        offset: u64,
    },
    /// RSA with no padding.
    RawRsa,
    /// A mechanism that can also wrap keys, such as AES-GCM or RSA-OAEP.
    Wrapping(Wrapping),
}

/// A way to derive a secret key from another key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Derivation {
    /// ECDH with the given peer's SEC 1 point and no key derivation function. A key that's shorter
    /// than the shared secret takes its last bytes, as PKCS #11 specifies.
    Ecdh(Bytes),
    /// The counter mode KDF from NIST SP 800-108.
    Counter {
        /// The pseudorandom function.
        prf: Mac,
        /// The fixed input that precedes the counter.
        prefix: Bytes,
        /// The counter's width in bytes, from 1 to 4.
        counter_bytes: usize,
        /// The fixed input that follows the counter.
        suffix: Bytes,
    },
}

/// The numbers that make up a public or private key, each in big-endian order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Components {
    /// An RSA key.
    Rsa {
        /// The modulus, `n`.
        modulus: Bytes,
        /// The public exponent, `e`.
        exponent: Bytes,
        /// The private exponent, or `None` for a public key.
        private_exponent: Option<Bytes>,
        /// The prime factors. If there are none, they're computed from the exponents.
        primes: Vec<Bytes>,
    },
    /// An EC public key, given as a SEC 1 point.
    EcPublic(Curve, Bytes),
    /// An EC private key, given as its secret scalar.
    EcPrivate(Curve, Bytes),
}

/// How to interpret the bytes of a key that's being imported or unwrapped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ImportFormat {
    /// The raw bytes of a secret key for the given algorithm.
    Secret(Algorithm),
    /// An RSA private key in PKCS #8 DER format.
    RsaPrivate,
    /// An EC private key on any supported curve, in PKCS #8 DER format.
    EcPrivate,
    /// An RSA public key in PEM format.
    RsaPublic,
    /// An EC public key on any supported curve, in PEM format.
    EcPublic,
    /// An RSA or EC public key in PEM format.
    PublicPem,
    /// An unencrypted RSA or EC private key in PEM format (PKCS #8, PKCS #1, or SEC 1).
    PrivatePem,
}

/// A kind of PEM file that represents a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyFile {
    /// A standard `PUBLIC KEY` file.
    Public,
    /// A PKCS #8 `PRIVATE KEY` file. This is the only kind that reveals the secret values.
    Private,
    /// A PKCS #8 `PRIVATE KEY` file that contains the key's handle in place of its secret values.
    /// Holds the handle.
    Reference(u32),
    /// A `CLOUDHSM KEY REFERENCE` file that contains the key's handle and public key. Holds the
    /// handle.
    #[serde(rename = "own-reference")]
    CloudHsmReference(u32),
}

/// A key operation to run as a [`Job`]. Operations that need randomness take a 32-byte seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Task {
    /// Generates a key, given `(algorithm, length, seed)`. The length is in bytes and applies only
    /// to secret keys. RSA keys need a [`RsaKeySearch`](super::RsaKeySearch) instead.
    Generate(Algorithm, usize, Bytes),
    /// Parses a key that's being imported, given `(format, key bytes)`.
    Read(ImportFormat, Bytes),
    /// Encodes a key as a PEM file, given `(key, kind of file)`.
    Write(KeyMaterial, KeyFile),
    /// Creates a signature, given `(key, message, seed)`.
    Sign(KeyMaterial, Message, Bytes),
    /// Checks a signature, given `(key, message, signature)`.
    Verify(KeyMaterial, Message, Bytes),
    /// Encrypts a key, given `(wrapping key, mechanism, payload, seed)`.
    Wrap(KeyMaterial, Wrapping, Bytes, Bytes),
    /// Decrypts and parses a key, given `(unwrapping key, mechanism, wrapped bytes, format)`.
    Unwrap(KeyMaterial, Wrapping, Bytes, ImportFormat),
    /// Builds a key from its numbers.
    Import(Components),
    /// Encrypts data, given `(key, cipher, plaintext, seed)`.
    Encrypt(KeyMaterial, Cipher, Bytes, Bytes),
    /// Decrypts data, given `(key, cipher, ciphertext)`.
    Decrypt(KeyMaterial, Cipher, Bytes),
    /// Derives a secret key, given `(base key, method, new key's algorithm, length in bytes)`.
    Derive(KeyMaterial, Derivation, Algorithm, usize),
}

/// The result of a key [`Task`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TaskOutput {
    /// The key that was generated, parsed, unwrapped, or derived.
    Key(KeyMaterial),
    /// The bytes that an operation produced, such as a signature, a wrapped key, or plaintext.
    #[serde(rename = "made")]
    Data(Bytes),
    /// The outcome of a signature check: `true` if the signature is valid.
    Verified(bool),
    /// The operation failed because the key or data was invalid for it.
    #[serde(rename = "refused")]
    Failed,
}

impl From<&Task> for Job {
    fn from(task: &Task) -> Self {
        Self::Key(Box::new(task.clone()))
    }
}

impl From<&JobOutput> for TaskOutput {
    fn from(output: &JobOutput) -> Self {
        match output {
            JobOutput::Key(result) => result.clone(),
            _ => Self::Failed,
        }
    }
}
