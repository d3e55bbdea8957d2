//! The stand-ins that replace the passwords in an HSM tool's recorded input.

use std::ops::Range;

use dojo_base::{
    bytes::{from_hex, to_hex},
    copying::CopyMistake,
    passwords,
    text::MASK,
};

use super::{Hex, Salt, Secret, is_placeholder};

/// The prefix that marks a word as a [`stand_in`] for a password.
const STAND_IN_PREFIX: &str = "typed-digest:";

/// Leading characters that make a tool treat a word as a placeholder, an option, or a comment.
const SIGILS: [char; 3] = ['<', '-', '#'];

/// How a stand-in ends if its password looks miscopied. Recorded attempts depend on these suffixes.
pub(super) const MISTAKE_SUFFIXES: [(CopyMistake, &str); 4] = [
    (CopyMistake::QuotedPassword, ":a"),
    (CopyMistake::CurlyQuote, ":b"),
    (CopyMistake::LongDash, ":c"),
    (CopyMistake::NonbreakingSpace, ":d"),
];

/// Marks the stand-in for a password that contains a colon, ahead of any other suffix.
const COLON_SUFFIX: &str = ":e";

impl Secret {
    pub(super) fn from_stand_in(text: &str) -> Option<Self> {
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

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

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
}
