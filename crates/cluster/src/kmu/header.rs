//! The header that carries a key's attributes in a `wrapKey` file (`docs/reference/kmu.md` §9).
//!
//! The real layout isn't public, so HSM Dojo uses its own: one line with a marker and JSON.

use dojo_base::{bytes::Bytes, saved};
use serde::{Deserialize, Serialize};

use crate::{
    hsm::{Flag, Flags, Key},
    key_text::{class_number, type_number},
};

const MARKER: &str = "HSM Dojo wrapped key ";

/// The attributes that an unwrapped key inherits. The HSM and `-nex` determine the others.
const INHERITED: [Flag; 10] = [
    Flag::Encrypt,
    Flag::Decrypt,
    Flag::Wrap,
    Flag::Unwrap,
    Flag::Sign,
    Flag::Verify,
    Flag::Derive,
    Flag::Modifiable,
    Flag::Destroyable,
    Flag::WrapWithTrusted,
];

#[derive(Serialize, Deserialize)]
pub(super) struct Header {
    /// The PKCS #11 object class, as in `unWrapKey -kc`.
    pub class: u32,
    /// The PKCS #11 key type, as in `unWrapKey -kt`.
    pub key_type: u32,
    label: String,
    id: Bytes,
    flags: Flags,
}

impl Header {
    pub(super) fn encode(key: &Key) -> Vec<u8> {
        let header = Self {
            class: class_number(key.class),
            key_type: type_number(key.material.algorithm),
            label: key.label.clone(),
            id: key.id.clone(),
            flags: key.flags,
        };
        format!("{MARKER}{}\n", saved::write(&header)).into_bytes()
    }

    /// Splits a file into its header and the wrapped key. Returns `None` if the header is missing
    /// or invalid.
    pub(super) fn split(file: &[u8]) -> Option<(Self, &[u8])> {
        let mut parts = file
            .strip_prefix(MARKER.as_bytes())?
            .splitn(2, |byte| *byte == b'\n');
        let json = std::str::from_utf8(parts.next()?).ok()?;
        Some((saved::try_read(json)?, parts.next()?))
    }

    /// Copies the original key's attributes to the unwrapped `key`.
    pub(super) fn apply(self, key: &mut Key) {
        key.label = self.label;
        key.id = self.id;
        for flag in INHERITED {
            key.flags.set(flag, self.flags.has(flag));
        }
    }
}
