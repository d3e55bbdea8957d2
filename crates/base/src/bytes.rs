//! Bytes that need not be text, their saved form, and hexadecimal digits.

use std::{borrow::Cow, fmt::Write};

use serde::{Deserialize, Serialize, Serializer};

/// Bytes on their way from one program to the next. They are saved as text where they are text, and in hexadecimal
/// digits otherwise.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "SavedBytes")]
pub struct Bytes(pub Vec<u8>);

/// The saved form of bytes.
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

/// Returns bytes in hexadecimal digits.
pub fn to_hex(bytes: &[u8]) -> String {
    bytes.iter().fold(
        String::with_capacity(bytes.len() * 2),
        |mut digits, byte| {
            // Writing to a string does not fail.
            let _ = write!(digits, "{byte:02x}");
            digits
        },
    )
}

/// Reads hexadecimal digits; `None` where there are others, or half a byte.
pub fn from_hex(digits: &str) -> Option<Vec<u8>> {
    let value = |digit: &u8| char::from(*digit).to_digit(16);
    let byte = |pair: &[u8]| match pair {
        [high, low] => u8::try_from(value(high)? << 4 | value(low)?).ok(),
        _ => None,
    };
    digits.as_bytes().chunks(2).map(byte).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::saved;

    #[test]
    fn bytes_that_are_no_text_come_back() {
        let bytes = Bytes(vec![0xff, 0, 0x1f]);
        assert_eq!(saved::read::<Bytes>(&saved::write(&bytes)).unwrap(), bytes);
        assert!(saved::read::<Bytes>(r#"{"hex":"f"}"#).is_err());
    }
}
