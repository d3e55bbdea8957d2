//! Combines an operation's per-HSM responses into a single result.

use crate::hsm::{HsmError, Reply};

/// An operation's responses, one per HSM, in the order the HSMs were contacted.
pub type Responses = Vec<Result<Reply, HsmError>>;

/// Checks that an operation succeeded on every HSM.
///
/// # Errors
/// Returns the first HSM error, or [`HsmError::SessionLost`] if no HSM was contacted.
pub(crate) fn all_succeeded(responses: &Responses) -> Result<(), HsmError> {
    if responses.is_empty() {
        return Err(HsmError::SessionLost);
    }
    match responses
        .iter()
        .find_map(|response| response.as_ref().err())
    {
        Some(error) => Err(*error),
        None => Ok(()),
    }
}

/// Like [`all_succeeded`], but ignores the error `already_applied`, which means that an earlier
/// attempt already made the change on that HSM.
///
/// # Errors
/// Returns the first error other than `already_applied`. If every HSM returned `already_applied`,
/// nothing was changed, so that error is returned.
pub(crate) fn succeeded_or_already_applied(
    responses: &Responses,
    already_applied: HsmError,
) -> Result<(), HsmError> {
    let remaining: Responses = responses
        .iter()
        .filter(|response| **response != Err(already_applied))
        .cloned()
        .collect();
    if remaining.is_empty() && !responses.is_empty() {
        Err(already_applied)
    } else {
        all_succeeded(&remaining)
    }
}
