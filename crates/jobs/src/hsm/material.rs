//! New keys, and keys from their bytes.

use aes::cipher::{BlockCipherEncrypt, KeyInit};
use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Curve, Material, Reading},
};
use ml_dsa::Keypair;
use p256::elliptic_curve::{Generate, sec1::ToSec1Point};
use rand_chacha::{ChaCha20Rng, rand_core::Rng};
use rsa::{
    pkcs8::{
        DecodePrivateKey, DecodePublicKey, EncodePrivateKey, EncodePublicKey,
        SubjectPublicKeyInfoRef,
    },
    sha2::Digest,
    traits::PublicKeyParts,
};
use sha1::Sha1;

use crate::keys::KEY_MAX;

const CURVES: [Curve; 6] = [
    Curve::P224,
    Curve::P256,
    Curve::P384,
    Curve::P521,
    Curve::K256,
    Curve::Ed25519,
];

/// Makes a key. `length` is for secret keys.
pub(super) fn generate(
    algorithm: Algorithm,
    length: usize,
    chance: &mut ChaCha20Rng,
) -> Option<Material> {
    match algorithm {
        Algorithm::Aes | Algorithm::Des3 | Algorithm::GenericSecret => {
            let mut bytes = vec![0; Some(length).filter(|length| *length <= KEY_MAX)?];
            chance.fill_bytes(&mut bytes);
            secret(algorithm, &bytes)
        }
        Algorithm::Rsa => None,
        Algorithm::Ec(Curve::Ed25519) => {
            // Without the public key it has the form that every OpenSSL reads.
            let key = ed25519_dalek::pkcs8::KeypairBytes {
                secret_key: seed(chance),
                public_key: None,
            };
            private_on(Curve::Ed25519, key.to_pkcs8_der().ok()?.as_bytes())
        }
        Algorithm::Ec(curve) => with_curve!(curve, on => {
            private_on(curve, on::SecretKey::generate_from_rng(chance).to_pkcs8_der().ok()?.as_bytes())
        }),
        Algorithm::MlDsa(number) => with_parameters!(number, Set => {
            let seed = seed(chance);
            let public = ml_dsa::SigningKey::<Set>::from_seed(&seed.into()).verifying_key();
            Some(Material { secret: Bytes(seed.to_vec()), ..half(algorithm, &public, Vec::new())? })
        }),
    }
}

fn seed(chance: &mut ChaCha20Rng) -> [u8; 32] {
    let mut seed = [0; 32];
    chance.fill_bytes(&mut seed);
    seed
}

/// Reads a key.
pub(super) fn read(reading: Reading, bytes: &[u8]) -> Option<Material> {
    let in_pem = || {
        let block = pem::parse_many(bytes)
            .ok()?
            .into_iter()
            .find(|block| block.tag() == "PUBLIC KEY")?;
        Some(block.into_contents()).filter(|der| der.len() <= KEY_MAX)
    };
    match reading {
        Reading::RsaPublic => rsa_half(&rsa::PublicKey::from_public_key_der(&in_pem()?).ok()?),
        Reading::EcPublic => {
            in_pem().and_then(|der| CURVES.into_iter().find_map(|curve| public_on(curve, &der)))
        }
        _ if bytes.len() > KEY_MAX => None,
        Reading::Secret(algorithm) => secret(algorithm, bytes),
        Reading::RsaPrivate => {
            let public = rsa::PrivateKey::from_pkcs8_der(bytes).ok()?.to_public_key();
            Some(Material {
                secret: Bytes(bytes.to_vec()),
                ..rsa_half(&public)?
            })
        }
        Reading::EcPrivate => CURVES
            .into_iter()
            .find_map(|curve| private_on(curve, bytes)),
    }
}

fn secret(algorithm: Algorithm, bytes: &[u8]) -> Option<Material> {
    let check = match algorithm {
        Algorithm::Aes => with_aes!(bytes, Aes => check_value::<Aes>(bytes))?,
        Algorithm::Des3 => check_value::<des::TdesEde3>(bytes)?,
        Algorithm::GenericSecret if !bytes.is_empty() => Bytes::default(),
        _ => return None,
    };
    let none = Bytes::default;
    Some(Material {
        algorithm,
        secret: Bytes(bytes.to_vec()),
        public: none(),
        number: none(),
        exponent: none(),
        check,
    })
}

/// Returns the first bytes of a block of zeros under a key.
fn check_value<C: BlockCipherEncrypt + KeyInit>(key: &[u8]) -> Option<Bytes> {
    let mut block = aes::cipher::Block::<C>::default();
    C::new_from_slice(key).ok()?.encrypt_block(&mut block);
    Some(Bytes(block[..3].to_vec()))
}

fn private_on(curve: Curve, der: &[u8]) -> Option<Material> {
    let public = match curve {
        Curve::Ed25519 => ed25519_dalek::SigningKey::from_pkcs8_der(der)
            .ok()?
            .verifying_key()
            .to_public_key_der()
            .ok(),
        _ => {
            with_curve!(curve, on => on::SecretKey::from_pkcs8_der(der).ok()?.public_key().to_public_key_der().ok())
        }
    };
    Some(Material {
        secret: Bytes(der.to_vec()),
        ..public_on(curve, public?.as_bytes())?
    })
}

fn public_on(curve: Curve, der: &[u8]) -> Option<Material> {
    if curve == Curve::Ed25519 {
        let key = ed25519_dalek::VerifyingKey::from_public_key_der(der).ok()?;
        return half(Algorithm::Ec(curve), &key, key.to_bytes().to_vec());
    }
    with_curve!(curve, on => {
        let key = on::PublicKey::from_public_key_der(der).ok()?;
        half(Algorithm::Ec(curve), &key, key.to_sec1_point(false).as_bytes().to_vec())
    })
}

fn rsa_half(key: &rsa::PublicKey) -> Option<Material> {
    let modulus = key.n().as_ref().to_be_bytes_trimmed_vartime().into_vec();
    let exponent = Bytes(key.e().to_be_bytes_trimmed_vartime().into_vec());
    Some(Material {
        exponent,
        ..half(Algorithm::Rsa, key, modulus)?
    })
}

/// Returns the public half of a pair. Its check value is that of the bits of the key, as in a key identifier.
fn half(algorithm: Algorithm, key: &impl EncodePublicKey, number: Vec<u8>) -> Option<Material> {
    let der = key.to_public_key_der().ok()?.into_vec();
    let bits = SubjectPublicKeyInfoRef::try_from(&*der)
        .ok()?
        .subject_public_key
        .raw_bytes();
    let (check, none) = (Bytes(Sha1::digest(bits)[..3].to_vec()), Bytes::default);
    Some(Material {
        algorithm,
        secret: none(),
        public: Bytes(der),
        number: Bytes(number),
        exponent: none(),
        check,
    })
}
