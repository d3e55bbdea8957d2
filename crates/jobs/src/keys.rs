//! RSA and EC key files, in the PEM and DER formats that OpenSSL 1.0.2 and 3 use
//! (`docs/reference/host.md` §7).

use aes::{Aes128, Aes192, Aes256};
use cbc::cipher::{
    BlockCipherDecrypt, BlockModeDecrypt, BlockModeEncrypt, KeyInit, KeyIvInit,
    block_padding::Pkcs7,
};
use dojo_base::{
    bytes::{from_hex, to_hex},
    crypto::{Encryption, JobError, KeyFormat, KeyKind},
};
use md5::Md5;
use p256::ecdsa::signature::hazmat::{PrehashSigner, PrehashVerifier};
use pem::{EncodeConfig, HeaderMap, LineEnding, Pem};
use rsa::{
    Pkcs1v15Sign,
    pkcs1::{DecodeRsaPrivateKey, DecodeRsaPublicKey, EncodeRsaPrivateKey},
    pkcs8::{
        DecodePrivateKey, DecodePublicKey, EncodePrivateKey, EncodePublicKey,
        EncryptedPrivateKeyInfoRef, PrivateKeyInfoRef,
        pkcs5::pbes2::{Kdf, Parameters, Pbkdf2Prf},
    },
    sha2::Digest,
    traits::PublicKeyParts,
};

/// The size limit for an encoded key, large enough for 8,192-bit RSA. Larger keys could take
/// minutes to process.
pub(super) const MAX_KEY_BYTES: usize = 5_000;

/// The maximum PBKDF2 iteration count allowed when decrypting a key.
const MAX_PBKDF2_ROUNDS: u32 = 100_000;

/// The PBKDF2 iteration count that OpenSSL uses to encrypt a key.
const PBKDF2_ROUNDS: u32 = 2_048;

/// The length of the key derivation salt, which is taken from the start of the IV.
const SALT_BYTES: usize = 8;

pub(super) enum PrivateKey {
    Rsa(Box<rsa::PrivateKey>),
    P256(p256::ecdsa::SigningKey),
    P384(p384::ecdsa::SigningKey),
}

pub(super) enum PublicKey {
    Rsa(rsa::PublicKey),
    P256(p256::ecdsa::VerifyingKey),
    P384(p384::ecdsa::VerifyingKey),
}

impl PrivateKey {
    /// Creates an EC key with `seed` as its private scalar. A 48-byte seed selects P-384, and any
    /// other length selects P-256.
    pub(crate) fn new_ec(seed: &[u8]) -> Result<Self, JobError> {
        let key = match seed.len() {
            48 => p384::ecdsa::SigningKey::from_slice(seed).map(Self::P384),
            _ => p256::ecdsa::SigningKey::from_slice(seed).map(Self::P256),
        };
        key.map_err(|_| JobError::NotAKey)
    }

    /// Signs `bytes` without hashing them. Only RSA keys use `padding`.
    pub(crate) fn sign(&self, padding: Pkcs1v15Sign, bytes: &[u8]) -> Result<Vec<u8>, JobError> {
        let signature = match self {
            Self::Rsa(key) => return key.sign(padding, bytes).map_err(|_| JobError::TooLong),
            Self::P256(key) => key
                .sign_prehash(bytes)
                .map(|der: p256::ecdsa::DerSignature| der.as_bytes().to_vec()),
            Self::P384(key) => key
                .sign_prehash(bytes)
                .map(|der: p384::ecdsa::DerSignature| der.as_bytes().to_vec()),
        };
        signature.map_err(|_| JobError::NotADigest)
    }

    /// Parses a PEM or DER private key, decrypting it with `passphrase` if it's encrypted.
    ///
    /// # Errors
    ///
    /// Fails if the file isn't a supported key, or if the key is encrypted and `passphrase` is
    /// missing or wrong.
    pub(crate) fn read(file: &[u8], passphrase: Option<&str>) -> Result<Self, JobError> {
        let Some(block) = pem_blocks(file)
            .into_iter()
            .find(|block| block.tag().ends_with("PRIVATE KEY"))
        else {
            return Self::from_der(file).ok_or(JobError::NotAKey);
        };

        let decrypted = if block.tag() == "ENCRYPTED PRIVATE KEY" {
            decrypt_pkcs8(block.contents(), passphrase)?
        } else if let Some(dek_info) = block.headers().get("DEK-Info") {
            let passphrase = passphrase.ok_or(JobError::WrongPassphrase)?;
            decrypt_traditional(block.contents(), dek_info, passphrase.as_bytes())?
        } else {
            return Self::from_der(block.contents()).ok_or(JobError::NotAKey);
        };
        // A wrong passphrase occasionally yields valid padding, so a parse failure here also means
        // that the passphrase was wrong.
        Self::from_der(&decrypted).ok_or(JobError::WrongPassphrase)
    }

