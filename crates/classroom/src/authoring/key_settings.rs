//! Writes a key's attributes as key conditions, such as `sign=true`.

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::{
    cloudhsm_cli::attributes::{ATTRIBUTES, attribute_json},
    hsm::{Attribute, Flag, HsmType, Key},
};
use dojo_world::keys::format_condition;

/// The flags that a user sets, as opposed to those that the HSM derives.
pub(super) const CHOSEN_FLAGS: [Flag; 13] = [
    Flag::Encrypt,
    Flag::Decrypt,
    Flag::Wrap,
    Flag::Unwrap,
    Flag::Sign,
    Flag::Verify,
    Flag::Derive,
    Flag::Extractable,
    Flag::Private,
    Flag::Modifiable,
    Flag::Destroyable,
    Flag::Trusted,
    Flag::WrapWithTrusted,
];

/// Describes a new key, as in `label=a key-type=aes key-length-bytes=32 owner=bob`.
pub(super) fn describe(key: &Key) -> String {
    let size = match key.material.algorithm {
        Algorithm::Aes | Algorithm::Des3 | Algorithm::GenericSecret => Attribute::Length,
        Algorithm::Rsa => Attribute::ModulusBits,
        Algorithm::Ec(_) => Attribute::Curve,
        Algorithm::MlDsa(_) => Attribute::Parameters,
    };
    let mut parts: Vec<_> = [Attribute::Label, Attribute::KeyType, size]
        .into_iter()
        .filter_map(|attribute| setting(key, attribute))
        .collect();
    parts.push(format!("owner={}", key.owner));
    parts.extend(choices(key));
    parts.join(" ")
}

/// Returns the settings in which a key differs from CloudHSM CLI's defaults.
pub(super) fn choices(key: &Key) -> Vec<String> {
    let default = Key::new(key.class, (*key.material).clone(), &key.label);
    let mut settings = differences(&default, key);
    if key.quorum.usage != default.quorum.usage {
        settings.push(format!("quorum={}", key.quorum.usage));
    }
    settings
}

/// Returns the attributes that a user changed to get from `before` to `after`.
pub(super) fn differences(before: &Key, after: &Key) -> Vec<String> {
    [Attribute::Label, Attribute::Id]
        .into_iter()
        .chain(CHOSEN_FLAGS.map(Attribute::Flag))
        .filter_map(|attribute| {
            setting(after, attribute).filter(|new| setting(before, attribute).as_ref() != Some(new))
        })
        .collect()
}

pub(super) fn setting(key: &Key, attribute: Attribute) -> Option<String> {
    let (name, _) = ATTRIBUTES.iter().find(|(_, other)| *other == attribute)?;
    let value = attribute_json(key, attribute, HsmType::default())?;
    Some(match value.as_str() {
        Some(text) => format_condition(name, text),
        None => format!("{name}={value}"),
    })
}
