//! CloudHSM CLI's messages for each [`ClientError`] (`docs/reference/cloudhsm-cli.md` §10,
//! `docs/reference/cloudhsm-cli-keys.md` §3).

use dojo_base::{event::Clue, reason::Reason, replay};

use super::{replay::Stop, reply::CommandError};
use crate::{client::ClientError, hsm::HsmError, inferred};

const INVALID_APPROVAL: &str = "Invalid username-signature pair for quorum authorization";

const KEY_UNAVAILABLE: &str = "Cannot perform the requested key operation as the key must be \
    available on at least 2 HSMs. Either increase the number of HSMs in the cluster, or disable \
    the key availability check.";

const RSA_PKCS_DEPRECATED: &str = "As of January 1, 2024, clusters in FIPS mode don't allow key \
    wrapping with PKCS #1 v1.5 padding (rsa-pkcs). Use rsa-oaep or rsa-aes instead.";

impl From<ClientError> for CommandError {
    fn from(error: ClientError) -> Self {
        match error {
            ClientError::KeyOperation(error @ HsmError::QuorumMissing) => {
                Self::new(error.reason(), "Quorum Failed")
            }
            ClientError::KeyOperation(error @ HsmError::KeyAccessDenied) => {
                Self::new(error.reason(), inferred::CLI_NOT_PERMITTED)
            }
            ClientError::Hsm(error) | ClientError::KeyOperation(error) => error.into(),
            ClientError::KeyUnavailable => Self::new(Reason::KeyUnavailable, KEY_UNAVAILABLE),
            ClientError::WeakHash => Self::new(Reason::WeakHash, inferred::CLI_INVALID_MECHANISM),
            ClientError::MechanismNotAllowed(error) => {
                Self::from(error).with_notice(RSA_PKCS_DEPRECATED.to_owned())
            }
            ClientError::TooFewApprovals {
                submitted: approvals,
                required,
            } => Self::new(
                Reason::ApprovalTooFew,
                too_few_approvals(approvals, required),
            ),
            ClientError::InvalidApproval(error) => Self::new(error.reason(), INVALID_APPROVAL),
            ClientError::InvalidApprover { error, problem } => {
                Self::new(error.reason(), INVALID_APPROVAL).with_clue(Clue::Underlying(problem))
            }
        }
    }
}

fn too_few_approvals(approvals: usize, needed: u32) -> String {
    // A test looks for this message in `docs/reference/`, so don't split the literal across lines.
    format!(
        "Too few quorum approvals: currently {approvals} approvals, but {needed} approvals required"
    )
}

impl From<ClientError> for Stop {
    fn from(error: ClientError) -> Self {
        Self::Ended(error.into())
    }
}

pub(super) fn convert_stop(stop: replay::Stop<ClientError>) -> Stop {
    match stop {
        replay::Stop::Waiting(need) => need.into(),
        replay::Stop::Ended(error) => error.into(),
    }
}
