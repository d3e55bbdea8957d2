//! Everything that the library remembers between calls: slots, sessions, and object handles.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use dojo_base::crypto::{Hasher, keys::Hash};
use dojo_cluster::{client::ClusterClient, service::Clusters};

use crate::{
    Code, Context, FIRST_SLOT, Result,
    functions::{CipherOperation, SignatureOperation},
    object::Handles,
    slot::Slot,
};

/// The maximum number of sessions that an application can have open on one slot (§4).
pub const SESSIONS_MAX: usize = 1024;

/// A `CK_SLOT_ID`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlotId(pub u64);

/// A `CK_SESSION_HANDLE`. Handles start at 1 and aren't reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SessionHandle(pub u64);

/// A `CK_OBJECT_HANDLE`. It's valid only in the process that obtained it (§6).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectHandle(pub u64);

/// The library's state in one process. It has no slots until it's initialized.
#[derive(Default)]
pub struct Token {
    pub(crate) slots: Vec<Slot>,
    pub(crate) sessions: BTreeMap<SessionHandle, Session>,
    pub(crate) handles: Handles,
    /// Counts logins and uses of keys, so that they can go to each HSM in turn.
    pub(crate) turn: usize,
    /// Whether the log has the warning about when a GCM IV is written.
    pub(crate) has_warned_about_iv: bool,
    /// Whether the log has the warning about a weak digest in `CKM_ECDSA`.
    pub(crate) has_warned_about_digest: bool,
    last_session: u64,
}

/// An open session, with at most one operation of each kind in progress.
#[derive(Default)]
pub(crate) struct Session {
    /// The index into [`Token::slots`].
    pub slot: usize,
    pub is_writable: bool,
    /// The search results that the application hasn't fetched yet.
    pub search: Option<VecDeque<ObjectHandle>>,
    pub digest: Option<(Hash, Hasher)>,
    pub sign: Option<SignatureOperation>,
    pub verify: Option<SignatureOperation>,
    pub encrypt: Option<CipherOperation>,
    pub decrypt: Option<CipherOperation>,
    /// The operations that have had an update call, by the name of the function that starts them.
    pub multipart: BTreeSet<&'static str>,
}

impl Token {
    /// Returns `true` if no connection needs to be opened or closed and no fault is waiting to go
    /// off. In that case, a host can run an [`Access::Read`](crate::Access::Read) action on a cached
    /// copy of `clusters` without saving the result.
    pub fn is_steady(&self, clusters: &Clusters) -> bool {
        self.slots.iter().all(|slot| slot.is_steady(clusters))
    }

    /// Returns the client for the cluster at position `index` in the configuration file.
    pub fn client<'a>(
        &'a mut self,
        index: usize,
        context: Context<'a>,
    ) -> Option<ClusterClient<'a>> {
        Some(self.slots.get_mut(index)?.client_as_is(context))
    }

    pub(crate) fn slot_id(index: usize) -> SlotId {
        SlotId(FIRST_SLOT.0 + index as u64)
    }

    pub(crate) fn slot_index(&self, id: SlotId) -> Result<usize> {
        (0..self.slots.len())
            .find(|index| Self::slot_id(*index) == id)
            .ok_or_else(|| {
                Code::SLOT_ID_INVALID
                    .because(format!(
                        "There's no slot {}. CloudHSM's first slot is {} ({:#x}), which needs 64 \
                         bits. Get the ID from C_GetSlotList, or select the token by its label, \
                         hsm1.",
                        id.0, FIRST_SLOT.0, FIRST_SLOT.0
                    ))
                    .with_reason(
                        Some("cloudhsm_pkcs11::slots::slot_manager"),
                        format!("BP000: Invalid slot id {}", id.0),
                    )
            })
    }

    pub(crate) fn add_session(&mut self, session: Session) -> SessionHandle {
        self.last_session += 1;
        let handle = SessionHandle(self.last_session);
        self.sessions.insert(handle, session);
        handle
    }

    pub(crate) fn sessions_on(
        &self,
        slot: usize,
    ) -> impl Iterator<Item = (SessionHandle, &Session)> {
        let sessions = self
            .sessions
            .iter()
            .map(|(handle, session)| (*handle, session));
        sessions.filter(move |(_, session)| session.slot == slot)
    }

    pub(crate) fn session(&mut self, handle: SessionHandle) -> Result<&mut Session> {
        self.sessions.get_mut(&handle).ok_or_else(|| {
            Code::SESSION_HANDLE_INVALID.because(format!(
                "Session {} isn't open. It may have been closed, or opened by another process. \
                 Call C_OpenSession to get a new one.",
                handle.0
            ))
        })
    }

    /// Returns the index of a session's slot, provided that a user is logged in on it.
    pub(crate) fn logged_in_slot(&mut self, session: SessionHandle) -> Result<usize> {
        let slot = self.session(session)?.slot;
        if self.slots[slot].user.is_none() {
            return Err(Code::USER_NOT_LOGGED_IN.because(
                "No user is logged in, and CloudHSM requires a login even for public keys. Call \
                 C_Login first.",
            ));
        }
        Ok(slot)
    }

    pub(crate) fn require_writable(&mut self, session: SessionHandle) -> Result<()> {
        if self.session(session)?.is_writable {
            return Ok(());
        }
        Err(Code::SESSION_READ_ONLY.because(
            "CloudHSM doesn't let a read-only session create or change objects, not even session \
             keys. Open the session with CKF_RW_SESSION.",
        ))
    }
}
