//! Translates POSIX regular expressions into `regex-lite` syntax for `grep`, `sed`, `awk`, and Bash.
//!
//! Globs and jq's Oniguruma syntax have their own translators, because the three disagree about
//! escapes and sets.

use std::{cmp::Reverse, collections::BTreeSet, iter::Peekable, str::Chars};

use regex_lite::{Regex, RegexBuilder, escape};

/// The memory limit for a compiled regex, in bytes. Search time grows with the regex's size, so
/// this also keeps searches from getting too slow.
const SIZE_MAX: usize = 100_000;

/// The largest repetition count allowed in `{…}`.
const REPEAT_MAX: u32 = 32767;

/// The names of the POSIX character classes.
pub(crate) const CLASSES: [&str; 12] = [
    "alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space",
    "upper", "xdigit",
];

const BACKREFERENCE: PatternError = PatternError::Unsupported(r"backreferences such as \1");

const UNCLOSED_SET: PatternError = PatternError::Invalid("Unmatched [ or [^");

const INVALID_RANGE: PatternError = PatternError::Invalid("Invalid range end");

const NOTHING_TO_REPEAT: PatternError =
    PatternError::Invalid("Invalid preceding regular expression");

/// The regular expression syntax to use when interpreting a pattern.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Syntax {
    /// POSIX basic syntax (BRE), such as `\(a\|b\)\+`.
    Basic,
    /// POSIX extended syntax (ERE), such as `(a|b)+`.
    Extended,
    /// Like [`Self::Extended`], but a misplaced repetition or `-` is an error, as with `=~`.
    /// Alternatives aren't sorted, so the caller has to find the longest match.
    StrictExtended,
    /// A literal string with no special characters, as with `grep -F`.
    Fixed,
}

/// An error from translating or compiling a pattern.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PatternError {
    /// The pattern is malformed or too large. Contains the error message that GNU tools print.
    Invalid(&'static str),
    /// Contains the user-facing name of a feature that `regex-lite` doesn't support.
    Unsupported(&'static str),
}

/// A translated pattern, and the parts of it that a real locale can affect.
#[derive(Default)]
pub(crate) struct Translation {
    pub source: String,
    pub ranges: Vec<(char, char)>,
    /// The POSIX classes that the pattern depends on, including through escapes such as `\w`.
    pub classes: BTreeSet<&'static str>,
}

/// Translates a pattern into `regex-lite` syntax.
///
/// # Errors
/// Fails if the pattern is malformed or uses an unsupported feature.
pub(crate) fn translate(pattern: &str, syntax: Syntax) -> Result<String, PatternError> {
    Ok(translate_with_details(pattern, syntax)?.source)
}

/// Like [`translate`], but also returns the pattern's ranges and classes.
pub(crate) fn translate_with_details(
    pattern: &str,
    syntax: Syntax,
) -> Result<Translation, PatternError> {
    if syntax == Syntax::Fixed {
        return Ok(Translation {
            source: escape(pattern),
            ..Translation::default()
        });
    }

    let mut translator = Translator {
        rest: pattern.chars().peekable(),
        extended: syntax != Syntax::Basic,
        strict: syntax == Syntax::StrictExtended,
        groups: vec![Vec::new()],
        ranges: Vec::new(),
        classes: BTreeSet::new(),
    };
    translator.start_alternative();
    while let Some(character) = translator.rest.next() {
        translator.translate_token(character)?;
    }

    match translator.groups.pop() {
        Some(alternatives) if translator.groups.is_empty() => Ok(Translation {
            source: translator.join(alternatives),
            ranges: translator.ranges,
            classes: translator.classes,
        }),
        _ => Err(PatternError::Invalid(r"Unmatched ( or \(")),
    }
}

/// Returns `true` if an extended `pattern` ends before the `]` that would close a set.
pub(crate) fn ends_in_set(pattern: &str) -> bool {
    translate(pattern, Syntax::Extended) == Err(UNCLOSED_SET)
}

/// Joins translated patterns into an alternation.
///
/// `regex-lite` picks the first alternative that matches, but POSIX picks the longest. To
/// approximate that, longer patterns go first unless reordering them could renumber a group.
pub(crate) fn any_of(mut alternatives: Vec<String>) -> String {
    let has_groups = alternatives.iter().any(|pattern| pattern.contains('('));
    if !has_groups {
        alternatives.sort_by_key(|pattern| Reverse(pattern.len()));
    }
    alternatives.join("|")
}

/// Compiles a pattern that's already in `regex-lite` syntax.
///
/// # Errors
/// Fails if the pattern is too large.
pub(crate) fn compile(pattern: &str, ignore_case: bool) -> Result<Regex, PatternError> {
    RegexBuilder::new(pattern)
        .case_insensitive(ignore_case)
        .size_limit(SIZE_MAX)
        .build()
        .map_err(|_| PatternError::Invalid("Regular expression too big"))
}

/// Returns `true` if the range has the same ASCII characters in the C and English locales, or is
/// backward in both.
pub(crate) fn is_portable_range((first, last): (char, char)) -> bool {
    // An English locale sorts `$` with the currency symbols.
    let is_punctuation = |it: char| it.is_ascii_punctuation() && it != '$';
    matches!(
        (first, last),
        ('0'..='9', '0'..='9') | ('a'..='z', 'a'..='z') | ('A'..='Z', 'A'..='Z')
    ) || (first..=last).chain([first, last]).all(is_punctuation)
}

struct Translator<'a> {
    rest: Peekable<Chars<'a>>,
    extended: bool,
    strict: bool,
    /// A stack of open groups, each with its translated alternatives. The first entry is the
    /// pattern's top level.
    groups: Vec<Vec<String>>,
    ranges: Vec<(char, char)>,
    classes: BTreeSet<&'static str>,
}

