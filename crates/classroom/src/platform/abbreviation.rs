//! Shortens a saved lab by replacing the sample certificates and keys with their names. They don't
//! compress, so a prepared cluster's files would otherwise exceed SCORM 1.2's storage limit.

use dojo_base::saved;
use dojo_cluster::service::identity;

/// Surrounds a name. It can't be mistaken for data, because JSON escapes control characters.
const MARK: char = '\u{1}';

/// The entries that a prepared cluster has. Stored labs refer to them, so never remove a name or
/// change its contents.
const NAMES: [&str; 7] = [
    "customer",
    "encrypted customer key",
    "signed",
    "hsm2m.medium csr 0",
    "hsm2m.medium hsm 0",
    "hsm2m.medium aws",
    "hsm2m.medium manufacturer",
];

/// Iterates over each entry as it appears in a JSON string, along with its abbreviation.
fn entries() -> impl Iterator<Item = (String, String)> {
    NAMES.into_iter().map(|name| {
        let escaped = identity::pem(name).trim_end().replace('\n', "\\n");
        (escaped, format!("{MARK}{name}{MARK}"))
    })
}

pub(super) fn abbreviate(json: &str) -> String {
    entries().fold(json.to_owned(), |text, (full, short)| {
        text.replace(&full, &short)
    })
}

/// Reverses [`abbreviate`], and leaves ordinary JSON unchanged. Returns `None` if the result would
/// be too large for a saved lab.
pub(super) fn expand(text: &str) -> Option<String> {
    entries().try_fold(text.to_owned(), |json, (full, short)| {
        let added = json.matches(&short).count().saturating_mul(full.len());
        (json.len().saturating_add(added) <= saved::BYTES_MAX).then(|| json.replace(&short, &full))
    })
}
