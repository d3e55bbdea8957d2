//! Builds sample keys without running a cryptographic job. Their key material is pregenerated in
//! `numbers.json`, so it isn't secret.

use std::rc::Rc;

use dojo_base::{crypto::keys::KeyMaterial, saved};
use dojo_cluster::{
    client::assign_key_handles,
    cloudhsm_cli::attributes::Setting,
    hsm::{Class, Flag, Key, KeyQuorum, Source},
};

use crate::World;

/// Returns pregenerated key material by name, such as `aes-1`, `rsa-1`, or `ec-1`.
pub fn sample_material(name: &str) -> Option<KeyMaterial> {
    let materials = saved::parse(include_str!("numbers.json")).ok()?;
    saved::try_from_value(materials.get(name)?)
}

/// Builds a key or key pair, using the cluster's next free handles. `description` has the form
/// `MATERIAL LABEL OWNER [NAME=VALUE]...`. Returns `None` if `description` is invalid.
pub fn from_description(description: &str, world: &World) -> Option<Vec<Rc<Key>>> {
    let mut keys = parse_description(description, world)?;
    assign_key_handles(&mut keys, world.cluster.current());
    Some(keys.into_iter().map(Rc::new).collect())
}

fn parse_description(description: &str, world: &World) -> Option<Vec<Key>> {
    let fields: Vec<_> = description.split(' ').collect();
    let [material_name, label, owner, settings @ ..] = &fields[..] else {
        return None;
    };
    let material = sample_material(material_name)?;
    let new_key = |class, label: &str| Key {
        owner: (*owner).to_owned(),
        created: world.clock,
        ..Key::new(class, material.clone(), label)
    };

    let class = if material.public.0.is_empty() {
        Class::Secret
    } else {
        Class::Private
    };
    let mut key = new_key(class, label);
    for setting in settings {
        match setting.split_once('=')? {
            ("shared", name) => key.shared_with.push(name.to_owned()),
            ("quorum", value) => {
                let approvals = value.parse().ok()?;
                key.quorum = KeyQuorum {
                    management: approvals,
                    usage: approvals,
                };
            }
            _ => key.apply(&Setting::parse(setting).ok()?.change()),
        }
    }

    let mut keys = Vec::new();
    if key.class == Class::Private {
        let mut public = new_key(Class::Public, &format!("{label}-public"));
        public.flags.set(Flag::Verify, true);
        public.flags.set(Flag::Wrap, key.has(Flag::Unwrap));
        keys.push(public);
    }
    keys.push(key);

    // Sample keys should look as if the HSM generated them.
    for key in &mut keys {
        key.set_origin(Source::Generated);
    }
    Some(keys)
}
