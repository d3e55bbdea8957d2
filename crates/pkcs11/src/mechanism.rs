//! The supported mechanisms (§7) and their parameters.

use dojo_base::crypto::keys::{Hash, Mac};
use dojo_cluster::hsm::KeyFamily;

use crate::{Code, Error, Result};

constants! {
    /// Identifies a mechanism.
    MechanismType, "CKM_", {
        RSA_PKCS_KEY_PAIR_GEN = 0x0,
        RSA_PKCS = 0x1,
        RSA_X_509 = 0x3,
        SHA1_RSA_PKCS = 0x6,
        RSA_PKCS_OAEP = 0x9,
        RSA_X9_31_KEY_PAIR_GEN = 0xa,
        RSA_PKCS_PSS = 0xd,
        SHA1_RSA_PKCS_PSS = 0xe,
        SHA256_RSA_PKCS = 0x40,
        SHA384_RSA_PKCS = 0x41,
        SHA512_RSA_PKCS = 0x42,
        SHA256_RSA_PKCS_PSS = 0x43,
        SHA384_RSA_PKCS_PSS = 0x44,
        SHA512_RSA_PKCS_PSS = 0x45,
        SHA224_RSA_PKCS = 0x46,
        SHA224_RSA_PKCS_PSS = 0x47,
        DES3_KEY_GEN = 0x131,
        DES3_ECB = 0x132,
        DES3_CBC = 0x133,
        DES3_CBC_PAD = 0x136,
        SHA_1 = 0x220,
        SHA_1_HMAC = 0x221,
        SHA256 = 0x250,
        SHA256_HMAC = 0x251,
        SHA224 = 0x255,
        SHA224_HMAC = 0x256,
        SHA384 = 0x260,
        SHA384_HMAC = 0x261,
        SHA512 = 0x270,
        SHA512_HMAC = 0x271,
        GENERIC_SECRET_KEY_GEN = 0x350,
        EC_KEY_PAIR_GEN = 0x1040,
        ECDSA = 0x1041,
        ECDSA_SHA1 = 0x1042,
        ECDSA_SHA224 = 0x1043,
        ECDSA_SHA256 = 0x1044,
        ECDSA_SHA384 = 0x1045,
        ECDSA_SHA512 = 0x1046,
        ECDH1_DERIVE = 0x1050,
        RSA_AES_KEY_WRAP = 0x1054,
        AES_KEY_GEN = 0x1080,
        AES_ECB = 0x1081,
        AES_CBC = 0x1082,
        AES_CBC_PAD = 0x1085,
        AES_CTR = 0x1086,
        AES_GCM = 0x1087,
        AES_CMAC = 0x108a,
        AES_KEY_WRAP = 0x2109,
        AES_KEY_WRAP_PAD = 0x210a,
        CLOUDHSM_SP800_108_COUNTER_KDF = 0x8000_0001,
        CLOUDHSM_ML_DSA_KEY_PAIR_GEN = 0x8000_001c,
        CLOUDHSM_ML_DSA = 0x8000_001d,
        CLOUDHSM_EXT_MU_ML_DSA = 0x8000_001e,
        CLOUDHSM_EDDSA = 0x8000_1057,
        CLOUDHSM_AES_GCM = 0x8000_1087,
        CLOUDHSM_AES_KEY_WRAP_NO_PAD = 0x8000_2109,
        CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD = 0x8000_210a,
        CLOUDHSM_AES_KEY_WRAP_ZERO_PAD = 0x8000_216f,
    }
}

