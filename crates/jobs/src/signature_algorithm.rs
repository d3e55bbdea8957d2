//! The signature algorithms used in certificates and certificate signing requests.

use der::{Any, Sequence, asn1::ObjectIdentifier};
use rsa::{
    Pss,
    sha2::{Digest, Sha256, Sha384, Sha512},
    traits::PublicKeyParts,
};
use x509_cert::spki::{AlgorithmIdentifier, AlgorithmIdentifierOwned};

use crate::keys::PublicKey;

const PSS_OID: &str = "1.2.840.113549.1.1.10";
const PSS_NAME: &str = "rsassaPss";
const MGF1_OID: &str = "1.2.840.113549.1.1.8";
/// The default salt length, used when the RSA-PSS parameters omit it (RFC 4055, section 3.1).
const PSS_DEFAULT_SALT_BYTES: u16 = 20;

/// The known signature algorithms, as (OpenSSL name, object identifier, scheme and digest). The
/// last element is `None` for algorithms that aren't simulated, and for RSA-PSS, whose digest comes
/// from its parameters.
const ALGORITHMS: [(&str, &str, Option<SignatureAlgorithm>); 14] = [
    (
        "sha256WithRSAEncryption",
        "1.2.840.113549.1.1.11",
        simulated(Scheme::RsaPkcs1, 256),
    ),
    (
        "sha384WithRSAEncryption",
        "1.2.840.113549.1.1.12",
        simulated(Scheme::RsaPkcs1, 384),
    ),
    (
        "sha512WithRSAEncryption",
        "1.2.840.113549.1.1.13",
        simulated(Scheme::RsaPkcs1, 512),
    ),
    (
        "ecdsa-with-SHA256",
        "1.2.840.10045.4.3.2",
        simulated(Scheme::Ecdsa, 256),
    ),
    (
        "ecdsa-with-SHA384",
        "1.2.840.10045.4.3.3",
        simulated(Scheme::Ecdsa, 384),
    ),
    (
        "ecdsa-with-SHA512",
        "1.2.840.10045.4.3.4",
        simulated(Scheme::Ecdsa, 512),
    ),
    (PSS_NAME, PSS_OID, None),
    ("md5WithRSAEncryption", "1.2.840.113549.1.1.4", None),
    ("sha1WithRSAEncryption", "1.2.840.113549.1.1.5", None),
    ("sha224WithRSAEncryption", "1.2.840.113549.1.1.14", None),
    ("ecdsa-with-SHA1", "1.2.840.10045.4.1", None),
    ("ecdsa-with-SHA224", "1.2.840.10045.4.3.1", None),
    ("ED25519", "1.3.101.112", None),
    ("ED448", "1.3.101.113", None),
];

/// The object identifiers of the SHA-2 hashes supported with RSA-PSS, and their sizes in bits.
const DIGESTS: [(&str, u16); 3] = [
    ("2.16.840.1.101.3.4.2.1", 256),
    ("2.16.840.1.101.3.4.2.2", 384),
    ("2.16.840.1.101.3.4.2.3", 512),
];

const fn simulated(scheme: Scheme, digest_bits: u16) -> Option<SignatureAlgorithm> {
    Some(SignatureAlgorithm {
        scheme,
        digest_bits,
    })
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scheme {
    RsaPkcs1,
    RsaPss { salt_bytes: u16 },
    Ecdsa,
}

/// A signature algorithm that the simulator can verify.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct SignatureAlgorithm {
    pub scheme: Scheme,
    /// The size of the SHA-2 digest, in bits: 256, 384, or 512.
    pub digest_bits: u16,
}

/// The `RSASSA-PSS-params` structure from RFC 4055. The `pkcs1` crate's version limits the salt to
/// 255 bytes, but OpenSSL's default salt is longer than that for large keys.
#[derive(Sequence)]
struct PssParameters {
    #[asn1(context_specific = "0", optional = "true")]
    digest: Option<AlgorithmIdentifierOwned>,
    #[asn1(context_specific = "1", optional = "true")]
    mask: Option<AlgorithmIdentifier<AlgorithmIdentifierOwned>>,
    #[asn1(context_specific = "2", optional = "true")]
    salt_bytes: Option<u16>,
}

