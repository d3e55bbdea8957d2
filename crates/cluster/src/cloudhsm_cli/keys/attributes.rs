//! Parses and formats key attributes and filters in CloudHSM CLI's syntax
//! (`docs/reference/cloudhsm-cli-keys.md` §3.1, 3.2 and 9).

use dojo_base::{
    bytes::{Bytes, from_hex, to_hex},
    crypto::keys::{Algorithm, Curve},
    saved::Value,
};

use crate::{
    hsm::{Attribute, AttributeValue, Change, Class, Flag, HsmType, Key},
    inferred::{self, fill},
};

/// Each attribute's name in CloudHSM CLI, in output order.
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

/// The key template attributes. The real tool accepts them, but HSM Dojo doesn't simulate them.
const TEMPLATES: [&str; 2] = ["wrap-template", "unwrap-template"];

/// Returns the template attribute in `text`, which is a `NAME`, `NAME=VALUE`, or `attr.NAME=VALUE`.
pub(in crate::cloudhsm_cli) fn template_in(text: &str) -> Option<&'static str> {
    let name = text
        .strip_prefix("attr.")
        .unwrap_or(text)
        .split('=')
        .next()?;
    TEMPLATES.into_iter().find(|template| *template == name)
}

/// Checks `text` with `parse`, but lets a template attribute through so that it gets a notice.
pub(super) fn validate<T>(text: &str, parse: fn(&str) -> Result<T, String>) -> Result<(), String> {
    match template_in(text) {
        Some(_) => Ok(()),
        None => parse(text).map(drop),
    }
}

/// The curve names, in the same order as in the help. P-256 has two names, and the tool prints the
/// second one (`secp256r1`).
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

pub(super) fn lookup<T: Copy>(table: &[(&str, T)], name: &str) -> Option<T> {
    table
        .iter()
        .find(|(candidate, _)| *candidate == name)
        .map(|(_, value)| *value)
}

