//! `delpaths`, which is also how `del` and `|= empty` remove values.

use std::slice;

use serde_json::Value;

use super::operations::{compare, index, resolve_index, set_path, slice_range, type_name};

/// Returns `value` without the elements at `paths`, which must be sorted. Missing elements are
/// ignored.
pub(crate) fn delete_paths(mut value: Value, paths: &[&[Value]]) -> Result<Value, String> {
    if paths.iter().any(|path| path.is_empty()) {
        return Ok(Value::Null);
    }
    // This level's keys are removed together at the end, so they can't shift each other.
    let mut keys = Vec::new();
    for group in paths.chunk_by(|left, right| compare(&left[0], &right[0]).is_eq()) {
        let key = &group[0][0];
        if group[0].len() == 1 {
            keys.push(key);
            continue;
        }
        let child = take_child(&mut value, key)?;
        if !child.is_null() {
            let tails: Vec<_> = group.iter().map(|path| &path[1..]).collect();
            value = set_path(value, slice::from_ref(key), delete_paths(child, &tails)?)?;
        }
    }
    delete_keys(value, &keys)
}

/// Returns `value[key]`. A field or element is moved out, to avoid copying all of `value`.
fn take_child(value: &mut Value, key: &Value) -> Result<Value, String> {
    let child = match (value, key) {
        (Value::Object(object), Value::String(key)) => object.get_mut(key),
        (Value::Array(array), _) if let Some(key) = key.as_f64() => {
            resolve_index(key, array.len()).and_then(|position| array.get_mut(position))
        }
        (value, _) => return index(value.clone(), key),
    };
    Ok(child.map(Value::take).unwrap_or_default())
}

fn delete_keys(mut value: Value, keys: &[&Value]) -> Result<Value, String> {
    let length = value.as_array().map_or(0, Vec::len);
    let mut is_kept = vec![true; length];
    for key in keys {
        match (&mut value, key) {
            (Value::Null, _) => {}
            (Value::Object(object), Value::String(key)) => {
                object.shift_remove(key);
            }
            (Value::Array(_), _) if let Some(key) = key.as_f64() => {
                if let Some(position) = resolve_index(key, length).filter(|it| *it < length) {
                    is_kept[position] = false;
                }
            }
            (Value::Array(_), Value::Object(bounds)) => {
                is_kept[slice_range(&value, length, bounds)?].fill(false);
            }
            _ => {
                let (key, value) = (type_name(key), type_name(&value));
                return Err(format!("Cannot delete field at {key} index of {value}"));
            }
        }
    }
    if let Value::Array(array) = &mut value {
        let mut is_kept = is_kept.into_iter();
        array.retain(|_| is_kept.next() == Some(true));
    }
    Ok(value)
}
