//! Finds the overrides that earlier releases stored.

use dojo_base::{bytes::to_hex, saved};
use sha2::{Digest, Sha256};

use super::{AttemptEntry, ResultFile};

/// Returns every ID that 0.1.2 could have given an override of `attempt`, oldest first.
///
/// That ID was a digest of the exact name and all of the inputs. This file may have more inputs
/// than the one that was graded, and its name may be capitalized differently.
pub fn original_override_ids(result: &ResultFile, attempt: Option<&AttemptEntry>) -> Vec<String> {
    let id = |hasher: Sha256| to_hex(&hasher.finalize()[..16]);
    let mut ids = Vec::new();
    for name in spellings(&result.name) {
        let learner = format!(
            "[{},{},",
            saved::write(&name),
            saved::write(&result.exercise)
        );
        let mut hasher = Sha256::new_with_prefix(learner);
        let Some(attempt) = attempt else {
            ids.push((0, id(hasher.chain_update("null]"))));
            continue;
        };
        hasher.update(format!("[{},[", saved::write(&attempt.start)));
        ids.push((0, id(hasher.clone().chain_update("]]]"))));
        for (index, input) in attempt.inputs.iter().enumerate() {
            hasher.update(if index == 0 { "" } else { "," });
            hasher.update(saved::write(input));
            ids.push((index + 1, id(hasher.clone().chain_update("]]]"))));
        }
    }
    ids.sort_by_key(|(inputs, _)| *inputs);
    ids.into_iter().map(|(_, id)| id).collect()
}

fn spellings(name: &str) -> Vec<String> {
    let lowercase = name.to_lowercase();
    let capitalize = |word: &str| -> String {
        let mut chars = word.chars();
        let first = chars.next().into_iter().flat_map(char::to_uppercase);
        first.chain(chars).collect()
    };
    let capitalized = lowercase.split_inclusive([' ', '-']).map(capitalize);
    let mut names = vec![capitalized.collect(), name.to_uppercase(), lowercase];
    names.retain(|it| it != name);
    names.push(name.to_owned());
    names
}
