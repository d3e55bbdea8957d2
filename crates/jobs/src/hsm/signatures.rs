//! Signing and verification with ECDSA, RSA, Ed25519, ML-DSA, and secret keys.

use dojo_base::crypto::keys::{Algorithm, Curve, Hash, KeyMaterial, Message, Scheme};
use ecdsa::{
    DigestAlgorithm, EcdsaCurve, Signature,
    elliptic_curve::{CurveArithmetic, FieldBytes, SecretKey},
    hazmat::sign_prehashed_rfc6979,
};
use ed25519_dalek::Signer;
use p256::ecdsa::signature::hazmat::PrehashVerifier;
use rand_chacha::{ChaCha20Rng, rand_core::Rng};
use rsa::{
    Pkcs1v15Sign, Pss,
    pkcs8::{DecodePrivateKey, DecodePublicKey, PrivateKeyInfoRef},
    sha2::{
        Digest,
        digest::{FixedOutput, HashMarker, Output, OutputSizeUser, Update, consts::U64},
    },
};

use super::{ciphers, macs};

/// Signs a message. Returns `None` if the key, scheme, and data aren't compatible.
pub(super) fn sign(key: &KeyMaterial, message: &Message, rng: &mut ChaCha20Rng) -> Option<Vec<u8>> {
    #[cfg(feature = "fast-signing")]
    if let Some(signature) = super::fast_rsa::sign(key, message) {
        return Some(signature);
    }
    sign_portably(key, message, rng)
}

pub(super) fn sign_portably(
    key: &KeyMaterial,
    message: &Message,
    rng: &mut ChaCha20Rng,
) -> Option<Vec<u8>> {
    let secret = key.secret.0.as_slice();
    let data = message.data.0.as_slice();
    let rsa_key = || rsa::PrivateKey::from_pkcs8_der(secret).ok();
    let ed25519_key = || ed25519_dalek::SigningKey::from_pkcs8_der(secret).ok();

    match (message.scheme, key.algorithm) {
        (Scheme::Ecdsa(_) | Scheme::EcdsaDer(_) | Scheme::RawEcdsa, Algorithm::Ec(curve)) => {
            with_curve!(curve, ec => {
                let key = ec::SecretKey::from_slice(ec_scalar(secret)?).ok()?;
                let digest = pad_digest(ecdsa_digest(message)?, ec::FieldBytes::default().len());
                let signature = sign_digest(&key, &digest, rng);
                Some(match message.scheme {
                    Scheme::EcdsaDer(_) => signature.to_der().as_bytes().to_vec(),
                    _ => signature.to_vec(),
                })
            })
        }
        (Scheme::RsaPkcs(hash), Algorithm::Rsa) => rsa_key()?
            .sign(Pkcs1v15Sign::new_unprefixed(), &digest_info(hash, message)?)
            .ok(),
        (Scheme::RsaPss(hash, salt_bytes), Algorithm::Rsa)
            if salt_bytes < key.public_value.0.len() =>
        {
            let digest = digest(hash, message)?;
            with_hash!(hash, H => {
                let padding = Pss::<H>::new_with_salt(salt_bytes);
                rsa_key()?.sign_with_rng(rng, padding, &digest).ok()
            })
        }
        (Scheme::Ed25519, Algorithm::Ec(Curve::Ed25519)) => {
            Some(ed25519_key()?.sign(data).to_vec())
        }
        (Scheme::Ed25519ph, Algorithm::Ec(Curve::Ed25519)) => {
            let key = ed25519_key()?;
            let signature = key.sign_prehashed(Prehashed::new(message)?, None).ok()?;
            Some(signature.to_vec())
        }
        (Scheme::MlDsa, Algorithm::MlDsa(parameter_set)) => with_ml_dsa!(parameter_set, Params => {
            let key = ml_dsa::ExpandedSigningKey::<Params>::from_seed(secret.try_into().ok()?);
            let signature = if message.is_digest {
                key.sign_mu_randomized(data.try_into().ok()?, rng)
            } else {
                key.sign_randomized(data, &[], rng)
            };
            Some(signature.ok()?.encode().to_vec())
        }),
        (Scheme::RawRsaPkcs, Algorithm::Rsa) => {
            rsa_key()?.sign(Pkcs1v15Sign::new_unprefixed(), data).ok()
        }
        (Scheme::RawRsa, Algorithm::Rsa) => ciphers::raw_rsa_private(&rsa_key()?, data),
        (Scheme::Mac(mac), _) => macs::compute(key, mac, data),
        _ => None,
    }
}

