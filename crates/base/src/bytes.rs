//! Serializable byte strings and hex encoding.

use std::borrow::Cow;

use serde::{Deserialize, Serialize, Serializer};

/// A byte string that serializes as text if it's valid UTF-8, and as hex otherwise.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "SavedBytes")]
pub struct Bytes(pub Vec<u8>);

/// The serialized form of [`Bytes`]: `{"text": "..."}` or `{"hex": "..."}`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum SavedBytes<'a> {
    Text(Cow<'a, str>),
    Hex(String),
}

impl AsRef<[u8]> for Bytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl Serialize for Bytes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let saved = match std::str::from_utf8(&self.0) {
            Ok(text) => SavedBytes::Text(text.into()),
            Err(_) => SavedBytes::Hex(to_hex(&self.0)),
        };
        saved.serialize(serializer)
    }
}

impl TryFrom<SavedBytes<'_>> for Bytes {
    type Error = &'static str;

    fn try_from(saved: SavedBytes<'_>) -> Result<Self, Self::Error> {
        match saved {
            SavedBytes::Text(text) => Ok(Self(text.into_owned().into_bytes())),
            SavedBytes::Hex(digits) => from_hex(&digits)
                .map(Self)
                .ok_or("invalid hexadecimal data"),
        }
    }
}

/// Encodes `bytes` as lowercase hex, with no separators.
pub fn to_hex(bytes: &[u8]) -> String {
    base16ct::lower::encode_string(bytes)
}

/// Decodes uppercase or lowercase hex. Returns `None` if `digits` has an odd length or contains
/// anything but hex digits.
pub fn from_hex(digits: &str) -> Option<Vec<u8>> {
    base16ct::mixed::decode_vec(digits).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::saved;

    #[test]
    fn binary_data_round_trips_as_hex() {
        let bytes = Bytes(vec![0xff, 0, 0x1f]);
        assert_eq!(saved::read::<Bytes>(&saved::write(&bytes)).unwrap(), bytes);
        assert!(saved::read::<Bytes>(r#"{"hex":"f"}"#).is_err());
    }
}
