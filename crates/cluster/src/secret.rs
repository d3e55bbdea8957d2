//! Password handling for the HSM tools.
//!
//! A tool converts a password to a [`Secret`] as soon as it's entered. A secret stores only a
//! salted digest, the length, and a few properties. Within one lab, the same password always yields
//! the same secret. The hash is fast and the salt is saved with the lab, so anyone with the saved
//! state can still crack a guessable password.
//!
//! When a tool's input is recorded, each password is replaced with a [`stand_in`], a word that
//! encodes its digest. Replaying that word produces the same secret. A password that's entered
//! anywhere else is saved as the stand-in from [`Salt::conceal`].

use std::{fmt, ops::Range};

use dojo_base::{
    bytes::{from_hex, to_hex},
    copying::CopyMistake,
    passwords::{self, PasswordMemory, StandIn},
    text::MASK,
};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// The prefix that marks a word as a [`stand_in`] for a password.
const STAND_IN_PREFIX: &str = "typed-digest:";

/// Leading characters that make a tool treat a word as a placeholder, an option, or a comment.
const SIGILS: [char; 3] = ['<', '-', '#'];

/// How a stand-in ends if its password looks miscopied. Recorded attempts depend on these suffixes.
const MISTAKE_SUFFIXES: [(CopyMistake, &str); 4] = [
    (CopyMistake::QuotedPassword, ":a"),
    (CopyMistake::CurlyQuote, ":b"),
    (CopyMistake::LongDash, ":c"),
    (CopyMistake::NonbreakingSpace, ":d"),
];

/// Marks the stand-in for a password that contains a colon, ahead of any other suffix.
const COLON_SUFFIX: &str = ":e";

/// The per-lab salt for password digests and deterministic random bytes.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Salt {
    bytes: Hex,
    /// Whether a [`stand_in`] (an encoded password digest) is accepted as a password. Set this only
    /// during replay. Otherwise, anyone could log in with a digest copied from a saved lab.
    #[serde(skip)]
    pub accepts_stand_ins: bool,
    /// The passwords behind the stand-ins from [`Self::conceal`]. Without it, nothing is concealed.
    #[serde(skip)]
    pub memory: Option<PasswordMemory>,
}

impl PartialEq for Salt {
    fn eq(&self, other: &Self) -> bool {
        self.bytes == other.bytes
    }
}

impl Eq for Salt {}

impl Salt {
    /// Derives a lab's salt from its random seed.
    pub fn from_seed(seed: u64) -> Self {
        let mut hasher = Sha256::new();
        hasher.update(b"hsm-dojo salt 1");
        hasher.update(seed.to_be_bytes());
        Self {
            bytes: Hex(hasher.finalize().into()),
            accepts_stand_ins: false,
            memory: None,
        }
    }

    /// Returns the [stand-in](passwords) for `password`, and remembers the password. Text that
    /// already has a stand-in is returned unchanged.
    pub fn conceal(&self, password: &str) -> String {
        let is_plain = !password.is_empty() && !passwords::has_stand_in(password);
        let Some(memory) = self.memory.as_ref().filter(|_| is_plain) else {
            return password.to_owned();
        };
        let stand_in = self.stand_in(password);
        memory.insert(&stand_in, password);
        stand_in
    }

    /// Like [`Self::conceal`], without remembering the password.
    pub fn stand_in(&self, password: &str) -> String {
        let secret = Secret::from_password(self, password);
        let mistake = MISTAKE_SUFFIXES
            .iter()
            .position(|(mistake, _)| Some(*mistake) == secret.copy_mistake);
        let properties = u8::from(secret.printable)
            | u8::from(secret.placeholder) << 1
            | u8::from(secret.has_colon) << 2
            | mistake.map_or(0, |index| index as u8 + 1) << 3;
        let fields = [&secret.digest.0[..], &[properties]].concat();
        StandIn::write(password, &self.with_check(&fields))
    }

    /// Returns the key under which a password that's made of `parts` is recorded.
    fn joined_key(&self, parts: &str) -> String {
        to_hex(&self.random_bytes(parts))
    }

