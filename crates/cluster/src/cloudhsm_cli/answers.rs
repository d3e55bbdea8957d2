//! What the HSMs have answered to one operation.

use crate::hsm::{HsmError, Reply};

/// The answers of the HSMs that were asked.
pub(super) type Answers = Vec<Result<Reply, HsmError>>;

/// Returns the first refusal of an operation that must succeed everywhere.
pub(super) fn succeeded(answers: &Answers) -> Result<(), HsmError> {
    if answers.is_empty() {
        return Err(HsmError::SessionLost);
    }
    answers.iter().find_map(|answer| answer.as_ref().err()).map_or(Ok(()), |error| Err(*error))
}