    /// Parses an unencrypted key in PKCS #8, PKCS #1, or SEC 1 format.
    fn from_der(der: &[u8]) -> Option<Self> {
        if der.len() > MAX_KEY_BYTES {
            return None;
        }

        let rsa =
            rsa::PrivateKey::from_pkcs8_der(der).or_else(|_| rsa::PrivateKey::from_pkcs1_der(der));
        if let Ok(key) = rsa {
            return Some(Self::Rsa(Box::new(key)));
        }
        if let Ok(key) =
            p384::SecretKey::from_pkcs8_der(der).or_else(|_| p384::SecretKey::from_sec1_der(der))
        {
            return Some(Self::P384(key.into()));
        }
        let key = p256::SecretKey::from_pkcs8_der(der)
            .or_else(|_| p256::SecretKey::from_sec1_der(der))
            .ok()?;
        Some(Self::P256(key.into()))
    }

    /// Encodes the key, or its public half, as a file in the given format.
    pub(crate) fn write(&self, form: &KeyFormat) -> Result<Vec<u8>, JobError> {
        match form {
            KeyFormat::Traditional { pem, encryption } => {
                let (tag, der) = self.to_traditional()?;
                Ok(match encryption {
                    Some(encryption) => encrypt_traditional(tag, &der, encryption),
                    None => pem_or_der(*pem, tag, der),
                })
            }
            KeyFormat::Pkcs8 { pem } => Ok(pem_or_der(*pem, "PRIVATE KEY", self.to_pkcs8()?)),
            KeyFormat::Protected(encryption) => {
                encrypt_pkcs8(&self.to_pkcs8()?, encryption, Pbkdf2Prf::HmacWithSha256)
                    .ok_or(JobError::NotAKey)
            }
            KeyFormat::ProtectedWithSha1(encryption) => {
                encrypt_pkcs8(&self.to_pkcs8()?, encryption, Pbkdf2Prf::HmacWithSha1)
                    .ok_or(JobError::NotAKey)
            }
            KeyFormat::Public { pem } => self.public().write(*pem),
        }
    }

    pub(crate) fn public(&self) -> PublicKey {
        match self {
            Self::Rsa(key) => PublicKey::Rsa(key.to_public_key()),
            Self::P256(key) => PublicKey::P256(*key.verifying_key()),
            Self::P384(key) => PublicKey::P384(*key.verifying_key()),
        }
    }

    fn to_pkcs8(&self) -> Result<Vec<u8>, JobError> {
        let der = match self {
            Self::Rsa(key) => key.to_pkcs8_der(),
            Self::P256(key) => key.to_pkcs8_der(),
            Self::P384(key) => key.to_pkcs8_der(),
        };
        der.map(|der| der.as_bytes().to_vec())
            .map_err(|_| JobError::NotAKey)
    }

    /// Returns the PEM label and DER for OpenSSL's traditional format: PKCS #1 for RSA, or SEC 1
    /// for EC.
    fn to_traditional(&self) -> Result<(&'static str, Vec<u8>), JobError> {
        match self {
            Self::Rsa(key) => {
                let der = key.to_pkcs1_der().map_err(|_| JobError::NotAKey)?;
                Ok(("RSA PRIVATE KEY", der.as_bytes().to_vec()))
            }
            Self::P256(key) => {
                let key = p256::SecretKey::from(key);
                let der = key.to_sec1_der().map_err(|_| JobError::NotAKey)?;
                Ok(("EC PRIVATE KEY", der.to_vec()))
            }
            Self::P384(key) => {
                let der = p384::SecretKey::from(key)
                    .to_sec1_der()
                    .map_err(|_| JobError::NotAKey)?;
                Ok(("EC PRIVATE KEY", der.to_vec()))
            }
        }
    }
}

