//! Validates the template for a new key, and builds the key from it (§8 and 9).

use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, KeyMaterial},
};
use dojo_cluster::hsm::{Class, Flag, Key, KeyFamily, LABEL_MAX, Requirement};

use super::support::{self, Kind, Origin};
use crate::{
    Code, Error, Result,
    attribute::{Attribute, AttributeType, KeyType, ObjectClass, Template, Value},
};

const GENERIC_SECRET_MAX: usize = 800;
const DES3_LEN: usize = 24;

/// A validated description of a key that doesn't have its material yet.
pub(crate) struct NewKey {
    pub kind: Kind,
    origin: Origin,
    /// The attributes that the template sets.
    settings: Vec<Requirement>,
    wrap_template: Vec<Requirement>,
    unwrap_template: Vec<Requirement>,
}

impl NewKey {
    /// Validates a template that must name the key's class and type.
    pub(crate) fn from_template(origin: Origin, template: Template) -> Result<Self> {
        let class = ObjectClass(template.number(AttributeType::CLASS)?);
        let key_type = KeyType(template.number(AttributeType::KEY_TYPE)?);
        let kind = Kind {
            class: key_class(class)?,
            family: key_family(key_type)?,
        };
        let is_possible = match origin {
            Origin::Generate | Origin::Import => true,
            Origin::Unwrap => kind.class != Class::Public,
            Origin::Derive | Origin::Ecdh => kind.class == Class::Secret,
        };
        if !kind.is_valid() || !is_possible {
            return Err(Code::TEMPLATE_INCONSISTENT.because(format!(
                "This function can't create a {class} of type {key_type}. Check CKA_CLASS and \
                 CKA_KEY_TYPE."
            )));
        }
        Self::new(kind, origin, template)
    }

    /// Validates the template for a key whose class and type are already known.
    pub(crate) fn new(kind: Kind, origin: Origin, template: Template) -> Result<Self> {
        let mut new_key = Self {
            kind,
            origin,
            settings: Vec::new(),
            wrap_template: Vec::new(),
            unwrap_template: Vec::new(),
        };
        for attribute in template.attributes() {
            check_supported(kind, origin, attribute.kind)?;
            check_value(kind, attribute)?;
            match (attribute.kind, &attribute.value) {
                (AttributeType::WRAP_TEMPLATE, Value::Template(entries)) => {
                    new_key.wrap_template = requirements(entries)?;
                }
                (_, Value::Template(entries)) => {
                    new_key.unwrap_template = requirements(entries)?;
                    new_key.unwrap_template.iter().try_for_each(check_flag)?;
                }
                _ => new_key.settings.extend(requirement(attribute)?),
            }
        }
        Ok(new_key)
    }

    pub(crate) fn is_token(&self) -> bool {
        self.settings.contains(&Requirement::Token(true))
    }

    /// Builds the key, using the library's defaults for anything that the template left out.
    pub(crate) fn build(self, material: KeyMaterial) -> Key {
        let mut key = Key::new(self.kind.class, material, "");
        key.apply_template(&[Requirement::Token(false)]);
        if self.origin != Origin::Generate {
            key.flags.set(Flag::Sign, false);
            key.flags.set(Flag::Verify, false);
        }
        key.apply_template(&self.settings);
        // The library accepts `CKA_DERIVE` on a public key, but an HSM always stores it as false.
        if !Flag::Derive.applies_to(key.class) {
            key.flags.set(Flag::Derive, false);
        }
        Key {
            wrap_template: self.wrap_template,
            unwrap_template: self.unwrap_template,
            ..key
        }
    }

    /// Returns the algorithm of a secret key.
    pub(crate) fn secret_algorithm(&self) -> Algorithm {
        match self.kind.family {
            KeyFamily::Aes => Algorithm::Aes,
            KeyFamily::Des3 => Algorithm::Des3,
            _ => Algorithm::GenericSecret,
        }
    }

    /// Returns the length of a secret key that's being generated or derived.
    pub(crate) fn secret_len(&self, template: Template) -> Result<usize> {
        let length = match self.kind.family {
            KeyFamily::Des3 => DES3_LEN,
            _ => template.size(AttributeType::VALUE_LEN)?,
        };
        self.check_secret_len(length)?;
        Ok(length)
    }

    pub(crate) fn check_secret_len(&self, length: usize) -> Result<()> {
        let (is_valid, rule) = match self.kind.family {
            KeyFamily::Aes => (
                [16, 24, 32].contains(&length),
                "An AES key must be 16, 24, or 32",
            ),
            KeyFamily::Des3 => (length == DES3_LEN, "A Triple DES key must be 24"),
            _ => (
                (1..=GENERIC_SECRET_MAX).contains(&length),
                "A generic secret must be 1 to 800",
            ),
        };
        if is_valid {
            Ok(())
        } else {
            Err(invalid(format!("{rule} bytes long, not {length}.")))
        }
    }
}

