//! Implements Tab completion for the line being typed, using candidates that the lab provides.

/// The result of pressing Tab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completion {
    /// The line, with its last word extended to the candidates' longest common prefix.
    pub line: String,
    /// The candidates to list below the prompt. This is empty if there was only one candidate.
    pub choices: Vec<String>,
}

/// Completes the last word of `line`, or returns `None` if there are no candidates.
pub fn complete(line: &str, candidates: Vec<String>) -> Option<Completion> {
    let word_start = line.rfind([' ', '"']).map_or(0, |index| index + 1);
    let (head, word) = line.split_at(word_start);
    let prefix = common_prefix(&candidates)?;

    if let [candidate] = candidates.as_slice() {
        let is_directory = candidate.ends_with(['/', '\\']);
        let separator = if is_directory { "" } else { " " };
        return Some(Completion {
            line: format!("{head}{candidate}{separator}"),
            choices: Vec::new(),
        });
    }

    // Matching can be case-insensitive, so the candidates' common prefix may be shorter than the
    // typed word. Replace the word only if the prefix is longer.
    let completed = if prefix.len() > word.len() {
        prefix
    } else {
        word
    };
    Some(Completion {
        line: format!("{head}{completed}"),
        choices: candidates,
    })
}

/// Returns the longest prefix shared by all `candidates`, or `None` if there are no candidates.
fn common_prefix(candidates: &[String]) -> Option<&str> {
    let (first, rest) = candidates.split_first()?;
    let mut prefix = first.as_str();
    for candidate in rest {
        let shared_len: usize = prefix
            .chars()
            .zip(candidate.chars())
            .take_while(|(left, right)| left == right)
            .map(|(character, _)| character.len_utf8())
            .sum();
        prefix = &prefix[..shared_len];
    }
    Some(prefix)
}
