//! The contents of indexed and associative arrays.

use std::{collections::BTreeMap, fmt};

use dojo_base::iter::Gather;
use serde::{Deserialize, Serialize};

use super::Version;

const FNV_PRIME: u32 = 16_777_619;
const FNV_OFFSET: u32 = 2_166_136_261;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Array {
    /// Elements by index. There can be gaps between the indexes.
    Indexed(BTreeMap<u64, String>),
    /// `(key, value)` pairs, in the order that the keys were added.
    Associative(Vec<(String, String)>),
}

/// An evaluated subscript.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Key {
    Index(u64),
    Name(String),
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Index(index) => index.fmt(f),
            Self::Name(name) => name.fmt(f),
        }
    }
}

impl Array {
    /// Creates an indexed array with no gaps.
    pub(crate) fn from_values(values: impl IntoIterator<Item = String>) -> Self {
        Self::Indexed((0..).zip(values).gather())
    }

    pub(crate) fn is_associative(&self) -> bool {
        matches!(self, Self::Associative(_))
    }

    pub(crate) fn get(&self, key: &Key) -> Option<&str> {
        match (self, key) {
            (Self::Indexed(elements), Key::Index(index)) => elements.get(index),
            (Self::Indexed(_), Key::Name(_)) => None,
            (Self::Associative(pairs), key) => {
                let key = key.to_string();
                let (_, value) = pairs.iter().find(|(other, _)| *other == key)?;
                Some(value)
            }
        }
        .map(String::as_str)
    }

    pub(crate) fn insert(&mut self, key: &Key, value: String) {
        match (self, key) {
            (Self::Indexed(elements), Key::Index(index)) => _ = elements.insert(*index, value),
            (Self::Indexed(_), Key::Name(_)) => {}
            (Self::Associative(pairs), key) => {
                let key = key.to_string();
                match pairs.iter_mut().find(|(other, _)| *other == key) {
                    Some((_, existing)) => *existing = value,
                    None => pairs.push((key, value)),
                }
            }
        }
    }

    pub(crate) fn remove(&mut self, key: &Key) {
        match (self, key) {
            (Self::Indexed(elements), Key::Index(index)) => _ = elements.remove(index),
            (Self::Indexed(_), Key::Name(_)) => {}
            (Self::Associative(pairs), key) => {
                let key = key.to_string();
                pairs.retain(|(other, _)| *other != key);
            }
        }
    }

    /// Returns the index after the highest one in use, which is where `+=` adds elements.
    pub(crate) fn end(&self) -> u64 {
        match self {
            Self::Indexed(elements) => elements
                .last_key_value()
                .map_or(0, |(last, _)| last.saturating_add(1)),
            Self::Associative(_) => 0,
        }
    }

    /// Returns the number of elements and the total size of their text in bytes.
    pub(crate) fn size(&self) -> (usize, usize) {
        match self {
            Self::Indexed(elements) => (elements.len(), elements.values().map(String::len).sum()),
            Self::Associative(pairs) => {
                let bytes = pairs.iter().map(|(key, value)| key.len() + value.len());
                (pairs.len(), bytes.sum())
            }
        }
    }

    /// Returns the elements in the order that Bash lists them. For an associative array, that's the
    /// order of its hash table, with the newest key first in each bucket.
    pub(crate) fn entries(&self, version: Version) -> Vec<(Key, String)> {
        match self {
            Self::Indexed(elements) => elements
                .iter()
                .map(|(index, value)| (Key::Index(*index), value.clone()))
                .collect(),
            Self::Associative(pairs) => {
                let mut pairs: Vec<_> = pairs.iter().rev().cloned().collect();
                pairs.sort_by_cached_key(|(key, _)| bucket(key, version));
                pairs
                    .into_iter()
                    .map(|(key, value)| (Key::Name(key), value))
                    .collect()
            }
        }
    }
}

fn bucket(key: &str, version: Version) -> u32 {
    let (seed, buckets) = match version {
        Version::V4_2 => (0, 64),
        Version::V5_2 => (FNV_OFFSET, 1024),
    };
    // Bash hashes C's signed characters.
    let hash = key.bytes().fold(seed, |hash, byte| {
        hash.wrapping_mul(FNV_PRIME) ^ i32::from(byte.cast_signed()).cast_unsigned()
    });
    hash % buckets
}
