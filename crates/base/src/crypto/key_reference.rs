//! Reads the files that stand in for a private key in an HSM
//! (`docs/reference/cloudhsm-cli-keys.md` §4.10).

use super::{
    Fingerprint,
    der::{INTEGER, OCTET_STRING, sequence, split_element},
};

/// The DER encoding of the `rsaEncryption` object identifier.
const RSA_OID: &[u8] = b"\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01";

/// The DER encoding of the `id-ecPublicKey` object identifier.
const EC_OID: &[u8] = b"\x06\x07\x2a\x86\x48\xce\x3d\x02\x01";

/// The contents of a [reference key file](super::keys::KeyFile::Reference).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyReference {
    handle: u32,
    public_key: Fingerprint,
    is_rsa: bool,
    is_ec: bool,
}

impl KeyReference {
    /// Parses either kind of reference file. Returns `None` for anything else, including a real
    /// private key.
    pub fn read(file: &[u8]) -> Option<Self> {
        pem::parse_many(file).ok()?.iter().find_map(|block| {
            let der = block.contents();
            match block.tag() {
                "PRIVATE KEY" => Self::from_placeholder_key(der),
                "CLOUDHSM KEY REFERENCE" => Self::from_handle_and_key(der),
                _ => None,
            }
        })
    }

    fn from_placeholder_key(der: &[u8]) -> Option<Self> {
        let [_, (_, algorithm), (OCTET_STRING, key)] = sequence(der)[..] else {
            return None;
        };
        let ([_, _, _, (INTEGER, secret), ..] | [_, (OCTET_STRING, secret), ..]) =
            sequence(key)[..]
        else {
            return None;
        };
        Some(Self {
            handle: read_handle(secret)?,
            public_key: Fingerprint::of_private_key(der)?,
            is_rsa: algorithm.starts_with(RSA_OID),
            is_ec: algorithm.starts_with(EC_OID),
        })
    }

    fn from_handle_and_key(der: &[u8]) -> Option<Self> {
        let ((_, contents), _) = split_element(der)?;
        let ((INTEGER, handle), public_key) = split_element(contents)? else {
            return None;
        };
        let (_, algorithm) = *sequence(public_key).first()?;
        Some(Self {
            handle: read_handle(handle)?,
            public_key: Fingerprint::of_public_key(public_key)?,
            is_rsa: algorithm.starts_with(RSA_OID),
            is_ec: algorithm.starts_with(EC_OID),
        })
    }

    /// Returns the private key's handle, which another cluster might use for a different key.
    pub fn handle(&self) -> u32 {
        self.handle
    }

    /// Returns `true` if the key is an RSA key.
    pub fn is_rsa(&self) -> bool {
        self.is_rsa
    }

    /// Returns `true` for an RSA or ECDSA key. Ed25519 and ML-DSA keys sign the message itself.
    pub fn signs_digests(&self) -> bool {
        self.is_rsa || self.is_ec
    }

    /// Returns `true` if this refers to the private half of the DER-encoded `public_key`.
    pub fn matches(&self, public_key: &[u8]) -> bool {
        Fingerprint::of_public_key(public_key).is_some_and(|key| key == self.public_key)
    }
}

/// Returns `None` for a number that's too big to be a handle, as every real secret is.
fn read_handle(big_endian: &[u8]) -> Option<u32> {
    big_endian.iter().try_fold(0_u32, |number, &byte| {
        number.checked_mul(256)?.checked_add(byte.into())
    })
}