/// Returns the last name that `table` lists for `value`, or an empty string if it isn't listed.
fn name_of<T: PartialEq>(table: &[(&'static str, T)], value: &T) -> &'static str {
    table
        .iter()
        .rfind(|(_, candidate)| candidate == value)
        .map_or("", |(name, _)| name)
}

/// Formats a key handle as a `key-reference`: `0x` followed by 16 hex digits.
pub fn format_key_reference(handle: u32) -> String {
    format!("{handle:#018x}")
}

/// Returns the JSON value that the tool prints for an attribute, or `None` if the key doesn't have
/// that attribute. The HSM type affects only `ec-point`.
pub fn attribute_json(key: &Key, attribute: Attribute, hsm_type: HsmType) -> Option<Value> {
    Some(match (key.attribute(attribute)?, attribute) {
        (AttributeValue::Bool(value), _) => value.into(),
        (AttributeValue::Number(number), _) => number.into(),
        (AttributeValue::Text(text), _) => text.into(),
        // hsm2m.medium wraps the point in a DER OCTET STRING, but hsm1.medium doesn't.
        (AttributeValue::Bytes(point), Attribute::Point) if hsm_type != HsmType::Hsm1 => {
            let long_form = if point.len() > 127 { "81" } else { "" };
            format!("0x04{long_form}{:02x}{}", point.len(), to_hex(point)).into()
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

pub(super) fn parse_hex(text: &str) -> Result<Vec<u8>, String> {
    from_hex(strip_hex_prefix(text).unwrap_or(text))
        .ok_or_else(|| inferred::CLI_NOT_HEXADECIMAL.to_owned())
}

fn strip_hex_prefix(text: &str) -> Option<&str> {
    text.strip_prefix("0x").or_else(|| text.strip_prefix("0X"))
}

/// Parses a key or certificate reference, which is hexadecimal if it starts with `0x` and decimal
/// otherwise.
pub(in crate::cloudhsm_cli) fn parse_reference(text: &str) -> Result<u64, String> {
    let parsed = match strip_hex_prefix(text) {
        Some(digits) => u64::from_str_radix(digits, 16),
        None => text.parse(),
    };
    parsed.map_err(|error| error.to_string())
}

pub(super) fn parse_attribute(name: &str) -> Result<Attribute, String> {
    lookup(&ATTRIBUTES, name)
        .ok_or_else(|| fill(inferred::CLI_UNKNOWN_ATTRIBUTE, &[("name", name)]))
}

/// An attribute-value pair, such as `extractable=false`. The value is normalized to the JSON that
/// the tool would print.
#[derive(Clone, Debug, PartialEq)]
pub struct Setting(pub Attribute, pub Value);

impl Setting {
    /// Parses `NAME=VALUE`.
    ///
    /// # Errors
    ///
    /// Returns the tool's error message if there's no `=`, the attribute is unknown, or the value
    /// is invalid for that attribute.
    pub fn parse(text: &str) -> Result<Self, String> {
        let (name, value) = text.split_once('=').ok_or(inferred::CLI_MISSING_VALUE)?;
        Self::new(name, value)
    }

    pub(super) fn new(name: &str, text: &str) -> Result<Self, String> {
        let attribute = parse_attribute(name)?;
        let value: Option<Value> = match attribute {
            Attribute::Flag(_) | Attribute::Token => text.parse::<bool>().ok().map(Value::from),
            Attribute::Length | Attribute::ModulusBits => {
                text.parse::<usize>().ok().map(Value::from)
            }
            Attribute::Id
            | Attribute::CheckValue
            | Attribute::Modulus
            | Attribute::Exponent
            | Attribute::Point => Some(format!("0x{}", to_hex(&parse_hex(text)?)).into()),
            Attribute::Curve => lookup(&CURVES, text).map(|curve| name_of(&CURVES, &curve).into()),
            Attribute::Class => lookup(&CLASSES, text).map(|_| text.into()),
            Attribute::KeyType => KEY_TYPES.contains(&text).then(|| text.into()),
            Attribute::Label | Attribute::Parameters => Some(text.into()),
        };
        value
            .map(|value| Self(attribute, value))
            .ok_or_else(|| fill(inferred::CLI_ATTRIBUTE_VALUE, &[("name", name)]))
    }

    /// Returns `true` if the attribute on `key` equals this setting's value.
    pub fn matches(&self, key: &Key, hsm_type: HsmType) -> bool {
        let Self(attribute, value) = self;
        attribute_json(key, *attribute, hsm_type).as_ref() == Some(value)
    }

    /// Converts this setting to a key attribute change. Returns [`Change::ReadOnly`] if the setting
    /// can never be applied to an existing key.
    pub fn change(&self) -> Change {
        match self {
            Self(Attribute::Flag(flag), Value::Bool(enabled)) => Change::Flag(*flag, *enabled),
            Self(Attribute::Token, Value::Bool(true)) => Change::Persist,
            Self(Attribute::Label, Value::String(label)) => Change::Label(label.clone()),
            Self(Attribute::Id, Value::String(id)) => {
                Change::Id(Bytes(parse_hex(id).unwrap_or_default()))
            }
            _ => Change::ReadOnly,
        }
    }

    /// Returns the error message for a setting that isn't allowed
    /// (`docs/reference/cloudhsm-cli-keys.md` §11).
    pub(super) fn not_allowed_message(&self) -> String {
        let Self(attribute, json) = self;
        let name = name_of(&ATTRIBUTES, attribute);
        let value = json.as_str().map_or(json.to_string(), str::to_owned);
        format!(
            "Attribute {name} cannot be set to the value {value} by the user for this operation"
        )
    }
}

/// One condition in a key filter: either `key-reference=0xabc` or `attr.NAME=VALUE`.
pub(super) enum Criterion {
    Reference(u64),
    Attribute(Setting),
}

impl Criterion {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        if let Some(reference) = text.strip_prefix("key-reference=") {
            parse_reference(reference).map(Self::Reference)
        } else if let Some(setting) = text.strip_prefix("attr.") {
            Setting::parse(setting).map(Self::Attribute)
        } else {
            Err(inferred::CLI_BAD_FILTER.to_owned())
        }
    }

    pub(super) fn matches(&self, key: &Key, hsm_type: HsmType) -> bool {
        match self {
            Self::Reference(reference) => u64::from(key.handle) == *reference,
            Self::Attribute(setting) => setting.matches(key, hsm_type),
        }
    }
}
