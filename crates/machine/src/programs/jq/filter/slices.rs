//! Warns about two bugs that come from real jq's slices sharing an array's storage.
//!
//! Two slices of the same array are equal whenever their lengths are, and assigning past the end of
//! a slice can fill the gap with the array's old elements.

use std::collections::{BTreeMap, BTreeSet};

use super::*;

/// The array slices that a filter has taken so far.
#[derive(Default)]
pub(crate) struct Slices {
    /// Whether any slice might start after its array's first element.
    has_offset: bool,
    first_by_length: BTreeMap<usize, Value>,
    /// The lengths for which there have been at least two different slices.
    ambiguous_lengths: BTreeSet<usize>,
}

impl Slices {
    fn count_ambiguous(&self, value: &Value) -> usize {
        let count = |child| self.count_ambiguous(child);
        match value {
            Value::Array(array) => {
                usize::from(self.ambiguous_lengths.contains(&array.len()))
                    + array.iter().map(count).sum::<usize>()
            }
            Value::Object(object) => object.values().map(count).sum(),
            _ => 0,
        }
    }
}

impl Interpreter<'_> {
    /// Records `value` if it's an array that `key` sliced out of another.
    pub(super) fn record_slice(&self, key: &Value, value: &Value) {
        let (Value::Object(_), Value::Array(array)) = (key, value) else {
            return;
        };
        let mut slices = self.slices.borrow_mut();
        slices.has_offset |= key["start"].as_f64().is_some_and(|start| start != 0.0);
        let first = slices
            .first_by_length
            .entry(array.len())
            .or_insert_with(|| value.clone());
        if first != value {
            slices.ambiguous_lengths.insert(array.len());
        }
    }

    /// Shows a warning if testing parts of `values` for equality might compare two slices.
    pub(super) fn warn_if_comparing_slices<'v>(&self, values: impl IntoIterator<Item = &'v Value>) {
        let slices = self.slices.borrow();
        let counts = values
            .into_iter()
            .map(|value| slices.count_ambiguous(value));
        if slices.has_offset && !slices.ambiguous_lengths.is_empty() && counts.sum::<usize>() > 1 {
            self.warn("how jq can treat different slices of an array as equal");
        }
    }

    /// Shows a warning if assigning to `path` might leave a gap after the end of a slice.
    pub(super) fn warn_if_padding_slice(&self, mut value: &Value, path: &[Value]) {
        if self.slices.borrow().first_by_length.is_empty() {
            return;
        }
        for key in path {
            value = match (value, key.as_f64()) {
                (Value::Array(array), Some(index)) => match resolve_index(index, array.len()) {
                    Some(position) if position <= array.len() => &value[position],
                    _ => return self.warn("how jq fills a gap after the end of a slice"),
                },
                _ => key.as_str().map_or(value, |key| &value[key]),
            };
        }
    }
}
