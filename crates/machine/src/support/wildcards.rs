//! Names of files with `*` and `?`, as Windows has them.

use crate::{files::Entry, kernel::context::ProgramContext};

impl ProgramContext<'_> {
    /// Returns the files whose paths match, in order of their names: each with the folder as it was typed. Folders do
    /// not match a pattern. A name without `*` and `?` matches itself, if there is such a file.
    pub fn matching(&self, written: &str) -> Vec<String> {
        let (above, name) =
            written.split_at(written.rfind(['\\', '/', ':']).map_or(0, |index| index + 1));
        if !name.contains(['*', '?']) {
            let found = self.files().find(&self.resolve(written), &self.user);
            return if found.is_ok_and(|entry| !entry.is_folder()) {
                vec![written.to_owned()]
            } else {
                Vec::new()
            };
        }
        self.entries_matching(written)
            .iter()
            .filter(|entry| !entry.is_folder())
            .map(|entry| format!("{above}{}", entry.name))
            .collect()
    }

    /// Returns the entries of a folder that match the last part of a path.
    pub fn entries_matching(&self, written: &str) -> Vec<&Entry> {
        let (above, pattern) =
            written.split_at(written.rfind(['\\', '/', ':']).map_or(0, |index| index + 1));
        let listed = self
            .files()
            .list(&self.resolve(above), &self.user)
            .unwrap_or_default();
        listed
            .into_iter()
            .filter(|entry| matches(pattern, &entry.name))
            .collect()
    }
}

/// Returns true if a name matches a pattern, in any capitals.
pub fn matches(pattern: &str, name: &str) -> bool {
    // `*.*` also matches names without a dot.
    let pattern = if pattern == "*.*" { "*" } else { pattern };
    let (pattern, name): (Vec<char>, Vec<char>) = (
        pattern.to_lowercase().chars().collect(),
        name.to_lowercase().chars().collect(),
    );
    let (mut at, mut in_name, mut last_star) = (0, 0, None);
    while in_name < name.len() {
        match pattern.get(at) {
            Some('*') => {
                last_star = Some((at, in_name));
                at += 1;
            }
            Some(letter) if *letter == '?' || *letter == name[in_name] => {
                at += 1;
                in_name += 1;
            }
            // The last `*` takes one letter more.
            _ => match last_star {
                Some((star, start)) => {
                    last_star = Some((star, start + 1));
                    (at, in_name) = (star + 1, start + 1);
                }
                None => return false,
            },
        }
    }
    pattern[at..].iter().all(|letter| *letter == '*')
}

#[cfg(test)]
mod tests {
    use super::matches;

    #[test]
    fn patterns_match_whole_names() {
        for (pattern, name, expected) in [
            ("*.crt", "customerCA.CRT", true),
            ("*.*", "hosts", true),
            ("a*b*c", "aXbXbc", true),
            ("a?c", "abbc", false),
            ("*.crt", "a.crt.bak", false),
            ("", "a", false),
        ] {
            assert_eq!(matches(pattern, name), expected, "{pattern} {name}");
        }
    }
}
