//! Attribute types and values, independent of how a C program lays them out.

use dojo_cluster::hsm::{Class, Flag, KeyFamily};

use crate::{Code, Result};

constants! {
    /// Identifies an attribute of an object.
    AttributeType, "CKA_", {
        CLASS = 0x0,
        TOKEN = 0x1,
        PRIVATE = 0x2,
        LABEL = 0x3,
        VALUE = 0x11,
        CERTIFICATE_TYPE = 0x80,
        ISSUER = 0x81,
        SERIAL_NUMBER = 0x82,
        TRUSTED = 0x86,
        CERTIFICATE_CATEGORY = 0x87,
        CHECK_VALUE = 0x90,
        KEY_TYPE = 0x100,
        SUBJECT = 0x101,
        ID = 0x102,
        SENSITIVE = 0x103,
        ENCRYPT = 0x104,
        DECRYPT = 0x105,
        WRAP = 0x106,
        UNWRAP = 0x107,
        SIGN = 0x108,
        SIGN_RECOVER = 0x109,
        VERIFY = 0x10a,
        VERIFY_RECOVER = 0x10b,
        DERIVE = 0x10c,
        START_DATE = 0x110,
        END_DATE = 0x111,
        MODULUS = 0x120,
        MODULUS_BITS = 0x121,
        PUBLIC_EXPONENT = 0x122,
        PRIVATE_EXPONENT = 0x123,
        PRIME_1 = 0x124,
        PRIME_2 = 0x125,
        EXPONENT_1 = 0x126,
        EXPONENT_2 = 0x127,
        COEFFICIENT = 0x128,
        PUBLIC_KEY_INFO = 0x129,
        VALUE_LEN = 0x161,
        EXTRACTABLE = 0x162,
        LOCAL = 0x163,
        NEVER_EXTRACTABLE = 0x164,
        ALWAYS_SENSITIVE = 0x165,
        KEY_GEN_MECHANISM = 0x166,
        MODIFIABLE = 0x170,
        COPYABLE = 0x171,
        DESTROYABLE = 0x172,
        EC_PARAMS = 0x180,
        EC_POINT = 0x181,
        ALWAYS_AUTHENTICATE = 0x202,
        WRAP_WITH_TRUSTED = 0x210,
        WRAP_TEMPLATE = 0x4000_0211,
        UNWRAP_TEMPLATE = 0x4000_0212,
        ALLOWED_MECHANISMS = 0x4000_0600,
    }
}

constants! {
    /// A value of `CKA_CLASS`.
    ObjectClass, "CKO_", {
        DATA = 0x0,
        CERTIFICATE = 0x1,
        PUBLIC_KEY = 0x2,
        PRIVATE_KEY = 0x3,
        SECRET_KEY = 0x4,
    }
}

constants! {
    /// A value of `CKA_KEY_TYPE`.
    KeyType, "CKK_", {
        RSA = 0x0,
        EC = 0x3,
        GENERIC_SECRET = 0x10,
        DES3 = 0x15,
        AES = 0x1f,
    }
}

/// The attributes that an HSM stores as flags.
const FLAGS: [(AttributeType, Flag); 17] = [
    (AttributeType::ENCRYPT, Flag::Encrypt),
    (AttributeType::DECRYPT, Flag::Decrypt),
    (AttributeType::WRAP, Flag::Wrap),
    (AttributeType::UNWRAP, Flag::Unwrap),
    (AttributeType::SIGN, Flag::Sign),
    (AttributeType::VERIFY, Flag::Verify),
    (AttributeType::DERIVE, Flag::Derive),
    (AttributeType::EXTRACTABLE, Flag::Extractable),
    (AttributeType::NEVER_EXTRACTABLE, Flag::NeverExtractable),
    (AttributeType::SENSITIVE, Flag::Sensitive),
    (AttributeType::ALWAYS_SENSITIVE, Flag::AlwaysSensitive),
    (AttributeType::LOCAL, Flag::Local),
    (AttributeType::PRIVATE, Flag::Private),
    (AttributeType::MODIFIABLE, Flag::Modifiable),
    (AttributeType::DESTROYABLE, Flag::Destroyable),
    (AttributeType::TRUSTED, Flag::Trusted),
    (AttributeType::WRAP_WITH_TRUSTED, Flag::WrapWithTrusted),
];

/// The C type of an attribute's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// `CK_BBOOL`
    Bool,
    /// `CK_ULONG`
    Number,
    /// An array of bytes. Attributes that the token doesn't know have this shape too.
    Bytes,
    /// An array of `CK_ATTRIBUTE`
    Template,
}

impl AttributeType {
    /// Returns the C type of this attribute's value.
    pub fn shape(self) -> Shape {
        match self {
            Self::CLASS
            | Self::KEY_TYPE
            | Self::MODULUS_BITS
            | Self::VALUE_LEN
            | Self::CERTIFICATE_TYPE
            | Self::CERTIFICATE_CATEGORY => Shape::Number,
            Self::WRAP_TEMPLATE | Self::UNWRAP_TEMPLATE => Shape::Template,
            Self::TOKEN | Self::SIGN_RECOVER | Self::VERIFY_RECOVER | Self::COPYABLE => Shape::Bool,
            _ if self.flag().is_some() => Shape::Bool,
            _ => Shape::Bytes,
        }
    }

    pub(crate) fn flag(self) -> Option<Flag> {
        FLAGS
            .iter()
            .find_map(|(kind, flag)| (*kind == self).then_some(*flag))
    }
}

