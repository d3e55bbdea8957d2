//! Password handling for the HSM tools.
//!
//! A tool converts a password to a [`Secret`] as soon as it's entered. A secret stores only a
//! salted digest, the length, and a few properties. Within one lab, the same password always yields
//! the same secret. The hash is fast and the salt is saved with the lab, so anyone with the saved
//! state can still crack a guessable password.
//!
//! A saved password is replaced with a stand-in, a word that encodes its digest and produces the same
//! secret. `recorded` has the form for an HSM tool's input, and `concealed` has the form for a
//! password that's entered anywhere else.

mod concealed;
mod hex;
mod recorded;
mod salt;

use std::fmt;

use dojo_base::{bytes::to_hex, copying::CopyMistake};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use self::hex::Hex;
pub use self::{
    recorded::{mask_stand_ins, recorded_secrets, stand_in, with_stand_ins},
    salt::Salt,
};

/// A hashed password. The plaintext isn't stored, so it can't be printed or serialized.
#[derive(Clone, Serialize, Deserialize)]
pub struct Secret {
    digest: Hex,
    /// The password's length in characters, not bytes.
    length: usize,
    printable: bool,
    placeholder: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    copy_mistake: Option<CopyMistake>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_colon: bool,
}

impl Secret {
    /// Returns the salted digest in hexadecimal.
    pub fn digest_hex(&self) -> String {
        to_hex(&self.digest.0)
    }

    /// Hashes a password and records its length and other properties.
    ///
    /// During replay, `text` can also be a [`stand_in`] (an encoded password digest), which yields
    /// the same secret as the original password.
    pub fn new(salt: &Salt, text: &str) -> Self {
        if salt.accepts_stand_ins
            && let Some(secret) = Self::from_stand_in(text)
        {
            return secret;
        }
        Self::from_shell_text(salt, text)
    }

    /// Like [`Secret::new`], for a password that a tool was given. See [`Salt::offer`].
    pub fn entered(salt: &Salt, text: &str) -> Self {
        salt.offer(text);
        Self::new(salt, text)
    }

    fn from_password(salt: &Salt, text: &str) -> Self {
        let mut hasher = Sha256::new();
        hasher.update(salt.bytes.0);
        hasher.update(text.as_bytes());
        Self {
            digest: Hex(hasher.finalize().into()),
            length: text.chars().count(),
            printable: !text.contains(|c: char| {
                c.is_control() || c.is_whitespace() || c == char::REPLACEMENT_CHARACTER
            }),
            placeholder: is_placeholder(text),
            copy_mistake: CopyMistake::in_password(text),
            has_colon: text.contains(':'),
        }
    }

    /// Returns the password's length in characters, not bytes.
    pub fn length(&self) -> usize {
        self.length
    }

    /// Returns `true` if the password has only printable characters and no whitespace
    /// (`docs/reference/cmu.md` §7.4).
    pub(crate) fn is_printable(&self) -> bool {
        self.printable
    }

    /// Returns `true` if the password is in angle brackets, like `<NewPassword>` in the AWS docs.
    pub fn is_placeholder(&self) -> bool {
        self.placeholder
    }

    pub(crate) fn has_colon(&self) -> bool {
        self.has_colon
    }

    /// Returns what the password seems to have picked up from being copied, if anything.
    pub fn copy_mistake(&self) -> Option<CopyMistake> {
        self.copy_mistake
    }
}

fn is_placeholder(text: &str) -> bool {
    text.starts_with('<') && text.ends_with('>')
}

impl PartialEq for Secret {
    fn eq(&self, other: &Self) -> bool {
        self.digest.0 == other.digest.0
    }
}

impl Eq for Secret {}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(..)")
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    #[test]
    fn secrets_are_equal_only_for_same_password_and_salt() {
        let salt = Salt::from_seed(1);
        let other_salt = Salt::from_seed(2);
        assert_eq!(Secret::new(&salt, "co12345"), Secret::new(&salt, "co12345"));
        assert_ne!(Secret::new(&salt, "co12345"), Secret::new(&salt, "co12346"));
        assert_ne!(
            Secret::new(&salt, "co12345"),
            Secret::new(&other_salt, "co12345")
        );
    }

    #[test]
    fn debug_output_and_json_omit_password() {
        let secret = Secret::new(&Salt::from_seed(1), "correct-horse");
        let json = saved::write(&secret);
        assert!(!format!("{secret:?}{json}").contains("horse"));
        assert_eq!(saved::read::<Secret>(&json).unwrap(), secret);
    }

    #[test]
    fn records_password_properties() {
        let salt = Salt::from_seed(1);
        assert!(Secret::new(&salt, "<NewPassword>").is_placeholder());
        assert_eq!(Secret::new(&salt, "pässword").length(), 8);
        for bad in ["tab\there", "bell\u{7}ring", "bytes\u{fffd}", "two words"] {
            assert!(!Secret::new(&salt, bad).is_printable(), "{bad:?}");
        }
    }
}
