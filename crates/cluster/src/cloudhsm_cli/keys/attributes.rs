//! Attributes and filters in the words of this tool (`docs/reference/cloudhsm-cli-keys.md` 3.1, 3.2 and 9).

use dojo_base::{
    bytes::{Bytes, from_hex, to_hex},
    crypto::keys::{Algorithm, Curve},
    saved::Value,
};

use crate::{
    hsm::{Attribute, AttributeValue, Change, Class, DeviceKind, Flag, Key},
    inferred::{self, fill},
};

/// The attributes in the order of a key object.
pub const ATTRIBUTES: [(&str, Attribute); 30] = [
    ("key-type", Attribute::KeyType),
    ("label", Attribute::Label),
    ("id", Attribute::Id),
    ("check-value", Attribute::CheckValue),
    ("class", Attribute::Class),
    ("encrypt", Attribute::Flag(Flag::Encrypt)),
    ("decrypt", Attribute::Flag(Flag::Decrypt)),
    ("token", Attribute::Token),
    ("always-sensitive", Attribute::Flag(Flag::AlwaysSensitive)),
    ("derive", Attribute::Flag(Flag::Derive)),
    ("destroyable", Attribute::Flag(Flag::Destroyable)),
    ("extractable", Attribute::Flag(Flag::Extractable)),
    ("local", Attribute::Flag(Flag::Local)),
    ("modifiable", Attribute::Flag(Flag::Modifiable)),
    ("never-extractable", Attribute::Flag(Flag::NeverExtractable)),
    ("private", Attribute::Flag(Flag::Private)),
    ("mldsa-algorithm", Attribute::Parameters),
    ("sensitive", Attribute::Flag(Flag::Sensitive)),
    ("sign", Attribute::Flag(Flag::Sign)),
    ("trusted", Attribute::Flag(Flag::Trusted)),
    ("unwrap", Attribute::Flag(Flag::Unwrap)),
    ("verify", Attribute::Flag(Flag::Verify)),
    ("wrap", Attribute::Flag(Flag::Wrap)),
    ("wrap-with-trusted", Attribute::Flag(Flag::WrapWithTrusted)),
    ("key-length-bytes", Attribute::Length),
    ("public-exponent", Attribute::Exponent),
    ("modulus", Attribute::Modulus),
    ("modulus-size-bits", Attribute::ModulusBits),
    ("ec-point", Attribute::Point),
    ("curve", Attribute::Curve),
];

/// The attributes that are not simulated.
pub(in crate::cloudhsm_cli) const TEMPLATES: [&str; 2] = ["wrap-template", "unwrap-template"];

/// The curves in the order of the help. Of two names the later one is printed.
pub(super) const CURVES: [(&str, Curve); 7] = [
    ("prime256v1", Curve::P256),
    ("secp256r1", Curve::P256),
    ("secp224r1", Curve::P224),
    ("secp384r1", Curve::P384),
    ("secp256k1", Curve::K256),
    ("secp521r1", Curve::P521),
    ("ed25519", Curve::Ed25519),
];

const KEY_TYPES: [&str; 6] = ["aes", "des3", "generic-secret", "rsa", "ec", "ml-dsa"];

const CLASSES: [(&str, Class); 3] = [
    ("secret-key", Class::Secret),
    ("public-key", Class::Public),
    ("private-key", Class::Private),
];

/// Returns what a table has for a word.
pub(super) fn named<T: Copy>(table: &[(&str, T)], word: &str) -> Option<T> {
    table
        .iter()
        .find(|(name, _)| *name == word)
        .map(|(_, value)| *value)
}

