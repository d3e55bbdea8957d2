//! The contents of a file system entry, and how they're saved.
//!
//! To keep saved labs small, a file is saved as text if it's valid UTF-8 and as hex otherwise. For
//! an asset (a file that's built into the simulator), only the name is saved.

use std::{borrow::Cow, rc::Rc};

use dojo_base::bytes::{from_hex, to_hex};
use serde::{Deserialize, Serialize, Serializer};

/// The type of a file system entry, along with its data.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Saved")]
pub enum Contents {
    /// A directory. Its children are separate entries.
    #[serde(rename = "Folder")]
    Directory,
    /// A regular file. Clones share the bytes.
    Bytes(Rc<[u8]>),
    /// An unmodified file that's built into the simulator. Holds `(asset name, text)`. Only the
    /// name is saved, and [`Files::attach_assets`](super::Files::attach_assets) restores the text.
    Asset(String, #[serde(skip)] &'static str),
    /// A placeholder for an executable or another binary file. Reading it returns only a short ELF
    /// header.
    Program {
        /// The program's name in the program registry.
        name: String,
        /// The size in bytes that directory listings show.
        size: u64,
    },
}

/// The placeholder contents of every [`Contents::Program`] file.
const ELF_HEADER: &[u8] = b"\x7fELF\x02\x01\x01\n";

impl Contents {
    /// Creates a regular file's contents from a string.
    pub fn text(text: impl Into<String>) -> Self {
        Self::Bytes(text.into().into_bytes().into())
    }

    /// Returns the entry's readable contents. The slice is empty for a directory, or for an asset
    /// (a built-in file) whose text wasn't restored after deserializing.
    pub fn bytes(&self) -> &[u8] {
        match self {
            Self::Directory => &[],
            Self::Bytes(bytes) => bytes,
            Self::Asset(_, text) => text.as_bytes(),
            Self::Program { .. } => ELF_HEADER,
        }
    }
}

/// The serialized form of [`Contents`].
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Saved<'a> {
    #[serde(rename = "folder")]
    Directory,
    Text(Cow<'a, str>),
    Hex(String),
    Asset(Cow<'a, str>),
    Program {
        name: Cow<'a, str>,
        size: u64,
    },
}

impl Serialize for Contents {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let saved = match self {
            Self::Directory => Saved::Directory,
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
            Saved::Directory => Self::Directory,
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
    fn saved_format_round_trips() {
        for (contents, text) in [
            (Contents::Directory, r#""folder""#),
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
    fn rejects_invalid_hex() {
        for digits in ["f", "fg", "\u{e9}"] {
            assert!(
                saved::read::<Contents>(&format!(r#"{{"hex":"{digits}"}}"#)).is_err(),
                "{digits}"
            );
        }
    }
}
