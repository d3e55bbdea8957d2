//! The objects on a token, which are keys and certificates, and their attributes (§6, 9, and 10).

pub(crate) mod certificate;
pub(crate) mod ec;
mod handles;
pub(crate) mod key;
pub(crate) mod new_key;
pub(crate) mod support;

pub(crate) use handles::{Handles, Object, invalid_handle};
