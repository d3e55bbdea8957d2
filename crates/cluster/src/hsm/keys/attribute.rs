//! The attributes of a key. Each tool has its own names for them, in `key_text`.

use dojo_base::{bytes::Bytes, crypto::keys::Algorithm};
use serde::{Deserialize, Serialize};

use super::{Class, Key, Lifetime};

/// An attribute that is true or false. Its number is its bit in saved keys, so new ones go to the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flag {
    /// It may encrypt.
    Encrypt,
    /// It may decrypt.
    Decrypt,
    /// It may wrap other keys.
    Wrap,
    /// It may unwrap other keys.
    Unwrap,
    /// It may sign.
    Sign,
    /// It may verify.
    Verify,
    /// Other keys may be derived from it.
    Derive,
    /// It may leave the HSM, wrapped.
    Extractable,
    /// It was made on an HSM, and could never leave it.
    NeverExtractable,
    /// Its bytes cannot be read.
    Sensitive,
    /// It was made on an HSM, and its bytes could never be read.
    AlwaysSensitive,
    /// It was made on an HSM.
    Local,
    /// Only users who are logged in see it.
    Private,
    /// Its attributes may be changed.
    Modifiable,
    /// It may be deleted.
    Destroyable,
    /// An officer has marked it for wrapping keys that ask for that.
    Trusted,
    /// Only a trusted key may wrap it.
    WrapWithTrusted,
}

impl Flag {
    /// Returns false if the flag can never be true for a key of this class (`docs/reference/cloudhsm-cli-keys.md` 9).
    pub fn applies_to(self, class: Class) -> bool {
        class.can(self) && (self, class) != (Self::Derive, Class::Public)
    }
}

/// The flags that are true.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flags(u32);

impl Flags {
    /// Returns these flags.
    pub fn of(flags: &[Flag]) -> Self {
        Self(flags.iter().fold(0, |bits, flag| bits | 1 << *flag as u32))
    }

    /// Returns true if a flag is among them.
    pub fn has(self, flag: Flag) -> bool {
        self.0 & Self::of(&[flag]).0 != 0
    }

    /// Makes a flag true or false.
    pub fn set(&mut self, flag: Flag, is_on: bool) {
        let Self(bit) = Self::of(&[flag]);
        self.0 = if is_on { self.0 | bit } else { self.0 & !bit };
    }
}

/// An attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attribute {
    /// One that is true or false.
    Flag(Flag),
    /// It is no session key.
    Token,
    /// The class.
    Class,
    /// The algorithm.
    KeyType,
    /// The label.
    Label,
    /// The id.
    Id,
    /// The check value.
    CheckValue,
    /// The length in bytes.
    Length,
    /// The modulus of RSA.
    Modulus,
    /// Its bits.
    ModulusBits,
    /// The public exponent of RSA.
    Exponent,
    /// The public point on a curve.
    Point,
    /// The curve.
    Curve,
    /// The set of parameters of ML-DSA.
    Parameters,
}

/// The value of an attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AttributeValue<'a> {
    /// True or false.
    Truth(bool),
    /// A number.
    Number(usize),
    /// A text.
    Text(&'a str),
    /// Bytes.
    Bytes(&'a [u8]),
    /// A class.
    Class(Class),
    /// The algorithm, for an attribute that is a part of it.
    Algorithm(Algorithm),
}

/// A new value of an attribute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A flag.
    Flag(Flag, bool),
    /// The label.
    Label(String),
    /// The id.
    Id(Bytes),
    /// A session key becomes a token key.
    Persist,
    /// A value that nobody can set.
    Impossible,
}

impl Key {
    /// Makes a change, whether a device would allow it or not.
    pub fn apply(&mut self, change: &Change) {
        match change {
            Change::Flag(flag, is_on) => self.flags.set(*flag, *is_on),
            Change::Label(label) => self.label.clone_from(label),
            Change::Id(id) => self.id.clone_from(id),
            Change::Persist => self.lifetime = Lifetime::Token,
            Change::Impossible => {}
        }
    }

    /// Returns an attribute; `None` for one that such a key does not have.
    pub fn attribute(&self, attribute: Attribute) -> Option<AttributeValue<'_>> {
        let material = &*self.material;
        Some(match (attribute, material.algorithm) {
            (Attribute::Flag(flag), _) => AttributeValue::Truth(self.has(flag)),
            (Attribute::Token, _) => AttributeValue::Truth(self.is_token()),
            (Attribute::Class, _) => AttributeValue::Class(self.class),
            (Attribute::Label, _) => AttributeValue::Text(&self.label),
            (Attribute::Id, _) => AttributeValue::Bytes(&self.id.0),
            (Attribute::Length, _) => AttributeValue::Number(self.length()),
            (Attribute::CheckValue, _) if !material.check.0.is_empty() => {
                AttributeValue::Bytes(&material.check.0)
            }
            (Attribute::Modulus, Algorithm::Rsa) | (Attribute::Point, Algorithm::Ec(_)) => {
                AttributeValue::Bytes(&material.number.0)
            }
            (Attribute::ModulusBits, Algorithm::Rsa) => AttributeValue::Number(self.modulus_bits()),
            (Attribute::Exponent, Algorithm::Rsa) => AttributeValue::Bytes(&material.exponent.0),
            (Attribute::KeyType, _)
            | (Attribute::Curve, Algorithm::Ec(_))
            | (Attribute::Parameters, Algorithm::MlDsa(_)) => {
                AttributeValue::Algorithm(material.algorithm)
            }
            _ => return None,
        })
    }
}
