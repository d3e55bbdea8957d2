//! The saved form of a digest or salt.

use dojo_base::bytes::{from_hex, to_hex};
use serde::{Deserialize, Serialize};

/// A 32-byte digest or salt, serialized as 64 hexadecimal digits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(super) struct Hex(pub [u8; 32]);

impl From<Hex> for String {
    fn from(hex: Hex) -> Self {
        to_hex(&hex.0)
    }
}

impl TryFrom<String> for Hex {
    type Error = &'static str;

    fn try_from(digits: String) -> Result<Self, Self::Error> {
        from_hex(&digits)
            .and_then(|bytes| bytes.try_into().ok())
            .map(Self)
            .ok_or("a digest must be 64 hexadecimal digits")
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    #[test]
    fn rejects_malformed_digest() {
        for digest in ["", "xyz", &"g".repeat(64), &"é".repeat(32)] {
            assert!(
                saved::read::<Hex>(&saved::write(digest)).is_err(),
                "{digest}"
            );
        }
    }
}
