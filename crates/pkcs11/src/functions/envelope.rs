//! The mechanisms that encrypt all of their input at once: AES-GCM, the AES key wraps, and RSA
//! (§7.3). Encrypting data and wrapping keys both use them.

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Hash, Wrapping},
};
use dojo_cluster::hsm::{Key, KeyFamily};

use super::{Direction, signature::PKCS1_OVERHEAD};
use crate::{
    Code, Result,
    mechanism::{Mechanism, MechanismType, Oaep, Parameter},
};

const GCM_IV_LEN: usize = 12;
/// The default IV from RFC 3394.
const KEY_WRAP_IV: [u8; 8] = [0xa6; 8];
const GCM_DATA_MAX: usize = 16_224;
/// The valid GCM tag lengths (NIST SP 800-38D, 5.2.1.2).
const GCM_TAG_BITS: [u64; 7] = [32, 64, 96, 104, 112, 120, 128];
/// The AES key wrap block size, in bytes.
const WRAP_BLOCK: usize = 8;

/// The IV that the HSM chose for `CKM_AES_GCM`. The caller must copy it to the application's `pIv`.
pub type GeneratedIv = Option<[u8; GCM_IV_LEN]>;

/// A validated mechanism, ready to be applied with a particular key.
#[derive(Clone)]
pub(super) struct Envelope {
    wrapping: Wrapping,
    /// Whether the IV goes in front of the ciphertext, as with `CKM_CLOUDHSM_AES_GCM`.
    has_iv_prefix: bool,
    /// The size of the RSA modulus in bytes, or 0 for an AES key.
    modulus_len: usize,
}

impl Envelope {
    /// Returns `None` if `mechanism` isn't one of these. `random` supplies a new IV if one is needed.
    pub(super) fn new(
        mechanism: &Mechanism,
        key: &Key,
        direction: Direction,
        random: &[u8; 32],
    ) -> Result<Option<Self>> {
        use MechanismType as M;
        let (wrapping, family) = match (mechanism.kind, &mechanism.parameter) {
            (M::AES_GCM | M::CLOUDHSM_AES_GCM, _) => (
                gcm(mechanism, direction, &random[..GCM_IV_LEN])?,
                KeyFamily::Aes,
            ),
            (
                M::CLOUDHSM_AES_KEY_WRAP_NO_PAD | M::CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD,
                Parameter::Iv(iv),
            ) if *iv != KEY_WRAP_IV => {
                return Err(
                    mechanism.bad_parameter("accepts only the default IV, A6A6A6A6A6A6A6A6")
                );
            }
            (M::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD, Parameter::Iv(_)) => {
                return Err(mechanism.bad_parameter("doesn't accept an IV"));
            }
            (M::CLOUDHSM_AES_KEY_WRAP_NO_PAD, _) => (Wrapping::NoPad, KeyFamily::Aes),
            (M::CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD, _) => (Wrapping::Pkcs5Pad, KeyFamily::Aes),
            (M::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD, _) => (Wrapping::ZeroPad, KeyFamily::Aes),
            (M::RSA_PKCS, _) => (Wrapping::RsaPkcs, KeyFamily::Rsa),
            (M::RSA_PKCS_OAEP, Parameter::Oaep(oaep)) => (
                Wrapping::RsaOaep(oaep_hash(mechanism, *oaep)?),
                KeyFamily::Rsa,
            ),
            (M::RSA_PKCS_OAEP, _) => {
                return Err(mechanism.bad_parameter("requires CK_RSA_PKCS_OAEP_PARAMS"));
            }
            (M::RSA_AES_KEY_WRAP, Parameter::RsaAes(256, oaep)) => (
                Wrapping::RsaAes(oaep_hash(mechanism, *oaep)?),
                KeyFamily::Rsa,
            ),
            (M::RSA_AES_KEY_WRAP, Parameter::RsaAes(128 | 192, oaep))
                if direction == Direction::Decrypt =>
            {
                (
                    Wrapping::RsaAes(oaep_hash(mechanism, *oaep)?),
                    KeyFamily::Rsa,
                )
            }
            (M::RSA_AES_KEY_WRAP, Parameter::RsaAes(128 | 192, _)) => {
                return Err(Code::MECHANISM_PARAM_INVALID.not_simulated(
                    "HSM Dojo doesn't simulate CKM_RSA_AES_KEY_WRAP with a temporary key of 128 or \
                     192 bits. Set ulAESKeyBits to 256.",
                ));
            }
            (M::RSA_AES_KEY_WRAP, _) => {
                return Err(mechanism.bad_parameter(
                    "requires CK_RSA_AES_KEY_WRAP_PARAMS with a valid AES key size",
                ));
            }
            _ => return Ok(None),
        };
        mechanism
            .kind
            .check_key(key.material.algorithm.into(), &[family])?;
        Ok(Some(Self {
            wrapping,
            has_iv_prefix: mechanism.kind == M::CLOUDHSM_AES_GCM,
            modulus_len: key.material.public_value.0.len(),
        }))
    }