fn name_of<T: PartialEq>(table: &[(&'static str, T)], value: &T) -> &'static str {
    table
        .iter()
        .rfind(|(_, other)| other == value)
        .map_or("", |(name, _)| name)
}

/// Returns the `key-reference` of a handle.
pub fn reference(handle: u32) -> String {
    format!("{handle:#018x}")
}

/// Returns an attribute as the tool prints it for a key on this kind of device.
pub fn shown(key: &Key, attribute: Attribute, kind: DeviceKind) -> Option<Value> {
    Some(match (key.attribute(attribute)?, attribute) {
        (AttributeValue::Truth(truth), _) => truth.into(),
        (AttributeValue::Number(number), _) => number.into(),
        (AttributeValue::Text(text), _) => text.into(),
        // The newer device gives the point as an octet string of DER.
        (AttributeValue::Bytes(point), Attribute::Point) if kind != DeviceKind::Hsm1 => {
            let long = if point.len() > 127 { "81" } else { "" };
            format!("0x04{long}{:02x}{}", point.len(), to_hex(point)).into()
        }
        (AttributeValue::Bytes(bytes), _) => format!("0x{}", to_hex(bytes)).into(),
        (AttributeValue::Class(class), _) => name_of(&CLASSES, &class).into(),
        (AttributeValue::Algorithm(Algorithm::Ec(curve)), Attribute::Curve) => {
            name_of(&CURVES, &curve).into()
        }
        (AttributeValue::Algorithm(Algorithm::MlDsa(set)), Attribute::Parameters) => {
            format!("ML-DSA-{set}").into()
        }
        (AttributeValue::Algorithm(algorithm), _) => match algorithm {
            Algorithm::Aes => "aes",
            Algorithm::Des3 => "des3",
            Algorithm::GenericSecret => "generic-secret",
            Algorithm::Rsa => "rsa",
            Algorithm::Ec(_) => "ec",
            Algorithm::MlDsa(_) => "ml-dsa",
        }
        .into(),
    })
}

/// Reads bytes in hexadecimal digits, with `0x` or without.
pub(super) fn hexadecimal(text: &str) -> Result<Vec<u8>, String> {
    from_hex(without_0x(text).unwrap_or(text))
        .ok_or_else(|| inferred::CLI_NOT_HEXADECIMAL.to_owned())
}

fn without_0x(text: &str) -> Option<&str> {
    text.strip_prefix("0x").or_else(|| text.strip_prefix("0X"))
}

/// Reads a reference: hexadecimal after `0x`, or else decimal.
pub(in crate::cloudhsm_cli) fn number(text: &str) -> Result<u64, String> {
    without_0x(text)
        .map_or_else(|| text.parse(), |digits| u64::from_str_radix(digits, 16))
        .map_err(|why| why.to_string())
}

/// Finds an attribute by its name.
pub(super) fn attribute(name: &str) -> Result<Attribute, String> {
    named(&ATTRIBUTES, name).ok_or_else(|| fill(inferred::CLI_NO_ATTRIBUTE, &[("name", name)]))
}

/// An attribute with a value, in the form in which the tool prints that.
#[derive(Clone, Debug, PartialEq)]
pub struct Setting(pub Attribute, pub Value);

impl Setting {
    /// Reads `NAME=VALUE`.
    ///
    /// # Errors
    /// What the parser says of it.
    pub fn read(text: &str) -> Result<Self, String> {
        let (name, value) = text.split_once('=').ok_or(inferred::CLI_NO_SETTING)?;
        Self::new(name, value)
    }

    pub(super) fn new(name: &str, text: &str) -> Result<Self, String> {
        let attribute = attribute(name)?;
        let wrong = || fill(inferred::CLI_ATTRIBUTE_VALUE, &[("name", name)]);
        let word = |is_known: bool| is_known.then(|| text.into());
        let value: Option<Value> = match attribute {
            Attribute::Flag(_) | Attribute::Token => text.parse::<bool>().ok().map(Value::from),
            Attribute::Length | Attribute::ModulusBits => {
                text.parse::<usize>().ok().map(Value::from)
            }
            Attribute::Id
            | Attribute::CheckValue
            | Attribute::Modulus
            | Attribute::Exponent
            | Attribute::Point => Some(format!("0x{}", to_hex(&hexadecimal(text)?)).into()),
            Attribute::Curve => named(&CURVES, text).map(|curve| name_of(&CURVES, &curve).into()),
            Attribute::Class => word(named(&CLASSES, text).is_some()),
            Attribute::KeyType => word(KEY_TYPES.contains(&text)),
            Attribute::Label | Attribute::Parameters => word(true),
        };
        value.map(|value| Self(attribute, value)).ok_or_else(wrong)
    }

    /// Returns true if a key has this value.
    pub fn holds(&self, key: &Key, kind: DeviceKind) -> bool {
        shown(key, self.0, kind).as_ref() == Some(&self.1)
    }

    /// Returns the change that gives a key this value.
    pub fn change(&self) -> Change {
        match self {
            Self(Attribute::Flag(flag), Value::Bool(is_on)) => Change::Flag(*flag, *is_on),
            Self(Attribute::Token, Value::Bool(true)) => Change::Persist,
            Self(Attribute::Label, Value::String(label)) => Change::Label(label.clone()),
            Self(Attribute::Id, Value::String(id)) => {
                Change::Id(Bytes(hexadecimal(id).unwrap_or_default()))
            }
            _ => Change::Impossible,
        }
    }

    /// Returns the refusal of this value (`docs/reference/cloudhsm-cli-keys.md` 11).
    pub(super) fn refusal(&self) -> String {
        let (name, value) = (
            name_of(&ATTRIBUTES, &self.0),
            self.1.as_str().map_or(self.1.to_string(), str::to_owned),
        );
        format!(
            "Attribute {name} cannot be set to the value {value} by the user for this operation"
        )
    }
}

/// One part of a filter.
pub(super) enum Criterion {
    Reference(u64),
    Attribute(Setting),
}

impl Criterion {
    pub fn read(text: &str) -> Result<Self, String> {
        match (
            text.strip_prefix("key-reference="),
            text.strip_prefix("attr."),
        ) {
            (Some(reference), _) => number(reference).map(Self::Reference),
            (_, Some(setting)) => Setting::read(setting).map(Self::Attribute),
            _ => Err(inferred::CLI_NO_FILTER.to_owned()),
        }
    }

    pub fn fits(&self, key: &Key, kind: DeviceKind) -> bool {
        match self {
            Self::Reference(reference) => u64::from(key.handle) == *reference,
            Self::Attribute(setting) => setting.holds(key, kind),
        }
    }
}
