//! Secrets: an HSM tool has a password as text only between the keyboard and [`Secret::new`].
//!
//! A secret keeps a salted digest (so that equal passwords compare equal within one lab), a length and a few
//! properties. A fast digest with a known salt does not protect a guessable password from somebody who has the saved
//! state.

use std::{fmt, ops::Range};

use dojo_base::{
    bytes::{from_hex, to_hex},
    text::MASK,
};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// The salt of a lab, derived from its seed.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Salt {
    bytes: Hex,
    /// The lab is replayed, so a [`stand_in`] counts as its password. Otherwise a digest from a saved lab would log in.
    #[serde(skip)]
    pub takes_stand_ins: bool,
}

impl PartialEq for Salt {
    fn eq(&self, other: &Self) -> bool {
        self.bytes == other.bytes
    }
}

impl Eq for Salt {}

impl Salt {
    /// Derives the salt of the lab that starts from `seed`.
    pub fn from_seed(seed: u64) -> Self {
        let mut hasher = Sha256::new();
        hasher.update(b"hsm-dojo salt 1");
        hasher.update(seed.to_be_bytes());
        Self {
            bytes: Hex(hasher.finalize().into()),
            takes_stand_ins: false,
        }
    }

    /// Returns 32 bytes of chance for a program. They are the same for the same words.
    pub fn chance(&self, words: &str) -> [u8; 32] {
        let mut hasher = Sha256::new();
        hasher.update(b"hsm-dojo chance 1");
        hasher.update(self.bytes.0);
        hasher.update(words);
        hasher.finalize().into()
    }
}

/// A password as the lab keeps it. It is never printed or serialised in clear.
#[derive(Clone, Serialize, Deserialize)]
pub struct Secret {
    digest: Hex,
    /// Characters, not bytes.
    length: usize,
    printable: bool,
    placeholder: bool,
}

impl Secret {
    /// Computes the digest and the properties of a password. The text itself is not kept. In a replay a
    /// [`stand_in`] gives the secret of the password that it stands for.
    pub fn new(salt: &Salt, text: &str) -> Self {
        Self::of_stand_in(text)
            .filter(|_| salt.takes_stand_ins)
            .unwrap_or_else(|| Self::of_password(salt, text))
    }

    fn of_stand_in(text: &str) -> Option<Self> {
        let fields = text
            .trim_start_matches(SIGNS)
            .trim_end_matches('>')
            .strip_prefix(STAND_IN)?;
        let (digest, rest) = fields.split_once(':')?;
        let (length, printable) = rest.split_once(':')?;
        Some(Self {
            digest: Hex(from_hex(digest)?.try_into().ok()?),
            length: length.parse().ok()?,
            printable: printable == "1",
            placeholder: is_placeholder(text),
        })
    }

    fn of_password(salt: &Salt, text: &str) -> Self {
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
        }
    }

    /// Returns the number of characters.
    pub fn length(&self) -> usize {
        self.length
    }

    /// Returns true if every character is printable and none is a blank (`docs/reference/cmu.md` 7.4).
    pub fn is_printable(&self) -> bool {
        self.printable
    }

    /// Returns true if the password was written in angle brackets, as a manual writes `<NewPassword>`.
    pub fn is_placeholder(&self) -> bool {
        self.placeholder
    }
}

/// What a stand-in begins with.
const STAND_IN: &str = "typed-digest:";

/// Signs at the start of a word that give it a meaning for a tool: a placeholder, an option, a comment.
const SIGNS: [char; 3] = ['<', '-', '#'];

fn is_placeholder(text: &str) -> bool {
    text.starts_with('<') && text.ends_with('>')
}

