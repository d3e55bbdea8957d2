//! What a client can ask of a device about keys.

use std::rc::Rc;

use super::{Change, Flag, Key};
use crate::hsm::Service;

/// An operation on keys. Keys are named by their handles.
#[derive(Clone, Copy, Debug)]
pub enum KeyOperation<'a> {
    /// Store one new key, or a pair with its public key first.
    Create(&'a [Key], Source),
    /// Send a token key as a masked object.
    Extract(u32),
    /// Receive a key as a masked object.
    Insert(&'a MaskedKey),
    /// Delete a key.
    Delete(u32),
    /// Delete a key that has just been made, and has not reached enough devices. It need not be destroyable.
    Discard(u32),
    /// Share a key with a crypto user, or end that.
    Share {
        /// The key.
        key: u32,
        /// The name of the user.
        user: &'a str,
        /// The share begins, or else it ends.
        begins: bool,
    },
    /// Change an attribute.
    Change(u32, &'a Change),
    /// Use a key as this flag allows: to sign or to verify. The log has no record of it.
    Use(u32, Flag),
    /// Let a key leave, under another one.
    Wrap {
        /// The key that leaves.
        payload: u32,
        /// The key that encrypts it.
        with: u32,
    },
    /// Ask for a quorum token for a key.
    GetToken(u32, Service),
    /// Give up an approved token for a key, which has served on another device. The log has no record of it.
    SpendToken(u32, Service),
}

/// Where a new key comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The device has made it.
    Generated,
    /// It is a public key from a file.
    Imported,
    /// It was wrapped under this key.
    Unwrapped(u32),
}

/// A key as a masked object, as it travels from one device to another. Only devices read what is in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MaskedKey(pub(super) Rc<Key>);

impl MaskedKey {
    /// Returns the same key under another handle. Another cluster has handles of its own.
    #[must_use]
    pub fn with_handle(&self, handle: u32) -> Self {
        Self(Rc::new(Key {
            handle,
            ..Key::clone(&self.0)
        }))
    }
}