/// Returns whether a signature is valid, or `None` if the key, scheme, and data aren't compatible.
pub(super) fn verify(key: &KeyMaterial, message: &Message, signature: &[u8]) -> Option<bool> {
    let public = key.public.0.as_slice();
    let data = message.data.0.as_slice();
    let rsa_key = || rsa::PublicKey::from_public_key_der(public).ok();
    let ed25519_key = || ed25519_dalek::VerifyingKey::from_public_key_der(public).ok();

    match (message.scheme, key.algorithm) {
        (Scheme::Ecdsa(_) | Scheme::EcdsaDer(_) | Scheme::RawEcdsa, Algorithm::Ec(curve)) => {
            with_curve!(curve, ec => {
                let key = ec::ecdsa::VerifyingKey::from_public_key_der(public).ok()?;
                let digest = pad_digest(ecdsa_digest(message)?, ec::FieldBytes::default().len());
                let parsed = match message.scheme {
                    Scheme::EcdsaDer(_) => ec::ecdsa::Signature::from_der(signature),
                    _ => ec::ecdsa::Signature::from_slice(signature),
                };
                let Ok(signature) = parsed else {
                    return Some(false);
                };
                // Both (r, s) and (r, -s) are valid ECDSA signatures, but `k256` accepts only the
                // low-s form, so normalize the signature first.
                Some(key.verify_prehash(&digest, &signature.normalize_s()).is_ok())
            })
        }
        (Scheme::RsaPkcs(hash), Algorithm::Rsa) => {
            let key = rsa_key()?;
            let digest_info = digest_info(hash, message)?;
            let padding = Pkcs1v15Sign::new_unprefixed();
            Some(key.verify(padding, &digest_info, signature).is_ok())
        }
        (Scheme::RsaPss(hash, salt_bytes), Algorithm::Rsa)
            if salt_bytes < key.public_value.0.len() =>
        {
            let digest = digest(hash, message)?;
            with_hash!(hash, H => {
                let padding = Pss::<H>::new_with_salt(salt_bytes);
                Some(rsa_key()?.verify(padding, &digest, signature).is_ok())
            })
        }
        (Scheme::Ed25519, Algorithm::Ec(Curve::Ed25519)) => {
            let key = ed25519_key()?;
            let Ok(signature) = ed25519_dalek::Signature::from_slice(signature) else {
                return Some(false);
            };
            Some(key.verify_strict(data, &signature).is_ok())
        }
        (Scheme::Ed25519ph, Algorithm::Ec(Curve::Ed25519)) => {
            let key = ed25519_key()?;
            let prehashed = Prehashed::new(message)?;
            let Ok(signature) = ed25519_dalek::Signature::from_slice(signature) else {
                return Some(false);
            };
            Some(key.verify_prehashed(prehashed, None, &signature).is_ok())
        }
        (Scheme::MlDsa, Algorithm::MlDsa(parameter_set)) => with_ml_dsa!(parameter_set, Params => {
            let key = ml_dsa::VerifyingKey::<Params>::from_public_key_der(public).ok()?;
            let Ok(signature) = ml_dsa::Signature::try_from(signature) else {
                return Some(false);
            };
            if message.is_digest {
                Some(key.verify_mu(data.try_into().ok()?, &signature))
            } else {
                Some(key.verify_with_context(data, &[], &signature))
            }
        }),
        (Scheme::RawRsaPkcs, Algorithm::Rsa) => {
            let padding = Pkcs1v15Sign::new_unprefixed();
            Some(rsa_key()?.verify(padding, data, signature).is_ok())
        }
        (Scheme::RawRsa, Algorithm::Rsa) => {
            let zeros = vec![0; key.public_value.0.len().checked_sub(data.len())?];
            let recovered = ciphers::raw_rsa_public(&rsa_key()?, signature);
            Some(recovered == Some([&zeros, data].concat()))
        }
        (Scheme::Mac(mac), _) => Some(macs::compute(key, mac, data)? == signature),
        _ => None,
    }
}

