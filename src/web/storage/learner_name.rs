//! Remembers the name that the learner last put on a result.

use super::{fallback_store, keys::NAME_KEY};

/// Returns the remembered name, or an empty string if there isn't one.
pub(crate) fn learner_name() -> String {
    fallback_store::read(NAME_KEY).unwrap_or_default()
}

/// Remembers `name` for the learner's next result.
pub(crate) fn save_learner_name(name: &str) {
    fallback_store::replace(NAME_KEY, &name.to_owned());
}
