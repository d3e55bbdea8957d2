//! Identifies keys and certificates, whatever file format they're in.
//!
//! Goals use this after every command, so it only walks the DER structure. It doesn't validate
//! anything or run a [`Job`](super::Job).

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::der::{
    BIT_STRING, Element, INTEGER, OCTET_STRING, SEQUENCE, elements, sequence, signed_sequences,
};
use crate::bytes::to_hex;

/// The tag of the `publicKey` field in a SEC 1 private key.
const EC_PUBLIC_KEY: u8 = 0xa1;

/// A SHA-256 digest that identifies something. For a key, it covers the RSA modulus or the EC
/// point, so both halves of a key pair have the same fingerprint.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fingerprint(String);

impl Fingerprint {
    /// Identifies exactly these bytes, such as a certificate in DER format.
    pub fn of(bytes: &[u8]) -> Self {
        Self(to_hex(&Sha256::digest(bytes)))
    }

    /// Identifies an unencrypted private key in PKCS #1, PKCS #8, or SEC 1 format.
    pub fn of_private_key(der: &[u8]) -> Option<Self> {
        let traditional = match sequence(der)[..] {
            [(INTEGER, _), (SEQUENCE, _), (OCTET_STRING, key), ..] => key,
            _ => der,
        };
        match sequence(traditional)[..] {
            [(INTEGER, [0 | 1]), (INTEGER, modulus), _, _, ..] => Some(Self::of_number(modulus)),
            [(INTEGER, [1]), (OCTET_STRING, _), .., (EC_PUBLIC_KEY, key)] => {
                Self::of_key_bits(elements(key))
            }
            _ => None,
        }
    }

    /// Identifies a public key in `SubjectPublicKeyInfo` format.
    pub fn of_public_key(der: &[u8]) -> Option<Self> {
        Self::of_key_bits(sequence(der))
    }

    /// Identifies the public key in an X.509 certificate.
    pub fn of_certified_key(der: &[u8]) -> Option<Self> {
        // The key follows the signature algorithm, issuer, validity, and subject.
        Self::of_signed_key(der, 4)
    }

    /// Identifies the public key in a certificate signing request.
    pub fn of_requested_key(der: &[u8]) -> Option<Self> {
        // The key follows the subject.
        Self::of_signed_key(der, 1)
    }

    fn of_signed_key(der: &[u8], position: usize) -> Option<Self> {
        Self::of_key_bits(elements(signed_sequences(der).get(position)?))
    }

    /// Returns the digest in lowercase hex.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    fn of_key_bits(mut fields: Vec<Element>) -> Option<Self> {
        let (BIT_STRING, [0, key @ ..]) = fields.pop()? else {
            return None;
        };
        Some(match sequence(key)[..] {
            [(INTEGER, modulus), _] => Self::of_number(modulus),
            _ => Self::of(key),
        })
    }

    fn of_number(integer: &[u8]) -> Self {
        Self::of(integer.strip_prefix(&[0]).unwrap_or(integer))
    }
}
