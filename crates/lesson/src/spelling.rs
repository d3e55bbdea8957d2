//! Suggests corrections for misspelled names in a lesson file.

/// Limits on the comparisons, so that a huge file full of errors is still checked quickly.
const CANDIDATES_MAX: usize = 300;
const NAME_BYTES_MAX: usize = 40;

/// Returns the candidate that `name` is most likely a misspelling of, if any is close enough.
pub(crate) fn closest<'a>(
    name: &str,
    candidates: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    if name.len() > NAME_BYTES_MAX {
        return None;
    }
    // In a short name, two edits would make almost any word look like a match.
    let distance_max = (name.len() / 3).clamp(1, 2);
    let name = name.to_lowercase();
    let candidates: Vec<_> = candidates.into_iter().take(CANDIDATES_MAX).collect();
    let misspelled = candidates
        .iter()
        .filter(|candidate| candidate.len().abs_diff(name.len()) <= distance_max)
        .map(|candidate| {
            (
                strsim::osa_distance(&name, &candidate.to_lowercase()),
                *candidate,
            )
        })
        .filter(|(distance, _)| *distance <= distance_max)
        .min()
        .map(|(_, candidate)| candidate);

    // An author who's guessing may write `key-exists` for `key`.
    misspelled.or_else(|| {
        let noun = name.strip_suffix("-exists")?;
        candidates.into_iter().find(|candidate| *candidate == noun)
    })
}

/// Returns a suffix for an error message, such as ` (did you mean "hints"?)`. Returns an empty
/// string if no candidate is similar to `name`.
pub fn did_you_mean<'a>(name: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    match closest(name, candidates) {
        Some(candidate) => format!(" (did you mean \"{candidate}\"?)"),
        None => String::new(),
    }
}
