//! What the HSMs have answered to one operation.

use crate::hsm::{HsmError, Reply};

/// The answers of the HSMs that were asked.
pub type Answers = Vec<Result<Reply, HsmError>>;

/// Checks that an operation succeeded on every HSM.
///
/// # Errors
/// The first HSM error, or [`HsmError::SessionLost`] if no HSM was contacted.
pub fn succeeded(answers: &Answers) -> Result<(), HsmError> {
    if answers.is_empty() {
        return Err(HsmError::SessionLost);
    }
    answers
        .iter()
        .find_map(|answer| answer.as_ref().err())
        .map_or(Ok(()), |error| Err(*error))
}

/// Like [`succeeded`], but tolerates HSMs that return `done` because they've already applied the change.
///
/// # Errors
/// The first error other than `done`, or `done` itself if every HSM returned it.
pub fn finished(answers: &Answers, done: HsmError) -> Result<(), HsmError> {
    let news: Answers = answers
        .iter()
        .filter(|answer| **answer != Err(done))
        .cloned()
        .collect();
    if news.is_empty() && !answers.is_empty() {
        Err(done)
    } else {
        succeeded(&news)
    }
}