/// The `CKF_` flags in a [`MechanismInfo`].
pub mod flags {
    /// `CKF_HW`
    pub const HARDWARE: u64 = 0x1;
    /// `CKF_ENCRYPT` and `CKF_DECRYPT`
    pub(crate) const CIPHER: u64 = 0x100 | 0x200;
    /// `CKF_SIGN`
    pub const SIGN: u64 = 0x800;
    /// `CKF_VERIFY`
    pub const VERIFY: u64 = 0x2000;
    /// `CKF_GENERATE`
    pub const GENERATE: u64 = 0x8000;
    /// `CKF_GENERATE_KEY_PAIR`
    pub const GENERATE_PAIR: u64 = 0x1_0000;
    /// `CKF_WRAP` and `CKF_UNWRAP`
    pub const WRAP: u64 = 0x2_0000 | 0x4_0000;
    /// `CKF_DERIVE`
    pub const DERIVE: u64 = 0x8_0000;
}

/// What `C_GetMechanismInfo` reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MechanismInfo {
    /// The smallest and largest key size. The unit is bytes or bits, depending on the mechanism.
    pub key_sizes: [u64; 2],
    /// A combination of [`flags`].
    pub flags: u64,
}

/// Mechanisms that work but weren't in the measured `C_GetMechanismList` result (§7.1).
const UNLISTED: [MechanismType; 7] = [
    MechanismType::RSA_X9_31_KEY_PAIR_GEN,
    MechanismType::SHA224,
    MechanismType::SHA224_RSA_PKCS,
    MechanismType::SHA224_RSA_PKCS_PSS,
    MechanismType::ECDSA_SHA224,
    MechanismType::DES3_CBC,
    MechanismType::DES3_CBC_PAD,
];

/// The mechanisms that are built on one hash function, and its `CKG_MGF1_` number.
struct HashMechanisms {
    hash: Hash,
    mgf: u64,
    /// The digest, HMAC, ECDSA, PKCS #1 v1.5, and PSS mechanisms, in the order of [`HashUse::ALL`].
    mechanisms: [MechanismType; 5],
}

const HASHES: [HashMechanisms; 5] = {
    use MechanismType as M;
    const fn row(hash: Hash, mgf: u64, mechanisms: [M; 5]) -> HashMechanisms {
        HashMechanisms {
            hash,
            mgf,
            mechanisms,
        }
    }
    [
        row(
            Hash::Sha1,
            1,
            [
                M::SHA_1,
                M::SHA_1_HMAC,
                M::ECDSA_SHA1,
                M::SHA1_RSA_PKCS,
                M::SHA1_RSA_PKCS_PSS,
            ],
        ),
        row(
            Hash::Sha224,
            5,
            [
                M::SHA224,
                M::SHA224_HMAC,
                M::ECDSA_SHA224,
                M::SHA224_RSA_PKCS,
                M::SHA224_RSA_PKCS_PSS,
            ],
        ),
        row(
            Hash::Sha256,
            2,
            [
                M::SHA256,
                M::SHA256_HMAC,
                M::ECDSA_SHA256,
                M::SHA256_RSA_PKCS,
                M::SHA256_RSA_PKCS_PSS,
            ],
        ),
        row(
            Hash::Sha384,
            3,
            [
                M::SHA384,
                M::SHA384_HMAC,
                M::ECDSA_SHA384,
                M::SHA384_RSA_PKCS,
                M::SHA384_RSA_PKCS_PSS,
            ],
        ),
        row(
            Hash::Sha512,
            4,
            [
                M::SHA512,
                M::SHA512_HMAC,
                M::ECDSA_SHA512,
                M::SHA512_RSA_PKCS,
                M::SHA512_RSA_PKCS_PSS,
            ],
        ),
    ]
};

/// What a mechanism does with its hash function.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum HashUse {
    Digest,
    Hmac,
    Ecdsa,
    RsaPkcs,
    RsaPss,
}

impl HashUse {
    const ALL: [Self; 5] = [
        Self::Digest,
        Self::Hmac,
        Self::Ecdsa,
        Self::RsaPkcs,
        Self::RsaPss,
    ];
}

