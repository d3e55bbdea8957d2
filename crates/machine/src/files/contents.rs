//! The contents of an entry, and their saved form.
//!
//! A file is saved as text where its bytes are text, in hexadecimal digits otherwise, and by name where it is an asset
//! of the program, so that saved labs stay small.

use std::{borrow::Cow, rc::Rc};

use dojo_base::bytes::{from_hex, to_hex};
use serde::{Deserialize, Serialize, Serializer};

/// What an entry of a file system holds.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Saved")]
pub enum Contents {
    /// A folder.
    Folder,
    /// A file with these bytes.
    Bytes(Rc<[u8]>),
    /// A file as it was installed: the name of an asset of the simulator, and its text. Only the name is saved
    /// ([`Files::attach_assets`](super::Files::attach_assets)).
    Asset(String, #[serde(skip)] &'static str),
    /// A program of the machine, by name. Only the first bytes of its file can be read.
    Program {
        /// Name by which the registry of programs knows it.
        name: String,
        /// Size in bytes.
        size: u64,
    },
}

/// The bytes that can be read of a program: the start of an executable file.
const EXECUTABLE: &[u8] = b"\x7fELF\x02\x01\x01\n";

impl Contents {
    /// Returns a file with this text.
    pub fn text(text: impl Into<String>) -> Self {
        Self::Bytes(text.into().into_bytes().into())
    }

    /// Returns the bytes that can be read. A folder has none, nor has an asset of an unknown name.
    pub fn bytes(&self) -> &[u8] {
        match self {
            Self::Folder => &[],
            Self::Bytes(bytes) => bytes,
            Self::Asset(_, text) => text.as_bytes(),
            Self::Program { .. } => EXECUTABLE,
        }
    }
}

/// The saved form.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Saved<'a> {
    Folder,
    Text(Cow<'a, str>),
    Hex(String),
    Asset(Cow<'a, str>),
    Program { name: Cow<'a, str>, size: u64 },
}

impl Serialize for Contents {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let saved = match self {
            Self::Folder => Saved::Folder,
            Self::Bytes(bytes) => match std::str::from_utf8(bytes) {
                Ok(text) => Saved::Text(text.into()),
                Err(_) => Saved::Hex(to_hex(bytes)),
            },
            Self::Asset(name, _) => Saved::Asset(name.into()),
            Self::Program { name, size } => Saved::Program {
                name: name.into(),
                size: *size,
            },
        };
        saved.serialize(serializer)
    }
}

impl TryFrom<Saved<'_>> for Contents {
    type Error = &'static str;

    fn try_from(saved: Saved<'_>) -> Result<Self, Self::Error> {
        Ok(match saved {
            Saved::Folder => Self::Folder,
            Saved::Text(text) => Self::text(text),
            Saved::Hex(digits) => Self::Bytes(
                from_hex(&digits)
                    .ok_or("a file's contents aren't valid hexadecimal")?
                    .into(),
            ),
            Saved::Asset(name) => Self::Asset(name.into_owned(), ""),
            Saved::Program { name, size } => Self::Program {
                name: name.into_owned(),
                size,
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    #[test]
    fn contents_keep_their_saved_form() {
        for (contents, text) in [
            (Contents::Folder, r#""folder""#),
            (Contents::text("a\n"), r#"{"text":"a\n"}"#),
            (
                Contents::Bytes([0xff, 0, 0x1f].into()),
                r#"{"hex":"ff001f"}"#,
            ),
            (
                Contents::Asset("client.crt".into(), ""),
                r#"{"asset":"client.crt"}"#,
            ),
            (
                Contents::Program {
                    name: "x".into(),
                    size: 7,
                },
                r#"{"program":{"name":"x","size":7}}"#,
            ),
        ] {
            assert_eq!(saved::write(&contents), text);
            assert_eq!(saved::read::<Contents>(text).unwrap(), contents);
        }
    }

    #[test]
    fn damaged_bytes_are_refused() {
        for digits in ["f", "fg", "\u{e9}"] {
            assert!(
                saved::read::<Contents>(&format!(r#"{{"hex":"{digits}"}}"#)).is_err(),
                "{digits}"
            );
        }
    }
}
