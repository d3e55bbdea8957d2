//! Keys in the words of Client SDK 3, which CMU and KMU share (`docs/reference/hsm-model.md` 6.3 and 6.4,
//! `docs/reference/cmu.md` 9.13 to 9.16).

use dojo_base::{
    bytes::to_hex,
    crypto::keys::{Algorithm, Curve},
};

use crate::hsm::{Attribute, AttributeValue, Class, Flag, Hsm, Key};

/// The number that stands for all attributes.
pub const ALL: u32 = 512;

/// The attributes in the order of `listAttributes`: name without `OBJ_ATTR_`, number, and what is simulated.
const ATTRIBUTES: [(&str, u32, Option<Attribute>); 29] = [
    ("CLASS", 0, Some(Attribute::Class)),
    ("TOKEN", 1, Some(Attribute::Token)),
    ("PRIVATE", 2, flag(Flag::Private)),
    ("LABEL", 3, Some(Attribute::Label)),
    ("TRUSTED", 134, flag(Flag::Trusted)),
    ("KEY_TYPE", 256, Some(Attribute::KeyType)),
    ("ID", 258, Some(Attribute::Id)),
    ("SENSITIVE", 259, flag(Flag::Sensitive)),
    ("ENCRYPT", 260, flag(Flag::Encrypt)),
    ("DECRYPT", 261, flag(Flag::Decrypt)),
    ("WRAP", 262, flag(Flag::Wrap)),
    ("UNWRAP", 263, flag(Flag::Unwrap)),
    ("SIGN", 264, flag(Flag::Sign)),
    ("VERIFY", 266, flag(Flag::Verify)),
    ("DERIVE", 268, flag(Flag::Derive)),
    ("LOCAL", 355, flag(Flag::Local)),
    ("MODULUS", 288, Some(Attribute::Modulus)),
    ("MODULUS_BITS", 289, Some(Attribute::ModulusBits)),
    ("PUBLIC_EXPONENT", 290, Some(Attribute::Exponent)),
    ("VALUE_LEN", 353, Some(Attribute::Length)),
    ("EXTRACTABLE", 354, flag(Flag::Extractable)),
    ("NEVER_EXTRACTABLE", 356, flag(Flag::NeverExtractable)),
    ("ALWAYS_SENSITIVE", 357, flag(Flag::AlwaysSensitive)),
    ("DESTROYABLE", 370, flag(Flag::Destroyable)),
    ("KCV", 371, Some(Attribute::CheckValue)),
    ("WRAP_WITH_TRUSTED", 528, flag(Flag::WrapWithTrusted)),
    ("WRAP_TEMPLATE", 1_073_742_353, None),
    ("UNWRAP_TEMPLATE", 1_073_742_354, None),
    ("ALL", ALL, None),
];

/// The order in which all attributes are printed. KMU prints the first 20.
pub const ORDER: [u32; 26] = [
    0, 256, 1, 2, 260, 261, 262, 263, 264, 266, 355, 259, 354, 3, 258, 353, 371, 288, 289, 290,
    134, 528, 370, 268, 357, 356,
];

#[allow(clippy::unnecessary_wraps, reason = "a row of the table")]
const fn flag(flag: Flag) -> Option<Attribute> {
    Some(Attribute::Flag(flag))
}

/// Finds an attribute by its number.
pub fn attribute(number: u32) -> Option<Attribute> {
    ATTRIBUTES.iter().find(|(_, other, _)| *other == number)?.2
}

/// Returns the lines of `listAttributes` for the attributes that pass a test.
pub fn attribute_lines(is_listed: impl Fn(u32) -> bool) -> String {
    let line =
        |(name, number, _): &(&str, u32, _)| format!("      OBJ_ATTR_{name:<23}= {number}\n");
    ATTRIBUTES
        .iter()
        .filter(|(_, number, _)| is_listed(*number))
        .map(line)
        .collect()
}

/// Returns the number of a class.
pub const fn class_number(class: Class) -> u32 {
    match class {
        Class::Public => 2,
        Class::Private => 3,
        Class::Secret => 4,
    }
}

/// Returns the number of a key type. That of ML-DSA is the one of PKCS #11, as the others are.
pub const fn type_number(algorithm: Algorithm) -> u32 {
    match algorithm {
        Algorithm::Rsa => 0,
        Algorithm::Ec(_) => 3,
        Algorithm::GenericSecret => 16,
        Algorithm::Des3 => 21,
        Algorithm::Aes => 31,
        Algorithm::MlDsa(_) => 74,
    }
}

/// Returns the name and the value of each of these attributes that a key has. Among several, small numbers have two
/// digits.
pub fn values(key: &Key, numbers: &[u32]) -> Vec<(String, String)> {
    let digits = if numbers.len() > 1 { 4 } else { 10 };
    let one = |number: &u32| {
        let (name, _, attribute) = ATTRIBUTES.iter().find(|(_, other, _)| other == number)?;
        let value = match ((*attribute)?, key.material.algorithm) {
            // A key on a curve has its point here, and the number that OpenSSL has for the curve.
            (Attribute::Modulus, Algorithm::Ec(_)) => key.attribute(Attribute::Point)?,
            (Attribute::ModulusBits, Algorithm::Ec(curve)) => {
                AttributeValue::Number(curve_number(curve))
            }
            (attribute, _) => key.attribute(attribute)?,
        };
        let text = match value {
            AttributeValue::Bytes(id) if *attribute == Some(Attribute::Id) => {
                String::from_utf8_lossy(id).into_owned()
            }
            AttributeValue::Bytes(bytes) => format!("0x{}", to_hex(bytes)),
            AttributeValue::Text(text) => text.to_owned(),
            AttributeValue::Number(number) => format!("{number:#010x}"),
            AttributeValue::Truth(truth) => format!("{:#0digits$x}", u32::from(truth)),
            AttributeValue::Class(class) => format!("{:#0digits$x}", class_number(class)),
            AttributeValue::Algorithm(algorithm) => {
                format!("{:#0digits$x}", type_number(algorithm))
            }
        };
        Some((format!("OBJ_ATTR_{name}"), text))
    };
    numbers.iter().filter_map(one).collect()
}

const fn curve_number(curve: Curve) -> usize {
    match curve {
        Curve::P224 => 713,
        Curve::P256 => 415,
        Curve::P384 => 715,
        Curve::P521 => 716,
        Curve::K256 => 714,
        Curve::Ed25519 => 1_087,
    }
}

/// Returns the lines of `getKeyInfo` about owner, shares and quorum.
pub fn users_of(key: &Key, hsm: &Hsm) -> String {
    let (mut text, shared) = (
        format!("        Owned by user {}\n", hsm.owner_id(key)),
        hsm.shared_ids(key),
    );
    if !shared.is_empty() {
        text += &format!(
            "\n        also, shared to following {} user(s):\n\n",
            shared.len()
        );
        text.extend(shared.iter().map(|id| format!("                 {id}\n")));
    }
    match key.quorum.management.max(key.quorum.usage) {
        0 => text,
        approvals => {
            text + &format!("         {approvals} Users need to approve to use/manage this key\n")
        }
    }
}
