//! Shortens the names of types in signatures, which keeps the snapshot small and readable.

use std::collections::{BTreeMap, BTreeSet};

/// The types whose last path segment identifies them.
///
/// A check builds this from the released types alone, so a new type can't change how an old
/// signature is written.
pub(super) struct ShortNames {
    unique: BTreeSet<String>,
}

impl ShortNames {
    pub fn new<'a>(type_paths: impl IntoIterator<Item = &'a str>) -> Self {
        let mut namesakes = BTreeMap::<_, BTreeSet<_>>::new();
        for path in type_paths {
            namesakes
                .entry(last_segment(path))
                .or_default()
                .insert(path);
        }
        let unique = namesakes.into_values().filter(|paths| paths.len() == 1);
        Self {
            unique: unique.flatten().map(str::to_owned).collect(),
        }
    }

    /// Returns the name to use for the public type with this main path.
    pub fn of<'a>(&self, path: &'a str) -> &'a str {
        if self.unique.contains(path) {
            last_segment(path)
        } else {
            path
        }
    }
}

/// Names a type that has no public path in the workspace. Its modules are left out, because they
/// can change when Rust or a dependency is upgraded, except for names that many modules use.
pub(super) fn foreign(path: &[String]) -> String {
    match path {
        [.., module, name] if name == "Result" && module != "result" => format!("{module}::{name}"),
        [library, .., name] if name == "Error" => format!("{library}::{name}"),
        _ => path.last().cloned().unwrap_or_default(),
    }
}

pub(super) fn last_segment(path: &str) -> &str {
    path.rsplit("::").next().unwrap_or(path)
}