fn invalid(explanation: impl Into<String>) -> Error {
    Code::ATTRIBUTE_VALUE_INVALID.because(explanation)
}

fn key_class(class: ObjectClass) -> Result<Class> {
    class
        .key_class()
        .ok_or_else(|| invalid(format!("CKA_CLASS must be a key class here, not {class}.")))
}

fn key_family(key_type: KeyType) -> Result<KeyFamily> {
    key_type.family().ok_or_else(|| {
        invalid(format!(
            "CloudHSM doesn't support the key type {key_type}. For an HMAC key, use \
             CKK_GENERIC_SECRET."
        ))
    })
}

fn check_supported(kind: Kind, origin: Origin, attribute: AttributeType) -> Result<()> {
    if support::is_read_only(origin, attribute) {
        Err(Code::ATTRIBUTE_READ_ONLY.because(format!(
            "The HSM sets {attribute} itself. Remove it from the template."
        )))
    } else if kind.accepts(origin, attribute) {
        Ok(())
    } else {
        Err(Code::ATTRIBUTE_TYPE_INVALID.because(format!(
            "CloudHSM doesn't accept {attribute} for this kind of {} in this function, whatever \
             its value. Remove it from the template.",
            ObjectClass::from(kind.class)
        )))
    }
}

fn check_value(kind: Kind, attribute: &Attribute) -> Result<()> {
    match requirement(attribute)? {
        Some(Requirement::Class(class)) if class != kind.class => Err(mismatch(attribute.kind)),
        Some(Requirement::Family(family)) if family != kind.family => Err(mismatch(attribute.kind)),
        other => other.as_ref().map_or(Ok(()), check_flag),
    }
}

fn check_flag(requirement: &Requirement) -> Result<()> {
    match requirement {
        Requirement::Flag(Flag::Private, false) => Err(invalid(
            "CKA_PRIVATE can't be false, because every CloudHSM key is a private object, even a \
             public key. Set it to true or leave it out. With pkcs11-tool, add --private.",
        )),
        Requirement::Flag(Flag::Sensitive, false) => Err(invalid(
            "CKA_SENSITIVE can't be false, because an HSM never reveals a key's value. Set it to \
             true or leave it out. With pkcs11-tool, add --sensitive.",
        )),
        Requirement::Flag(Flag::Trusted, true) => Err(Code::ATTRIBUTE_READ_ONLY.because(
            "Only an admin can set CKA_TRUSTED. Create the key without it, and then have an admin \
             run 'key set-attribute' in CloudHSM CLI.",
        )),
        _ => Ok(()),
    }
}

fn mismatch(attribute: AttributeType) -> Error {
    Code::TEMPLATE_INCONSISTENT.because(format!(
        "{attribute} doesn't match the kind of key that the mechanism generates. Fix it or leave \
         it out."
    ))
}

/// Converts an attribute to the HSM's form. Returns `None` for key material and other attributes
/// that an HSM doesn't store separately.
fn requirement(Attribute { kind, value }: &Attribute) -> Result<Option<Requirement>> {
    use AttributeType as A;
    Ok(Some(match (*kind, value) {
        (A::LABEL | A::ID, Value::Bytes(bytes)) if bytes.len() > LABEL_MAX => {
            return Err(invalid(format!(
                "{kind} is {} bytes long, but the limit is {LABEL_MAX}.",
                bytes.len()
            )));
        }
        (A::LABEL, Value::Bytes(bytes)) => Requirement::Label(
            String::from_utf8(bytes.clone())
                .map_err(|_| invalid("CKA_LABEL must be valid UTF-8."))?,
        ),
        (A::ID, Value::Bytes(bytes)) => Requirement::Id(Bytes(bytes.clone())),
        (A::TOKEN, Value::Bool(is_token)) => Requirement::Token(*is_token),
        (A::CLASS, Value::Number(class)) => Requirement::Class(key_class(ObjectClass(*class))?),
        (A::KEY_TYPE, Value::Number(number)) => Requirement::Family(key_family(KeyType(*number))?),
        (A::VALUE_LEN, Value::Number(length)) => {
            Requirement::Length((*length).try_into().unwrap_or(usize::MAX))
        }
        (_, Value::Bool(is_on)) => {
            return Ok(kind.flag().map(|flag| Requirement::Flag(flag, *is_on)));
        }
        _ => return Ok(None),
    }))
}

/// Converts the value of `CKA_WRAP_TEMPLATE` or `CKA_UNWRAP_TEMPLATE`.
fn requirements(entries: &[Attribute]) -> Result<Vec<Requirement>> {
    let convert = |entry: &Attribute| {
        requirement(entry)?.ok_or_else(|| {
            Code::ATTRIBUTE_VALUE_INVALID.not_simulated(format!(
                "HSM Dojo doesn't simulate {} in a wrap or unwrap template.",
                entry.kind
            ))
        })
    };
    Template::new(entries)?
        .attributes()
        .iter()
        .map(convert)
        .collect()
}