    pub(super) fn wrapping(&self) -> &Wrapping {
        &self.wrapping
    }

    pub(crate) fn generated_iv(&self) -> GeneratedIv {
        match &self.wrapping {
            Wrapping::Gcm { iv, .. } if !self.has_iv_prefix => iv.0.as_slice().try_into().ok(),
            _ => None,
        }
    }

    /// Returns the bytes that go in front of the ciphertext.
    pub(super) fn prefix(&self) -> &[u8] {
        match &self.wrapping {
            Wrapping::Gcm { iv, .. } if self.has_iv_prefix => &iv.0,
            _ => &[],
        }
    }

    /// Separates any prefix from `ciphertext`, and returns the mechanism to decrypt the rest with.
    pub(super) fn open<'a>(&self, ciphertext: &'a [u8]) -> (Wrapping, &'a [u8]) {
        let mut wrapping = self.wrapping.clone();
        if let Wrapping::Gcm { iv, .. } = &mut wrapping
            && self.has_iv_prefix
            && let Some((prefix, rest)) = ciphertext.split_at_checked(GCM_IV_LEN)
        {
            *iv = Bytes(prefix.to_vec());
            return (wrapping, rest);
        }
        (wrapping, ciphertext)
    }

    /// Returns the largest plaintext that the mechanism can encrypt.
    pub(crate) fn plaintext_max(&self) -> usize {
        match self.wrapping {
            Wrapping::RsaPkcs => self.modulus_len.saturating_sub(PKCS1_OVERHEAD),
            Wrapping::RsaOaep(hash) => self.modulus_len.saturating_sub(2 * hash.output_len() + 2),
            _ => GCM_DATA_MAX,
        }
    }

    /// Returns the exact size of the output, including any prefix, for a plaintext of this length.
    pub(crate) fn ciphertext_len(&self, length: usize) -> usize {
        let zero_padded = length.next_multiple_of(WRAP_BLOCK) + WRAP_BLOCK;
        match self.wrapping {
            Wrapping::Gcm { tag_len, .. } => {
                usize::from(self.has_iv_prefix) * GCM_IV_LEN + length + tag_len
            }
            Wrapping::NoPad => length + WRAP_BLOCK,
            Wrapping::Pkcs5Pad => (length + 1).next_multiple_of(WRAP_BLOCK) + WRAP_BLOCK,
            Wrapping::ZeroPad => zero_padded,
            Wrapping::RsaPkcs | Wrapping::RsaOaep(_) => self.modulus_len,
            Wrapping::RsaAes(_) => self.modulus_len + zero_padded,
        }
    }
}

fn gcm(mechanism: &Mechanism, direction: Direction, new_iv: &[u8]) -> Result<Wrapping> {
    let Parameter::Gcm { iv, aad, tag_bits } = &mechanism.parameter else {
        return Err(mechanism.bad_parameter("requires CK_GCM_PARAMS"));
    };
    if !GCM_TAG_BITS.contains(tag_bits) {
        return Err(
            mechanism.bad_parameter("requires a tag of 32, 64, 96, 104, 112, 120, or 128 bits")
        );
    }

    let iv = match (mechanism.kind, direction) {
        (MechanismType::CLOUDHSM_AES_GCM, _) if !iv.is_empty() => {
            return Err(mechanism
                .bad_parameter("keeps the IV in front of the ciphertext, so pIv must be null"));
        }
        (MechanismType::AES_GCM, Direction::Encrypt) if *iv != [0; GCM_IV_LEN] => {
            return Err(mechanism.bad_parameter(
                "doesn't accept your own IV, because the HSM generates it. Point pIv at 12 zero \
                 bytes, and read the IV from there after the call. Or use CKM_CLOUDHSM_AES_GCM \
                 (0x80001087), which puts the IV in front of the ciphertext. Test decrypting, \
                 because the data is lost unless your wrapper library returns the HSM's IV. \
                 Java's SunPKCS11 and Go's crypto11 1.2.5 don't. In Java, use the CloudHSM JCE \
                 provider",
            ));
        }
        (MechanismType::AES_GCM, Direction::Decrypt) if iv.len() != GCM_IV_LEN => {
            return Err(mechanism.bad_parameter("requires the 12-byte IV that the HSM generated"));
        }
        (_, Direction::Encrypt) => new_iv,
        (_, Direction::Decrypt) => iv,
    };
    Ok(Wrapping::Gcm {
        iv: Bytes(iv.to_vec()),
        aad: Bytes(aad.clone()),
        tag_len: *tag_bits as usize / 8,
    })
}

fn oaep_hash(mechanism: &Mechanism, oaep: Oaep) -> Result<Hash> {
    if oaep.has_label {
        return Err(mechanism
            .bad_parameter("doesn't support a label in CloudHSM, so pSourceData must be null"));
    }
    mechanism.padding_hash(oaep.padding)
}