impl Translator<'_> {
    /// Returns the output buffer for the alternative that's currently being translated.
    fn output(&mut self) -> &mut String {
        self.groups
            .last_mut()
            .and_then(|group| group.last_mut())
            .expect("every group should have an alternative")
    }

    fn join(&self, mut alternatives: Vec<String>) -> String {
        if !self.strict {
            return any_of(alternatives);
        }
        // glibc treats `(|a)` as `(a|)`.
        if matches!(&alternatives[..], [first, _, ..] if first.is_empty()) {
            alternatives.swap(0, 1);
        }
        alternatives.join("|")
    }

    fn start_alternative(&mut self) {
        self.groups
            .last_mut()
            .expect("the top-level group should still be open")
            .push(String::new());
    }

    /// Translates the token that starts with `first`, consuming the rest of the token.
    fn translate_token(&mut self, first: char) -> Result<(), PatternError> {
        let is_escaped = first == '\\';
        let character = if is_escaped {
            self.rest
                .next()
                .ok_or(PatternError::Invalid("Trailing backslash"))?
        } else {
            first
        };

        let anchors = if is_escaped { "bB<>`'" } else { "^$" };
        let is_repeated = self.rest.peek().is_some_and(|next| "*+?{".contains(*next));
        if self.strict && is_repeated && anchors.contains(character) {
            return Err(NOTHING_TO_REPEAT);
        }

        match character {
            // These are operators only if escaped in basic syntax, or unescaped in extended syntax.
            '(' | ')' | '{' | '|' | '+' | '?' if is_escaped != self.extended => {
                self.operator(character)
            }
            character if is_escaped => self.escaped(character),
            '*' => self.operator(character),
            '[' => self.bracket(),
            '^' if !self.extended && !self.output().is_empty() => self.literal('^'),
            '$' if !self.extended && !self.is_at_end() => self.literal('$'),
            '.' | '^' | '$' => {
                self.output().push(character);
                Ok(())
            }
            other => self.literal(other),
        }
    }

    fn literal(&mut self, character: char) -> Result<(), PatternError> {
        *self.output() += &escape(character.encode_utf8(&mut [0; 4]));
        Ok(())
    }

    /// Returns `true` if the current alternative has no input left. In basic syntax, `$` is an
    /// anchor only in that position.
    fn is_at_end(&self) -> bool {
        let rest: String = self.rest.clone().take(2).collect();
        ["", r"\)", r"\|"].contains(&&*rest)
    }

    fn escaped(&mut self, character: char) -> Result<(), PatternError> {
        match character {
            '1'..='9' => return Err(BACKREFERENCE),
            'w' | 'W' | 's' | 'S' | 'b' | 'B' | '<' | '>' => {
                let is_space = matches!(character, 's' | 'S');
                self.classes
                    .insert(if is_space { "space" } else { "alnum" });
                self.output().extend(['\\', character]);
            }
            '`' => *self.output() += r"\A",
            '\'' => *self.output() += r"\z",
            other => return self.literal(other),
        }
        Ok(())
    }

    fn operator(&mut self, operator: char) -> Result<(), PatternError> {
        let is_at_start = matches!(self.output().as_str(), "" | "^");
        match operator {
            '(' => {
                self.groups.push(Vec::new());
                self.start_alternative();
            }
            ')' if self.groups.len() > 1 => {
                let alternatives = self.groups.pop().unwrap_or_default();
                let group = self.join(alternatives);
                *self.output() += &format!("({group})");
            }
            ')' if self.extended => return self.literal(')'),
            ')' => return Err(PatternError::Invalid(r"Unmatched ) or \)")),
            '|' => self.start_alternative(),
            _ if is_at_start && self.strict => return Err(NOTHING_TO_REPEAT),
            // These operators have nothing to repeat here. Basic syntax treats them all as
            // literals. Extended syntax treats `{` as a literal and ignores the others.
            '*' | '+' | '?' | '{' if is_at_start => {
                if !self.extended || operator == '{' {
                    return self.literal(operator);
                }
            }
            '{' => return self.interval(),
            // Write `?` as `{0,1}`, because `regex-lite` would read `a*?` as a lazy `a*`.
            '?' => *self.output() += "{0,1}",
            other => self.output().push(other),
        }
        Ok(())
    }

    /// Translates an interval such as `{2}`, `{2,}`, `{,3}`, or `{2,3}`, starting after the `{`.
    fn interval(&mut self) -> Result<(), PatternError> {
        let terminator = if self.extended { "}" } else { r"\}" };
        let rest: String = self.rest.clone().collect();
        let Some((bounds, _)) = rest.split_once(terminator) else {
            return self.malformed_interval(r"Unmatched \{");
        };

        let (min_digits, max_digits) = bounds.split_once(',').unwrap_or((bounds, bounds));
        let is_numeric = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        if bounds.is_empty() || !is_numeric(min_digits) || !is_numeric(max_digits) {
            return self.malformed_interval(r"Invalid content of \{\}");
        }

        let parse_bound = |digits: &str, default| {
            if digits.is_empty() {
                default
            } else {
                digits.parse().unwrap_or(u32::MAX)
            }
        };
        let min = parse_bound(min_digits, 0);
        let max = parse_bound(max_digits, REPEAT_MAX);
        if min > max {
            return Err(PatternError::Invalid(r"Invalid content of \{\}"));
        }
        if max > REPEAT_MAX {
            return Err(PatternError::Invalid("Regular expression too big"));
        }

        let upper_bound = if max_digits.is_empty() {
            String::new()
        } else {
            max.to_string()
        };
        *self.output() += &format!("{{{min},{upper_bound}}}");
        self.rest.nth(bounds.len() + terminator.len() - 1);
        Ok(())
    }

    /// Handles a `{` that doesn't start a valid interval. It's a literal in extended syntax and an
    /// error in basic or strict syntax.
    fn malformed_interval(&mut self, message: &'static str) -> Result<(), PatternError> {
        if self.extended && !self.strict {
            self.literal('{')
        } else {
            Err(PatternError::Invalid(message))
        }
    }

    /// Translates a bracket expression, starting after the `[`.
    fn bracket(&mut self) -> Result<(), PatternError> {
        let mut set = String::from("[");
        if self.rest.next_if_eq(&'^').is_some() {
            set.push('^');
        }

        let start = set.len();
        loop {
            let first = self.rest.next().ok_or(UNCLOSED_SET)?;
            // A `]` is a literal if it's the first character in the set.
            if first == ']' && set.len() > start {
                break;
            }
            if first == '[' && self.rest.next_if_eq(&':').is_some() {
                set += &self
                    .class()
                    .ok_or(PatternError::Invalid("Invalid character class name"))?;
                self.reject_range()?;
                continue;
            }
            if self.strict && first == '[' && matches!(self.rest.peek(), Some('.' | '=')) {
                return Err(PatternError::Unsupported(
                    "[.x.] or [=x=] in a bracket expression",
                ));
            }
            set += &escape(first.encode_utf8(&mut [0; 4]));

            if !self.at_range_hyphen() {
                continue;
            }
            let last = self.rest.nth(1).ok_or(UNCLOSED_SET)?;
            if self.strict && last == '[' && self.rest.peek() == Some(&':') {
                return Err(INVALID_RANGE);
            }
            if last < first && self.strict && !is_portable_range((first, last)) {
                return Err(PatternError::Unsupported(
                    "a locale-dependent range such as [a-Z]",
                ));
            }
            if last < first {
                return Err(INVALID_RANGE);
            }
            self.ranges.push((first, last));
            set.push('-');
            set += &escape(last.encode_utf8(&mut [0; 4]));
            self.reject_range()?;
        }

        *self.output() += &set;
        self.output().push(']');
        Ok(())
    }

    /// A `-` forms a range unless it's the last character in the set.
    fn at_range_hyphen(&self) -> bool {
        let mut ahead = self.rest.clone();
        ahead.next() == Some('-') && ahead.next().is_some_and(|next| next != ']')
    }

    /// Call this after a class or range, which can't start another range as in `[0-9-_]`.
    fn reject_range(&self) -> Result<(), PatternError> {
        if self.strict && self.at_range_hyphen() {
            return Err(INVALID_RANGE);
        }
        Ok(())
    }

    /// Translates a character class such as `[:digit:]`, starting after the `[:`. Returns `None` if
    /// the class is unknown or unterminated.
    fn class(&mut self) -> Option<String> {
        let rest: String = self.rest.clone().collect();
        let (name, _) = rest.split_once(":]")?;
        self.classes
            .insert(CLASSES.into_iter().find(|class| *class == name)?);
        self.rest.nth(name.len() + 1);
        Some(format!("[:{name}:]"))
    }
}