/// The C structure that a mechanism takes as its parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParameterShape {
    /// The mechanism has no parameter, so anything that's passed is ignored.
    None,
    /// An initialization vector
    Iv,
    /// `CK_AES_CTR_PARAMS`
    Ctr,
    /// `CK_GCM_PARAMS`
    Gcm,
    /// `CK_RSA_PKCS_OAEP_PARAMS`
    Oaep,
    /// `CK_RSA_PKCS_PSS_PARAMS`
    Pss,
    /// `CK_RSA_AES_KEY_WRAP_PARAMS`
    RsaAes,
    /// `CK_ECDH1_DERIVE_PARAMS`
    Ecdh,
    /// `CK_EDDSA_PARAMS`
    Eddsa,
    /// CloudHSM's own `CK_SP800_108_KDF_PARAMS`, which differs from the one in PKCS #11 3.0
    CounterKdf,
}

impl MechanismType {
    /// Returns the mechanisms that `C_GetMechanismList` reports.
    pub fn listed() -> Vec<Self> {
        let all = Self::ALL.iter().copied();
        all.filter(|kind| !UNLISTED.contains(kind)).collect()
    }

    /// Returns the key sizes and flags from §7.1, or `None` for an unsupported mechanism.
    pub fn info(self) -> Option<MechanismInfo> {
        use flags::{CIPHER, DERIVE, GENERATE, GENERATE_PAIR, HARDWARE, SIGN, VERIFY, WRAP};
        const AES: [u64; 2] = [16, 32];
        const DES3: [u64; 2] = [24, 24];
        const SECRET: [u64; 2] = [1, 800];
        const RSA: [u64; 2] = [2048, 4096];
        const EC: [u64; 2] = [224, 521];
        const ML_DSA: [u64; 2] = [1312, 2592];

        let (key_sizes, flags) = match self {
            Self::AES_KEY_GEN => (AES, GENERATE),
            Self::AES_ECB | Self::AES_CBC | Self::AES_CBC_PAD | Self::AES_CTR => (AES, CIPHER),
            Self::AES_GCM | Self::CLOUDHSM_AES_GCM => (AES, CIPHER | WRAP),
            Self::AES_CMAC => (AES, SIGN | VERIFY | DERIVE),
            Self::AES_KEY_WRAP
            | Self::AES_KEY_WRAP_PAD
            | Self::CLOUDHSM_AES_KEY_WRAP_NO_PAD
            | Self::CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD
            | Self::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD => (AES, WRAP),
            Self::DES3_KEY_GEN => (DES3, GENERATE),
            Self::DES3_ECB | Self::DES3_CBC | Self::DES3_CBC_PAD => (DES3, CIPHER),
            Self::GENERIC_SECRET_KEY_GEN => (SECRET, GENERATE),
            Self::SHA_1_HMAC => ([1, 64], SIGN),
            Self::RSA_PKCS_KEY_PAIR_GEN | Self::RSA_X9_31_KEY_PAIR_GEN => (RSA, GENERATE_PAIR),
            Self::RSA_PKCS => (RSA, CIPHER | SIGN | VERIFY | WRAP),
            Self::RSA_X_509 => (RSA, CIPHER | SIGN | VERIFY),
            Self::RSA_PKCS_OAEP => (RSA, CIPHER | WRAP),
            Self::RSA_AES_KEY_WRAP => (RSA, WRAP),
            Self::RSA_PKCS_PSS => (RSA, SIGN | VERIFY),
            Self::EC_KEY_PAIR_GEN => ([256, 521], GENERATE_PAIR),
            Self::ECDSA => (EC, SIGN | VERIFY),
            Self::ECDH1_DERIVE => (EC, DERIVE),
            Self::CLOUDHSM_SP800_108_COUNTER_KDF => (SECRET, DERIVE),
            Self::CLOUDHSM_EDDSA => ([255, 255], SIGN | VERIFY),
            Self::CLOUDHSM_ML_DSA_KEY_PAIR_GEN => (ML_DSA, GENERATE_PAIR),
            Self::CLOUDHSM_ML_DSA | Self::CLOUDHSM_EXT_MU_ML_DSA => (ML_DSA, SIGN | VERIFY),
            _ => match self.hash()? {
                // The real library reports no flags for a digest, not even `CKF_DIGEST`.
                (HashUse::Digest, _) => {
                    return Some(MechanismInfo {
                        key_sizes: [0, 0],
                        flags: 0,
                    });
                }
                (HashUse::Hmac, _) => (SECRET, SIGN),
                (HashUse::Ecdsa, _) => (EC, SIGN | VERIFY),
                (HashUse::RsaPkcs | HashUse::RsaPss, _) => (RSA, SIGN | VERIFY),
            },
        };
        Some(MechanismInfo {
            key_sizes,
            flags: flags | HARDWARE,
        })
    }

