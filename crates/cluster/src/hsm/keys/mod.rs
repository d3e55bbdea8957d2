//! The keys of a device (`docs/reference/hsm-model.md` 6, `docs/reference/cloudhsm-cli-keys.md` 9).
//!
//! A device computes nothing. A tool has a job make the numbers of a key, or a signature, and asks the device. So the
//! device decides, and a result that it refuses is never shown.

mod attribute;
mod key;
mod list;
mod operation;
mod perform;
mod rules;

use std::rc::Rc;

pub use attribute::{Attribute, AttributeValue, Change, Flag, Flags};
use dojo_base::bytes::to_hex;
pub use key::{Class, Key, KeyQuorum, Lifetime};
pub use list::{KeyCounts, KeyList};
pub use operation::{KeyOperation, MaskedKey, Source};
pub use rules::LABEL_MAX;
use sha2::{Digest, Sha256};

use super::{Hsm, HsmError, PAGE_SIZE, SessionHandle, User, UserType};

/// The handle of the first key (`docs/reference/hsm-model.md` 6.1).
const FIRST_KEY: u32 = 6;

/// Divides keys into the pages in which they are saved. A change of one key changes one page.
pub fn key_pages(keys: &[Rc<Key>]) -> impl Iterator<Item = &[Rc<Key>]> {
    keys.chunk_by(|one, next| one.handle / PAGE_SIZE == next.handle / PAGE_SIZE)
}

/// Returns false for a session key of another session.
fn lives_in(key: &Key, session: SessionHandle) -> bool {
    !matches!(key.lifetime, Lifetime::Session(other) if other != session)
}

impl Hsm {
    /// Returns the keys in rising handle.
    pub fn keys(&self) -> &[Rc<Key>] {
        self.keys.as_slice()
    }

    /// Returns the keys as a list that can be counted and compared without parsing it.
    pub fn key_list(&self) -> &KeyList {
        &self.keys
    }

    /// Returns the key with this handle.
    pub fn key(&self, handle: u32) -> Option<&Rc<Key>> {
        self.keys().get(self.place_of(handle).ok()?)
    }

    /// Returns a handle above those of all keys that it has ever had.
    pub fn next_key(&self) -> u32 {
        self.last_key.saturating_add(1).max(FIRST_KEY)
    }

    /// Returns the keys that the user of a session finds. An officer finds all.
    ///
    /// # Errors
    /// Nobody is logged in.
    pub fn keys_found(
        &self,
        session: SessionHandle,
    ) -> Result<impl Iterator<Item = &Rc<Key>>, HsmError> {
        let user = self.actor(session)?;
        let is_seen = move |key: &Key| user.user_type().is_officer() || key.serves(user);
        Ok(self
            .keys()
            .iter()
            .filter(move |key| lives_in(key, session) && is_seen(key)))
    }

    /// Returns a key that the crypto user of a session may use.
    ///
    /// # Errors
    /// No crypto user is logged in, there is no such key, or it is that of others.
    pub fn usable_key(&self, session: SessionHandle, handle: u32) -> Result<&Rc<Key>, HsmError> {
        Some(self.users_key(session, handle)?)
            .filter(|key| lives_in(key, session))
            .ok_or(HsmError::BadObjectHandle)
    }

    /// The same for a key that is only looked at, which may be one of another session.
    ///
    /// # Errors
    /// As [`Hsm::usable_key`].
    pub fn users_key(&self, session: SessionHandle, handle: u32) -> Result<&Rc<Key>, HsmError> {
        let user = self.crypto_user(session)?;
        let key = self.key(handle).ok_or(HsmError::BadObjectHandle)?;
        if key.serves(user) {
            Ok(key)
        } else {
            Err(HsmError::KeyAccessDenied)
        }
    }

    /// Returns the crypto user of a session.
    ///
    /// # Errors
    /// Nobody is logged in, or a user of another type.
    pub fn crypto_user(&self, session: SessionHandle) -> Result<&User, HsmError> {
        Some(self.actor(session)?)
            .filter(|user| user.user_type() == UserType::Cu)
            .ok_or(HsmError::NotPermitted)
    }

