//! Keys in files: PEM and DER, in the forms that OpenSSL 1.0.2 and 3 write and read (`docs/reference/host.md` 7).

use aes::{Aes128, Aes192, Aes256};
use cbc::cipher::{
    BlockCipherDecrypt, BlockModeDecrypt, BlockModeEncrypt, KeyInit, KeyIvInit,
    block_padding::Pkcs7,
};
use dojo_base::{
    bytes::{from_hex, to_hex},
    crypto::{Encryption, Form, KeyKind, Refusal},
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

/// Bytes that a private key may have. One of RSA with 8,192 bits has less, and a larger one could take minutes.
pub(super) const KEY_MAX: usize = 5_000;

/// Rounds in which the key of a cipher may be derived from a passphrase. OpenSSL writes 2,048.
const ROUNDS_MAX: u32 = 100_000;
const ROUNDS: u32 = 2_048;

/// A private key.
pub(super) enum PrivateKey {
    Rsa(Box<rsa::PrivateKey>),
    P256(p256::ecdsa::SigningKey),
    P384(p384::ecdsa::SigningKey),
}

/// A public key.
pub(super) enum PublicKey {
    Rsa(rsa::PublicKey),
    P256(p256::ecdsa::VerifyingKey),
    P384(p384::ecdsa::VerifyingKey),
}

impl PrivateKey {
    /// Makes a key on the curve whose numbers are as long as the seed.
    pub fn new_ec(seed: &[u8]) -> Result<Self, Refusal> {
        let key = match seed.len() {
            48 => p384::ecdsa::SigningKey::from_slice(seed).map(Self::P384),
            _ => p256::ecdsa::SigningKey::from_slice(seed).map(Self::P256),
        };
        key.map_err(|_| Refusal::NotAKey)
    }

    /// Signs bytes. Only RSA pads them.
    pub fn sign(&self, padding: Pkcs1v15Sign, bytes: &[u8]) -> Result<Vec<u8>, Refusal> {
        let signature = match self {
            Self::Rsa(key) => return key.sign(padding, bytes).map_err(|_| Refusal::TooLong),
            Self::P256(key) => key
                .sign_prehash(bytes)
                .map(|der: p256::ecdsa::DerSignature| der.as_bytes().to_vec()),
            Self::P384(key) => key
                .sign_prehash(bytes)
                .map(|der: p384::ecdsa::DerSignature| der.as_bytes().to_vec()),
        };
        signature.map_err(|_| Refusal::NotADigest)
    }

    /// Reads the file of a key.
    pub fn read(file: &[u8], passphrase: Option<&str>) -> Result<Self, Refusal> {
        let Some(found) = blocks(file)
            .into_iter()
            .find(|block| block.tag().ends_with("PRIVATE KEY"))
        else {
            return Self::from_der(file).ok_or(Refusal::NotAKey);
        };
        let passphrase = || {
            passphrase
                .map(str::as_bytes)
                .ok_or(Refusal::WrongPassphrase)
        };
        let decrypted = match found.headers().get("DEK-Info") {
            _ if found.tag() == "ENCRYPTED PRIVATE KEY" => {
                let info = EncryptedPrivateKeyInfoRef::try_from(found.contents())
                    .map_err(|_| Refusal::NotAKey)?;
                let kdf = info
                    .encryption_algorithm
                    .pbes2()
                    .and_then(|scheme| scheme.kdf.pbkdf2());
                if kdf.is_none_or(|kdf| kdf.iteration_count > ROUNDS_MAX) {
                    return Err(Refusal::NotAKey);
                }
                let key = info
                    .decrypt(passphrase()?)
                    .map_err(|_| Refusal::WrongPassphrase)?;
                return Self::from_der(key.as_bytes()).ok_or(Refusal::WrongPassphrase);
            }
            Some(info) => decrypt(found.contents(), info, passphrase()?)?,
            None => return Self::from_der(found.contents()).ok_or(Refusal::NotAKey),
        };
        // A wrong passphrase sometimes gives a right padding.
        Self::from_der(&decrypted).ok_or(Refusal::WrongPassphrase)
    }

    fn from_der(der: &[u8]) -> Option<Self> {
        if der.len() > KEY_MAX {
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

    /// Returns the key in this form.
    pub fn write(&self, form: &Form) -> Result<Vec<u8>, Refusal> {
        match form {
            Form::Traditional { pem, encryption } => {
                let (tag, der) = self.traditional()?;
                Ok(match encryption {
                    Some(encryption) => encrypt(tag, &der, encryption),
                    None => in_pem(*pem, tag, der),
                })
            }
            Form::Pkcs8 { pem } => Ok(in_pem(*pem, "PRIVATE KEY", self.pkcs8()?)),
            Form::Protected(how) => {
                protect(&self.pkcs8()?, how, Pbkdf2Prf::HmacWithSha256).ok_or(Refusal::NotAKey)
            }
            Form::ProtectedWithSha1(how) => {
                protect(&self.pkcs8()?, how, Pbkdf2Prf::HmacWithSha1).ok_or(Refusal::NotAKey)
            }
            Form::Public { pem } => self.public().write(*pem),
        }
    }

    /// Returns the public key that belongs to it.
    pub fn public(&self) -> PublicKey {
        match self {
            Self::Rsa(key) => PublicKey::Rsa(key.to_public_key()),
            Self::P256(key) => PublicKey::P256(*key.verifying_key()),
            Self::P384(key) => PublicKey::P384(*key.verifying_key()),
        }
    }

    fn pkcs8(&self) -> Result<Vec<u8>, Refusal> {
        let der = match self {
            Self::Rsa(key) => key.to_pkcs8_der(),
            Self::P256(key) => key.to_pkcs8_der(),
            Self::P384(key) => key.to_pkcs8_der(),
        };
        der.map(|der| der.as_bytes().to_vec())
            .map_err(|_| Refusal::NotAKey)
    }

    /// Returns the key as PKCS#1 or SEC 1 has it, with the name of its PEM block.
    fn traditional(&self) -> Result<(&'static str, Vec<u8>), Refusal> {
        match self {
            Self::Rsa(key) => {
                let der = key.to_pkcs1_der().map_err(|_| Refusal::NotAKey)?;
                Ok(("RSA PRIVATE KEY", der.as_bytes().to_vec()))
            }
            Self::P256(key) => {
                let key = p256::SecretKey::from(key);
                let der = key.to_sec1_der().map_err(|_| Refusal::NotAKey)?;
                Ok(("EC PRIVATE KEY", der.to_vec()))
            }
            Self::P384(key) => {
                let der = p384::SecretKey::from(key)
                    .to_sec1_der()
                    .map_err(|_| Refusal::NotAKey)?;
                Ok(("EC PRIVATE KEY", der.to_vec()))
            }
        }
    }
}

impl PublicKey {
    /// Reads the file of a key.
    pub fn read(file: &[u8]) -> Result<Self, Refusal> {
        let found = blocks(file)
            .into_iter()
            .find(|block| block.tag().ends_with("PUBLIC KEY"));
        let der = found.as_ref().map_or(file, Pem::contents);
        let rsa = rsa::PublicKey::from_public_key_der(der)
            .or_else(|_| rsa::PublicKey::from_pkcs1_der(der).map_err(drop));
        if let Ok(key) = rsa {
            return Ok(Self::Rsa(key));
        }
        let p256 = p256::ecdsa::VerifyingKey::from_public_key_der(der).map(Self::P256);
        p256.or_else(|_| p384::ecdsa::VerifyingKey::from_public_key_der(der).map(Self::P384))
            .map_err(|_| Refusal::NotAKey)
    }

    /// Returns true if a signature is that of this key. Without a padding nothing is a signature of an RSA key.
    pub fn verifies(&self, padding: Option<Pkcs1v15Sign>, bytes: &[u8], signature: &[u8]) -> bool {
        match self {
            Self::Rsa(key) => {
                padding.is_some_and(|padding| key.verify(padding, bytes, signature).is_ok())
            }
            Self::P256(key) => p256::ecdsa::Signature::from_der(signature)
                .is_ok_and(|it| key.verify_prehash(bytes, &it).is_ok()),
            Self::P384(key) => p384::ecdsa::Signature::from_der(signature)
                .is_ok_and(|it| key.verify_prehash(bytes, &it).is_ok()),
        }
    }

    /// Returns the key in PEM, or else in DER.
    pub fn write(&self, pem: bool) -> Result<Vec<u8>, Refusal> {
        let der = match self {
            Self::Rsa(key) => key.to_public_key_der(),
            Self::P256(key) => key.to_public_key_der(),
            Self::P384(key) => key.to_public_key_der(),
        };
        der.map(|der| in_pem(pem, "PUBLIC KEY", der.into_vec()))
            .map_err(|_| Refusal::NotAKey)
    }

    /// Returns what the key is for, and how large it is.
    pub fn kind(&self) -> KeyKind {
        match self {
            Self::Rsa(key) => KeyKind::Rsa(key.n().as_ref().bit_width_vartime()),
            Self::P256(_) => KeyKind::P256,
            Self::P384(_) => KeyKind::P384,
        }
    }

    /// Returns the modulus of an RSA key.
    pub fn modulus(&self) -> Vec<u8> {
        match self {
            Self::Rsa(key) => key.n().as_ref().to_be_bytes_trimmed_vartime().into_vec(),
            Self::P256(_) | Self::P384(_) => Vec::new(),
        }
    }

    /// Returns the exponent of an RSA key.
    pub fn exponent(&self) -> u64 {
        let Self::Rsa(key) = self else { return 0 };
        key.e()
            .to_be_bytes_trimmed_vartime()
            .iter()
            .fold(0, |sum, byte| sum << 8 | u64::from(*byte))
    }
}

/// Returns the PEM blocks of a file; none where one of them is damaged.
fn blocks(file: &[u8]) -> Vec<Pem> {
    pem::parse_many(file).unwrap_or_default()
}

pub(super) fn in_pem(pem: bool, tag: &str, der: Vec<u8>) -> Vec<u8> {
    if pem {
        encoded(&Pem::new(tag, der))
    } else {
        der
    }
}

fn encoded(block: &Pem) -> Vec<u8> {
    pem::encode_config(block, EncodeConfig::new().set_line_ending(LineEnding::LF)).into_bytes()
}

/// Protects a key in the way of PKCS#8.
fn protect(
    der: &[u8],
    Encryption { passphrase, vector }: &Encryption,
    prf: Pbkdf2Prf,
) -> Option<Vec<u8>> {
    let vector = <[u8; 16]>::try_from(&*vector.0).ok()?;
    let mut parameters =
        Parameters::generate_pbkdf2_sha256_aes256cbc(ROUNDS, &vector[..8], vector).ok()?;
    if let Kdf::Pbkdf2(kdf) = &mut parameters.kdf {
        kdf.prf = prf;
    }
    let info = PrivateKeyInfoRef::try_from(der).ok()?;
    let protected = info.encrypt_with_params(parameters, passphrase).ok()?;
    Some(in_pem(
        true,
        "ENCRYPTED PRIVATE KEY",
        protected.as_bytes().to_vec(),
    ))
}

/// Protects a key in the traditional way of OpenSSL, which derives the key of AES from the passphrase with MD5.
fn encrypt(tag: &str, der: &[u8], Encryption { passphrase, vector }: &Encryption) -> Vec<u8> {
    let mut iv = [0; 16];
    iv.iter_mut()
        .zip(&vector.0)
        .for_each(|(to, from)| *to = *from);
    let key = derived(passphrase.as_bytes(), &iv);
    let encrypted =
        cbc::Encryptor::<Aes256>::new(&key.into(), &iv.into()).encrypt_padded_vec::<Pkcs7>(der);
    let mut block = Pem::new(tag, encrypted);
    let headers: &mut HeaderMap = block.headers_mut();
    // Neither has a colon in its name.
    let _ = headers.add("Proc-Type", "4,ENCRYPTED");
    let _ = headers.add(
        "DEK-Info",
        &format!("AES-256-CBC,{}", to_hex(&iv).to_uppercase()),
    );
    encoded(&block)
}

fn decrypt(bytes: &[u8], info: &str, passphrase: &[u8]) -> Result<Vec<u8>, Refusal> {
    let (cipher, vector) = info.trim().split_once(',').ok_or(Refusal::NotAKey)?;
    let iv: [u8; 16] = from_hex(vector)
        .and_then(|vector| vector.try_into().ok())
        .ok_or(Refusal::NotAKey)?;
    let key = derived(passphrase, &iv);
    let decrypted = match cipher {
        "AES-128-CBC" => decrypt_with::<Aes128>(bytes, &key[..16], &iv),
        "AES-192-CBC" => decrypt_with::<Aes192>(bytes, &key[..24], &iv),
        "AES-256-CBC" => decrypt_with::<Aes256>(bytes, &key, &iv),
        _ => return Err(Refusal::NotAKey),
    };
    decrypted.ok_or(Refusal::WrongPassphrase)
}

fn decrypt_with<C: BlockCipherDecrypt + KeyInit>(
    bytes: &[u8],
    key: &[u8],
    iv: &[u8],
) -> Option<Vec<u8>> {
    cbc::Decryptor::<C>::new_from_slices(key, iv)
        .ok()?
        .decrypt_padded_vec::<Pkcs7>(bytes)
        .ok()
}

/// Derives the 32 bytes of a key from a passphrase; the first eight bytes of the initialization vector are the salt.
fn derived(passphrase: &[u8], iv: &[u8; 16]) -> [u8; 32] {
    let part = |before: &[u8]| Md5::digest([before, passphrase, &iv[..8]].concat());
    let first = part(&[]);
    let second = part(&first);
    let mut key = [0; 32];
    key.iter_mut()
        .zip(first.iter().chain(&second))
        .for_each(|(to, from)| *to = *from);
    key
}
