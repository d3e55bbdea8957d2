//! Chooses among the causes that fit a failure, and decides whether the choice is certain.

use dojo_base::reason::Reason;

use super::Diagnosis;
use crate::{Cause, ErrorEntry, errors};

/// Returns the most specific causes that pass `fits`. One is stated as a fact only if it has no
/// equal, and it isn't just what remains of the causes for `reason`.
pub(super) fn choose(
    reason: Option<Reason>,
    fits: impl Fn(&ErrorEntry, &Cause) -> bool,
) -> Option<Diagnosis> {
    let mut candidates: Vec<_> = causes()
        .filter(|(entry, cause)| fits(entry, cause))
        .collect();
    let best = candidates.iter().map(|(_, cause)| limits(cause)).max()?;
    candidates.retain(|(_, cause)| limits(cause) == best);
    let (entry, cause) = *candidates.first()?;

    let is_fallback = !best.contains(&true) && reason.is_some_and(has_several_causes);
    let mut diagnosis = Diagnosis {
        entry,
        cause,
        text: cause.advice(),
        possibilities: Vec::new(),
    };
    if is_fallback || candidates.len() > 1 {
        diagnosis.text = Diagnosis::UNCERTAIN.to_owned();
        for (index, (_, cause)) in candidates.into_iter().enumerate() {
            let advice = cause.advice();
            diagnosis.text = format!("{} ({}) {advice}", diagnosis.text, index + 1);
            diagnosis.possibilities.push(cause);
        }
    }
    Some(diagnosis)
}

fn causes() -> impl Iterator<Item = (&'static ErrorEntry, &'static Cause)> {
    errors()
        .iter()
        .flat_map(|entry| entry.causes.iter().map(move |cause| (entry, cause)))
}

/// Says which kinds of evidence `cause` requires, from the strongest to the weakest.
fn limits(cause: &Cause) -> [bool; 4] {
    [
        cause.when.is_some(),
        cause.logged.is_some(),
        !cause.commands.is_empty(),
        !cause.programs.is_empty(),
    ]
}

/// For a failed PKCS #11 call, the return code is the real reason, and it has its own entry.
fn has_several_causes(reason: Reason) -> bool {
    let explains = |cause: &Cause| cause.reasons.iter().any(|it| it == reason.id());
    reason != Reason::CallFailed && causes().filter(|(_, cause)| explains(cause)).count() > 1
}
