//! The values that pass through a `jq` filter, and their locations in the input.

use std::rc::Rc;

use serde_json::Value;

use super::Unwind;
use crate::programs::jq::operations::{MAX_EXCERPT_LEN, excerpt};

/// How many bytes of a value appear in an error about an invalid path.
const PATH_EXCERPT_LEN: usize = 29;

#[derive(Clone, Debug, Default)]
pub(super) struct Item {
    pub value: Value,
    path: Path,
}

/// A value's location in the input. It's tracked only inside `path(f)` and on the left side of an
/// assignment.
#[derive(Clone, Debug, Default)]
enum Path {
    #[default]
    Untracked,
    /// The keys and indexes that lead from the input to the value.
    Keys(Vec<Value>),
    /// The value was computed, not selected from the input.
    Computed {
        /// The last value that did have a path.
        selected: Rc<Value>,
        /// Whether the value was just built, so it can't share its storage with `selected`.
        is_new: bool,
    },
}

impl Item {
    pub(crate) fn untracked(value: Value) -> Self {
        Self {
            value,
            path: Path::Untracked,
        }
    }

    /// Starts tracking paths, relative to `value`.
    pub(super) fn root(value: Value) -> Self {
        Self {
            value,
            path: Path::Keys(Vec::new()),
        }
    }

    pub(crate) fn is_tracked(&self) -> bool {
        !matches!(self.path, Path::Untracked)
    }

    /// Creates an item for `value`, which was computed from this item and so has no path. If this
    /// item has one, its value is cloned.
    pub(super) fn derive(&self, value: Value) -> Self {
        self.compute(value, false)
    }

    /// Like [`Self::derive`], for an array that's built each time it's evaluated.
    pub(crate) fn derive_array(&self, values: Vec<Value>) -> Self {
        self.compute(values.into(), true)
    }

    fn compute(&self, value: Value, is_new: bool) -> Self {
        let selected = match &self.path {
            Path::Untracked => return Self::untracked(value),
            Path::Keys(_) => Rc::new(self.value.clone()),
            Path::Computed { selected, .. } => Rc::clone(selected),
        };
        Self {
            value,
            path: Path::Computed { selected, is_new },
        }
    }

    /// Returns a placeholder with a `null` value, so that [`derive`](Self::derive) can still be
    /// called after this item has been moved.
    pub(super) fn template(&self) -> Self {
        self.derive(Value::Null)
    }

    /// Keeps the value but ends its path, which makes repeated calls to [`derive`](Self::derive)
    /// cheap.
    pub(crate) fn into_computed(self) -> Self {
        self.template().derive(self.value)
    }

    /// Returns this item as the input of a second operand. jq doesn't restore the path after the
    /// `first` operand, so the item loses its path if that operand read a key.
    pub(super) fn after(self, first: &Self) -> Self {
        if self.selected() == first.selected() {
            self
        } else {
            first.derive(self.value)
        }
    }

    /// Returns the last value that had a path, if paths are being tracked.
    fn selected(&self) -> Option<&Value> {
        match &self.path {
            Path::Untracked => None,
            Path::Keys(_) => Some(&self.value),
            Path::Computed { selected, .. } => Some(selected),
        }
    }

    /// Creates an item for `value`, which was found by following `keys` from this item.
    pub(crate) fn descendant(&self, keys: &[Value], value: Value) -> Self {
        let path = match &self.path {
            Path::Keys(outer) => Path::Keys([outer, keys].concat()),
            other => other.clone(),
        };
        Self { value, path }
    }

    /// Returns the item's path as an array. Fails if the value was computed.
    pub(crate) fn into_path(self) -> Result<Value, Unwind> {
        match self.path {
            Path::Keys(keys) => Ok(keys.into()),
            _ => Err(self.invalid_path_error("with result")),
        }
    }

    /// Fails if a path can't continue from this item to `key`, or to every child if there's no key.
    pub(crate) fn check_access(&self, key: Option<&Value>) -> Result<(), Unwind> {
        if !matches!(self.path, Path::Computed { .. }) {
            return Ok(());
        }
        let attempt = match key {
            Some(key) => format!("access element {} of", excerpt(key, MAX_EXCERPT_LEN)),
            None => "iterate through".to_owned(),
        };
        Err(self.invalid_path_error(&format!("near attempt to {attempt}")))
    }

    /// Fails with a notice about `feature` if paths are being tracked.
    pub(crate) fn reject_if_tracked(&self, feature: &str) -> Result<(), Unwind> {
        if self.is_tracked() {
            return Err(unsupported_in_path(feature));
        }
        Ok(())
    }

    fn invalid_path_error(&self, context: &str) -> Unwind {
        // If the value is unchanged, whether real jq keeps the path depends on how it's stored.
        if matches!(&self.path, Path::Computed { selected, is_new: false } if **selected == self.value)
        {
            return unsupported_in_path("a variable or computed value");
        }
        let value = excerpt(&self.value, PATH_EXCERPT_LEN);
        format!("Invalid path expression {context} {value}").into()
    }
}

fn unsupported_in_path(feature: &str) -> Unwind {
    Unwind::Unsupported(format!(
        "{feature} in jq's del or path, or on the left side of an assignment"
    ))
}