/// Returns one word that every tool takes as it takes this password. It has the digest, and of the password only the
/// signs to which a tool reacts. So a line can be recorded and typed again without its password.
pub fn stand_in(salt: &Salt, password: &str) -> String {
    let Secret {
        digest,
        length,
        printable,
        ..
    } = Secret::new(salt, password);
    let signs = &password[..password.len() - password.trim_start_matches(SIGNS).len()];
    let (signs, end) = (
        &signs[..signs.len().min(2)],
        if password.ends_with('>') { ">" } else { "" },
    );
    format!(
        "{signs}{STAND_IN}{}:{length}:{}{end}",
        to_hex(&digest.0),
        u8::from(printable)
    )
}

/// Returns a line with stand-ins in these places, which are in order. A request for help is no password.
pub fn with_stand_ins(salt: &Salt, line: &str, places: Vec<Range<usize>>) -> String {
    let mut kept = line.to_owned();
    for place in places
        .into_iter()
        .rev()
        .filter(|place| &line[place.clone()] != "-h")
    {
        kept.replace_range(place.clone(), &stand_in(salt, &line[place]));
    }
    kept
}

/// Returns a recorded line for people to read: with a mask in place of each stand-in.
pub fn masked(line: &str) -> String {
    let mut parts = line.split(STAND_IN);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |shown, part| {
        shown + MASK + part.trim_start_matches(|c: char| c.is_ascii_hexdigit() || c == ':')
    })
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

/// 32 bytes, serialised as hexadecimal digits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
struct Hex([u8; 32]);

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
    fn equal_passwords_compare_equal_in_one_lab_and_differ_between_labs() {
        let (here, there) = (Salt::from_seed(1), Salt::from_seed(2));
        assert_eq!(Secret::new(&here, "co12345"), Secret::new(&here, "co12345"));
        assert_ne!(Secret::new(&here, "co12345"), Secret::new(&here, "co12346"));
        assert_ne!(
            Secret::new(&here, "co12345"),
            Secret::new(&there, "co12345")
        );
    }

    #[test]
    fn the_text_is_in_no_print_and_no_json() {
        let secret = Secret::new(&Salt::from_seed(1), "correct-horse");
        let json = saved::write(&secret);
        assert!(!format!("{secret:?}{json}").contains("horse"));
        assert_eq!(saved::read::<Secret>(&json).unwrap(), secret);
    }

    #[test]
    fn properties_of_the_text_are_kept() {
        let salt = Salt::from_seed(1);
        assert!(Secret::new(&salt, "<NewPassword>").is_placeholder());
        assert_eq!(Secret::new(&salt, "pässword").length(), 8);
        for bad in ["tab\there", "bell\u{7}ring", "bytes\u{fffd}", "two words"] {
            assert!(!Secret::new(&salt, bad).is_printable(), "{bad:?}");
        }
    }

    #[test]
    fn a_stand_in_is_the_same_secret_without_the_password() {
        let (live, salt) = (
            Salt::from_seed(1),
            Salt {
                takes_stand_ins: true,
                ..Salt::from_seed(1)
            },
        );
        assert_ne!(
            Secret::new(&live, &stand_in(&live, "horse")),
            Secret::new(&live, "horse"),
            "only in a replay"
        );
        for password in [
            "correct-horse",
            "<horse>",
            "<horse",
            "---horse",
            "#horse",
            "two horses",
            "hörse>",
            "",
        ] {
            let word = stand_in(&salt, password);
            assert!(!word.contains("rse") && !word.contains(' '), "{word}");
            assert_eq!(
                saved::write(&Secret::new(&salt, &word)),
                saved::write(&Secret::new(&salt, password)),
                "{word}"
            );
        }
        assert_eq!(
            masked(&with_stand_ins(
                &salt,
                "a horse -h <horse>",
                vec![2..7, 8..10, 11..18]
            )),
            "a ******** -h <********>"
        );
    }

    #[test]
    fn a_damaged_digest_is_an_error() {
        for digest in ["", "xyz", &"g".repeat(64), &"é".repeat(32)] {
            assert!(
                saved::read::<Hex>(&saved::write(digest)).is_err(),
                "{digest}"
            );
        }
    }
}
