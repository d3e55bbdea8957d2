//! Signature verification results, for quorum and two-factor authentication.
//!
//! Cryptography runs in separate steps (jobs), outside the HSM model. A tool verifies a signature
//! with [`Proof::job`] and passes the outcome to the HSM as a [`Proof`].

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::Bytes,
    crypto::{Job, JobOutput, KeyKind},
    diagnosis::{self, Expected},
};
use serde::{Deserialize, Serialize};

use super::PublicKey;

/// The only RSA key size, in bits, that an HSM accepts for quorum and two-factor keys
/// (`docs/reference/hsm-model.md` §7.3 and 8).
const KEY_BITS: u32 = 2_048;

/// The result of verifying a signature against a particular key and digest.
///
/// The HSM accepts a proof only if it has a `Valid` verdict for the expected key and digest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    /// The public key used to verify the signature, exactly as it appears in the key file.
    pub key: String,
    /// The SHA-256 digest that the signature is supposed to cover.
    pub digest: Bytes,
    /// Whether the signature matched `key` and `digest`.
    pub verdict: SignatureVerdict,
}

/// The outcome of verifying a signature.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SignatureVerdict {
    /// The digest was signed with the matching private key.
    Valid,
    /// The signature is malformed, or doesn't match the key and digest.
    Invalid,
    /// The public key is unreadable or isn't 2048-bit RSA, the only kind that an HSM accepts.
    BadKey,
}

impl Proof {
    /// Decodes a Base64 signature or digest, ignoring whitespace.
    ///
    /// Invalid input decodes to an empty vector, which never passes verification.
    pub(crate) fn decode_base64(encoded: &str) -> Vec<u8> {
        BASE64_STANDARD
            .decode(encoded.split_whitespace().collect::<String>())
            .unwrap_or_default()
    }

    /// Creates the job that verifies `signature`. Pass the job's output to [`Self::new`].
    pub fn job(key: &str, digest: Vec<u8>, signature: Vec<u8>) -> Job {
        Job::Verify {
            key: Bytes(key.as_bytes().to_vec()),
            digest: Bytes(digest),
            signature: Bytes(signature),
        }
    }

    /// Explains why an HSM won't register the public key in `file`, or returns `None` if the key is
    /// acceptable. `output` is the result of running [`Self::job`] with that key.
    pub(crate) fn explain_key(path: &str, file: &[u8], output: &JobOutput) -> Option<String> {
        let problem = match output {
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
            "{path} {problem}. The HSM only accepts {KEY_BITS}-bit RSA keys for signing tokens."
        ))
    }

    /// Creates a proof from the output of [`Self::job`] for the same `key` and `digest`.
    pub fn new(key: &str, digest: Vec<u8>, output: &JobOutput) -> Self {
        let verdict = match output {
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

    /// Returns `true` if the signature was checked against `key`, whatever the verdict.
    pub(super) fn uses_key(&self, key: &PublicKey) -> bool {
        key.pem() == Some(&self.key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_ec_key() {
        let output = JobOutput::Verified {
            kind: KeyKind::P256,
            is_valid: true,
        };
        assert_eq!(
            Proof::new("key", vec![3; 32], &output).verdict,
            SignatureVerdict::BadKey
        );
    }
}