impl PublicKey {
    /// Parses a PEM or DER public key, in `SubjectPublicKeyInfo` or PKCS #1 format.
    pub(crate) fn read(file: &[u8]) -> Result<Self, JobError> {
        let block = pem_blocks(file)
            .into_iter()
            .find(|block| block.tag().ends_with("PUBLIC KEY"));
        let der = block.as_ref().map_or(file, Pem::contents);

        let rsa = rsa::PublicKey::from_public_key_der(der)
            .or_else(|_| rsa::PublicKey::from_pkcs1_der(der).map_err(drop));
        if let Ok(key) = rsa {
            return Ok(Self::Rsa(key));
        }
        if let Ok(key) = p256::ecdsa::VerifyingKey::from_public_key_der(der) {
            return Ok(Self::P256(key));
        }
        p384::ecdsa::VerifyingKey::from_public_key_der(der)
            .map(Self::P384)
            .map_err(|_| JobError::NotAKey)
    }

    /// Verifies `signature` over `bytes` without hashing them first. EC keys ignore `padding`. RSA
    /// keys reject every signature if `padding` is `None`.
    pub(crate) fn verifies(
        &self,
        padding: Option<Pkcs1v15Sign>,
        bytes: &[u8],
        signature: &[u8],
    ) -> bool {
        match self {
            Self::Rsa(key) => {
                padding.is_some_and(|padding| key.verify(padding, bytes, signature).is_ok())
            }
            Self::P256(key) => p256::ecdsa::Signature::from_der(signature)
                .is_ok_and(|signature| key.verify_prehash(bytes, &signature).is_ok()),
            Self::P384(key) => p384::ecdsa::Signature::from_der(signature)
                .is_ok_and(|signature| key.verify_prehash(bytes, &signature).is_ok()),
        }
    }

    /// Encodes the key as a `SubjectPublicKeyInfo`, in PEM if `pem` is set and in DER otherwise.
    pub(crate) fn write(&self, pem: bool) -> Result<Vec<u8>, JobError> {
        let der = match self {
            Self::Rsa(key) => key.to_public_key_der(),
            Self::P256(key) => key.to_public_key_der(),
            Self::P384(key) => key.to_public_key_der(),
        };
        der.map(|der| pem_or_der(pem, "PUBLIC KEY", der.into_vec()))
            .map_err(|_| JobError::NotAKey)
    }

    pub(crate) fn kind(&self) -> KeyKind {
        match self {
            Self::Rsa(key) => KeyKind::Rsa(key.n().as_ref().bit_width_vartime()),
            Self::P256(_) => KeyKind::P256,
            Self::P384(_) => KeyKind::P384,
        }
    }

    /// Returns the big-endian RSA modulus, or an empty vector for an EC key.
    pub(crate) fn modulus(&self) -> Vec<u8> {
        match self {
            Self::Rsa(key) => key.n().as_ref().to_be_bytes_trimmed_vartime().into_vec(),
            Self::P256(_) | Self::P384(_) => Vec::new(),
        }
    }

    /// Returns the RSA public exponent, or 0 for an EC key.
    pub(crate) fn exponent(&self) -> u64 {
        let Self::Rsa(key) = self else { return 0 };
        key.e()
            .to_be_bytes_trimmed_vartime()
            .iter()
            .fold(0, |value, byte| value << 8 | u64::from(*byte))
    }
}

/// Returns the PEM blocks in a file, or an empty list if any block is malformed.
fn pem_blocks(file: &[u8]) -> Vec<Pem> {
    pem::parse_many(file).unwrap_or_default()
}

fn pem_or_der(pem: bool, tag: &str, der: Vec<u8>) -> Vec<u8> {
    if pem { to_pem(tag, der) } else { der }
}

pub(super) fn to_pem(tag: &str, der: Vec<u8>) -> Vec<u8> {
    encode_block(&Pem::new(tag, der))
}

fn encode_block(block: &Pem) -> Vec<u8> {
    pem::encode_config(block, EncodeConfig::new().set_line_ending(LineEnding::LF)).into_bytes()
}

/// Encrypts a PKCS #8 key with AES-256-CBC under a PBKDF2-derived key. The result is PEM.
fn encrypt_pkcs8(der: &[u8], encryption: &Encryption, prf: Pbkdf2Prf) -> Option<Vec<u8>> {
    let iv = <[u8; 16]>::try_from(encryption.iv.0.as_slice()).ok()?;
    let mut parameters =
        Parameters::generate_pbkdf2_sha256_aes256cbc(PBKDF2_ROUNDS, &iv[..SALT_BYTES], iv).ok()?;
    if let Kdf::Pbkdf2(kdf) = &mut parameters.kdf {
        kdf.prf = prf;
    }

    let info = PrivateKeyInfoRef::try_from(der).ok()?;
    let encrypted = info
        .encrypt_with_params(parameters, &encryption.passphrase)
        .ok()?;
    Some(to_pem(
        "ENCRYPTED PRIVATE KEY",
        encrypted.as_bytes().to_vec(),
    ))
}

