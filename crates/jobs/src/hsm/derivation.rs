//! Key derivation with ECDH and with the counter mode KDF from NIST SP 800-108.

use dojo_base::crypto::keys::{Algorithm, Derivation, KeyMaterial};
use p256::elliptic_curve::point::AffineCoordinates;
use rsa::pkcs8::DecodePrivateKey;

use super::macs;
use crate::keys::MAX_KEY_BYTES;

/// Returns `length` bytes of key material, or `None` if `key` can't produce that many this way.
pub(super) fn derive(key: &KeyMaterial, derivation: &Derivation, length: usize) -> Option<Vec<u8>> {
    match derivation {
        Derivation::Ecdh(peer) => {
            let secret = shared_secret(key, &peer.0)?;
            Some(secret[secret.len().checked_sub(length)?..].to_vec())
        }
        Derivation::Counter { .. } if length > MAX_KEY_BYTES => None,
        Derivation::Counter {
            prf,
            prefix,
            counter_bytes,
            suffix,
        } => {
            let mut output = Vec::new();
            let mut counter = 0_u32;
            while output.len() < length {
                counter += 1;
                let digits = counter.to_be_bytes();
                let digits = &digits[digits.len().checked_sub(*counter_bytes)?..];
                output.extend(macs::compute(
                    key,
                    *prf,
                    &[&prefix.0, digits, &suffix.0].concat(),
                )?);
            }
            output.truncate(length);
            Some(output)
        }
    }
}

fn shared_secret(key: &KeyMaterial, peer: &[u8]) -> Option<Vec<u8>> {
    let Algorithm::Ec(curve) = key.algorithm else {
        return None;
    };
    with_curve!(curve, ec => {
        let scalar = ec::SecretKey::from_pkcs8_der(&key.secret.0).ok()?.to_nonzero_scalar();
        let peer = ec::PublicKey::from_sec1_bytes(peer).ok()?;
        Some((peer.to_projective() * *scalar).to_affine().x().to_vec())
    })
}
