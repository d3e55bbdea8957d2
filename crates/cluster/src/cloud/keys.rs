//! Cluster-wide key management: allocating handles, and copying token keys to the HSMs that don't
//! have them (`docs/reference/hsm-model.md` §9).

use std::rc::Rc;

use dojo_base::clock::LabTime;

use super::Cluster;
use crate::hsm::Key;

/// The delay, in simulated minutes, before AWS copies a new token key to every reachable HSM.
pub(crate) const SYNCHRONIZATION_MINUTES: u64 = 20;

impl Cluster {
    /// Returns a key handle that no HSM in the cluster has used.
    pub fn next_key_handle(&self) -> u32 {
        self.nodes
            .iter()
            .map(|node| node.hsm().next_key_handle())
            .max()
            .unwrap_or_default()
    }

    /// Returns `true` if any HSM has a key. This check doesn't trigger lazy parsing of saved keys.
    pub fn has_keys(&self) -> bool {
        self.nodes
            .iter()
            .any(|node| !node.hsm().key_list().is_empty())
    }

    /// Returns `true` if both clusters have the same cluster certificate and trust anchor, as they
    /// do when one was created from the other's backup. Only such clones can exchange masked
    /// objects (encrypted keys and users).
    pub(crate) fn is_clone_of(&self, other: &Self) -> bool {
        self.certificate == other.certificate && self.trust_anchor == other.trust_anchor
    }

    /// Copies each token key that's at least `SYNCHRONIZATION_MINUTES` old to the reachable HSMs
    /// that don't have it. A key that has been deleted from any HSM is skipped.
    ///
    /// AWS performs this synchronization itself, so it doesn't appear in the audit log
    /// (`docs/reference/hsm-model.md` §10.1).
    pub fn synchronize_keys(&mut self, now: LabTime) {
        if self.has_synchronized_keys() {
            return;
        }

        let delay_micros = SYNCHRONIZATION_MINUTES * 60_000_000;
        let due_copies = self
            .nodes
            .iter()
            .filter(|node| node.faults.is_reachable())
            .flat_map(|node| node.hsm().keys())
            .filter(|key| {
                key.is_token()
                    && key.created.plus_micros(delay_micros) <= now
                    && !self.deleted_keys.contains(&key.handle)
            });
        let due: Vec<_> = group_by_handle(due_copies)
            .into_iter()
            .map(|copies| Rc::clone(copies[0]))
            .collect();

        for node in self
            .nodes
            .iter_mut()
            .filter(|node| node.faults.is_reachable())
        {
            for key in &due {
                if node.hsm().can_import_key(key) {
                    node.hsm_mut().put_key(key);
                }
            }
        }
    }

    /// Returns `true` if every reachable HSM has the same token keys.
    fn has_synchronized_keys(&self) -> bool {
        let reachable = self.nodes.iter().filter(|node| node.faults.is_reachable());
        let mut lists = reachable.map(|node| node.hsm().key_list().pages());
        lists
            .next()
            .is_none_or(|first| lists.all(|list| list.has_same_token_handles(first)))
    }

    /// Records that a key was deleted from one HSM, so that synchronization won't copy it back. The
    /// record is dropped once no HSM has the key.
    pub(super) fn note_deleted(&mut self, key: u32) {
        self.deleted_keys.retain(|other| *other != key);
        if self.nodes.iter().any(|node| node.hsm().key(key).is_some()) {
            self.deleted_keys.push(key);
        }
    }
}

/// Groups copies of the same key together. Groups are sorted by handle, and the copies in each
/// group stay in input order.
pub fn group_by_handle<'a>(keys: impl Iterator<Item = &'a Rc<Key>>) -> Vec<Vec<&'a Rc<Key>>> {
    group(keys.collect())
}

/// This isn't generic, so that its sort is compiled only once.
fn group(mut keys: Vec<&Rc<Key>>) -> Vec<Vec<&Rc<Key>>> {
    keys.sort_by_key(|key| key.handle);
    keys.chunk_by(|a, b| a.handle == b.handle)
        .map(<[_]>::to_vec)
        .collect()
}
