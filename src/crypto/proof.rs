//! A signature that was checked, as a tool shows it to a device.

use base64::{Engine, prelude::BASE64_STANDARD};
use serde::{Deserialize, Serialize};

use super::job::{Answer, Job, KeyKind};
use crate::bytes::Bytes;

/// The bits of the only keys that an HSM registers (`docs/reference/hsm-model.md` 7.3 and 8).
const KEY_BITS: u32 = 2_048;

/// A signature over a digest, and whether it is that of a key. The device decides what follows: it compares the key and
/// the digest with its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    /// The public key: the text of its file.
    pub key: String,
    /// The SHA-256 digest that was signed.
    pub digest: Bytes,
    /// How the signature was found.
    pub verdict: Verdict,
}

/// How a signature was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// It is the key's signature over the digest.
    Valid,
    /// It is another one, or none.
    Invalid,
    /// The text is no public key that an HSM takes: RSA with 2,048 bits.
    BadKey,
}

impl Proof {
    /// Reads a signature, or what was signed, from base64. What is none counts as empty, and no signature is empty.
    pub fn decoded(letters: &str) -> Vec<u8> {
        BASE64_STANDARD.decode(letters.split_whitespace().collect::<String>()).unwrap_or_default()
    }

    /// Returns the job that checks a signature.
    pub fn job(key: &str, digest: Vec<u8>, signature: Vec<u8>) -> Job {
        Job::Verify { key: Bytes(key.as_bytes().to_vec()), digest: Bytes(digest), signature: Bytes(signature) }
    }

    /// Returns what the answer to that job proves.
    pub fn new(key: &str, digest: Vec<u8>, answer: &Answer) -> Self {
        let verdict = match answer {
            Answer::Verified { kind: KeyKind::Rsa(KEY_BITS), is_valid: true } => Verdict::Valid,
            Answer::Verified { kind: KeyKind::Rsa(KEY_BITS), is_valid: false } => Verdict::Invalid,
            _ => Verdict::BadKey,
        };
        Self { key: key.to_owned(), digest: Bytes(digest), verdict }
    }
}