    /// Encodes a stand-in's fields with check digits, so that a digest that's copied from a saved
    /// lab isn't enough to log in.
    fn with_check(&self, fields: &[u8]) -> String {
        let fields = to_hex(fields);
        let check = to_hex(&self.random_bytes(&fields)[..4]);
        fields + &check
    }

    /// Derives 32 deterministic pseudo-random bytes from the salt and `label`.
    pub fn random_bytes(&self, label: &str) -> [u8; 32] {
        let mut hasher = Sha256::new();
        hasher.update(b"hsm-dojo chance 1");
        hasher.update(self.bytes.0);
        hasher.update(label);
        hasher.finalize().into()
    }
}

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
        let Some(memory) = &salt.memory else {
            return Self::from_concealed(salt, text)
                .unwrap_or_else(|| Self::from_password(salt, text));
        };
        if !passwords::has_stand_in(text) {
            // A replay will have the stand-ins for its parts instead.
            let parts = memory.conceal_parts(text);
            if parts != text {
                memory.insert_joined(salt.joined_key(&parts), salt.stand_in(text));
            }
            return Self::from_password(salt, text);
        }
        // Version 0.2.0 recorded the parts themselves as the key.
        let joined = || {
            memory
                .joined(&salt.joined_key(text))
                .or(memory.joined(text))
        };
        Self::from_concealed(salt, text)
            .or_else(|| Self::from_concealed(salt, &joined()?))
            .unwrap_or_else(|| {
                memory.examine(text);
                Self::from_password(salt, text)
            })
    }

    /// Decodes `text` if all of it is one stand-in from [`Salt::conceal`].
    fn from_concealed(salt: &Salt, text: &str) -> Option<Self> {
        let (_, found) = passwords::stand_ins(text).find(|(_, found)| found.word == text)?;
        let hash = from_hex(found.hash)?;
        let (digest, &[properties, ..]) = hash.split_first_chunk::<32>()? else {
            return None;
        };
        let mistake = usize::from(properties >> 3).checked_sub(1);
        (salt.with_check(&hash[..=digest.len()]) == found.hash).then_some(Self {
            digest: Hex(*digest),
            length: found.characters,
            printable: properties & 1 != 0,
            placeholder: properties & 2 != 0,
            has_colon: properties & 4 != 0,
            copy_mistake: mistake.and_then(|index| Some(MISTAKE_SUFFIXES.get(index)?.0)),
        })
    }

    fn from_stand_in(text: &str) -> Option<Self> {
        let fields = text
            .trim_start_matches(SIGILS)
            .trim_end_matches('>')
            .strip_prefix(STAND_IN_PREFIX)?;
        let (digest, rest) = fields.split_once(':')?;
        let (copy_mistake, rest) = MISTAKE_SUFFIXES
            .iter()
            .find_map(|(mistake, suffix)| Some((Some(*mistake), rest.strip_suffix(suffix)?)))
            .unwrap_or((None, rest));
        let has_colon = rest.ends_with(COLON_SUFFIX);
        let rest = rest.trim_end_matches(COLON_SUFFIX);
        let (length, printable) = rest.split_once(':')?;
        Some(Self {
            digest: Hex(from_hex(digest)?.try_into().ok()?),
            length: length.parse().ok()?,
            printable: printable == "1",
            placeholder: is_placeholder(text),
            copy_mistake,
            has_colon,
        })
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

/// Encodes a password as a single word that replaces the plaintext in recordings and replays.
///
/// The word contains the password's digest and properties. The only plaintext it keeps is leading
/// or trailing punctuation that affects parsing, such as a `-` or angle brackets.
pub fn stand_in(salt: &Salt, password: &str) -> String {
    let Secret {
        digest,
        length,
        printable,
        copy_mistake,
        has_colon,
        ..
    } = Secret::new(salt, password);

    let sigil_count = password.len() - password.trim_start_matches(SIGILS).len();
    let sigils = &password[..sigil_count.min(2)];
    let suffix = if password.ends_with('>') { ">" } else { "" };
    let colon = if has_colon { COLON_SUFFIX } else { "" };
    let mistake = MISTAKE_SUFFIXES
        .iter()
        .find(|(mistake, _)| Some(*mistake) == copy_mistake)
        .map_or("", |(_, suffix)| suffix);
    format!(
        "{sigils}{STAND_IN_PREFIX}{}:{length}:{}{colon}{mistake}{suffix}",
        to_hex(&digest.0),
        u8::from(printable)
    )
}

/// Replaces each password in `line` with a stand-in, which encodes the password's digest.
///
/// `ranges` holds the byte range of each password, in ascending order. A password that's exactly
/// `-h` is left alone, because that's a request for help.
pub fn with_stand_ins(salt: &Salt, line: &str, ranges: Vec<Range<usize>>) -> String {
    let mut redacted = line.to_owned();
    for range in ranges.into_iter().rev() {
        let password = &line[range.clone()];
        if password != "-h" {
            redacted.replace_range(range, &stand_in(salt, password));
        }
    }
    redacted
}

/// Decodes the password stand-ins in a recorded line.
pub fn recorded_secrets(salt: &Salt, line: &str) -> impl Iterator<Item = Secret> {
    let concealed = passwords::stand_ins(line);
    line.split_whitespace()
        .filter_map(|word| Secret::from_stand_in(&word[word.find(STAND_IN_PREFIX)?..]))
        .chain(concealed.filter_map(|(_, found)| Secret::from_concealed(salt, found.word)))
}

/// Prepares a recorded line for display by replacing each password stand-in with asterisks.
pub fn mask_stand_ins(line: &str) -> String {
    let line = passwords::mask(line);
    let mut segments = line.split(STAND_IN_PREFIX);
    let mut output = segments.next().unwrap_or_default().to_owned();
    for segment in segments {
        output.push_str(MASK);
        output.push_str(segment.trim_start_matches(|c: char| c.is_ascii_hexdigit() || c == ':'));
    }
    output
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

/// A 32-byte digest or salt, serialized as 64 hexadecimal digits.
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

    #[test]
    fn stand_in_replays_as_same_secret_without_revealing_password() {
        let live_salt = Salt::from_seed(1);
        assert_ne!(
            Secret::new(&live_salt, &stand_in(&live_salt, "horse")),
            Secret::new(&live_salt, "horse"),
            "stand-ins should only be accepted during replay"
        );

        let salt = Salt {
            accepts_stand_ins: true,
            ..Salt::from_seed(1)
        };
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
            assert!(!word.contains("rse"), "{word}");
            assert!(!word.contains(' '), "{word}");
            assert_eq!(
                saved::write(&Secret::new(&salt, &word)),
                saved::write(&Secret::new(&salt, password)),
                "{word}"
            );
        }

        let recorded = with_stand_ins(&salt, "a horse -h <horse>", vec![2..7, 8..10, 11..18]);
        assert_eq!(mask_stand_ins(&recorded), "a ******** -h <********>");
    }

    #[test]
    fn concealed_password_is_the_same_secret_even_after_a_reload() {
        let reloaded = Salt::from_seed(1);
        let live = Salt {
            memory: Some(PasswordMemory::default()),
            ..reloaded.clone()
        };
        for password in [
            "horse",
            "<horse>",
            "two horses",
            "a:hörse",
            "“horse”",
            "'horse'",
        ] {
            let word = live.conceal(password);
            assert!(!word.contains("rse"), "{word}");
            let (_, found) = passwords::stand_ins(&word).next().unwrap();
            assert_eq!(found.may_have_space(), password.contains(' '));
            assert_eq!(
                saved::write(&Secret::new(&reloaded, &word)),
                saved::write(&Secret::new(&reloaded, password)),
            );
        }

        let joined = format!("{}-{}", live.conceal("sea"), live.conceal("horse"));
        let whole = Secret::new(&live, "sea-horse");
        assert_eq!(Secret::new(&live, &joined), whole);
    }

    #[test]
    fn digest_from_a_saved_lab_is_not_a_password() {
        let salt = Salt::from_seed(1);
        let secret = Secret::new(&salt, "horse");
        let forged = StandIn::write("horse", &format!("{}0100000000", secret.digest_hex()));
        assert_ne!(Secret::new(&salt, &forged), secret);
    }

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
