//! Key storage and access control on one HSM (`docs/reference/hsm-model.md` §6,
//! `docs/reference/cloudhsm-cli-keys.md` §9).
//!
//! The HSM model does no cryptography. A tool computes key material or a signature in a separate
//! step (a job), then sends a [`KeyOperation`] for the HSM to authorize. If the HSM rejects the
//! operation, the job's result is never shown.
//!
//! A [`Key`] has the same handle on every HSM in a cluster. Each HSM keeps its keys in a
//! [`KeyList`], which is parsed on first use.

mod attribute;
mod delta;
mod key;
mod list;
mod operation;
mod pages;
mod perform;
mod rules;
mod template;

use std::rc::Rc;

pub use attribute::{Attribute, AttributeValue, Change, Flag, Flags};
pub use delta::SessionKeyDelta;
use dojo_base::bytes::to_hex;
pub use key::{Class, Key, KeyQuorum, Lifetime};
pub use list::{KeyCounts, KeyList};
pub use operation::{KeyOperation, MaskedKey, Source};
pub use pages::KeyPages;
pub use rules::LABEL_MAX;
use sha2::{Digest, Sha256};
pub use template::{KeyFamily, Requirement};

use super::{Hsm, HsmError, SessionHandle, User, UserType};

/// The lowest handle that an HSM assigns to a key (`docs/reference/hsm-model.md` §6.1).
const FIRST_KEY: u32 = 6;

/// Returns `true` unless `key` is a session key that belongs to a different session.
fn is_visible_in(key: &Key, session: SessionHandle) -> bool {
    match key.lifetime {
        Lifetime::Token => true,
        Lifetime::Session(owner) => owner == session,
    }
}

fn is_listed_for(key: &Key, user: &User, session: SessionHandle) -> bool {
    is_visible_in(key, session) && (user.user_type().is_officer() || key.is_usable_by(user))
}

impl Hsm {
    /// Returns the keys in ascending handle order, parsing them on first use.
    ///
    /// The first call after a change copies the whole list, which [`KeyList::pages`] doesn't.
    pub fn keys(&self) -> &[Rc<Key>] {
        self.keys.pages().as_slice()
    }

    /// Returns the key list. Use this to count or compare saved keys without parsing them.
    pub fn key_list(&self) -> &KeyList {
        &self.keys
    }

    /// Finds a key by handle, without any access checks.
    pub fn key(&self, handle: u32) -> Option<&Rc<Key>> {
        self.keys.pages().get(handle)
    }

    /// Returns the handle for a new key. Handles aren't reused, even after a key is deleted.
    pub fn next_key_handle(&self) -> u32 {
        self.last_key.saturating_add(1).max(FIRST_KEY)
    }

    /// Returns the keys that the logged-in user can list. A session key is visible only in the
    /// session that created it.
    ///
    /// An officer sees everyone's keys. A crypto user sees only the keys they can use.
    ///
    /// # Errors
    /// Returns an error if no one is logged in.
    pub(crate) fn visible_keys(
        &self,
        session: SessionHandle,
    ) -> Result<impl Iterator<Item = &Rc<Key>>, HsmError> {
        let user = self.actor(session)?;
        let keys = self.keys().iter();
        Ok(keys.filter(move |key| is_listed_for(key, user, session)))
    }

    /// Looks up one of the [visible keys](Self::visible_keys) by its handle.
    pub(crate) fn visible_key(&self, session: SessionHandle, handle: u32) -> Option<&Rc<Key>> {
        let user = self.actor(session).ok()?;
        self.key(handle)
            .filter(|key| is_listed_for(key, user, session))
    }

    /// Looks up a key and checks that the logged-in crypto user can use it in this session.
    ///
    /// # Errors
    /// Fails for the same reasons as `Hsm::readable_key`, or if the key is a session key that
    /// belongs to a different session.
    pub fn usable_key(&self, session: SessionHandle, handle: u32) -> Result<&Rc<Key>, HsmError> {
        let key = self.readable_key(session, handle)?;
        if is_visible_in(key, session) {
            Ok(key)
        } else {
            Err(HsmError::BadObjectHandle)
        }
    }

    /// Looks up a key and checks that the logged-in crypto user can read its attributes. Unlike
    /// [`Hsm::usable_key`], this allows session keys from other sessions.
    ///
    /// # Errors
    /// Fails if no crypto user is logged in, the key doesn't exist, or the user can't access the
    /// key.
    pub(crate) fn readable_key(
        &self,
        session: SessionHandle,
        handle: u32,
    ) -> Result<&Rc<Key>, HsmError> {
        let user = self.crypto_user(session)?;
        let key = self.key(handle).ok_or(HsmError::BadObjectHandle)?;
        if key.is_usable_by(user) {
            Ok(key)
        } else {
            Err(HsmError::KeyAccessDenied)
        }
    }

