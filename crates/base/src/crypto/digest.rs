//! Incremental hashing, so that a file of any size can be signed in constant memory.

use sha2::digest::DynDigest;

use super::keys::Hash;

/// Computes a digest from data that arrives in pieces.
pub struct Hasher(Box<dyn DynDigest + Send>);

impl Hasher {
    /// Creates a hasher for the `hash` algorithm.
    pub fn new(hash: Hash) -> Self {
        Self(match hash {
            Hash::Sha1 => Box::new(sha1::Sha1::default()),
            Hash::Sha224 => Box::new(sha2::Sha224::default()),
            Hash::Sha256 => Box::new(sha2::Sha256::default()),
            Hash::Sha384 => Box::new(sha2::Sha384::default()),
            Hash::Sha512 => Box::new(sha2::Sha512::default()),
        })
    }

    /// Adds `bytes` to the data being hashed.
    pub fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    /// Returns the digest of everything passed to [`Self::update`].
    pub fn finish(mut self) -> Vec<u8> {
        let mut digest = vec![0; self.0.output_size()];
        self.0
            .finalize_into_reset(&mut digest)
            .expect("the buffer has the digest's size");
        digest
    }
}

impl Hash {
    /// Returns the size of a digest, in bytes.
    pub const fn output_len(self) -> usize {
        match self {
            Self::Sha1 => 20,
            Self::Sha224 => 28,
            Self::Sha256 => 32,
            Self::Sha384 => 48,
            Self::Sha512 => 64,
        }
    }

    /// Hashes `bytes` in a single call.
    pub fn digest(self, bytes: &[u8]) -> Vec<u8> {
        let mut hasher = Hasher::new(self);
        hasher.update(bytes);
        hasher.finish()
    }

    /// Wraps a digest in the DER `DigestInfo` structure that PKCS #1 v1.5 signs (RFC 8017, section
    /// 9.2).
    pub fn digest_info(self, digest: &[u8]) -> Vec<u8> {
        let prefix: &[u8] = match self {
            Self::Sha1 => b"\x30\x21\x30\x09\x06\x05\x2b\x0e\x03\x02\x1a\x05\x00\x04\x14",
            Self::Sha224 => {
                b"\x30\x2d\x30\x0d\x06\x09\x60\x86\x48\x01\x65\x03\x04\x02\x04\x05\x00\x04\x1c"
            }
            Self::Sha256 => {
                b"\x30\x31\x30\x0d\x06\x09\x60\x86\x48\x01\x65\x03\x04\x02\x01\x05\x00\x04\x20"
            }
            Self::Sha384 => {
                b"\x30\x41\x30\x0d\x06\x09\x60\x86\x48\x01\x65\x03\x04\x02\x02\x05\x00\x04\x30"
            }
            Self::Sha512 => {
                b"\x30\x51\x30\x0d\x06\x09\x60\x86\x48\x01\x65\x03\x04\x02\x03\x05\x00\x04\x40"
            }
        };
        [prefix, digest].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bytes::to_hex;

    #[test]
    fn incremental_hashing_matches_nist_examples() {
        // Each expected value is a prefix of the digest of "abc", from NIST's FIPS 180 examples.
        for (hash, start, length) in [
            (Hash::Sha1, "a9993e36", 20),
            (Hash::Sha224, "23097d22", 28),
            (Hash::Sha256, "ba7816bf", 32),
            (Hash::Sha384, "cb00753f", 48),
            (Hash::Sha512, "ddaf35a1", 64),
        ] {
            let mut hasher = Hasher::new(hash);
            hasher.update(b"a");
            hasher.update(b"bc");
            let digest = hasher.finish();
            assert_eq!(to_hex(&digest[..4]), start);
            assert_eq!(digest.len(), length);
            assert_eq!(hash.output_len(), length);
        }
    }
}
