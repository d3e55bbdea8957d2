//! Puts keys on HSMs without any job. Their numbers are made ahead, in `numbers.json`, and are public.

use std::rc::Rc;

use dojo_base::{crypto::keys::Material, saved};
use dojo_cluster::{
    client::number_keys,
    cloudhsm_cli::attributes::Setting,
    hsm::{Class, Flag, Key, KeyQuorum},
};

use crate::host::World;

/// Returns the numbers with a name such as `aes-1`, `rsa-1` or `ec-1`.
pub fn numbers(name: &str) -> Option<Material> {
    saved::read_tree(saved::parse(include_str!("numbers.json")).ok()?.get(name)?).ok()
}

/// Builds the key or key pair that a `WorldChange::HasKey` describes, with the cluster's next free handles.
pub(crate) fn described(words: &str, world: &World) -> Option<Vec<Rc<Key>>> {
    let mut keys = read(words, world)?;
    number_keys(&mut keys, &world.cluster);
    Some(keys.into_iter().map(Rc::new).collect())
}

fn read(words: &str, world: &World) -> Option<Vec<Key>> {
    let words: Vec<_> = words.split(' ').collect();
    let [name, label, owner, settings @ ..] = &words[..] else {
        return None;
    };
    let material = numbers(name)?;
    let new = |class, label: &str| Key {
        owner: (*owner).to_owned(),
        created: world.clock,
        ..Key::new(class, material.clone(), label)
    };
    let mut key = new(
        if material.public.0.is_empty() {
            Class::Secret
        } else {
            Class::Private
        },
        label,
    );
    for word in settings {
        match word.split_once('=')? {
            ("shared", name) => key.shared.push(name.to_owned()),
            ("quorum", value) => {
                key.quorum = value.parse().ok().map(|value| KeyQuorum {
                    management: value,
                    usage: value,
                })?
            }
            _ => key.apply(&Setting::read(word).ok()?.change()),
        }
    }
    let public = (key.class == Class::Private).then(|| {
        let mut public = new(Class::Public, &format!("{label}-public"));
        public.flags.set(Flag::Verify, true);
        public.flags.set(Flag::Wrap, key.has(Flag::Unwrap));
        public
    });
    let mut keys: Vec<_> = public.into_iter().chain([key]).collect();
    keys.iter_mut().for_each(|key| key.set_origin(true));
    Some(keys)
}
