//! Client SDK 3's names, numbers, and output formats for key attributes, shared by CMU and KMU
//! (`docs/reference/hsm-model.md` §6.3 and 6.4, `docs/reference/cmu.md` §9.13 to 9.16).

use dojo_base::{
    bytes::to_hex,
    crypto::keys::{Algorithm, Curve},
};

use crate::hsm::{Attribute, AttributeValue, Class, Flag, Hsm, Key};

/// The attribute number that requests every attribute at once (`OBJ_ATTR_ALL`).
pub(crate) const ALL_ATTRIBUTES: u32 = 512;

/// The attributes in `listAttributes` order, as `(name, number, attribute)`. Names omit the
/// `OBJ_ATTR_` prefix. The third element is `None` for an [`Attribute`] that isn't simulated.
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
    ("ALL", ALL_ATTRIBUTES, None),
];

/// The attribute numbers in the order that `getAttribute` uses for [`ALL_ATTRIBUTES`]. KMU's page
/// form uses only the first 20 entries.
pub(crate) const ATTRIBUTE_ORDER: [u32; 26] = [
    0, 256, 1, 2, 260, 261, 262, 263, 264, 266, 355, 259, 354, 3, 258, 353, 371, 288, 289, 290,
    134, 528, 370, 268, 357, 356,
];

#[allow(
    clippy::unnecessary_wraps,
    reason = "shorthand for the optional column in `ATTRIBUTES`"
)]
const fn flag(flag: Flag) -> Option<Attribute> {
    Some(Attribute::Flag(flag))
}

/// Looks up an attribute by number. Returns `None` if it's unknown or isn't simulated.
pub(crate) fn attribute(number: u32) -> Option<Attribute> {
    find_attribute(number).map(|(_, attribute)| attribute)
}

fn find_attribute(number: u32) -> Option<(&'static str, Attribute)> {
    let (name, _, attribute) = ATTRIBUTES
        .iter()
        .find(|(_, candidate, _)| *candidate == number)?;
    Some((name, (*attribute)?))
}

/// Formats the `listAttributes` line for each attribute whose number satisfies `is_listed`.
pub(crate) fn attribute_lines(is_listed: impl Fn(u32) -> bool) -> String {
    let mut lines = String::new();
    for (name, number, _) in ATTRIBUTES {
        if is_listed(number) {
            lines += &format!("      OBJ_ATTR_{name:<23}= {number}\n");
        }
    }
    lines
}

/// Returns the value of `OBJ_ATTR_CLASS` for a key class.
pub(crate) const fn class_number(class: Class) -> u32 {
    match class {
        Class::Public => 2,
        Class::Private => 3,
        Class::Secret => 4,
    }
}

/// Returns the value of `OBJ_ATTR_KEY_TYPE` for an algorithm, as defined by PKCS #11.
pub(crate) const fn type_number(algorithm: Algorithm) -> u32 {
    match algorithm {
        Algorithm::Rsa => 0,
        Algorithm::Ec(_) => 3,
        Algorithm::GenericSecret => 16,
        Algorithm::Des3 => 21,
        Algorithm::Aes => 31,
        Algorithm::MlDsa(_) => 74,
    }
}

/// Returns the name and formatted value of each attribute in `numbers`, skipping any that `key`
/// doesn't have.
///
/// Booleans, classes, and key types are padded to eight hex digits if `numbers` has a single entry,
/// or to two digits otherwise.
pub(crate) fn attribute_values(key: &Key, numbers: &[u32]) -> Vec<(String, String)> {
    // The width includes the `0x` prefix.
    let width = if numbers.len() > 1 { 4 } else { 10 };
    numbers
        .iter()
        .filter_map(|number| {
            let (name, attribute) = find_attribute(*number)?;
            let value = format_value(key, attribute, width)?;
            Some((format!("OBJ_ATTR_{name}"), value))
        })
        .collect()
}

fn format_value(key: &Key, attribute: Attribute, width: usize) -> Option<String> {
    let value = match (attribute, key.material.algorithm) {
        // EC keys reuse the RSA modulus attributes for their public point and curve.
        (Attribute::Modulus, Algorithm::Ec(_)) => key.attribute(Attribute::Point)?,
        (Attribute::ModulusBits, Algorithm::Ec(curve)) => {
            AttributeValue::Number(curve_number(curve))
        }
        _ => key.attribute(attribute)?,
    };

    Some(match value {
        AttributeValue::Bytes(id) if attribute == Attribute::Id => {
            String::from_utf8_lossy(id).into_owned()
        }
        AttributeValue::Bytes(bytes) => format!("0x{}", to_hex(bytes)),
        AttributeValue::Text(text) => text.to_owned(),
        AttributeValue::Number(number) => format!("{number:#010x}"),
        AttributeValue::Bool(is_set) => format!("{:#0width$x}", u32::from(is_set)),
        AttributeValue::Class(class) => format!("{:#0width$x}", class_number(class)),
        AttributeValue::Algorithm(algorithm) => format!("{:#0width$x}", type_number(algorithm)),
    })
}

/// Returns OpenSSL's numeric identifier (NID) for a curve.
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

/// Formats the `getKeyInfo` lines that show a key's owner, shared users, and quorum.
pub(crate) fn key_info_lines(key: &Key, hsm: &Hsm) -> String {
    let mut text = format!("        Owned by user {}\n", hsm.owner_id(key));

    let shared = hsm.shared_ids(key);
    if !shared.is_empty() {
        text += &format!(
            "\n        also, shared to following {} user(s):\n\n",
            shared.len()
        );
        text.extend(shared.iter().map(|id| format!("                 {id}\n")));
    }

    let approvals = key.quorum.management.max(key.quorum.usage);
    if approvals > 0 {
        text += &format!("         {approvals} Users need to approve to use/manage this key\n");
    }
    text
}