/// Extracts the private scalar from a PKCS #8 key. Loading the whole key would recompute its public
/// half, which takes longer than signing.
fn ec_scalar(pkcs8: &[u8]) -> Option<&[u8]> {
    let info = PrivateKeyInfoRef::try_from(pkcs8).ok()?;
    let key = sec1::EcPrivateKey::try_from(info.private_key.as_bytes()).ok()?;
    Some(key.private_key)
}

fn sign_digest<C>(key: &SecretKey<C>, digest: &[u8], rng: &mut ChaCha20Rng) -> Signature<C>
where
    C: EcdsaCurve + CurveArithmetic + DigestAlgorithm,
{
    let mut entropy = FieldBytes::<C>::default();
    rng.fill_bytes(&mut entropy);
    #[cfg(all(target_arch = "x86_64", target_os = "linux"))]
    if std::any::TypeId::of::<C>() == std::any::TypeId::of::<p256::NistP256>()
        && let Some(bytes) = super::fast_p256::sign(&key.to_bytes(), digest, &entropy)
        && let Ok(signature) = Signature::from_slice(&bytes)
    {
        return signature;
    }
    let signature =
        sign_prehashed_rfc6979::<C, C::Digest>(&key.to_nonzero_scalar(), digest, &entropy).0;
    // `k256` always picks the lower of s and -s, but an HSM doesn't. An application that forgets to
    // normalize has to see both.
    if C::NORMALIZE_S && rng.next_u32() % 2 == 1 {
        let (r, s) = signature.split_scalars();
        return Signature::from_scalars(r, -s).unwrap_or(signature);
    }
    signature
}

fn ecdsa_digest(message: &Message) -> Option<Vec<u8>> {
    match message.scheme.prehash() {
        Some(hash) => digest(hash, message),
        None => Some(message.data.0.clone()),
    }
}

/// Hashes `message`, or returns its data unchanged if it's already a digest. Returns `None` if that
/// digest is the wrong length for `hash`.
pub(super) fn digest(hash: Hash, message: &Message) -> Option<Vec<u8>> {
    let data = &message.data.0;
    with_hash!(hash, H => {
        if message.is_digest {
            (data.len() == <H as Digest>::output_size()).then(|| data.clone())
        } else {
            Some(H::digest(data).to_vec())
        }
    })
}

/// Left-pads `digest` with zeros, because the ECDSA crates reject digests that are much shorter
/// than the curve's field size.
///
/// Pads to only `field_bytes - 1` bytes. P-521 uses just one bit of a field element's first byte,
/// so a digest padded to the full size would be truncated, changing its value.
fn pad_digest(digest: Vec<u8>, field_bytes: usize) -> Vec<u8> {
    let padding = vec![0; (field_bytes - 1).saturating_sub(digest.len())];
    [padding, digest].concat()
}

/// Returns the `DigestInfo` that PKCS #1 v1.5 signs: the hash's identifier followed by the digest.
///
/// If the message is marked as prehashed, its data must already be a `DigestInfo` for `hash`.
/// Returns `None` if it isn't.
pub(super) fn digest_info(hash: Hash, message: &Message) -> Option<Vec<u8>> {
    let padding = with_hash!(hash, H => Pkcs1v15Sign::new::<H>());
    if !message.is_digest {
        return Some([&*padding.prefix, &digest(hash, message)?].concat());
    }

    let data = &message.data.0;
    let digest = data.strip_prefix(&*padding.prefix)?;
    (Some(digest.len()) == padding.hash_len).then(|| data.clone())
}

/// Wraps a precomputed SHA-512 digest in the hasher interface, because `ed25519_dalek` takes a
/// hasher instead of a digest for Ed25519ph.
#[derive(Default)]
struct Prehashed(Output<Self>);

impl Prehashed {
    fn new(message: &Message) -> Option<Self> {
        let digest = digest(Hash::Sha512, message)?;
        digest.as_slice().try_into().ok().map(Self)
    }
}

impl HashMarker for Prehashed {}

impl OutputSizeUser for Prehashed {
    type OutputSize = U64;
}

impl Update for Prehashed {
    fn update(&mut self, _: &[u8]) {}
}

impl FixedOutput for Prehashed {
    fn finalize_into(self, out: &mut Output<Self>) {
        *out = self.0;
    }
}