#[cfg(test)]
mod tests {
    use super::{Syntax::*, *};

    #[test]
    fn translated_patterns_match_like_grep() {
        for (syntax, pattern, text, expected) in [
            (Basic, r"a\+(b)", "xaa(b)", Some("aa(b)")),
            (Basic, r"\(a\|ab\)c*", "abcc", Some("abcc")),
            (Basic, "*a", "b*a", Some("*a")),
            (Basic, "a^b$c", "a^b$c", Some("a^b$c")),
            (Basic, "^b$", "ab", None),
            (Basic, r"x\{2,3\}", "xxxx", Some("xxx")),
            (Extended, "error|errors", "2 errors", Some("errors")),
            (Extended, "a{2}?b", "aab", Some("aab")),
            (Extended, "x{1", "x{1", Some("x{1")),
            (Extended, "[]a-c-]+", "x-b]", Some("-b]")),
            (Extended, r"[^[:space:]\]+", r"ab\c", Some("ab")),
            (Extended, r"\<cat\>", "concat cat", Some("cat")),
            (Fixed, "a.*", "a.*", Some("a.*")),
        ] {
            let regex = compile(&translate(pattern, syntax).unwrap(), false).unwrap();
            assert_eq!(
                regex.find(text).map(|found| found.as_str()),
                expected,
                "{pattern}"
            );
        }
    }

