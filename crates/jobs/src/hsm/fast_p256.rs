//! Faster ECDSA P-256 signing on x86-64 Linux, for the PKCS #11 library.
//!
//! Most of the time goes into multiplying the base point by the nonce, so this module has
//! Graviola's assembly code do that step. Graviola's own ECDSA can't sign a precomputed digest or
//! use seeded randomness. The signatures are identical to the `ecdsa` crate's, so results don't
//! depend on the processor.

use graviola::key_agreement::p256::StaticPrivateKey;
use p256::{
    FieldBytes, NistP256, NonZeroScalar, Scalar, U256,
    ecdsa::Signature,
    elliptic_curve::{
        Curve,
        ops::{Invert, Reduce},
    },
};
use rfc6979::KGenerator;
use rsa::sha2::Sha256;

/// Returns `r` followed by `s`, or `None` if the caller should use the portable code instead. That
/// happens on an older processor, or if the digest is shorter than 32 bytes.
pub(super) fn sign(key: &[u8], digest: &[u8], entropy: &[u8]) -> Option<Vec<u8>> {
    if !is_supported() {
        return None;
    }
    let d = NonZeroScalar::try_from(key).ok()?;
    let z = leading_scalar(digest)?;

    let mut nonce = FieldBytes::default();
    KGenerator::<Sha256, U256>::new(key, digest, entropy, &NistP256::ORDER).fill_next_k(&mut nonce);
    let k = NonZeroScalar::from_repr(nonce).into_option()?;
    let [_tag, coordinates @ ..] = StaticPrivateKey::from_bytes(&nonce)
        .ok()?
        .public_key_uncompressed();

    let r = leading_scalar(&coordinates)?;
    let s = *k.invert() * (z + r * *d);
    Some(Signature::from_scalars(r, s).ok()?.to_vec())
}

fn leading_scalar(bytes: &[u8]) -> Option<Scalar> {
    let leading: [u8; 32] = *bytes.first_chunk()?;
    Some(Scalar::reduce(&FieldBytes::from(leading)))
}

/// Graviola panics on a processor that doesn't have these instructions.
fn is_supported() -> bool {
    is_x86_feature_detected!("adx")
        && is_x86_feature_detected!("aes")
        && is_x86_feature_detected!("avx")
        && is_x86_feature_detected!("avx2")
        && is_x86_feature_detected!("bmi1")
        && is_x86_feature_detected!("bmi2")
        && is_x86_feature_detected!("pclmulqdq")
}

#[cfg(test)]
mod tests {
    use ecdsa::hazmat::sign_prehashed_rfc6979;
    use rsa::sha2::{Digest, Sha512};

    use super::*;

    #[test]
    fn signatures_match_the_portable_code() {
        for seed in 0..4 {
            let key = Sha256::digest([seed]);
            let scalar = NonZeroScalar::from_repr(key).unwrap();
            let long = Sha512::digest([seed]);
            for digest in [&long[..31], &long[..32], &long[..], &[0; 32], &[0xff; 32]] {
                let entropy = [seed; 32];
                let (portable, _) =
                    sign_prehashed_rfc6979::<NistP256, Sha256>(&scalar, digest, &entropy);
                let expected = (is_supported() && digest.len() >= 32).then(|| portable.to_vec());
                assert_eq!(sign(&key, digest, &entropy), expected);
            }
        }
    }
}
