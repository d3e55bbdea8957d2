//! Generates key material and parses imported or unwrapped keys.

use aes::cipher::{BlockCipherEncrypt, KeyInit};
use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, Components, Curve, ImportFormat, KeyMaterial},
};
use ml_dsa::Keypair;
use p256::elliptic_curve::{Generate, sec1::ToSec1Point};
use rand_chacha::{ChaCha20Rng, rand_core::Rng};
use rsa::{
    BoxedUint,
    pkcs1::DecodeRsaPrivateKey,
    pkcs8::{
        DecodePrivateKey, DecodePublicKey, EncodePrivateKey, EncodePublicKey,
        SubjectPublicKeyInfoRef,
    },
    sha2::Digest,
    traits::PublicKeyParts,
};
use sha1::Sha1;

use crate::keys::MAX_KEY_BYTES;

const CHECK_VALUE_BYTES: usize = 3;

const CURVES: [Curve; 6] = [
    Curve::P224,
    Curve::P256,
    Curve::P384,
    Curve::P521,
    Curve::K256,
    Curve::Ed25519,
];

/// Generates a key. `length` is in bytes and applies only to symmetric keys.
///
/// Returns `None` if the parameters are invalid or the algorithm is RSA. RSA keys are generated in
/// [`crate::search`] instead.
pub(super) fn generate(
    algorithm: Algorithm,
    length: usize,
    rng: &mut ChaCha20Rng,
) -> Option<KeyMaterial> {
    match algorithm {
        Algorithm::Aes | Algorithm::Des3 | Algorithm::GenericSecret => {
            if length > MAX_KEY_BYTES {
                return None;
            }
            let mut bytes = vec![0; length];
            rng.fill_bytes(&mut bytes);
            if algorithm == Algorithm::Des3 {
                // PKCS #11 requires odd parity. DES itself ignores the low bit of each byte.
                for byte in &mut bytes {
                    *byte ^= u8::from(u8::count_ones(*byte).is_multiple_of(2));
                }
            }
            symmetric_key(algorithm, &bytes)
        }
        Algorithm::Rsa => None,
        Algorithm::Ec(Curve::Ed25519) => {
            // Omit the public key so that every OpenSSL version can read the result.
            let key = ed25519_dalek::pkcs8::KeypairBytes {
                secret_key: random_seed(rng),
                public_key: None,
            };
            ec_private_key(Curve::Ed25519, key.to_pkcs8_der().ok()?.as_bytes())
        }
        Algorithm::Ec(curve) => with_curve!(curve, ec => {
            let der = ec::SecretKey::generate_from_rng(rng).to_pkcs8_der().ok()?;
            ec_private_key(curve, der.as_bytes())
        }),
        Algorithm::MlDsa(parameter_set) => with_ml_dsa!(parameter_set, Params => {
            let seed = random_seed(rng);
            let public = ml_dsa::SigningKey::<Params>::from_seed(&seed.into()).verifying_key();
            Some(KeyMaterial {
                secret: Bytes(seed.to_vec()),
                ..public_material(algorithm, &public, Vec::new())?
            })
        }),
    }
}

fn random_seed(rng: &mut ChaCha20Rng) -> [u8; 32] {
    let mut seed = [0; 32];
    rng.fill_bytes(&mut seed);
    seed
}