    /// Returns the crypto user who's logged in on `session`.
    ///
    /// # Errors
    /// Fails if no one is logged in, or if the user isn't a crypto user.
    pub(crate) fn crypto_user(&self, session: SessionHandle) -> Result<&User, HsmError> {
        let user = self.actor(session)?;
        if user.user_type() == UserType::Cu {
            Ok(user)
        } else {
            Err(HsmError::NotPermitted)
        }
    }

    /// Returns the user ID of `key`'s owner, or 0 if the owner doesn't exist on this HSM.
    pub(crate) fn owner_id(&self, key: &Key) -> u32 {
        self.user(UserType::Cu, &key.owner).map_or(0, User::id)
    }

    /// Returns the IDs of the users that `key` is shared with, in ascending order. Users who don't
    /// exist on this HSM are skipped.
    pub(crate) fn shared_ids(&self, key: &Key) -> Vec<u32> {
        let mut ids: Vec<_> = key
            .shared_with
            .iter()
            .filter_map(|name| Some(self.user(UserType::Cu, name)?.id()))
            .collect();
        ids.sort_unstable();
        ids
    }

    /// Returns a hex digest for checking whether two HSMs have the same token keys. It covers each
    /// key's handle, owner, and sharing list (`docs/reference/hsm-model.md` §9).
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

    /// Removes and returns all keys so that they can be saved separately.
    ///
    /// The HSM is unusable until you put them back with [`Hsm::attach_keys`].
    pub fn detach_keys(&mut self) -> KeyList {
        std::mem::take(&mut self.keys)
    }

    /// Restores the keys that [`Hsm::detach_keys`] removed.
    pub fn attach_keys(&mut self, keys: KeyList) {
        self.keys = keys;
    }

    /// Returns `true` if this HSM can store `key`: the handle is free, the key's owner exists on
    /// this HSM, and there's room for another key.
    pub(crate) fn can_import_key(&self, key: &Key) -> bool {
        self.check_import_key(key).is_ok()
    }

    /// Stores a key directly, bypassing authorization and the audit log.
    ///
    /// If the key is shared with users who don't exist on this HSM, the stored copy omits them.
    /// Returns `false` if the owner doesn't exist here, the handle is taken, or the HSM is full.
    pub fn put_key(&mut self, key: &Rc<Key>) -> bool {
        if !self.can_import_key(key) {
            return false;
        }

        let mut key = Rc::clone(key);
        let user_exists = |name: &String| self.user(UserType::Cu, name).is_some();
        if !key.shared_with.iter().all(user_exists) {
            Rc::make_mut(&mut key).shared_with.retain(user_exists);
        }

        self.last_key = self.last_key.max(key.handle);
        self.keys.make_mut().insert(key);
        true
    }

    /// Removes the keys that satisfy `predicate`. The key list may be shared with undo snapshots,
    /// so it isn't copied unless a key matches.
    pub fn remove_keys(&mut self, predicate: impl Fn(&Key) -> bool) {
        if self.keys().iter().any(|key| predicate(key)) {
            let kept = self.keys().iter().filter(|key| !predicate(key));
            self.keys = kept.cloned().collect::<Vec<_>>().into();
        }
    }

    fn take_key(&mut self, handle: u32) -> Option<Rc<Key>> {
        self.key(handle)?;
        self.keys.make_mut().remove(handle)
    }

    /// Removes the session keys of every session for which `has_ended` returns `true`. This avoids
    /// parsing the list if it has no session keys.
    pub(super) fn remove_session_keys(&mut self, has_ended: impl Fn(SessionHandle) -> bool) {
        if self.keys.counts().session > 0 {
            self.remove_keys(
                |key| matches!(key.lifetime, Lifetime::Session(session) if has_ended(session)),
            );
        }
    }

    /// Revokes a user's access to all shared keys. This is done when the user is deleted, so that a
    /// new user with the same name doesn't inherit access.
    pub(super) fn unshare_keys_from(&mut self, name: &str) {
        let handles: Vec<_> = self
            .keys()
            .iter()
            .filter(|key| key.is_shared_with(name))
            .map(|key| key.handle)
            .collect();
        for handle in handles {
            self.change_key(handle, |key| key.unshare(name));
        }
    }

    fn change_key(&mut self, handle: u32, change: impl FnOnce(&mut Key)) {
        if let Some(mut key) = self.take_key(handle) {
            change(Rc::make_mut(&mut key));
            self.keys.make_mut().insert(key);
        }
    }
}
