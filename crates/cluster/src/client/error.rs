//! The error type for key operations and quorum approvals.

use dojo_base::{reason::Reason, replay::Stop};

use crate::hsm::HsmError;

/// Why a [`ClusterClient`](super::ClusterClient) key operation or quorum approval failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientError {
    /// The session is unusable, or an HSM rejected a preliminary step, such as a key lookup.
    Hsm(HsmError),
    /// An HSM rejected the key operation itself.
    KeyOperation(HsmError),
    /// The key availability check failed: a token key must be on at least two HSMs.
    KeyUnavailable,
    /// The hash function has fewer bits of security than the ECDSA key.
    WeakHash,
    /// The cluster's FIPS mode doesn't allow the wrapping mechanism.
    MechanismNotAllowed(HsmError),
    /// A quorum token has valid approvals, but not enough of them.
    TooFewApprovals {
        /// The number of approvals submitted.
        submitted: usize,
        /// The quorum's M value, which is the minimum number of approvals.
        required: u32,
    },
    /// A quorum approval is invalid: the signer signed the wrong data or used a spent token.
    InvalidApproval(HsmError),
    /// A quorum approval is from someone who can't approve the token.
    InvalidApprover {
        /// The HSM's error, which several problems share.
        error: HsmError,
        /// What's wrong with the approver.
        problem: Reason,
    },
}

impl From<HsmError> for ClientError {
    fn from(error: HsmError) -> Self {
        Self::Hsm(error)
    }
}

impl From<ClientError> for Stop<ClientError> {
    fn from(error: ClientError) -> Self {
        Self::Ended(error)
    }
}