impl From<Flag> for AttributeType {
    fn from(flag: Flag) -> Self {
        FLAGS
            .iter()
            .find_map(|(kind, candidate)| (*candidate == flag).then_some(*kind))
            .expect("every flag should be in FLAGS")
    }
}

impl ObjectClass {
    pub(crate) fn key_class(self) -> Option<Class> {
        [Class::Secret, Class::Public, Class::Private]
            .into_iter()
            .find(|class| Self::from(*class) == self)
    }
}

impl From<Class> for ObjectClass {
    fn from(class: Class) -> Self {
        match class {
            Class::Secret => Self::SECRET_KEY,
            Class::Public => Self::PUBLIC_KEY,
            Class::Private => Self::PRIVATE_KEY,
        }
    }
}

const KEY_TYPES: [(KeyType, KeyFamily); 5] = [
    (KeyType::RSA, KeyFamily::Rsa),
    (KeyType::EC, KeyFamily::Ec),
    (KeyType::GENERIC_SECRET, KeyFamily::GenericSecret),
    (KeyType::DES3, KeyFamily::Des3),
    (KeyType::AES, KeyFamily::Aes),
];

impl KeyType {
    pub(crate) fn family(self) -> Option<KeyFamily> {
        KEY_TYPES
            .iter()
            .find_map(|(key_type, family)| (*key_type == self).then_some(*family))
    }

    /// Returns `None` for ML-DSA, whose number isn't public (§7.2).
    pub(crate) fn of(family: KeyFamily) -> Option<Self> {
        KEY_TYPES
            .iter()
            .find_map(|(key_type, candidate)| (*candidate == family).then_some(*key_type))
    }
}

/// An attribute's value. See [`Shape`] for the corresponding C types.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A flag.
    Bool(bool),
    /// A size or a constant.
    Number(u64),
    /// Binary data or UTF-8 text. A value with the wrong size for its shape is also passed this way.
    Bytes(Vec<u8>),
    /// A wrap or unwrap template.
    Template(Vec<Attribute>),
}

impl Value {
    fn shape(&self) -> Shape {
        match self {
            Self::Bool(_) => Shape::Bool,
            Self::Number(_) => Shape::Number,
            Self::Bytes(_) => Shape::Bytes,
            Self::Template(_) => Shape::Template,
        }
    }
}

impl From<bool> for Value {
    fn from(value: bool) -> Self {
        Self::Bool(value)
    }
}

impl From<usize> for Value {
    fn from(size: usize) -> Self {
        Self::Number(size as u64)
    }
}

impl From<&[u8]> for Value {
    fn from(bytes: &[u8]) -> Self {
        Self::Bytes(bytes.to_vec())
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        text.as_bytes().into()
    }
}

impl From<ObjectClass> for Value {
    fn from(class: ObjectClass) -> Self {
        Self::Number(class.0)
    }
}

impl From<KeyType> for Value {
    fn from(key_type: KeyType) -> Self {
        Self::Number(key_type.0)
    }
}

/// One entry in a template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attribute {
    /// Which attribute this is.
    pub kind: AttributeType,
    /// Its value, which hasn't been validated.
    pub value: Value,
}

impl Attribute {
    /// Creates a template entry from anything that converts to a [`Value`].
    pub fn new(kind: AttributeType, value: impl Into<Value>) -> Self {
        Self {
            kind,
            value: value.into(),
        }
    }
}

/// A list of attributes in which every value has the right shape and none contradicts another.
#[derive(Clone, Copy)]
pub(crate) struct Template<'a>(&'a [Attribute]);

impl<'a> Template<'a> {
    pub(crate) fn new(attributes: &'a [Attribute]) -> Result<Self> {
        let template = Self(attributes);
        for Attribute { kind, value } in attributes {
            if value.shape() != kind.shape() {
                return Err(Code::ATTRIBUTE_VALUE_INVALID.because(format!(
                    "The value of {kind} has the wrong size. Check its ulValueLen."
                )));
            }
            if template.get(*kind) != Some(value) {
                return Err(Code::TEMPLATE_INCONSISTENT.because(format!(
                    "The template gives {kind} two different values. Remove one of them."
                )));
            }
        }
        Ok(template)
    }

    pub(crate) fn attributes(self) -> &'a [Attribute] {
        self.0
    }

    pub(crate) fn get(self, kind: AttributeType) -> Option<&'a Value> {
        let attribute = self.0.iter().find(|attribute| attribute.kind == kind)?;
        Some(&attribute.value)
    }

    /// Returns a mandatory numeric attribute.
    pub(crate) fn number(self, kind: AttributeType) -> Result<u64> {
        match self.get(kind) {
            Some(Value::Number(number)) => Ok(*number),
            _ => Err(missing(kind)),
        }
    }

    /// Returns a mandatory size. One that doesn't fit in a `usize` is too large to be valid anyway.
    pub(crate) fn size(self, kind: AttributeType) -> Result<usize> {
        Ok(self.number(kind)?.try_into().unwrap_or(usize::MAX))
    }

    /// Returns a mandatory byte string.
    pub(crate) fn bytes(self, kind: AttributeType) -> Result<&'a [u8]> {
        match self.get(kind) {
            Some(Value::Bytes(bytes)) => Ok(bytes),
            _ => Err(missing(kind)),
        }
    }
}

fn missing(kind: AttributeType) -> crate::Error {
    Code::TEMPLATE_INCOMPLETE.because(format!(
        "CloudHSM requires {kind} for this kind of object. Add it to the template."
    ))
}
