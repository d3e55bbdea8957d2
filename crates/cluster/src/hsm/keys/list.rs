//! An HSM's key list. When it's loaded from saved state, it isn't parsed until a key is needed.

use std::rc::Rc;

use dojo_base::saved::Lazy;
use serde::{Deserialize, Serialize};

use super::{Key, KeyPages};

/// An HSM's keys, in ascending handle order.
///
/// A list read from a state file stays unparsed until a command needs one of its keys. Routine
/// checks, such as whether a logout has session keys to remove, use its [`KeyCounts`] instead.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(from = "Lazy<KeyPages>", into = "Lazy<KeyPages>")]
pub struct KeyList {
    keys: Lazy<KeyPages>,
    /// The counts that were saved with the list, or `None` once the list has been modified.
    stored_counts: Option<KeyCounts>,
}

/// The number of keys in a saved [`KeyList`], which is available without parsing the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyCounts {
    /// The number of keys, including both token keys and session keys.
    pub total: usize,
    /// The number of session keys, across all sessions.
    pub session: usize,
}

impl KeyCounts {
    /// Counts all of `keys`, and counts the session keys among them separately.
    pub fn of(keys: &[Rc<Key>]) -> Self {
        Self {
            total: keys.len(),
            session: keys.iter().filter(|key| !key.is_token()).count(),
        }
    }
}

impl KeyList {
    /// Creates a list from saved keys and their saved counts, without parsing the keys.
    pub fn stored(keys: Lazy<KeyPages>, counts: KeyCounts) -> Self {
        Self {
            keys,
            stored_counts: Some(counts),
        }
    }

    /// Returns the keys in their `Lazy` wrapper, without parsing them.
    pub fn contents(&self) -> &Lazy<KeyPages> {
        &self.keys
    }

    /// Returns the total and session key counts, without parsing the keys if saved counts exist.
    pub fn counts(&self) -> KeyCounts {
        self.stored_counts.unwrap_or_else(|| self.pages().counts())
    }

    /// Returns the number of keys, without parsing them if saved counts exist.
    pub fn len(&self) -> usize {
        self.counts().total
    }

    /// Returns `true` if there are no keys.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the keys, parsing them on first use.
    pub fn pages(&self) -> &KeyPages {
        self.keys.get()
    }

    pub(super) fn make_mut(&mut self) -> &mut KeyPages {
        self.stored_counts = None;
        self.keys.make_mut()
    }
}

impl PartialEq for KeyList {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.keys == other.keys
    }
}

impl Eq for KeyList {}

impl From<Lazy<KeyPages>> for KeyList {
    fn from(keys: Lazy<KeyPages>) -> Self {
        Self {
            keys,
            stored_counts: None,
        }
    }
}

impl From<Vec<Rc<Key>>> for KeyList {
    fn from(keys: Vec<Rc<Key>>) -> Self {
        Lazy::new(KeyPages::from(keys)).into()
    }
}

impl From<KeyList> for Lazy<KeyPages> {
    fn from(list: KeyList) -> Self {
        list.keys
    }
}
