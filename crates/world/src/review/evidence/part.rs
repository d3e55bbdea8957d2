//! One part of what's known about a cluster, with its sources or the reason that it's unknown.

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::saved::{self, Value};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use super::Source;

/// Something that isn't known. Its text marks code with backticks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gap {
    /// What isn't known, as a sentence with no final period.
    pub reason: String,
    /// Which file to add, or how to check by hand. It can be empty.
    pub advice: String,
    /// Whether only a person can find out, because no file could show it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_manual: bool,
    #[serde(skip)]
    pub(in crate::review) is_from_unsimulated_call: bool,
}

impl Gap {
    /// Creates a gap.
    pub fn new(reason: impl Into<String>, advice: impl Into<String>) -> Self {
        Self {
            reason: reason.into(),
            advice: advice.into(),
            is_manual: false,
            is_from_unsimulated_call: false,
        }
    }

    /// Creates a gap that no file could fill.
    pub fn manual(reason: impl Into<String>, advice: impl Into<String>) -> Self {
        Self {
            is_manual: true,
            ..Self::new(reason, advice)
        }
    }

    pub(crate) fn imported_too_early() -> Self {
        Self::new(
            "This copy was imported by an earlier version",
            "Import the files again.",
        )
    }
}

/// A list of facts of one kind, such as users. A single setting is a list of one.
///
/// A check can read it only through an `Inquiry`, which notes every gap that the
/// check runs into.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Part<T> {
    pub(super) items: Vec<T>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) sources: Vec<Source>,
    /// Why things could be worse than the items say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) gaps: Vec<Gap>,
    /// Why there could be more items.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) unlisted: Option<Gap>,
    /// Whether a copy has changed since the sources were read.
    #[serde(skip)]
    pub(super) is_changed: bool,
}

impl<T> Default for Part<T> {
    fn default() -> Self {
        Self::unknown(Gap::imported_too_early())
    }
}

impl<T> Part<T> {
    /// Creates a complete list.
    pub fn known(items: impl IntoIterator<Item = T>) -> Self {
        Self {
            items: items.into_iter().collect(),
            sources: Vec::new(),
            gaps: Vec::new(),
            unlisted: None,
            is_changed: false,
        }
    }

    /// Creates a part that nothing is known about.
    pub fn unknown(gap: Gap) -> Self {
        Self::known([]).incomplete(Some(gap))
    }

    /// Says why there could be more items, if there could.
    #[must_use]
    pub fn incomplete(mut self, gap: Option<Gap>) -> Self {
        self.unlisted = self.unlisted.or(gap);
        self
    }

    /// Adds reasons that things could be worse than the items say.
    #[must_use]
    pub fn with_gaps(mut self, gaps: impl IntoIterator<Item = Gap>) -> Self {
        self.gaps.extend(gaps);
        self
    }

    /// Adds files that the items came from.
    #[must_use]
    pub fn with_sources(mut self, sources: impl IntoIterator<Item = Source>) -> Self {
        self.sources.extend(sources);
        self
    }

    /// Returns the first reason that the list can't be relied on as a whole.
    pub(super) fn gap(&self) -> Option<&Gap> {
        self.gaps.first().or(self.unlisted.as_ref())
    }

    pub(super) fn changed(self) -> Self {
        Self {
            is_changed: true,
            ..self
        }
    }
}

/// A fact that can change on a copy.
pub(super) trait Item: Clone + PartialEq + Serialize + DeserializeOwned {
    /// Identifies the item in its list. A single setting needs no key.
    fn key(&self) -> String {
        String::new()
    }
}

impl<T> Part<T> {
    /// Applies the changes that have been made on a copy, which had the items `copied` at first and
    /// has `current` now. Whatever the copy left out stays, and whatever it made up stays out.
    pub(super) fn updated(&self, copied: &[T], current: &[T]) -> Self
    where
        T: Item,
    {
        if copied == current {
            return self.clone();
        }
        let [before, after] = [copied, current].map(|items| -> BTreeMap<_, _> {
            items.iter().map(|item| (item.key(), item)).collect()
        });
        let shown: BTreeSet<_> = self.items.iter().map(Item::key).collect();
        let kept = self.items.iter().filter_map(|item| {
            let [old, new] = [&before, &after].map(|items| items.get(&item.key()).copied());
            match (old, new) {
                _ if old == new => Some(item.clone()),
                (Some(old), Some(new)) if old != item => {
                    let [shown, old, changed] = [item, old, new].map(saved::to_value);
                    let merged = saved::try_from_value(&merge(&shown, &old, &changed));
                    Some(merged.unwrap_or_else(|| new.clone()))
                }
                _ => new.cloned(),
            }
        });
        let added = (current.iter())
            .filter(|item| !before.contains_key(&item.key()) && !shown.contains(&item.key()));
        let items: Vec<_> = kept.chain(added.cloned()).collect();
        Self {
            is_changed: items != self.items,
            items,
            ..self.clone()
        }
    }
}

/// Applies the change from `old` to `new` to what the files show, one field at a time. A field that
/// the files didn't show stays unknown, because the rest of its value is made up.
fn merge(shown: &Value, old: &Value, new: &Value) -> Value {
    match (shown, old, new) {
        _ if old == new || (shown.is_null() && !old.is_null()) => shown.clone(),
        (Value::Object(fields), Value::Object(_), Value::Object(changed)) => {
            let names = fields.keys().chain(changed.keys());
            let merged =
                names.map(|name| (name.clone(), merge(&shown[name], &old[name], &new[name])));
            Value::Object(merged.filter(|(_, value)| !value.is_null()).collect())
        }
        _ => new.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Item for (char, u8) {
        fn key(&self) -> String {
            self.0.to_string()
        }
    }

    #[test]
    fn only_changes_on_the_copy_replace_what_the_files_show() {
        // The copy left out `b`, got `c` wrong, and made up `m`.
        let shown = Part::known([('a', 1), ('b', 1), ('c', 1), ('d', 1)]);
        let copied = [('a', 1), ('c', 9), ('d', 1), ('m', 1)];

        let updated = shown.updated(&copied, &[('a', 2), ('c', 9), ('m', 2), ('n', 1)]);
        assert_eq!(updated.items, [('a', 2), ('b', 1), ('c', 1), ('n', 1)]);
        assert!(updated.is_changed);
        assert_eq!(shown.updated(&copied, &copied[..3]), shown);
    }
}
