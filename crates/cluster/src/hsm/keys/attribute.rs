//! A tool-independent representation of key attributes. For their Client SDK 3 names and numbers,
//! see [`crate::key_text`].

use dojo_base::{bytes::Bytes, crypto::keys::Algorithm};
use serde::{Deserialize, Serialize};

use super::{Class, Key, Lifetime};

/// A Boolean key attribute.
///
/// A variant's position determines which bit stores it in saved keys, so add new ones at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Flag {
    /// The key can be used to encrypt data.
    Encrypt,
    /// The key can be used to decrypt data.
    Decrypt,
    /// The key can be used to wrap other keys for export.
    Wrap,
    /// The key can be used to unwrap other keys into the HSM.
    Unwrap,
    /// The key can be used to create signatures.
    Sign,
    /// The key can be used to verify signatures.
    Verify,
    /// The key can be used to derive other keys.
    Derive,
    /// The key can be exported from the HSM in wrapped form.
    Extractable,
    /// The key was generated on an HSM and has never been extractable.
    NeverExtractable,
    /// The key's value can't be read in plaintext.
    Sensitive,
    /// The key was generated on an HSM and has always been sensitive.
    AlwaysSensitive,
    /// The key was generated on an HSM, not imported or unwrapped.
    Local,
    /// The key is visible only to logged-in users.
    Private,
    /// The key's attributes can be changed. Once cleared, this flag can't be set again.
    Modifiable,
    /// The key's owner can delete it.
    Destroyable,
    /// An officer has marked the key as trusted, so it can wrap keys that have
    /// [`WrapWithTrusted`](Self::WrapWithTrusted) set.
    Trusted,
    /// This key can only be wrapped by a [`Trusted`](Self::Trusted) key.
    WrapWithTrusted,
}

impl Flag {
    /// Returns `true` if this flag can be set on a key of the given `class`
    /// (`docs/reference/cloudhsm-cli-keys.md` §9).
    pub fn applies_to(self, class: Class) -> bool {
        class.supports(self) && (self, class) != (Self::Derive, Class::Public)
    }
}

/// A set of [`Flag`]s, stored as a bit mask.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flags(u32);

impl Flags {
    /// Creates a set that contains exactly `flags`.
    pub fn of(flags: &[Flag]) -> Self {
        Self(flags.iter().fold(0, |bits, flag| bits | Self::bit(*flag)))
    }

    /// Returns `true` if `flag` is in the set.
    pub fn has(self, flag: Flag) -> bool {
        self.0 & Self::bit(flag) != 0
    }

    /// Adds `flag` to the set if `is_on` is `true` and removes it otherwise.
    pub fn set(&mut self, flag: Flag, is_on: bool) {
        if is_on {
            self.0 |= Self::bit(flag);
        } else {
            self.0 &= !Self::bit(flag);
        }
    }

    fn bit(flag: Flag) -> u32 {
        1 << flag as u32
    }
}

/// Selects an attribute to read with [`Key::attribute`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attribute {
    /// One of the Boolean attributes in [`Key::flags`].
    Flag(Flag),
    /// Whether the key is a persistent token key rather than a temporary session key.
    Token,
    /// Whether the key is secret, public, or private.
    Class,
    /// The key's algorithm, such as AES or RSA.
    KeyType,
    /// The key's user-chosen name, which doesn't have to be unique.
    Label,
    /// The user-chosen ID bytes, which are unrelated to the key's handle.
    Id,
    /// The key check value (KCV), a three-byte fingerprint of the key.
    CheckValue,
    /// The key's length in bytes. For a public or private key, this isn't the nominal key size.
    Length,
    /// An RSA key's modulus, as big-endian bytes.
    Modulus,
    /// An RSA key's modulus size in bits, such as 2048.
    ModulusBits,
    /// An RSA key's public exponent.
    Exponent,
    /// An EC key's public point.
    Point,
    /// An EC key's named curve, such as P-256.
    Curve,
    /// An ML-DSA key's parameter set: 44, 65, or 87.
    Parameters,
}

/// The value of a key attribute, before a tool formats it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AttributeValue<'a> {
    /// A Boolean value, used for each [`Flag`] and for [`Attribute::Token`].
    Bool(bool),
    /// A size, such as the key length or modulus size.
    Number(usize),
    /// A string value, used only for [`Attribute::Label`].
    Text(&'a str),
    /// Binary data, such as an ID, check value, or modulus.
    Bytes(&'a [u8]),
    /// The key's class (secret, public, or private), returned for [`Attribute::Class`].
    Class(Class),
    /// The key's algorithm, returned for the key type, curve, and parameter set attributes.
    Algorithm(Algorithm),
}

/// A requested change to one key attribute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Sets or clears a Boolean attribute. Holds `(attribute, new value)`.
    Flag(Flag, bool),
    /// Sets the key's label, which is limited to [`LABEL_MAX`](super::LABEL_MAX) bytes.
    Label(String),
    /// Replaces the key's ID attribute. Only the `hsm2m.medium` HSM type allows this.
    Id(Bytes),
    /// Converts a temporary session key to a persistent token key.
    Persist,
    /// An attempt to change a read-only attribute. The HSM always rejects it.
    ReadOnly,
}

impl Key {
    /// Applies `change` without checking whether an HSM would allow it.
    pub fn apply(&mut self, change: &Change) {
        match change {
            Change::Flag(flag, is_on) => self.flags.set(*flag, *is_on),
            Change::Label(label) => self.label.clone_from(label),
            Change::Id(id) => self.id.clone_from(id),
            Change::Persist => self.lifetime = Lifetime::Token,
            Change::ReadOnly => {}
        }
    }

    /// Returns the value of `attribute`, or `None` if it doesn't apply to this kind of key.
    pub fn attribute(&self, attribute: Attribute) -> Option<AttributeValue<'_>> {
        let material = &*self.material;
        Some(match (attribute, material.algorithm) {
            (Attribute::Flag(flag), _) => AttributeValue::Bool(self.has(flag)),
            (Attribute::Token, _) => AttributeValue::Bool(self.is_token()),
            (Attribute::Class, _) => AttributeValue::Class(self.class),
            (Attribute::Label, _) => AttributeValue::Text(&self.label),
            (Attribute::Id, _) => AttributeValue::Bytes(&self.id.0),
            (Attribute::Length, _) => AttributeValue::Number(self.reported_length()),
            (Attribute::CheckValue, _) if !material.check_value.0.is_empty() => {
                AttributeValue::Bytes(&material.check_value.0)
            }
            (Attribute::Modulus, Algorithm::Rsa) | (Attribute::Point, Algorithm::Ec(_)) => {
                AttributeValue::Bytes(&material.public_value.0)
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
