//! What a client can ask of a device on a session, and what the device replies.

use super::{
    Approval, KeyChange, KeyOperation, MaskedKey, MtlsOperation, Service, Token, TokenScope, User,
    UserType,
};
use crate::{hsm::Proof, secret::Secret};

/// Something a client asks a device to do on a session.
#[derive(Clone, Debug)]
pub enum Operation<'a> {
    /// Log a user in; a second login replaces the first (`docs/reference/cmu.md` 8).
    Login {
        /// Type as given by the client.
        user_type: UserType,
        /// Name as typed.
        name: &'a str,
        /// Password.
        password: &'a Secret,
        /// The signature of the second factor over the challenge of the device.
        second_factor: Option<&'a Proof>,
    },
    /// Log the user out; the session stays open.
    Logout,
    /// Set a user's password.
    ChangePassword {
        /// Present type of the user.
        user_type: UserType,
        /// Name as typed.
        name: &'a str,
        /// New password.
        password: &'a Secret,
        /// What happens to the user's public keys.
        keys: KeyChange<'a>,
    },
    /// Create a user; a PCO is created as a CO (`docs/reference/cmu.md` 9.10).
    CreateUser {
        /// Type of the new user.
        user_type: UserType,
        /// Name as typed.
        name: &'a str,
        /// Password.
        password: &'a Secret,
        /// The key of this signature over the challenge of the device becomes the second factor.
        second_factor: Option<&'a Proof>,
    },
    /// Delete a user.
    DeleteUser {
        /// Type of the user.
        user_type: UserType,
        /// Name as typed.
        name: &'a str,
    },
    /// Restore a user that the same command has deleted (`docs/reference/cmu.md` 6.4, rollBack).
    RestoreUser(&'a User),
    /// Send a user as a masked object (`docs/reference/cmu.md` 9.20).
    ExtractUser {
        /// Id of the user.
        id: u32,
    },
    /// Receive a user as a masked object.
    InsertUser(&'a MaskedUser),
    /// Ask for a challenge, whose digest a second factor signs (`docs/reference/hsm-model.md` 8).
    Challenge,
    /// Register the public key of a user for quorum (`docs/reference/cmu.md` 9.23).
    RegisterQuorumKey {
        /// The user's type.
        user_type: UserType,
        /// The name of the user who is logged in.
        name: &'a str,
        /// The signature with the key over the registration token.
        proof: &'a Proof,
    },
    /// Set the number of approvals that a service needs.
    SetMValue {
        /// The service.
        service: Service,
        /// 2 to 8.
        value: u32,
    },
    /// Ask for a quorum token.
    GetToken {
        /// What it is for.
        service: Service,
    },
    /// Hand in the approvals for a token of this session.
    ApproveToken {
        /// The records of the token on all devices, one after the other.
        records: &'a [u8],
        /// The approvals.
        approvals: &'a [Approval],
    },
    /// Delete quorum tokens.
    DeleteTokens(TokenScope),
    /// Something about keys.
    Key(KeyOperation<'a>),
    /// Something about mutual TLS.
    Mtls(MtlsOperation<'a>),
    /// Encrypt the session end to end.
    Encrypt,
    /// End the session.
    Close(Closing),
}

impl Operation<'_> {
    /// Returns true for an operation on the session itself. No planned fault takes one.
    pub fn is_about_session(&self) -> bool {
        matches!(
            self,
            Self::Challenge
                | Self::Encrypt
                | Self::Close(_)
                | Self::Mtls(MtlsOperation::Present(_))
        )
    }
}

/// How a session ends (`docs/reference/README.md`, "Words and checks").
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Closing {
    /// The tool closed it.
    Quit,
    /// The process or the connection was lost.
    Lost,
}

/// What a device gives to its client for an operation that it has carried out. What its log says is an
/// [`AuditResponse`](super::AuditResponse).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The operation has succeeded.
    Done,
    /// The user that was asked for. Only devices of the same cluster can unwrap it.
    MaskedUser(MaskedUser),
    /// The key that was asked for, in the same form.
    MaskedKey(MaskedKey),
    /// The new quorum token.
    Token(Token),
    /// The record of a challenge; a second factor signs its SHA-256 digest.
    Challenge(Vec<u8>),
}

/// A user as a masked object, as it travels from one device to another. Only devices read what is in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MaskedUser(pub(super) User);
