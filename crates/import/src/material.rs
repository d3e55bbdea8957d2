//! Made-up key material. Generating a key pair is slow, so pairs come from `key_pairs.json`, which
//! holds keys that the simulator generated. None of them is secret.

use std::{collections::BTreeMap, rc::Rc};

use aes::cipher::{Block, BlockCipherEncrypt, KeyInit};
use dojo_base::{
    bytes::Bytes,
    crypto::keys::{Algorithm, KeyMaterial},
    saved,
};
use dojo_cluster::{hsm::Class, secret::Salt};

use crate::{certificates::encode, cli::ListedKey};

const CHECK_VALUE_BYTES: usize = 3;
const GENERIC_SECRET_BYTES_MAX: usize = 800;
/// The modulus length of a quorum or MFA key.
const SIGNING_KEY_BYTES: usize = 256;

/// A key pair's private and public halves.
type Pair = [Rc<KeyMaterial>; 2];

fn built_in_pairs() -> Vec<KeyMaterial> {
    saved::read(include_str!("key_pairs.json")).unwrap_or_default()
}

/// Returns the private and public PEM text of each key that a user can register.
pub(crate) fn signing_keys() -> Vec<[String; 2]> {
    let pairs = built_in_pairs().into_iter();
    pairs
        .filter(|it| it.algorithm == Algorithm::Rsa && it.public_value.0.len() == SIGNING_KEY_BYTES)
        .map(|it| {
            [
                encode("PRIVATE KEY", &it.secret),
                encode("PUBLIC KEY", &it.public),
            ]
        })
        .collect()
}

pub(crate) struct Materials<'a> {
    salt: &'a Salt,
    pairs: Vec<Pair>,
    /// For each group of interchangeable pairs, the turn that each real pair got.
    turns: BTreeMap<usize, BTreeMap<String, usize>>,
}

impl<'a> Materials<'a> {
    pub(crate) fn new(salt: &'a Salt) -> Self {
        let halves = |pair: KeyMaterial| [Rc::new(pair.clone()), Rc::new(pair.to_public())];
        Self {
            salt,
            pairs: built_in_pairs().into_iter().map(halves).collect(),
            turns: BTreeMap::new(),
        }
    }

    pub(crate) fn for_key(&mut self, key: &ListedKey, handle: u32) -> Rc<KeyMaterial> {
        let distance = |[pair, _]: &Pair| {
            (pair.algorithm == key.algorithm).then(|| pair.public_value.0.len().abs_diff(key.size))
        };
        let Some(closest) = self.pairs.iter().filter_map(distance).min() else {
            return Rc::new(self.secret(key, handle));
        };
        let group: Vec<_> = (self.pairs.iter().enumerate())
            .filter(|(_, pair)| distance(pair) == Some(closest))
            .collect();
        let turns = self.turns.entry(group[0].0).or_default();
        let next = turns.len();
        let turn = *turns.entry(key.pair.clone()).or_insert(next);
        Rc::clone(&group[turn % group.len()].1[usize::from(key.class == Class::Public)])
    }

    fn secret(&self, key: &ListedKey, handle: u32) -> KeyMaterial {
        let length = match (key.algorithm, key.size) {
            (Algorithm::Aes, 16 | 24) => key.size,
            (Algorithm::Aes, _) => 32,
            (Algorithm::Des3, _) => 24,
            _ => key.size.clamp(1, GENERIC_SECRET_BYTES_MAX),
        };
        let secret: Vec<_> = (0..length)
            .flat_map(|block| {
                self.salt
                    .random_bytes(&format!("stand-in key {handle} {block}"))
            })
            .take(length)
            .collect();
        let check_value = match (key.algorithm, length) {
            (Algorithm::Aes, 16) => check_value::<aes::Aes128Enc>(&secret),
            (Algorithm::Aes, 24) => check_value::<aes::Aes192Enc>(&secret),
            (Algorithm::Aes, _) => check_value::<aes::Aes256Enc>(&secret),
            (Algorithm::Des3, _) => check_value::<des::TdesEde3>(&secret),
            _ => None,
        };
        KeyMaterial {
            algorithm: key.algorithm,
            secret: Bytes(secret),
            public: Bytes::default(),
            public_value: Bytes::default(),
            exponent: Bytes::default(),
            check_value: check_value.unwrap_or_default(),
        }
    }
}

fn check_value<C: BlockCipherEncrypt + KeyInit>(key: &[u8]) -> Option<Bytes> {
    let mut block = Block::<C>::default();
    C::new_from_slice(key).ok()?.encrypt_block(&mut block);
    Some(Bytes(block[..CHECK_VALUE_BYTES].to_vec()))
}