    /// Returns the C structure to expect in `pParameter`.
    pub fn parameter_shape(self) -> ParameterShape {
        match self {
            Self::AES_CBC
            | Self::AES_CBC_PAD
            | Self::DES3_CBC
            | Self::DES3_CBC_PAD
            | Self::CLOUDHSM_AES_KEY_WRAP_NO_PAD
            | Self::CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD
            | Self::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD => ParameterShape::Iv,
            Self::AES_CTR => ParameterShape::Ctr,
            Self::AES_GCM | Self::CLOUDHSM_AES_GCM => ParameterShape::Gcm,
            Self::RSA_PKCS_OAEP => ParameterShape::Oaep,
            Self::RSA_PKCS_PSS => ParameterShape::Pss,
            Self::RSA_AES_KEY_WRAP => ParameterShape::RsaAes,
            Self::ECDH1_DERIVE => ParameterShape::Ecdh,
            Self::CLOUDHSM_EDDSA => ParameterShape::Eddsa,
            Self::CLOUDHSM_SP800_108_COUNTER_KDF => ParameterShape::CounterKdf,
            _ if matches!(self.hash(), Some((HashUse::RsaPss, _))) => ParameterShape::Pss,
            _ => ParameterShape::None,
        }
    }

    /// Returns the hash function that's part of this mechanism's name, and what it's used for.
    pub(crate) fn hash(self) -> Option<(HashUse, Hash)> {
        HASHES.iter().find_map(|row| {
            let column = row.mechanisms.iter().position(|kind| *kind == self)?;
            Some((HashUse::ALL[column], row.hash))
        })
    }

    pub(crate) fn mac(self) -> Option<Mac> {
        match self.hash() {
            Some((HashUse::Hmac, hash)) => Some(Mac::Hmac(hash)),
            _ => (self == Self::AES_CMAC).then_some(Mac::Cmac),
        }
    }

    /// Returns the error for using this mechanism where it doesn't apply. `purpose` completes the
    /// phrase "doesn't support X for", as in "signing".
    pub(crate) fn unsupported_for(self, purpose: &str) -> Error {
        Code::MECHANISM_INVALID.because(format!(
            "CloudHSM doesn't support the mechanism {self} for {purpose}. Use C_GetMechanismList \
             and C_GetMechanismInfo to find one that it does."
        ))
    }

    /// Checks that a key of the `actual` type is one that this mechanism works with.
    pub(crate) fn check_key(self, actual: KeyFamily, expected: &[KeyFamily]) -> Result<()> {
        if expected.contains(&actual) {
            return Ok(());
        }
        Err(Code::KEY_TYPE_INCONSISTENT.because(format!(
            "{self} doesn't work with {} keys. Check that you passed the right key handle.",
            family_name(actual)
        )))
    }
}

fn family_name(family: KeyFamily) -> &'static str {
    match family {
        KeyFamily::Aes => "AES",
        KeyFamily::Des3 => "Triple DES",
        KeyFamily::GenericSecret => "generic secret",
        KeyFamily::Rsa => "RSA",
        KeyFamily::Ec => "EC",
        KeyFamily::MlDsa => "ML-DSA",
    }
}

