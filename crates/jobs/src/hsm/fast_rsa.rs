//! Faster RSA signing with AWS-LC, for the PKCS #11 library.
//!
//! PKCS #1 v1.5 signatures are identical to the portable code's. A PSS salt comes from the operating
//! system instead of the job's seed, so only the library, which is never seeded, may use this.

use std::cell::RefCell;

use aws_lc_rs::{
    digest::{self, Digest},
    signature::{self, RsaEncoding, RsaKeyPair},
};
use dojo_base::crypto::keys::{Algorithm, Hash, KeyMaterial, Message, Scheme};

use super::signatures;

/// AWS-LC's names for a hash function and the paddings that use it.
struct Suite {
    hash: Hash,
    digest: &'static digest::Algorithm,
    pkcs1: &'static dyn RsaEncoding,
    pss: &'static dyn RsaEncoding,
}

static SUITES: [Suite; 3] = [
    Suite {
        hash: Hash::Sha256,
        digest: &digest::SHA256,
        pkcs1: &signature::RSA_PKCS1_SHA256,
        pss: &signature::RSA_PSS_SHA256,
    },
    Suite {
        hash: Hash::Sha384,
        digest: &digest::SHA384,
        pkcs1: &signature::RSA_PKCS1_SHA384,
        pss: &signature::RSA_PSS_SHA384,
    },
    Suite {
        hash: Hash::Sha512,
        digest: &digest::SHA512,
        pkcs1: &signature::RSA_PKCS1_SHA512,
        pss: &signature::RSA_PSS_SHA512,
    },
];

thread_local! {
    /// The most recently used key and its PKCS #8 encoding, so that it isn't parsed every time.
    static LAST_KEY: RefCell<Option<(Vec<u8>, RsaKeyPair)>> = const { RefCell::new(None) };
}

/// Returns `None` if the caller should use the portable code. AWS-LC signs only SHA-256, SHA-384,
/// and SHA-512 digests, and a PSS salt must be as long as the digest.
pub(super) fn sign(key: &KeyMaterial, message: &Message) -> Option<Vec<u8>> {
    if key.algorithm != Algorithm::Rsa {
        return None;
    }
    let (padding, digest) = SUITES.iter().find_map(|suite| suite.prepare(message))?;
    let secret = &key.secret.0;
    // This fails if the thread is exiting.
    let signed = LAST_KEY.try_with(|last| {
        let mut last = last.borrow_mut();
        if last.as_ref().is_none_or(|(pkcs8, _)| pkcs8 != secret) {
            *last = Some((secret.clone(), RsaKeyPair::from_pkcs8(secret).ok()?));
        }
        let (_, pair) = last.as_ref()?;
        let mut signature = vec![0; pair.public_modulus_len()];
        pair.sign_digest(padding, &digest, &mut signature).ok()?;
        Some(signature)
    });
    signed.ok()?
}

impl Suite {
    fn prepare(&self, message: &Message) -> Option<(&'static dyn RsaEncoding, Digest)> {
        let (padding, bytes) = match message.scheme {
            Scheme::RsaPss(hash, salt_bytes)
                if hash == self.hash && salt_bytes == hash.output_len() =>
            {
                (self.pss, signatures::digest(hash, message)?)
            }
            Scheme::RsaPkcs(hash) if hash == self.hash => (
                self.pkcs1,
                self.digest_in(&signatures::digest_info(hash, message)?)?,
            ),
            Scheme::RawRsaPkcs => (self.pkcs1, self.digest_in(&message.data.0)?),
            _ => return None,
        };
        Some((padding, Digest::import_less_safe(&bytes, self.digest).ok()?))
    }

    /// Extracts the digest if `info` is exactly this hash function's `DigestInfo`.
    fn digest_in(&self, info: &[u8]) -> Option<Vec<u8>> {
        let digest = &info[info.len().checked_sub(self.hash.output_len())?..];
        (self.hash.digest_info(digest) == info).then(|| digest.to_vec())
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::{bytes::Bytes, crypto::keys::ImportFormat};
    use rsa::pkcs8::EncodePrivateKey;

    use super::*;
    use crate::hsm::{material, seeded_rng};

    fn key(seed: u8) -> KeyMaterial {
        let key = rsa::PrivateKey::new(&mut seeded_rng(&Bytes(vec![seed])), 2048).unwrap();
        material::read(
            ImportFormat::RsaPrivate,
            key.to_pkcs8_der().unwrap().as_bytes(),
        )
        .unwrap()
    }

    fn message(scheme: Scheme, data: &[u8]) -> Message {
        Message {
            scheme,
            data: Bytes(data.to_vec()),
            is_digest: false,
        }
    }

    #[test]
    fn signatures_agree_with_the_portable_code_as_keys_alternate() {
        let keys = [key(1), key(2)];
        let mut rng = seeded_rng(&Bytes(Vec::new()));
        for hash in [Hash::Sha256, Hash::Sha384, Hash::Sha512] {
            for key in &keys {
                let pkcs1 = message(Scheme::RsaPkcs(hash), b"invoice");
                let raw = message(
                    Scheme::RawRsaPkcs,
                    &hash.digest_info(&hash.digest(b"invoice")),
                );
                let expected = signatures::sign_portably(key, &pkcs1, &mut rng).unwrap();
                assert_eq!(sign(key, &pkcs1).unwrap(), expected);
                assert_eq!(sign(key, &raw).unwrap(), expected);

                let pss = message(Scheme::RsaPss(hash, hash.output_len()), b"invoice");
                assert_eq!(
                    signatures::verify(key, &pss, &sign(key, &pss).unwrap()),
                    Some(true)
                );
            }
        }
    }

    #[test]
    fn other_requests_are_left_to_the_portable_code() {
        let key = key(1);
        for scheme in [
            Scheme::RawRsaPkcs,
            Scheme::RsaPkcs(Hash::Sha1),
            Scheme::RsaPss(Hash::Sha256, 20),
        ] {
            assert_eq!(sign(&key, &message(scheme, &[7; 51])), None);
        }
    }
}