/// Decrypts a PKCS #8 key. Only PBKDF2 with at most [`MAX_PBKDF2_ROUNDS`] iterations is supported.
fn decrypt_pkcs8(der: &[u8], passphrase: Option<&str>) -> Result<Vec<u8>, JobError> {
    let info = EncryptedPrivateKeyInfoRef::try_from(der).map_err(|_| JobError::NotAKey)?;
    let kdf = info
        .encryption_algorithm
        .pbes2()
        .and_then(|scheme| scheme.kdf.pbkdf2());
    if kdf.is_none_or(|kdf| kdf.iteration_count > MAX_PBKDF2_ROUNDS) {
        return Err(JobError::NotAKey);
    }

    let passphrase = passphrase.ok_or(JobError::WrongPassphrase)?;
    let key = info
        .decrypt(passphrase.as_bytes())
        .map_err(|_| JobError::WrongPassphrase)?;
    Ok(key.as_bytes().to_vec())
}

/// Encrypts a key in OpenSSL's traditional PEM format, which names the cipher and IV in a
/// `DEK-Info` header.
fn encrypt_traditional(tag: &str, der: &[u8], encryption: &Encryption) -> Vec<u8> {
    let mut iv = [0; 16];
    for (target, byte) in iv.iter_mut().zip(&encryption.iv.0) {
        *target = *byte;
    }
    let key = derive_key(encryption.passphrase.as_bytes(), &iv);
    let encrypted =
        cbc::Encryptor::<Aes256>::new(&key.into(), &iv.into()).encrypt_padded_vec::<Pkcs7>(der);

    let mut block = Pem::new(tag, encrypted);
    let headers: &mut HeaderMap = block.headers_mut();
    // `add` fails only on an invalid name or value, and these headers are always valid.
    let _ = headers.add("Proc-Type", "4,ENCRYPTED");
    let _ = headers.add(
        "DEK-Info",
        &format!("AES-256-CBC,{}", to_hex(&iv).to_uppercase()),
    );
    encode_block(&block)
}

/// Decrypts a key in OpenSSL's traditional PEM format, given the value of its `DEK-Info` header.
fn decrypt_traditional(
    bytes: &[u8],
    dek_info: &str,
    passphrase: &[u8],
) -> Result<Vec<u8>, JobError> {
    let (cipher, iv_hex) = dek_info.trim().split_once(',').ok_or(JobError::NotAKey)?;
    let iv: [u8; 16] = from_hex(iv_hex)
        .and_then(|iv| iv.try_into().ok())
        .ok_or(JobError::NotAKey)?;

    let key = derive_key(passphrase, &iv);
    let decrypted = match cipher {
        "AES-128-CBC" => decrypt_cbc::<Aes128>(bytes, &key[..16], &iv),
        "AES-192-CBC" => decrypt_cbc::<Aes192>(bytes, &key[..24], &iv),
        "AES-256-CBC" => decrypt_cbc::<Aes256>(bytes, &key, &iv),
        _ => return Err(JobError::NotAKey),
    };
    decrypted.ok_or(JobError::WrongPassphrase)
}

fn decrypt_cbc<C: BlockCipherDecrypt + KeyInit>(
    bytes: &[u8],
    key: &[u8],
    iv: &[u8],
) -> Option<Vec<u8>> {
    cbc::Decryptor::<C>::new_from_slices(key, iv)
        .ok()?
        .decrypt_padded_vec::<Pkcs7>(bytes)
        .ok()
}

/// Derives an AES key from a passphrase with MD5, as OpenSSL's `EVP_BytesToKey` does.
fn derive_key(passphrase: &[u8], iv: &[u8; 16]) -> [u8; 32] {
    let salt = &iv[..SALT_BYTES];
    let first = Md5::digest([passphrase, salt].concat());
    let second = Md5::digest([&first[..], passphrase, salt].concat());

    let mut key = [0; 32];
    key[..16].copy_from_slice(&first);
    key[16..].copy_from_slice(&second);
    key
}