/// A mechanism and its parameter, as the application passed them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mechanism {
    /// Which mechanism to use.
    pub kind: MechanismType,
    /// The parameter, which hasn't been validated.
    pub parameter: Parameter,
}

impl From<MechanismType> for Mechanism {
    fn from(kind: MechanismType) -> Self {
        Self {
            kind,
            parameter: Parameter::None,
        }
    }
}

impl Mechanism {
    /// Returns the error for an unusable parameter. `requirement` completes a sentence that starts
    /// with the mechanism's name.
    pub(crate) fn bad_parameter(&self, requirement: &str) -> Error {
        Code::MECHANISM_PARAM_INVALID.because(format!("{} {requirement}.", self.kind))
    }

    /// Returns the hash function that an OAEP or PSS parameter selects.
    pub(crate) fn padding_hash(&self, padding: PaddingHash) -> Result<Hash> {
        HASHES
            .iter()
            .find(|row| row.mechanisms[0] == padding.hash && row.mgf == padding.mgf)
            .map(|row| row.hash)
            .ok_or_else(|| {
                self.bad_parameter("requires a SHA-1 or SHA-2 digest, and MGF1 with the same hash")
            })
    }
}

/// The contents of a mechanism's parameter. See [`ParameterShape`] for the C structures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Parameter {
    /// No parameter was passed, or the mechanism doesn't have one.
    None,
    /// The IV for CBC mode or AES key wrap.
    Iv(Vec<u8>),
    /// The initial counter block, and how many of its low bits are the counter.
    Ctr {
        /// `ulCounterBits`
        counter_bits: u64,
        /// `cb`
        block: [u8; 16],
    },
    /// The settings for AES-GCM.
    Gcm {
        /// The contents of `pIv`, which are empty if it's null.
        iv: Vec<u8>,
        /// The additional authenticated data.
        aad: Vec<u8>,
        /// `ulTagBits`
        tag_bits: u64,
    },
    /// The settings for RSA-OAEP.
    Oaep(Oaep),
    /// The hash function and the salt length in bytes for RSA-PSS.
    Pss(PaddingHash, u64),
    /// The size of the temporary AES key in bits, and the OAEP settings for encrypting it.
    RsaAes(u64, Oaep),
    /// The settings for ECDH.
    Ecdh {
        /// A `CKD_` constant.
        kdf: u64,
        /// Whether `pSharedData` has any bytes.
        has_shared_data: bool,
        /// The other party's point, either as it is or wrapped in a DER octet string.
        peer: Vec<u8>,
    },
    /// The settings for Ed25519 signatures.
    Eddsa {
        /// `phFlag`
        prehash: bool,
        /// Whether `pContextData` has any bytes.
        has_context: bool,
    },
    /// The pseudorandom function and its inputs for the counter mode KDF.
    CounterKdf(MechanismType, Vec<KdfInput>),
}

/// The hash functions in an OAEP or PSS parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PaddingHash {
    /// A digest mechanism.
    pub hash: MechanismType,
    /// A `CKG_MGF1_` constant.
    pub mgf: u64,
}

/// The contents of `CK_RSA_PKCS_OAEP_PARAMS`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Oaep {
    /// The digest and the mask generation function.
    pub padding: PaddingHash,
    /// Whether there's a label, even an empty one whose `pSourceData` isn't null.
    pub has_label: bool,
}

/// One input to the counter mode KDF (§7.3).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KdfInput {
    /// The counter, with its width in bits.
    Counter(u64),
    /// The derived key's length.
    Length {
        /// `dkmLengthMethod`
        method: u64,
        /// The field's width in bits.
        bits: u64,
    },
    /// Bytes that are included as they are.
    Bytes(Vec<u8>),
    /// The label for an HMAC-based derivation.
    Label(Vec<u8>),
    /// The context for an HMAC-based derivation.
    Context(Vec<u8>),
}
