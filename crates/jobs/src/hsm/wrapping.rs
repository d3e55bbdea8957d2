//! Key wrapping and unwrapping with the AES and RSA mechanisms.

use aes_gcm::{AeadInOut, AesGcm, KeyInit, aead::consts::U12};
use aes_kw::{AesKw, AesKwp};
use dojo_base::crypto::keys::{Algorithm, Hash, KeyMaterial, Wrapping};
use rand_chacha::{ChaCha20Rng, rand_core::Rng};
use rsa::{
    Oaep, Pkcs1v15Encrypt,
    pkcs8::{DecodePrivateKey, DecodePublicKey},
    traits::PublicKeyParts,
};

use super::ciphers::raw_rsa_private;

/// The AES key wrap block size, in bytes.
const BLOCK: usize = 8;

/// The minimum number of random padding bytes in PKCS #1 v1.5 encryption.
const MIN_PKCS1_PADDING: usize = 8;

/// Encrypts `payload` with `key`. Returns `None` if the mechanism doesn't support the key type or
/// the payload length.
pub(super) fn wrap(
    key: &KeyMaterial,
    mechanism: &Wrapping,
    payload: &[u8],
    rng: &mut ChaCha20Rng,
) -> Option<Vec<u8>> {
    let rsa_key = || rsa::PublicKey::from_public_key_der(&key.public.0).ok();
    match mechanism {
        Wrapping::Gcm {
            iv,
            aad,
            tag_len: tag_bytes,
        } => {
            let (ciphertext, full_tag) = gcm_encrypt(aes_key(key)?, &iv.0, &aad.0, payload)?;
            Some([&ciphertext, full_tag.get(..*tag_bytes)?].concat())
        }
        Wrapping::NoPad => aes_kw_wrap(aes_key(key)?, payload),
        Wrapping::Pkcs5Pad => {
            let pad_length = BLOCK - payload.len() % BLOCK;
            let padded = [payload, &vec![pad_length as u8; pad_length]].concat();
            aes_kw_wrap(aes_key(key)?, &padded)
        }
        Wrapping::ZeroPad => aes_kwp_wrap(aes_key(key)?, payload),
        Wrapping::RsaPkcs => rsa_key()?.encrypt(rng, Pkcs1v15Encrypt, payload).ok(),
        Wrapping::RsaOaep(hash) => oaep_encrypt(&rsa_key()?, *hash, payload, rng),
        Wrapping::RsaAes(hash) => {
            let mut ephemeral_key = [0; 32];
            rng.fill_bytes(&mut ephemeral_key);
            let wrapped_key = oaep_encrypt(&rsa_key()?, *hash, &ephemeral_key, rng)?;
            let wrapped_payload = aes_kwp_wrap(&ephemeral_key, payload)?;
            Some([wrapped_key, wrapped_payload].concat())
        }
    }
}

/// Decrypts `wrapped` with `key`. Returns `None` if the mechanism doesn't support the key type, or
/// if an integrity or padding check fails.
pub(super) fn unwrap(key: &KeyMaterial, mechanism: &Wrapping, wrapped: &[u8]) -> Option<Vec<u8>> {
    let rsa_key = || rsa::PrivateKey::from_pkcs8_der(&key.secret.0).ok();
    match mechanism {
        Wrapping::Gcm {
            iv,
            aad,
            tag_len: tag_bytes,
        } => {
            // The tag length is a type parameter in `aes_gcm`, but here it's known only at run
            // time. GCM uses the same keystream in both directions, so encrypt once to recover the
            // payload and again to compute the full tag for comparison.
            let (ciphertext, tag) =
                wrapped.split_at_checked(wrapped.len().checked_sub(*tag_bytes)?)?;
            let (payload, _) = gcm_encrypt(aes_key(key)?, &iv.0, &aad.0, ciphertext)?;
            let (_, full_tag) = gcm_encrypt(aes_key(key)?, &iv.0, &aad.0, &payload)?;
            full_tag.starts_with(tag).then_some(payload)
        }
        Wrapping::NoPad => aes_kw_unwrap(aes_key(key)?, wrapped),
        Wrapping::Pkcs5Pad => {
            let padded = aes_kw_unwrap(aes_key(key)?, wrapped)?;
            let pad_byte = *padded.last()?;
            let pad_length = usize::from(pad_byte);
            if !(1..=BLOCK).contains(&pad_length) {
                return None;
            }
            let padding = vec![pad_byte; pad_length];
            padded.strip_suffix(padding.as_slice()).map(<[u8]>::to_vec)
        }
        Wrapping::ZeroPad => aes_kwp_unwrap(aes_key(key)?, wrapped),
        Wrapping::RsaPkcs => pkcs1_decrypt(&rsa_key()?, wrapped),
        Wrapping::RsaOaep(hash) => oaep_decrypt(&rsa_key()?, *hash, wrapped),
        Wrapping::RsaAes(hash) => {
            let (wrapped_key, wrapped_payload) =
                wrapped.split_at_checked(key.public_value.0.len())?;
            let ephemeral_key = oaep_decrypt(&rsa_key()?, *hash, wrapped_key)?;
            aes_kwp_unwrap(&ephemeral_key, wrapped_payload)
        }
    }
}