/// Parses a key in the format that `reading` specifies.
pub(super) fn read(reading: ImportFormat, bytes: &[u8]) -> Option<KeyMaterial> {
    // PEM files skip this size check, because the decoded key is checked instead.
    let is_pem = matches!(
        reading,
        ImportFormat::RsaPublic
            | ImportFormat::EcPublic
            | ImportFormat::PublicPem
            | ImportFormat::PrivatePem
    );
    if !is_pem && bytes.len() > MAX_KEY_BYTES {
        return None;
    }

    match reading {
        ImportFormat::RsaPublic => {
            let der = public_key_der(bytes)?;
            rsa_public_key(&rsa::PublicKey::from_public_key_der(&der).ok()?)
        }
        ImportFormat::EcPublic => {
            let der = public_key_der(bytes)?;
            CURVES
                .into_iter()
                .find_map(|curve| ec_public_key(curve, &der))
        }
        ImportFormat::PublicPem => {
            read(ImportFormat::RsaPublic, bytes).or_else(|| read(ImportFormat::EcPublic, bytes))
        }
        ImportFormat::PrivatePem => {
            let der = private_key_der(bytes)?;
            read(ImportFormat::RsaPrivate, &der).or_else(|| read(ImportFormat::EcPrivate, &der))
        }
        ImportFormat::Secret(algorithm) => symmetric_key(algorithm, bytes),
        ImportFormat::RsaPrivate => {
            let public = rsa::PrivateKey::from_pkcs8_der(bytes).ok()?.to_public_key();
            Some(KeyMaterial {
                secret: Bytes(bytes.to_vec()),
                ..rsa_public_key(&public)?
            })
        }
        ImportFormat::EcPrivate => CURVES
            .into_iter()
            .find_map(|curve| ec_private_key(curve, bytes)),
    }
}

/// Builds a key from its numbers. Returns `None` if they don't form a valid key.
pub(super) fn import(components: &Components) -> Option<KeyMaterial> {
    match components {
        Components::Rsa {
            modulus,
            exponent,
            private_exponent,
            primes,
        } => {
            let modulus = number(modulus)?;
            let exponent = number(exponent)?;
            let Some(private_exponent) = private_exponent else {
                return rsa_public_key(&rsa::PublicKey::new(modulus, exponent).ok()?);
            };
            let primes = primes.iter().map(number).collect::<Option<_>>()?;
            let key = rsa::PrivateKey::from_components(
                modulus,
                exponent,
                number(private_exponent)?,
                primes,
            );
            read(
                ImportFormat::RsaPrivate,
                key.ok()?.to_pkcs8_der().ok()?.as_bytes(),
            )
        }
        Components::EcPublic(curve, point) => with_curve!(*curve, ec => {
            let der = ec::PublicKey::from_sec1_bytes(&point.0).ok()?.to_public_key_der().ok()?;
            ec_public_key(*curve, der.as_bytes())
        }),
        Components::EcPrivate(curve, scalar) => with_curve!(*curve, ec => {
            let digits = without_leading_zeros(&scalar.0);
            let mut padded = ec::FieldBytes::default();
            let start = padded.len().checked_sub(digits.len())?;
            padded[start..].copy_from_slice(digits);
            let der = ec::SecretKey::from_bytes(&padded).ok()?.to_pkcs8_der().ok()?;
            ec_private_key(*curve, der.as_bytes())
        }),
    }
}

/// Parses a big-endian number. Returns `None` if it's zero or too large to be part of a key.
fn number(bytes: &Bytes) -> Option<BoxedUint> {
    let digits = without_leading_zeros(&bytes.0);
    (1..=MAX_KEY_BYTES)
        .contains(&digits.len())
        .then(|| BoxedUint::from_be_slice_vartime(digits))
}

fn without_leading_zeros(bytes: &[u8]) -> &[u8] {
    let zeros = bytes.iter().take_while(|byte| **byte == 0).count();
    &bytes[zeros..]
}

/// Decodes the first public key in a PEM file. Returns `None` if the key is missing or too large.
fn public_key_der(file: &[u8]) -> Option<Vec<u8>> {
    let der = pem::parse_many(file)
        .ok()?
        .into_iter()
        .find(|block| block.tag() == "PUBLIC KEY")?
        .into_contents();
    (der.len() <= MAX_KEY_BYTES).then_some(der)
}

/// Converts the first private key in a PEM file to PKCS #8 DER. Returns `None` if the key is
/// missing, encrypted, or too large.
fn private_key_der(file: &[u8]) -> Option<Vec<u8>> {
    let block = pem::parse_many(file)
        .ok()?
        .into_iter()
        .find(|block| block.tag().ends_with("PRIVATE KEY"))?;
    let der = block.contents();
    if der.len() > MAX_KEY_BYTES {
        return None;
    }
    let converted = match block.tag() {
        "PRIVATE KEY" => return Some(der.to_vec()),
        "RSA PRIVATE KEY" => rsa::PrivateKey::from_pkcs1_der(der).ok()?.to_pkcs8_der().ok()?,
        "EC PRIVATE KEY" => CURVES.into_iter().find_map(|curve| {
            with_curve!(curve, ec => ec::SecretKey::from_sec1_der(der).ok()?.to_pkcs8_der().ok())
        })?,
        _ => return None,
    };
    Some(converted.as_bytes().to_vec())
}

