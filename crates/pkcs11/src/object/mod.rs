//! The objects on a token, which are keys and certificates, and their attributes (§6, 9, and 10).

pub mod certificate;
pub mod ec;
mod handles;
pub mod key;
pub mod new_key;
pub mod support;

pub use handles::{Handles, Object, invalid_handle};