/// Returns OpenSSL's name for the algorithm `oid`. Falls back to the dotted form of `oid` if it
/// isn't in [`ALGORITHMS`].
pub(super) fn name(oid: ObjectIdentifier) -> String {
    let oid = oid.to_string();
    ALGORITHMS
        .iter()
        .find(|(_, candidate, _)| *candidate == oid)
        .map_or(oid, |(name, ..)| (*name).to_owned())
}

/// Describes an unsupported algorithm to the learner, given its OpenSSL [`name`]. For RSA-PSS, the
/// description makes clear that only the chosen hash functions are unsupported.
pub(super) fn describe_unsupported(name: &str) -> String {
    if name == PSS_NAME {
        format!("{name} with these hash functions")
    } else {
        name.to_owned()
    }
}

impl SignatureAlgorithm {
    /// Parses an algorithm identifier. Returns `None` if the algorithm isn't simulated.
    pub(crate) fn read(identifier: &AlgorithmIdentifierOwned) -> Option<Self> {
        let oid = identifier.oid.to_string();
        if oid == PSS_OID {
            return Self::read_pss(identifier.parameters.as_ref()?);
        }
        ALGORITHMS
            .iter()
            .find(|(_, candidate, _)| *candidate == oid)
            .and_then(|(.., algorithm)| *algorithm)
    }

    /// Parses RSA-PSS parameters. Returns `None` unless the message digest and the mask generation
    /// function use the same SHA-2 hash, as RFC 4055 recommends.
    fn read_pss(parameters: &Any) -> Option<Self> {
        let parameters: PssParameters = parameters.decode_as().ok()?;
        let digest = parameters.digest?.oid;
        let mask = parameters.mask?;
        if mask.oid.to_string() != MGF1_OID || mask.parameters?.oid != digest {
            return None;
        }
        let (_, digest_bits) = DIGESTS
            .into_iter()
            .find(|(candidate, _)| *candidate == digest.to_string())?;
        let salt_bytes = parameters.salt_bytes.unwrap_or(PSS_DEFAULT_SALT_BYTES);
        simulated(Scheme::RsaPss { salt_bytes }, digest_bits)
    }

    /// Returns the algorithm identifier for a new certificate. Returns `None` for RSA-PSS, because
    /// the simulator can verify RSA-PSS certificate signatures but not create them.
    pub(crate) fn identifier(self) -> Option<AlgorithmIdentifierOwned> {
        let (_, oid, _) = ALGORITHMS
            .iter()
            .find(|(.., algorithm)| *algorithm == Some(self))?;
        let parameters = (self.scheme == Scheme::RsaPkcs1).then(Any::null);
        Some(AlgorithmIdentifierOwned {
            oid: oid.parse().ok()?,
            parameters,
        })
    }

    pub(crate) fn digest(self, bytes: &[u8]) -> Vec<u8> {
        match self.digest_bits {
            384 => Sha384::digest(bytes).to_vec(),
            512 => Sha512::digest(bytes).to_vec(),
            _ => Sha256::digest(bytes).to_vec(),
        }
    }

    /// Returns `true` if `signature` is valid for `digest`. Returns `false` if it isn't, or if
    /// `key` is the wrong type for this algorithm.
    pub(crate) fn verifies(self, key: &PublicKey, digest: &[u8], signature: &[u8]) -> bool {
        match (self.scheme, key) {
            (Scheme::RsaPss { salt_bytes }, PublicKey::Rsa(key))
                if usize::from(salt_bytes) < key.size() =>
            {
                let salt = usize::from(salt_bytes);
                let verified = match self.digest_bits {
                    384 => key.verify(Pss::<Sha384>::new_with_salt(salt), digest, signature),
                    512 => key.verify(Pss::<Sha512>::new_with_salt(salt), digest, signature),
                    _ => key.verify(Pss::<Sha256>::new_with_salt(salt), digest, signature),
                };
                verified.is_ok()
            }
            (Scheme::RsaPkcs1, PublicKey::Rsa(_))
            | (Scheme::Ecdsa, PublicKey::P256(_) | PublicKey::P384(_)) => {
                key.verifies(crate::padding_for(digest), digest, signature)
            }
            _ => false,
        }
    }
}
