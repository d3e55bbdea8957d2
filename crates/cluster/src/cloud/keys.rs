//! What the cluster does for keys: it gives handles, and copies token keys to the HSMs that lack them
//! (`docs/reference/hsm-model.md` 9).

use std::rc::Rc;

use dojo_base::clock::LabTime;

use super::{Cluster, Node};
use crate::hsm::Key;

/// Minutes of lab time after which the service has copied a token key to every HSM that answers.
pub const SYNCHRONIZATION_MINUTES: u64 = 20;

impl Cluster {
    /// Returns a handle that no HSM has given.
    pub fn next_key(&self) -> u32 {
        self.nodes
            .iter()
            .map(|node| node.hsm().next_key())
            .max()
            .unwrap_or_default()
    }

    /// Returns true if any HSM has a key.
    pub fn has_keys(&self) -> bool {
        self.nodes
            .iter()
            .any(|node| !node.hsm().key_list().is_empty())
    }

    /// Returns true if its HSMs can read the masked objects of another cluster: both go back to one initialization.
    pub fn is_clone_of(&self, other: &Self) -> bool {
        (&self.certificate, &self.trust_anchor) == (&other.certificate, &other.trust_anchor)
    }

    /// Copies the keys that are due. A key that was deleted somewhere is not brought back. The log has no record of the
    /// service's own work (`docs/reference/hsm-model.md` 10.1).
    pub fn synchronize_keys(&mut self, now: LabTime) {
        let answers = |node: &&Node| node.faults.answers();
        let is_due = |key: &&Rc<Key>| {
            key.is_token()
                && key
                    .created
                    .plus_micros(SYNCHRONIZATION_MINUTES * 60_000_000)
                    <= now
                && !self.deleted_keys.contains(&key.handle)
        };
        let keys = self
            .nodes
            .iter()
            .filter(answers)
            .flat_map(|node| node.hsm().keys());
        let due: Vec<_> = merged(keys.filter(is_due))
            .into_iter()
            .map(|copies| Rc::clone(copies[0]))
            .collect();
        for node in self.nodes.iter_mut().filter(|node| node.faults.answers()) {
            for key in &due {
                if node.hsm().takes(key) {
                    node.device_mut().put_key(key);
                }
            }
        }
    }

    /// Remembers that a key was deleted on one HSM, as long as another one has it.
    pub(super) fn note_deleted(&mut self, key: u32) {
        self.deleted_keys.retain(|other| *other != key);
        if self.nodes.iter().any(|node| node.hsm().key(key).is_some()) {
            self.deleted_keys.push(key);
        }
    }
}

/// Returns the copies of each key, in rising handle. Copies keep their order.
pub fn merged<'a>(keys: impl Iterator<Item = &'a Rc<Key>>) -> Vec<Vec<&'a Rc<Key>>> {
    let mut keys: Vec<_> = keys.collect();
    keys.sort_by_key(|key| key.handle);
    keys.chunk_by(|one, other| one.handle == other.handle)
        .map(<[_]>::to_vec)
        .collect()
}
