//! Keys under other keys.

use aes_gcm::{AeadInOut, AesGcm, KeyInit, aead::consts::U12};
use aes_kw::{AesKw, AesKwp};
use dojo_base::crypto::keys::{Algorithm, Hash, Material, Wrapping};
use rand_chacha::{ChaCha20Rng, rand_core::Rng};
use rsa::{
    BoxedUint, Oaep, Pkcs1v15Encrypt,
    hazmat::rsa_decrypt_and_check,
    pkcs8::{DecodePrivateKey, DecodePublicKey},
    traits::PublicKeyParts,
};

/// The bytes of a block of AES key wrap.
const BLOCK: usize = 8;

pub(super) fn wrap(
    key: &Material,
    how: &Wrapping,
    payload: &[u8],
    chance: &mut ChaCha20Rng,
) -> Option<Vec<u8>> {
    let aes = || Some(&*key.secret.0).filter(|_| key.algorithm == Algorithm::Aes);
    let rsa = || rsa::PublicKey::from_public_key_der(&key.public.0).ok();
    let oaep = |hash: Hash, bytes: &[u8], chance: &mut ChaCha20Rng| with_hash!(hash, Function => rsa()?.encrypt(chance, Oaep::<Function>::new(), bytes).ok());
    match how {
        Wrapping::Gcm { iv, aad, tag } => {
            let (encrypted, whole) = gcm(aes()?, &iv.0, &aad.0, payload)?;
            Some([&encrypted, whole.get(..*tag)?].concat())
        }
        Wrapping::NoPad => wrap_blocks(aes()?, payload),
        Wrapping::Pkcs5Pad => {
            let missing = BLOCK - payload.len() % BLOCK;
            wrap_blocks(aes()?, &[payload, &vec![missing as u8; missing]].concat())
        }
        Wrapping::ZeroPad => wrap_padded(aes()?, payload),
        Wrapping::RsaPkcs => rsa()?.encrypt(chance, Pkcs1v15Encrypt, payload).ok(),
        Wrapping::RsaOaep(hash) => oaep(*hash, payload, chance),
        Wrapping::RsaAes(hash) => {
            let mut once = [0; 32];
            chance.fill_bytes(&mut once);
            Some([oaep(*hash, &once, chance)?, wrap_padded(&once, payload)?].concat())
        }
    }
}

pub(super) fn unwrap(key: &Material, how: &Wrapping, wrapped: &[u8]) -> Option<Vec<u8>> {
    let aes = || Some(&*key.secret.0).filter(|_| key.algorithm == Algorithm::Aes);
    let rsa = || rsa::PrivateKey::from_pkcs8_der(&key.secret.0).ok();
    let oaep = |hash: Hash, bytes| with_hash!(hash, Function => rsa()?.decrypt(Oaep::<Function>::new(), bytes).ok());
    match how {
        // The crate has a type for each length of a tag. The stream of GCM is the same in both directions, so the
        // whole tag can be computed anew.
        Wrapping::Gcm { iv, aad, tag } => {
            let (encrypted, tag) = wrapped.split_at_checked(wrapped.len().checked_sub(*tag)?)?;
            let (payload, _) = gcm(aes()?, &iv.0, &aad.0, encrypted)?;
            gcm(aes()?, &iv.0, &aad.0, &payload)?
                .1
                .starts_with(tag)
                .then_some(payload)
        }
        Wrapping::NoPad => unwrap_blocks(aes()?, wrapped),
        Wrapping::Pkcs5Pad => {
            let padded = unwrap_blocks(aes()?, wrapped)?;
            let added = padded
                .last()
                .copied()
                .filter(|added| (1..=BLOCK).contains(&usize::from(*added)))?;
            padded
                .strip_suffix(&*vec![added; added.into()])
                .map(<[u8]>::to_vec)
        }
        Wrapping::ZeroPad => unwrap_padded(aes()?, wrapped),
        Wrapping::RsaPkcs => unpadded(&rsa()?, wrapped),
        Wrapping::RsaOaep(hash) => oaep(*hash, wrapped),
        Wrapping::RsaAes(hash) => {
            let (once, payload) = wrapped.split_at_checked(key.number.0.len())?;
            unwrap_padded(&oaep(*hash, once)?, payload)
        }
    }
}

/// Decrypts with the padding of PKCS #1 v1.5. The crate answers a wrong padding with made-up bytes, against attacks
/// that do not matter here. A learner is to see that a blob is broken.
fn unpadded(key: &rsa::PrivateKey, wrapped: &[u8]) -> Option<Vec<u8>> {
    let number = BoxedUint::from_be_slice(wrapped, key.n_bits_precision())
        .ok()
        .filter(|_| wrapped.len() == key.size())?;
    let bytes = rsa_decrypt_and_check(key, None::<&mut ChaCha20Rng>, &number)
        .ok()?
        .to_be_bytes();
    let padded = bytes
        .get(bytes.len().checked_sub(key.size())?..)?
        .strip_prefix(&[0, 2])?;
    let end = padded
        .iter()
        .position(|byte| *byte == 0)
        .filter(|end| *end >= 8)?;
    Some(padded[end + 1..].to_vec())
}

/// Returns the ciphertext and the whole tag.
fn gcm(key: &[u8], iv: &[u8], aad: &[u8], bytes: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let mut bytes = bytes.to_vec();
    let tag = with_aes!(key, Aes => {
        let cipher = AesGcm::<Aes, U12>::new_from_slice(key).ok()?;
        cipher.encrypt_inout_detached(iv.try_into().ok()?, aad, bytes.as_mut_slice().into()).ok()
    })?;
    Some((bytes, tag.to_vec()))
}

/// RFC 3394 wants two blocks at least.
fn wrap_blocks(key: &[u8], payload: &[u8]) -> Option<Vec<u8>> {
    let mut room = vec![0; Some(payload.len()).filter(|length| *length >= 2 * BLOCK)? + BLOCK];
    with_aes!(key, Aes => AesKw::<Aes>::new_from_slice(key).ok()?.wrap_key(payload, &mut room).ok().map(<[u8]>::to_vec))
}

fn unwrap_blocks(key: &[u8], wrapped: &[u8]) -> Option<Vec<u8>> {
    let mut room = vec![0; Some(wrapped.len()).filter(|length| *length >= 3 * BLOCK)?];
    with_aes!(key, Aes => AesKw::<Aes>::new_from_slice(key).ok()?.unwrap_key(wrapped, &mut room).ok().map(<[u8]>::to_vec))
}

fn wrap_padded(key: &[u8], payload: &[u8]) -> Option<Vec<u8>> {
    let mut room = vec![0; payload.len().next_multiple_of(BLOCK) + BLOCK];
    with_aes!(key, Aes => AesKwp::<Aes>::new_from_slice(key).ok()?.wrap_key(payload, &mut room).ok().map(<[u8]>::to_vec))
}

fn unwrap_padded(key: &[u8], wrapped: &[u8]) -> Option<Vec<u8>> {
    let mut room = vec![0; Some(wrapped.len()).filter(|length| *length >= 2 * BLOCK)?];
    with_aes!(key, Aes => AesKwp::<Aes>::new_from_slice(key).ok()?.unwrap_key(wrapped, &mut room).ok().map(<[u8]>::to_vec))
}
