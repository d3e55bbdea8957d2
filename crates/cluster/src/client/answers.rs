//! What the HSMs have answered to one operation.

use crate::hsm::{HsmError, Reply};

/// The answers of the HSMs that were asked.
pub type Answers = Vec<Result<Reply, HsmError>>;

/// Returns the first refusal of an operation that must succeed everywhere.
///
/// # Errors
/// That refusal, or [`HsmError::SessionLost`] if no HSM was asked.
pub fn succeeded(answers: &Answers) -> Result<(), HsmError> {
    if answers.is_empty() {
        return Err(HsmError::SessionLost);
    }
    answers.iter().find_map(|answer| answer.as_ref().err()).map_or(Ok(()), |error| Err(*error))
}

/// Returns the outcome of an operation that some HSMs may have carried out before. They refuse it with `done`.
///
/// # Errors
/// Any other refusal, or `done` if that was every HSM's response.
pub fn finished(answers: &Answers, done: HsmError) -> Result<(), HsmError> {
    let news: Answers = answers.iter().filter(|answer| **answer != Err(done)).cloned().collect();
    if news.is_empty() && !answers.is_empty() { Err(done) } else { succeeded(&news) }
}
