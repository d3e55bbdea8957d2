//! The requests that a client can send to an HSM, and the HSM's replies.
//!
//! # Adding an operation
//!
//! You don't need a new operation just to read an HSM's state.
//!
//! 1. Add a variant to `Operation`. Put its authorization rule in `rules.rs`. Its effect and its
//!    opcode (`audit_subject`) go in `perform.rs`.
//! 2. If it changes state that shouldn't survive a backup and restore, reset that state in
//!    `Hsm::restored` in `setup.rs`.
//! 3. If it fails in a new way, add an `HsmError` with its `Reason`, as
//!    `crates/reference/src/diagnosis/mod.rs` describes.
//! 4. Name it in `command_of` in the crate's `cloud/fault.rs` so that simulated faults can target
//!    it.
//! 5. If AWS logs it with a new opcode, add that to `audit.rs`, and its label in the cluster
//!    diagram to `crates/view/src/pulse.rs`. Then run the operation from
//!    `world_with_every_audit_event` in `tests/suite/native/audit.rs`.

use super::{
    Approval, KeyChange, KeyOperation, MaskedKey, MtlsOperation, Service, Token, TokenScope, User,
    UserType,
};
use crate::{hsm::Proof, secret::Secret};

/// A request that a client sends on a session. See [`Hsm::perform`](super::Hsm::perform).
#[derive(Clone, Debug)]
pub enum Operation<'a> {
    /// Logs a user in, replacing any current login on the session (`docs/reference/cmu.md` §8).
    Login {
        /// The user type to log in as. CO and PCO are interchangeable.
        user_type: UserType,
        /// The username, which is case-insensitive.
        name: &'a str,
        /// The password to check. A wrong one counts toward locking the user out.
        password: &'a Secret,
        /// A signature over the session's challenge, required for users with two-factor
        /// authentication.
        second_factor: Option<&'a Proof>,
    },
    /// Logs the user out but leaves the session open.
    Logout,
    /// Sets a user's password. Only an officer can change another user's password.
    ChangePassword {
        /// The target user's current type. The precrypto officer (PRECO) becomes a CO when its
        /// password is changed.
        user_type: UserType,
        /// The target user's name, which is case-insensitive.
        name: &'a str,
        /// The new password, which must be 7 to 32 printable characters.
        password: &'a Secret,
        /// How to update the user's quorum and two-factor keys.
        keys: KeyChange<'a>,
    },
    /// Creates a user (`docs/reference/cmu.md` §9.10).
    CreateUser {
        /// The new user's type, which must be CO, PCO, or CU. PCO is treated as CO.
        user_type: UserType,
        /// The new user's name, which must satisfy
        /// [`is_valid_user_name`](super::is_valid_user_name).
        name: &'a str,
        /// The initial password, which must be 7 to 32 printable characters.
        password: &'a Secret,
        /// A signature over the session's challenge. If present, the signer's public key is
        /// registered as the new user's two-factor key.
        second_factor: Option<&'a Proof>,
    },
    /// Deletes a user who isn't logged in and doesn't own any keys.
    DeleteUser {
        /// The target user's type. The PRECO and the appliance user can't be deleted.
        user_type: UserType,
        /// The target user's name, which is case-insensitive.
        name: &'a str,
    },
    /// Restores a deleted user when CMU rolls back the deletion (`docs/reference/cmu.md` §6.4).
    RestoreUser(&'a User),
    /// Exports a user as a masked object (an encrypted copy), which `syncUser` sends to another HSM
    /// (`docs/reference/cmu.md` §9.20).
    ExtractUser {
        /// The user's ID on the source HSM.
        id: u32,
    },
    /// Imports a user that was extracted from another HSM.
    InsertUser(&'a MaskedUser),
    /// Requests a challenge to sign for two-factor authentication
    /// (`docs/reference/hsm-model.md` §8).
    Challenge,
    /// Registers a user's public key for quorum approvals (`docs/reference/cmu.md` §9.23).
    RegisterQuorumKey {
        /// The type of the user who's registering the key. It must match the logged-in user's type.
        user_type: UserType,
        /// The name of the user who's registering the key. It must match the logged-in user's name,
        /// because users can only register their own keys.
        name: &'a str,
        /// The key to register, with its signature over the registration token.
        proof: &'a Proof,
    },
    /// Sets the number of approvals (the M value) that a quorum service requires.
    SetMValue {
        /// The service to protect, which must be one that the HSM supports.
        service: Service,
        /// The number of approvals, which must be 2 to 8 and can't exceed the number of officers.
        value: u32,
    },
    /// Requests a quorum token, which the HSM returns in [`Reply::Token`].
    GetToken {
        /// The service that the token is for. Once approved, the token authorizes one operation.
        service: Service,
    },
    /// Submits signed approvals for a quorum token that this session requested.
    ApproveToken {
        /// The token's binary data from each HSM, concatenated. Each approver signs the digest of
        /// these bytes.
        records: &'a [u8],
        /// One signature from each approver.
        approvals: &'a [Approval],
    },
    /// Deletes the quorum tokens in the given scope. An officer must be logged in.
    DeleteTokens(TokenScope),
    /// Creates, uses, changes, or deletes a key.
    Key(KeyOperation<'a>),
    /// Presents a client certificate or changes the mutual TLS settings.
    Mtls(MtlsOperation<'a>),
    /// Enables end-to-end encryption, which most other operations require.
    Encrypt,
    /// Closes the session, discarding its quorum tokens and session keys.
    Close(CloseReason),
}

impl Operation<'_> {
    /// Returns `true` if the operation only sets up or closes the session. These operations don't
    /// require encryption. They're also exempt from injected faults that reject operations.
    pub(crate) fn is_session_control(&self) -> bool {
        matches!(
            self,
            Self::Challenge
                | Self::Encrypt
                | Self::Close(_)
                | Self::Mtls(MtlsOperation::Present(_))
        )
    }
}

/// Why a session was closed (`docs/reference/README.md`, "Output and rules").
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CloseReason {
    /// The tool closed the session normally.
    Quit,
    /// The process died or the connection dropped.
    Lost,
}

/// The result of a successful [`Operation`].
///
/// This is what the client receives. The audit log stores an
/// [`AuditResponse`](super::AuditResponse) instead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The operation succeeded and has no data to return.
    Done,
    /// A user exported by `ExtractUser`. Only HSMs in the same cluster can import it.
    MaskedUser(MaskedUser),
    /// A key exported by `KeyOperation::Extract`, ready to be imported into another HSM.
    MaskedKey(MaskedKey),
    /// A newly issued quorum token, which has no approvals yet.
    Token(Token),
    /// A two-factor authentication challenge. The client signs the SHA-256 digest of these bytes.
    Challenge(Vec<u8>),
}

/// A user in transit from one HSM to another. The contents are opaque to clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MaskedUser(pub(super) User);