pub(super) fn aes_key(key: &KeyMaterial) -> Option<&[u8]> {
    (key.algorithm == Algorithm::Aes).then_some(key.secret.0.as_slice())
}

fn oaep_encrypt(
    key: &rsa::PublicKey,
    hash: Hash,
    plaintext: &[u8],
    rng: &mut ChaCha20Rng,
) -> Option<Vec<u8>> {
    with_hash!(hash, H => key.encrypt(rng, Oaep::<H>::new(), plaintext).ok())
}

fn oaep_decrypt(key: &rsa::PrivateKey, hash: Hash, ciphertext: &[u8]) -> Option<Vec<u8>> {
    with_hash!(hash, H => key.decrypt(Oaep::<H>::new(), ciphertext).ok())
}

/// Decrypts with PKCS #1 v1.5 padding. Returns `None` if the padding is invalid.
///
/// The RSA crate's own decryption hides invalid padding by returning made-up bytes, which prevents
/// padding oracle attacks. A simulator doesn't need that defense, and a learner should see that the
/// data is corrupt.
fn pkcs1_decrypt(key: &rsa::PrivateKey, wrapped: &[u8]) -> Option<Vec<u8>> {
    if wrapped.len() != key.size() {
        return None;
    }
    let block = raw_rsa_private(key, wrapped)?;

    // The block is 0x00, 0x02, the nonzero padding bytes, 0x00, and then the payload.
    let padded = block.strip_prefix(&[0, 2])?;
    let separator = padded.iter().position(|byte| *byte == 0)?;
    (separator >= MIN_PKCS1_PADDING).then(|| padded[separator + 1..].to_vec())
}

/// Encrypts with AES-GCM and returns the ciphertext and the full-length tag.
fn gcm_encrypt(key: &[u8], iv: &[u8], aad: &[u8], plaintext: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let mut buffer = plaintext.to_vec();
    let tag = with_aes!(key, Aes => {
        let cipher = AesGcm::<Aes, U12>::new_from_slice(key).ok()?;
        cipher.encrypt_inout_detached(iv.try_into().ok()?, aad, buffer.as_mut_slice().into()).ok()
    })?;
    Some((buffer, tag.to_vec()))
}

/// Applies AES key wrap (RFC 3394), which requires a payload of at least two blocks.
fn aes_kw_wrap(key: &[u8], payload: &[u8]) -> Option<Vec<u8>> {
    if payload.len() < 2 * BLOCK {
        return None;
    }
    let mut buffer = vec![0; payload.len() + BLOCK];
    with_aes!(key, Aes => {
        let cipher = AesKw::<Aes>::new_from_slice(key).ok()?;
        Some(cipher.wrap_key(payload, &mut buffer).ok()?.to_vec())
    })
}

fn aes_kw_unwrap(key: &[u8], wrapped: &[u8]) -> Option<Vec<u8>> {
    if wrapped.len() < 3 * BLOCK {
        return None;
    }
    let mut buffer = vec![0; wrapped.len()];
    with_aes!(key, Aes => {
        let cipher = AesKw::<Aes>::new_from_slice(key).ok()?;
        Some(cipher.unwrap_key(wrapped, &mut buffer).ok()?.to_vec())
    })
}

/// Applies AES key wrap with padding (RFC 5649).
fn aes_kwp_wrap(key: &[u8], payload: &[u8]) -> Option<Vec<u8>> {
    let mut buffer = vec![0; payload.len().next_multiple_of(BLOCK) + BLOCK];
    with_aes!(key, Aes => {
        let cipher = AesKwp::<Aes>::new_from_slice(key).ok()?;
        Some(cipher.wrap_key(payload, &mut buffer).ok()?.to_vec())
    })
}

fn aes_kwp_unwrap(key: &[u8], wrapped: &[u8]) -> Option<Vec<u8>> {
    if wrapped.len() < 2 * BLOCK {
        return None;
    }
    let mut buffer = vec![0; wrapped.len()];
    with_aes!(key, Aes => {
        let cipher = AesKwp::<Aes>::new_from_slice(key).ok()?;
        Some(cipher.unwrap_key(wrapped, &mut buffer).ok()?.to_vec())
    })
}
