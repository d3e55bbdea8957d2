//! Maps the handles that an application sees to objects in a cluster.
//!
//! Handles are assigned in the order that the application finds or creates objects, so one that's
//! saved for a later run doesn't work, just as with the real library (§6).

use std::collections::BTreeMap;

use dojo_base::clock::LabTime;
use dojo_cluster::{
    client::{ClusterClient, FoundKey},
    hsm::Key,
};

use crate::{Code, Error, ObjectHandle, Result, SessionHandle};

/// Identifies an object within its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Object {
    /// A key's handle on the HSMs, and its creation time. The time is needed because a cluster can
    /// reuse a handle after losing the only HSM that had it.
    Key(u32, LabTime),
    /// A number in the cluster's certificate store.
    Certificate(u32),
}

impl From<&Key> for Object {
    fn from(key: &Key) -> Self {
        Self::Key(key.handle, key.created)
    }
}

struct Entry {
    slot: usize,
    object: Object,
    /// For a session key, the session whose end destroys it.
    owner: Option<SessionHandle>,
    /// Whether the key has ever passed the availability check with this handle.
    was_available: bool,
}

#[derive(Default)]
pub(crate) struct Handles {
    entries: BTreeMap<ObjectHandle, Entry>,
    /// The handle that a search returns. An object can have older ones too.
    by_object: BTreeMap<(usize, Object), ObjectHandle>,
    last: u64,
}

impl Handles {
    /// Returns an object's handle, assigning one if the application hasn't seen the object before.
    pub(crate) fn assign(
        &mut self,
        slot: usize,
        object: Object,
        owner: Option<SessionHandle>,
    ) -> ObjectHandle {
        *self.by_object.entry((slot, object)).or_insert_with(|| {
            self.last += 1;
            let handle = ObjectHandle(self.last);
            self.entries.insert(
                handle,
                Entry {
                    slot,
                    object,
                    owner,
                    was_available: false,
                },
            );
            handle
        })
    }

    /// Returns the handle for a key that a search found. If the key no longer passes the
    /// availability check, it gets a new handle, so that the earlier one can keep working.
    pub(crate) fn assign_found(
        &mut self,
        slot: usize,
        key: &Key,
        is_available: bool,
    ) -> ObjectHandle {
        let object = key.into();
        let handle = self.assign(slot, object, None);
        if is_available {
            self.mark_available(handle);
        } else if self.was_available(handle) {
            self.by_object.remove(&(slot, object));
            return self.assign(slot, object, None);
        }
        handle
    }

    /// Records that `handle` has passed the key availability check.
    pub(crate) fn mark_available(&mut self, handle: ObjectHandle) {
        if let Some(entry) = self.entries.get_mut(&handle) {
            entry.was_available = true;
        }
    }

    pub(crate) fn was_available(&self, handle: ObjectHandle) -> bool {
        self.entries
            .get(&handle)
            .is_some_and(|entry| entry.was_available)
    }

    pub(crate) fn get(&self, slot: usize, handle: ObjectHandle) -> Option<Object> {
        let entry = self.entries.get(&handle)?;
        (entry.slot == slot).then_some(entry.object)
    }

    /// Looks up the key that `handle` refers to. If there's none, the error has the given `code`.
    pub(crate) fn key(
        &self,
        slot: usize,
        handle: ObjectHandle,
        client: &ClusterClient,
        code: Code,
    ) -> Result<FoundKey> {
        self.get(slot, handle)
            .and_then(|object| object.find_key(client))
            .ok_or_else(|| invalid_handle(code, handle))
    }

    pub(crate) fn remove(&mut self, handle: ObjectHandle) {
        if let Some(entry) = self.entries.remove(&handle) {
            self.by_object.remove(&(entry.slot, entry.object));
        }
    }

    pub(crate) fn has_session_keys(&self, session: SessionHandle) -> bool {
        self.entries
            .values()
            .any(|entry| entry.owner == Some(session))
    }

    /// Invalidates the handles of a session's keys, and returns those keys.
    pub(crate) fn take_session_keys(&mut self, session: SessionHandle) -> Vec<Object> {
        self.take(|entry| entry.owner == Some(session))
    }

    /// Invalidates the handles of all keys on a slot, as logging out does.
    pub(crate) fn forget_keys(&mut self, slot: usize) {
        self.take(|entry| entry.slot == slot && matches!(entry.object, Object::Key(..)));
    }

    fn take(&mut self, predicate: impl Fn(&Entry) -> bool) -> Vec<Object> {
        let removed = self.entries.extract_if(.., |_, entry| predicate(entry));
        removed
            .map(|(_, entry)| {
                self.by_object.remove(&(entry.slot, entry.object));
                entry.object
            })
            .collect()
    }
}

impl Object {
    /// Returns `None` if this isn't a key, or if the logged-in user can no longer see it.
    pub(crate) fn find_key(self, client: &ClusterClient) -> Option<FoundKey> {
        let Self::Key(handle, _) = self else {
            return None;
        };
        client
            .key(handle)
            .ok()
            .filter(|found| Self::from(found.key()) == self)
    }
}

pub(crate) fn invalid_handle(code: Code, handle: ObjectHandle) -> Error {
    code.because(format!(
        "Handle {} doesn't refer to an object that this call can use. Handles last only until you \
         log out or exit, and a session key lasts only as long as its session and its HSM. The \
         key may also have been deleted or unshared. Use C_FindObjects to look it up again.",
        handle.0
    ))
}
