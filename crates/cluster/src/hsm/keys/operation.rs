//! The key operations that a client can send to an HSM.

use std::rc::Rc;

use super::{Change, Flag, Key};
use crate::hsm::Service;

/// A request to create, use, or manage a key. Keys are identified by their `u32` handles.
#[derive(Clone, Copy, Debug)]
pub enum KeyOperation<'a> {
    /// Stores a new key or key pair. Holds `(keys, origin)`. In a pair, the public key comes first.
    Create(&'a [Key], Source),
    /// Exports the token key with this handle as a masked object (a copy encrypted for transfer to
    /// another HSM).
    Extract(u32),
    /// Imports a key that was extracted from another HSM.
    Insert(&'a MaskedKey),
    /// Deletes the key with this handle. The user must own the key, and it must be destroyable.
    Delete(u32),
    /// Deletes a new key that couldn't be copied to enough HSMs. Holds the key's handle. Unlike
    /// `Delete`, this works even if the key isn't destroyable.
    Discard(u32),
    /// Shares a key with another crypto user, or unshares it.
    Share {
        /// The handle of a secret or private token key that the logged-in user owns.
        key: u32,
        /// The name of the crypto user who gains or loses access.
        user: &'a str,
        /// `true` to share the key, or `false` to unshare it.
        is_shared: bool,
    },
    /// Changes one of a key's attributes. Holds `(key handle, change)`. Only an officer can change
    /// `trusted`, and only the key's owner can change other attributes.
    Change(u32, &'a Change),
    /// Authorizes signing, verifying, encrypting, or decrypting with a key. Holds the key's handle
    /// and the flag for that use, such as [`Flag::Sign`]. This isn't recorded in the audit log.
    Use(u32, Flag),
    /// Authorizes wrapping a key, which encrypts it with another key for export.
    Wrap {
        /// The handle of the key to export. The key must be extractable.
        payload: u32,
        /// The handle of the key used to encrypt `payload`.
        wrapping_key: u32,
    },
    /// Requests a quorum token for using or managing a key. Holds `(key handle, quorum service)`.
    GetToken(u32, Service),
    /// Discards this HSM's approved quorum token for a key. Holds `(key handle, quorum service)`.
    /// A client sends this after another HSM performs the approved operation, so that the approval
    /// can't be reused. It isn't recorded in the audit log.
    SpendToken(u32, Service),
}

/// Where a new key comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The key was generated on the HSM.
    Generated,
    /// The key was imported in plaintext.
    Imported,
    /// The key was unwrapped into the HSM. Holds the unwrapping key's handle.
    Unwrapped(u32),
    /// The key was derived from another key. Holds that key's handle.
    Derived(u32),
}

/// A key in transit from one HSM to another. The contents are opaque to clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MaskedKey(pub(super) Rc<Key>);

impl MaskedKey {
    /// Returns a copy of the key with `handle` as its handle. Use this when copying a key to
    /// another cluster, which assigns its own handles.
    #[must_use]
    pub(crate) fn with_handle(&self, handle: u32) -> Self {
        Self(Rc::new(Key {
            handle,
            ..Key::clone(&self.0)
        }))
    }
}
