//! Data encryption and decryption with AES, Triple DES, and RSA keys.

use aes::cipher::{
    Block, BlockCipherDecrypt, BlockCipherEncrypt, BlockModeDecrypt, BlockModeEncrypt, InnerIvInit,
    KeyInit, KeyIvInit, StreamCipher, StreamCipherSeek,
};
use dojo_base::crypto::keys::{Algorithm, Cipher, KeyMaterial};
use rand_chacha::ChaCha20Rng;
use rsa::{
    BoxedUint,
    hazmat::{rsa_decrypt_and_check, rsa_encrypt},
    pkcs8::{DecodePrivateKey, DecodePublicKey},
    traits::PublicKeyParts,
};

use super::wrapping::{self, aes_key};

#[derive(Clone, Copy)]
enum Direction {
    Encrypt,
    Decrypt,
}

pub(super) fn encrypt(
    key: &KeyMaterial,
    cipher: &Cipher,
    plaintext: &[u8],
    rng: &mut ChaCha20Rng,
) -> Option<Vec<u8>> {
    match cipher {
        Cipher::Ecb => block_mode(key, None, Direction::Encrypt, plaintext),
        Cipher::Cbc(iv) => block_mode(key, Some(&iv.0), Direction::Encrypt, plaintext),
        Cipher::Ctr {
            first_block,
            offset,
        } => counter_mode(key, first_block, *offset, plaintext),
        Cipher::RawRsa => {
            let key = rsa::PublicKey::from_public_key_der(&key.public.0).ok()?;
            raw_rsa_public(&key, plaintext)
        }
        Cipher::Wrapping(mechanism) => wrapping::wrap(key, mechanism, plaintext, rng),
    }
}

pub(super) fn decrypt(key: &KeyMaterial, cipher: &Cipher, ciphertext: &[u8]) -> Option<Vec<u8>> {
    match cipher {
        Cipher::Ecb => block_mode(key, None, Direction::Decrypt, ciphertext),
        Cipher::Cbc(iv) => block_mode(key, Some(&iv.0), Direction::Decrypt, ciphertext),
        Cipher::Ctr {
            first_block,
            offset,
        } => counter_mode(key, first_block, *offset, ciphertext),
        Cipher::RawRsa => {
            let key = rsa::PrivateKey::from_pkcs8_der(&key.secret.0).ok()?;
            raw_rsa_private(&key, ciphertext)
        }
        Cipher::Wrapping(mechanism) => wrapping::unwrap(key, mechanism, ciphertext),
    }
}

/// Applies CBC mode if there's an `iv`, and ECB mode otherwise.
fn block_mode(
    key: &KeyMaterial,
    iv: Option<&[u8]>,
    direction: Direction,
    data: &[u8],
) -> Option<Vec<u8>> {
    let secret = key.secret.0.as_slice();
    match key.algorithm {
        Algorithm::Aes => {
            with_aes!(secret, Aes => apply_blocks::<Aes>(secret, iv, direction, data))
        }
        Algorithm::Des3 => apply_blocks::<des::TdesEde3>(secret, iv, direction, data),
        _ => None,
    }
}

fn apply_blocks<C: BlockCipherEncrypt + BlockCipherDecrypt + KeyInit>(
    key: &[u8],
    iv: Option<&[u8]>,
    direction: Direction,
    data: &[u8],
) -> Option<Vec<u8>> {
    let cipher = C::new_from_slice(key).ok()?;
    let mut buffer = data.to_vec();
    let (blocks, []) = Block::<C>::slice_as_chunks_mut(&mut buffer) else {
        return None;
    };
    match (iv, direction) {
        (None, Direction::Encrypt) => cipher.encrypt_blocks(blocks),
        (None, Direction::Decrypt) => cipher.decrypt_blocks(blocks),
        (Some(iv), Direction::Encrypt) => {
            cbc::Encryptor::inner_iv_slice_init(cipher, iv)
                .ok()?
                .encrypt_blocks(blocks);
        }
        (Some(iv), Direction::Decrypt) => {
            cbc::Decryptor::inner_iv_slice_init(cipher, iv)
                .ok()?
                .decrypt_blocks(blocks);
        }
    }
    Some(buffer)
}

fn counter_mode(
    key: &KeyMaterial,
    first_block: &[u8],
    offset: u64,
    data: &[u8],
) -> Option<Vec<u8>> {
    let key = aes_key(key)?;
    let mut buffer = data.to_vec();
    with_aes!(key, Aes => {
        let mut cipher = ctr::Ctr128BE::<Aes>::new_from_slices(key, first_block).ok()?;
        cipher.try_seek(offset).ok()?;
        cipher.try_apply_keystream(&mut buffer).ok()
    })?;
    Some(buffer)
}

/// Raises `data` to the public exponent. The result is as long as the modulus.
pub(super) fn raw_rsa_public(key: &rsa::PublicKey, data: &[u8]) -> Option<Vec<u8>> {
    let result = rsa_encrypt(key, &number_below_modulus(key, data)?).ok()?;
    to_modulus_length(key, &result)
}

/// Raises `data` to the private exponent. The result is as long as the modulus.
pub(super) fn raw_rsa_private(key: &rsa::PrivateKey, data: &[u8]) -> Option<Vec<u8>> {
    let number = number_below_modulus(key, data)?;
    let result = rsa_decrypt_and_check(key, None::<&mut ChaCha20Rng>, &number).ok()?;
    to_modulus_length(key, &result)
}

fn number_below_modulus(key: &impl PublicKeyParts, data: &[u8]) -> Option<BoxedUint> {
    let number = BoxedUint::from_be_slice(data, key.n_bits_precision()).ok()?;
    (number < *key.n().as_ref()).then_some(number)
}

fn to_modulus_length(key: &impl PublicKeyParts, number: &BoxedUint) -> Option<Vec<u8>> {
    let bytes = number.to_be_bytes();
    Some(bytes[bytes.len().checked_sub(key.size())?..].to_vec())
}
