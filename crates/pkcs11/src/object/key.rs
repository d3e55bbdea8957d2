//! Reads a key's attributes in PKCS #11 form.

use dojo_base::crypto::keys::{Algorithm, Curve};
use dojo_cluster::hsm::{Key, Requirement};

use super::{ec, support::Kind};
use crate::{
    Code, Result,
    attribute::{Attribute, AttributeType, KeyType, ObjectClass, Value},
};

pub(crate) fn kind(key: &Key) -> Kind {
    Kind {
        class: key.class,
        family: key.material.algorithm.into(),
    }
}

/// Returns an attribute for `C_GetAttributeValue`, or the reason that it can't be read.
pub(crate) fn read(key: &Key, attribute: AttributeType) -> Result<Value> {
    value(key, attribute).ok_or_else(|| {
        if !kind(key).has(attribute) {
            Code::ATTRIBUTE_TYPE_INVALID.because(format!(
                "This kind of key doesn't have the attribute {attribute} in CloudHSM. The other \
                 attributes were still returned. Many applications ask for optional attributes \
                 and ignore this error."
            ))
        } else if attribute == AttributeType::KEY_TYPE {
            Code::ATTRIBUTE_TYPE_INVALID.not_simulated(
                "HSM Dojo doesn't simulate the key type of ML-DSA keys, because AWS hasn't \
                 published its number.",
            )
        } else {
            Code::ATTRIBUTE_SENSITIVE.because(format!(
                "{attribute} is secret key material, which never leaves an HSM in plaintext. To \
                 export an extractable key, use C_WrapKey."
            ))
        }
    })
}

/// Returns `true` if `key` has every attribute in a search template.
pub(crate) fn matches(key: &Key, template: &[Attribute]) -> bool {
    template
        .iter()
        .all(|wanted| match (wanted.kind, &wanted.value) {
            // Most searches use these two, and comparing them in place avoids a copy for each key.
            (AttributeType::LABEL, Value::Bytes(label)) => key.label.as_bytes() == label,
            (AttributeType::ID, Value::Bytes(id)) => key.id.0 == *id,
            (kind, wanted) => value(key, kind).as_ref() == Some(wanted),
        })
}

fn value(key: &Key, attribute: AttributeType) -> Option<Value> {
    use AttributeType as A;
    let kind = kind(key);
    if !kind.has(attribute) {
        return None;
    }
    let material = &*key.material;
    Some(match (attribute, material.algorithm) {
        (A::CLASS, _) => ObjectClass::from(key.class).into(),
        (A::KEY_TYPE, _) => KeyType::of(kind.family)?.into(),
        (A::LABEL, _) => key.label.as_str().into(),
        (A::ID, _) => key.id.as_ref().into(),
        (A::TOKEN, _) => key.is_token().into(),
        (A::SIGN_RECOVER | A::VERIFY_RECOVER, _) => false.into(),
        (A::WRAP_TEMPLATE, _) => template_value(&key.wrap_template),
        (A::UNWRAP_TEMPLATE, _) => template_value(&key.unwrap_template),
        (A::CHECK_VALUE, _) => material.check_value.as_ref().into(),
        (A::MODULUS, _) => material.public_value.as_ref().into(),
        (A::MODULUS_BITS, _) => key.modulus_bits().into(),
        (A::PUBLIC_EXPONENT, _) => material.exponent.as_ref().into(),
        (A::EC_PARAMS, Algorithm::Ec(curve)) => ec::parameters(curve).into(),
        // For Ed25519, the real library returns the whole `SubjectPublicKeyInfo` (§7.3).
        (A::EC_POINT, Algorithm::Ec(Curve::Ed25519)) => material.public.as_ref().into(),
        (A::EC_POINT, _) => Value::Bytes(ec::encode_point(&material.public_value.0)),
        (A::VALUE_LEN, _) => material.secret.0.len().into(),
        _ => key.has(attribute.flag()?).into(),
    })
}

fn template_value(template: &[Requirement]) -> Value {
    Value::Template(template.iter().filter_map(requirement_attribute).collect())
}

/// Converts an entry in a wrap or unwrap template back to the attribute that it came from.
pub(crate) fn requirement_attribute(requirement: &Requirement) -> Option<Attribute> {
    use AttributeType as A;
    Some(match requirement {
        Requirement::Flag(flag, is_on) => Attribute::new((*flag).into(), *is_on),
        Requirement::Token(is_token) => Attribute::new(A::TOKEN, *is_token),
        Requirement::Class(class) => Attribute::new(A::CLASS, ObjectClass::from(*class)),
        Requirement::Family(family) => Attribute::new(A::KEY_TYPE, KeyType::of(*family)?),
        Requirement::Label(label) => Attribute::new(A::LABEL, label.as_str()),
        Requirement::Id(id) => Attribute::new(A::ID, id.as_ref()),
        Requirement::Length(length) => Attribute::new(A::VALUE_LEN, *length),
    })
}
