//! Windows file name wildcards (`*` and `?`).

use crate::{files::Entry, kernel::context::ProgramContext};

impl ProgramContext<'_> {
    /// Returns the paths of the files that match a Windows wildcard pattern, sorted by name.
    /// Directories never match.
    ///
    /// Each path starts with the pattern's directory, exactly as typed. A pattern without wildcards
    /// is returned unchanged if the file exists.
    pub(crate) fn files_matching(&self, pattern: &str) -> Vec<String> {
        let (parent, name) = split_file_name(pattern);
        if !name.contains(['*', '?']) {
            let entry = self.files().find(&self.resolve(pattern), &self.user);
            return if entry.is_ok_and(|entry| !entry.is_directory()) {
                vec![pattern.to_owned()]
            } else {
                Vec::new()
            };
        }

        self.entries_matching(pattern)
            .iter()
            .filter(|entry| !entry.is_directory())
            .map(|entry| format!("{parent}{}", entry.name))
            .collect()
    }

    /// Returns the files and directories that match a Windows wildcard pattern. Only the pattern's
    /// last component can contain wildcards.
    pub(crate) fn entries_matching(&self, pattern: &str) -> Vec<&Entry> {
        let (parent, name) = split_file_name(pattern);
        self.files()
            .list(&self.resolve(parent), &self.user)
            .unwrap_or_default()
            .into_iter()
            .filter(|entry| matches(name, &entry.name))
            .collect()
    }
}

/// Splits `path` into its directory and file name. The directory keeps its trailing separator or
/// drive colon.
fn split_file_name(path: &str) -> (&str, &str) {
    let name_start = path.rfind(['\\', '/', ':']).map_or(0, |index| index + 1);
    path.split_at(name_start)
}

/// Returns `true` if all of `name` matches a wildcard pattern, ignoring case.
pub(crate) fn matches(pattern: &str, name: &str) -> bool {
    // On Windows, `*.*` also matches names without a dot.
    let pattern = if pattern == "*.*" { "*" } else { pattern };
    let pattern: Vec<char> = pattern.to_lowercase().chars().collect();
    let name: Vec<char> = name.to_lowercase().chars().collect();

    let mut pattern_index = 0;
    let mut name_index = 0;
    let mut last_star = None;
    while name_index < name.len() {
        match pattern.get(pattern_index) {
            Some('*') => {
                last_star = Some((pattern_index, name_index));
                pattern_index += 1;
            }
            Some(c) if *c == '?' || *c == name[name_index] => {
                pattern_index += 1;
                name_index += 1;
            }
            _ => {
                // Backtrack, letting the last `*` match one more character.
                let Some((star_index, match_end)) = last_star else {
                    return false;
                };
                pattern_index = star_index + 1;
                name_index = match_end + 1;
                last_star = Some((star_index, name_index));
            }
        }
    }
    pattern[pattern_index..].iter().all(|c| *c == '*')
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
