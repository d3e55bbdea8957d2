//! Decides what a double-click selects in the terminal.

use std::ops::Range;

/// Returns the byte range of the ID, path, or IP address that contains the character at `offset`.
/// The range is empty if that character isn't part of one.
pub fn word_at(text: &str, offset: usize) -> Range<usize> {
    let is_word = |c: char| c.is_alphanumeric() || "-_./\\:~@+".contains(c);
    let (before, after) = text.split_at(text.floor_char_boundary(offset));
    let rest = &after[..after.find(|c| !is_word(c)).unwrap_or(after.len())];
    // Leave out the punctuation that ends a sentence or introduces a value.
    let rest = rest.trim_end_matches(['.', ':']);
    if rest.is_empty() {
        return before.len()..before.len();
    }
    before.trim_end_matches(is_word).len()..before.len() + rest.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selects_whole_ids_paths_and_addresses() {
        for (text, expected) in [
            (
                "\"ClusterId\": \"cluster-igk|lspoyj5v\",",
                "cluster-igklspoyj5v",
            ),
            ("server 0(10.0.|2.9):", "10.0.2.9"),
            ("Connected to 10.|0.2.9.", "10.0.2.9"),
            (
                "ls: /opt/|cloudhsm/etc/a.cfg: No such",
                "/opt/cloudhsm/etc/a.cfg",
            ),
            (r"é C:\Users\|Admin>", r"C:\Users\Admin"),
            ("clusterIds=|cluster-1", "cluster-1"),
            ("one| two", ""),
            ("one|", ""),
        ] {
            let offset = text.find('|').unwrap();
            let text = text.replace('|', "");
            assert_eq!(&text[word_at(&text, offset)], expected);
        }
    }
}
