//! A signature that was checked, as a tool shows it to a device.

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::Bytes,
    crypto::{Job, JobOutput, KeyKind},
    diagnosis::{self, Expected},
};
use serde::{Deserialize, Serialize};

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
    pub verdict: SignatureVerdict,
}

/// How a signature was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SignatureVerdict {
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
        BASE64_STANDARD
            .decode(letters.split_whitespace().collect::<String>())
            .unwrap_or_default()
    }

    /// Returns the job that checks a signature.
    pub fn job(key: &str, digest: Vec<u8>, signature: Vec<u8>) -> Job {
        Job::Verify {
            key: Bytes(key.as_bytes().to_vec()),
            digest: Bytes(digest),
            signature: Bytes(signature),
        }
    }

    /// Explains why an HSM won't register the public key in a file. `answer` is the output of [`Self::job`] for it.
    pub fn explain_key(path: &str, file: &[u8], answer: &JobOutput) -> Option<String> {
        let found = match answer {
            JobOutput::Verified {
                kind: KeyKind::Rsa(KEY_BITS),
                ..
            } => return None,
            JobOutput::Verified {
                kind: KeyKind::Rsa(bits),
                ..
            } => format!("is a {bits}-bit RSA key"),
            JobOutput::Verified { .. } => "is an EC key".to_owned(),
            _ => match diagnosis::diagnose(file, Expected::PublicKey) {
                Some(diagnosis) => return Some(format!("{path} {diagnosis}")),
                None => "isn't a supported key".to_owned(),
            },
        };
        Some(format!(
            "{path} {found}. The HSM only accepts {KEY_BITS}-bit RSA keys for signing tokens."
        ))
    }

    /// Returns what the answer to that job proves.
    pub fn new(key: &str, digest: Vec<u8>, answer: &JobOutput) -> Self {
        let verdict = match answer {
            JobOutput::Verified {
                kind: KeyKind::Rsa(KEY_BITS),
                is_valid: true,
            } => SignatureVerdict::Valid,
            JobOutput::Verified {
                kind: KeyKind::Rsa(KEY_BITS),
                is_valid: false,
            } => SignatureVerdict::Invalid,
            _ => SignatureVerdict::BadKey,
        };
        Self {
            key: key.to_owned(),
            digest: Bytes(digest),
            verdict,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ec_key_is_none_for_an_hsm() {
        let answer = JobOutput::Verified {
            kind: KeyKind::P256,
            is_valid: true,
        };
        assert_eq!(
            Proof::new("key", vec![3; 32], &answer).verdict,
            SignatureVerdict::BadKey
        );
    }
}