    /// Returns the id that the owner of a key has on this device; 0 if it lacks the user.
    pub fn owner_id(&self, key: &Key) -> u32 {
        self.user(UserType::Cu, &key.owner).map_or(0, User::id)
    }

    /// Returns the ids of the users with whom a key is shared, rising.
    pub fn shared_ids(&self, key: &Key) -> Vec<u32> {
        let mut ids: Vec<_> = key
            .shared
            .iter()
            .filter_map(|name| Some(self.user(UserType::Cu, name)?.id()))
            .collect();
        ids.sort_unstable();
        ids
    }

    /// Returns the hash over handles, owners and shares of all token keys (`docs/reference/hsm-model.md` 9).
    pub fn key_hash(&self) -> String {
        let mut hash = Sha256::new();
        for key in self.keys().iter().filter(|key| key.is_token()) {
            hash.update(format!(
                "{} {} {:?}\n",
                key.handle,
                self.owner_id(key),
                self.shared_ids(key)
            ));
        }
        to_hex(&hash.finalize())
    }

    /// Removes all keys and returns them, so that they can be saved apart.
    ///
    /// The device is not usable until [`Hsm::attach_keys`] has put them back.
    pub fn detach_keys(&mut self) -> KeyList {
        std::mem::take(&mut self.keys)
    }

    /// Puts the keys back.
    pub fn attach_keys(&mut self, keys: KeyList) {
        self.keys = keys;
    }

    /// Returns true if it would take a key from another device.
    pub fn takes(&self, key: &Key) -> bool {
        self.check_arrival(key).is_ok()
    }

    /// Gives it a key, as a lesson or the service does. Users that it lacks lose their share. Returns false where it
    /// lacks the owner, has the handle, or is full.
    pub fn put_key(&mut self, key: &Rc<Key>) -> bool {
        let (true, Err(place)) = (self.takes(key), self.place_of(key.handle)) else {
            return false;
        };
        let mut key = Rc::clone(key);
        let is_here = |name: &String| self.user(UserType::Cu, name).is_some();
        if !key.shared.iter().all(is_here) {
            Rc::make_mut(&mut key).shared.retain(is_here);
        }
        self.last_key = self.last_key.max(key.handle);
        self.keys.make_mut().insert(place, key);
        true
    }

    /// Removes the keys that pass a test. Without any, the list stays shared with snapshots.
    pub fn remove_keys(&mut self, is_meant: impl Fn(&Key) -> bool) {
        if self.keys().iter().any(|key| is_meant(key)) {
            self.keys.make_mut().retain(|key| !is_meant(key));
        }
    }

    /// Removes the keys of the sessions that have ended. Leaves the list unparsed if it has no session keys.
    pub(super) fn remove_session_keys(&mut self, has_ended: impl Fn(SessionHandle) -> bool) {
        if self.keys.counts().session > 0 {
            self.remove_keys(
                |key| matches!(key.lifetime, Lifetime::Session(session) if has_ended(session)),
            );
        }
    }

    /// Ends the shares of a crypto user who is deleted, so that a new user of that name does not get them.
    pub(super) fn end_shares(&mut self, name: &str) {
        let shared = self
            .keys()
            .iter()
            .filter(|key| key.is_shared_with(name))
            .map(|key| key.handle);
        for handle in shared.collect::<Vec<_>>() {
            self.change_key(handle, |key| {
                key.shared.retain(|other| !other.eq_ignore_ascii_case(name))
            });
        }
    }

    fn change_key(&mut self, handle: u32, change: impl FnOnce(&mut Key)) {
        if let Ok(place) = self.place_of(handle) {
            change(Rc::make_mut(&mut self.keys.make_mut()[place]));
        }
    }

    fn place_of(&self, handle: u32) -> Result<usize, usize> {
        self.keys().binary_search_by_key(&handle, |key| key.handle)
    }
}
