//! Which attributes each kind of key supports in each function (§9).

use dojo_cluster::hsm::{Class, KeyFamily};

use crate::attribute::AttributeType;

/// A set of kinds of key, as a bit mask.
type Kinds = u8;

const EC_PRIVATE: Kinds = 1 << 0;
const EC_PUBLIC: Kinds = 1 << 1;
const RSA_PRIVATE: Kinds = 1 << 2;
const RSA_PUBLIC: Kinds = 1 << 3;
const ML_DSA_PRIVATE: Kinds = 1 << 4;
const ML_DSA_PUBLIC: Kinds = 1 << 5;
/// AES and Triple DES.
const CIPHER: Kinds = 1 << 6;
const GENERIC: Kinds = 1 << 7;

const NONE: Kinds = 0;
const ALL: Kinds = Kinds::MAX;
const EC: Kinds = EC_PRIVATE | EC_PUBLIC;
const RSA: Kinds = RSA_PRIVATE | RSA_PUBLIC;
const ML_DSA: Kinds = ML_DSA_PRIVATE | ML_DSA_PUBLIC;
const PUBLIC: Kinds = EC_PUBLIC | RSA_PUBLIC | ML_DSA_PUBLIC;
const SECRET: Kinds = CIPHER | GENERIC;

/// A key's class and type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Kind {
    pub class: Class,
    pub family: KeyFamily,
}

/// The function that creates a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    Generate,
    Import,
    Unwrap,
    Derive,
    /// `C_DeriveKey` with ECDH, whose measured rules differ from the documented ones (§7.3).
    Ecdh,
}

impl Kind {
    /// Returns `false` for a combination that doesn't exist, such as a public AES key.
    pub(crate) fn is_valid(self) -> bool {
        self.bit() != NONE
    }

    fn bit(self) -> Kinds {
        match (self.class, self.family) {
            (Class::Private, KeyFamily::Ec) => EC_PRIVATE,
            (Class::Public, KeyFamily::Ec) => EC_PUBLIC,
            (Class::Private, KeyFamily::Rsa) => RSA_PRIVATE,
            (Class::Public, KeyFamily::Rsa) => RSA_PUBLIC,
            (Class::Private, KeyFamily::MlDsa) => ML_DSA_PRIVATE,
            (Class::Public, KeyFamily::MlDsa) => ML_DSA_PUBLIC,
            (Class::Secret, KeyFamily::Aes | KeyFamily::Des3) => CIPHER,
            (Class::Secret, KeyFamily::GenericSecret) => GENERIC,
            _ => NONE,
        }
    }

    /// Returns `true` if the template for a new key of this kind can include `attribute`.
    pub(crate) fn accepts(self, origin: Origin, attribute: AttributeType) -> bool {
        use AttributeType as A;
        use Origin::{Derive, Ecdh, Generate, Import, Unwrap};
        let kinds = match (attribute, origin) {
            (A::CLASS | A::KEY_TYPE | A::LABEL | A::ID | A::TOKEN, _) => ALL,
            (A::PRIVATE | A::MODIFIABLE | A::DESTROYABLE, _) | (A::SENSITIVE, Unwrap) => ALL,
            (A::ENCRYPT | A::WRAP, Generate) | (A::WRAP_TEMPLATE, _) => {
                EC_PUBLIC | RSA_PUBLIC | CIPHER
            }
            (A::ENCRYPT | A::WRAP, _) => RSA_PUBLIC | CIPHER,
            (A::DECRYPT | A::UNWRAP, Generate) | (A::UNWRAP_TEMPLATE, _) => {
                EC_PRIVATE | RSA_PRIVATE | CIPHER
            }
            (A::DECRYPT | A::UNWRAP, _) => RSA_PRIVATE | CIPHER,
            (A::SIGN | A::EXTRACTABLE | A::WRAP_WITH_TRUSTED, _)
            | (A::SENSITIVE, Generate | Import | Ecdh) => !PUBLIC,
            (A::VERIFY, _) => PUBLIC | SECRET,
            (A::DERIVE, _) => !ML_DSA,
            (A::TRUSTED, _) => PUBLIC | CIPHER,
            (A::MODULUS_BITS | A::PUBLIC_EXPONENT, Generate) => RSA_PUBLIC,
            (A::MODULUS | A::PUBLIC_EXPONENT, Import) => RSA,
            (A::PRIVATE_EXPONENT | A::PRIME_1 | A::PRIME_2, Import) => RSA_PRIVATE,
            (A::EXPONENT_1 | A::EXPONENT_2 | A::COEFFICIENT, Import) => RSA_PRIVATE,
            (A::EC_PARAMS, Generate) | (A::EC_POINT, Import) => EC_PUBLIC,
            (A::EC_PARAMS, Import) => EC,
            (A::VALUE, Import) => EC_PRIVATE | SECRET,
            (A::VALUE_LEN, Generate | Derive | Ecdh) if self.family != KeyFamily::Des3 => SECRET,
            _ => NONE,
        };
        kinds & self.bit() != 0
    }

    /// Returns `true` if a key of this kind has `attribute`, even if its value is sensitive.
    pub(crate) fn has(self, attribute: AttributeType) -> bool {
        use AttributeType as A;
        let kinds = match attribute {
            A::CLASS | A::KEY_TYPE | A::LABEL | A::ID | A::TOKEN | A::PRIVATE => ALL,
            A::MODIFIABLE | A::DESTROYABLE | A::LOCAL | A::ALWAYS_SENSITIVE => ALL,
            A::ENCRYPT | A::WRAP => RSA_PUBLIC | CIPHER,
            A::DECRYPT | A::UNWRAP => RSA_PRIVATE | CIPHER,
            A::SIGN | A::SENSITIVE | A::EXTRACTABLE | A::WRAP_WITH_TRUSTED => !PUBLIC,
            A::VERIFY | A::TRUSTED => PUBLIC | SECRET,
            A::DERIVE => !ML_DSA,
            A::NEVER_EXTRACTABLE => !PUBLIC | ML_DSA_PUBLIC,
            A::WRAP_TEMPLATE => EC_PUBLIC | RSA_PUBLIC | CIPHER,
            A::UNWRAP_TEMPLATE => EC_PRIVATE | RSA_PRIVATE | CIPHER,
            A::CHECK_VALUE => EC | RSA | CIPHER,
            A::MODULUS | A::PUBLIC_EXPONENT => RSA,
            A::MODULUS_BITS | A::VERIFY_RECOVER => RSA_PUBLIC,
            A::SIGN_RECOVER | A::PRIVATE_EXPONENT | A::PRIME_1 | A::PRIME_2 => RSA_PRIVATE,
            A::EXPONENT_1 | A::EXPONENT_2 | A::COEFFICIENT => RSA_PRIVATE,
            A::EC_PARAMS => EC,
            A::EC_POINT => EC_PUBLIC,
            A::VALUE => EC_PRIVATE | SECRET,
            A::VALUE_LEN if self.family != KeyFamily::Des3 => SECRET,
            _ => NONE,
        };
        kinds & self.bit() != 0
    }
}

/// Returns `true` if the HSM sets `attribute` itself when a key is created this way.
pub(crate) fn is_read_only(origin: Origin, attribute: AttributeType) -> bool {
    use AttributeType as A;
    matches!(
        (attribute, origin),
        (
            A::LOCAL | A::ALWAYS_SENSITIVE | A::NEVER_EXTRACTABLE | A::CHECK_VALUE,
            _
        ) | (A::SENSITIVE, Origin::Derive)
    )
}