/// Builds the material for a symmetric key. Returns `None` if `bytes` has the wrong length for the
/// algorithm.
fn symmetric_key(algorithm: Algorithm, bytes: &[u8]) -> Option<KeyMaterial> {
    let check = match algorithm {
        Algorithm::Aes => with_aes!(bytes, Aes => check_value::<Aes>(bytes))?,
        Algorithm::Des3 => check_value::<des::TdesEde3>(bytes)?,
        Algorithm::GenericSecret if !bytes.is_empty() => Bytes::default(),
        _ => return None,
    };
    Some(KeyMaterial {
        algorithm,
        secret: Bytes(bytes.to_vec()),
        public: Bytes::default(),
        public_value: Bytes::default(),
        exponent: Bytes::default(),
        check_value: check,
    })
}

/// Computes a symmetric key's check value by encrypting a block of zeros and truncating the result.
fn check_value<C: BlockCipherEncrypt + KeyInit>(key: &[u8]) -> Option<Bytes> {
    let mut block = aes::cipher::Block::<C>::default();
    C::new_from_slice(key).ok()?.encrypt_block(&mut block);
    Some(Bytes(block[..CHECK_VALUE_BYTES].to_vec()))
}

/// Parses a PKCS #8 private key. Returns `None` if it isn't a key on `curve`.
fn ec_private_key(curve: Curve, der: &[u8]) -> Option<KeyMaterial> {
    let public = if curve == Curve::Ed25519 {
        let key = ed25519_dalek::SigningKey::from_pkcs8_der(der).ok()?;
        key.verifying_key().to_public_key_der().ok()?
    } else {
        with_curve!(curve, ec => {
            let key = ec::SecretKey::from_pkcs8_der(der).ok()?;
            key.public_key().to_public_key_der().ok()
        })?
    };
    Some(KeyMaterial {
        secret: Bytes(der.to_vec()),
        ..ec_public_key(curve, public.as_bytes())?
    })
}

/// Parses a DER public key. Returns `None` if it isn't a key on `curve`.
fn ec_public_key(curve: Curve, der: &[u8]) -> Option<KeyMaterial> {
    if curve == Curve::Ed25519 {
        let key = ed25519_dalek::VerifyingKey::from_public_key_der(der).ok()?;
        return public_material(Algorithm::Ec(curve), &key, key.to_bytes().to_vec());
    }
    with_curve!(curve, ec => {
        let key = ec::PublicKey::from_public_key_der(der).ok()?;
        let point = key.to_sec1_point(false).as_bytes().to_vec();
        public_material(Algorithm::Ec(curve), &key, point)
    })
}

fn rsa_public_key(key: &rsa::PublicKey) -> Option<KeyMaterial> {
    let modulus = key.n().as_ref().to_be_bytes_trimmed_vartime().into_vec();
    let exponent = Bytes(key.e().to_be_bytes_trimmed_vartime().into_vec());
    Some(KeyMaterial {
        exponent,
        ..public_material(Algorithm::Rsa, key, modulus)?
    })
}

/// Builds the material for a public key. Its check value is a truncated SHA-1 hash of the
/// `subjectPublicKey` bit string.
fn public_material(
    algorithm: Algorithm,
    key: &impl EncodePublicKey,
    modulus_or_point: Vec<u8>,
) -> Option<KeyMaterial> {
    let der = key.to_public_key_der().ok()?.into_vec();
    let bits = SubjectPublicKeyInfoRef::try_from(&*der)
        .ok()?
        .subject_public_key
        .raw_bytes();
    let check_value = Bytes(Sha1::digest(bits)[..CHECK_VALUE_BYTES].to_vec());
    Some(KeyMaterial {
        algorithm,
        secret: Bytes::default(),
        public: Bytes(der),
        public_value: Bytes(modulus_or_point),
        exponent: Bytes::default(),
        check_value,
    })
}