    #[test]
    fn invalid_patterns_produce_gnu_error_messages() {
        for (syntax, pattern, message) in [
            (Extended, "(a", r"Unmatched ( or \("),
            (Basic, r"a\)", r"Unmatched ) or \)"),
            (Basic, r"a\{1", r"Unmatched \{"),
            (Extended, "a{2,1}", r"Invalid content of \{\}"),
            (Extended, "a{40000}", "Regular expression too big"),
            (Basic, "[a", "Unmatched [ or [^"),
            (Basic, "[b-a]", "Invalid range end"),
            (Basic, "[[:word:]]", "Invalid character class name"),
            (Basic, r"a\", "Trailing backslash"),
        ] {
            assert_eq!(
                translate(pattern, syntax),
                Err(PatternError::Invalid(message)),
                "{pattern}"
            );
        }
        assert_eq!(translate(r"\(a\)\1", Basic), Err(BACKREFERENCE));

        let unclosed = translate(&"(".repeat(1000), Extended);
        assert_eq!(unclosed, Err(PatternError::Invalid(r"Unmatched ( or \(")));

        let nested = format!("{}{}", "(".repeat(1000), ")".repeat(1000));
        let translated = translate(&nested, Extended).unwrap();
        assert_eq!(
            compile(&translated, false).err(),
            Some(PatternError::Invalid("Regular expression too big"))
        );
    }
}
