//! Regular expressions of POSIX, as `grep`, `sed` and `awk` have them, in the syntax of the crate `regex-lite`.

use std::{cmp::Reverse, iter::Peekable, str::Chars};

use regex_lite::{Regex, RegexBuilder, escape};

/// Memory for a compiled expression. It also bounds how long a search can take.
const SIZE_MAX: usize = 100_000;

/// Largest number in `{…}`.
const REPEAT_MAX: u32 = 32767;

/// How an expression is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    /// `\(a\|b\)\+`.
    Basic,
    /// `(a|b)+`.
    Extended,
    /// Every character stands for itself.
    Fixed,
}

/// Why there is no expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wrong {
    /// It has a mistake, in the words of GNU.
    Invalid(&'static str),
    /// It refers to an earlier group.
    Unsupported,
}

/// Returns an expression in the syntax of the crate.
///
/// # Errors
/// [`Wrong`].
pub fn translate(written: &str, syntax: Syntax) -> Result<String, Wrong> {
    if syntax == Syntax::Fixed {
        return Ok(escape(written));
    }
    let mut translation = Translation {
        rest: written.chars().peekable(),
        extended: syntax == Syntax::Extended,
        groups: vec![Vec::new()],
    };
    translation.begin_alternative();
    while let Some(character) = translation.rest.next() {
        translation.take(character)?;
    }
    match translation.groups.pop() {
        Some(alternatives) if translation.groups.is_empty() => Ok(any_of(alternatives)),
        _ => Err(Wrong::Invalid(r"Unmatched ( or \(")),
    }
}

/// Returns an expression that matches what any of these matches. The crate takes the first one that matches, and POSIX
/// the longest one, so the longer ones come first where no group would get another number by that.
pub fn any_of(mut alternatives: Vec<String>) -> String {
    if !alternatives
        .iter()
        .any(|alternative| alternative.contains('('))
    {
        alternatives.sort_by_key(|alternative| Reverse(alternative.len()));
    }
    alternatives.join("|")
}

/// Compiles an expression in the syntax of the crate.
///
/// # Errors
/// [`Wrong::Invalid`] for one that is too large.
pub fn compile(expression: &str, ignores_case: bool) -> Result<Regex, Wrong> {
    let mut builder = RegexBuilder::new(expression);
    let built = builder
        .case_insensitive(ignores_case)
        .size_limit(SIZE_MAX)
        .build();
    built.map_err(|_| Wrong::Invalid("Regular expression too big"))
}

struct Translation<'a> {
    rest: Peekable<Chars<'a>>,
    extended: bool,
    /// The alternatives of each open group. The first ones belong to no group.
    groups: Vec<Vec<String>>,
}

impl Translation<'_> {
    /// Returns the alternative that is translated now.
    fn text(&mut self) -> &mut String {
        self.groups
            .last_mut()
            .and_then(|group| group.last_mut())
            .expect("every group has an alternative")
    }

    fn begin_alternative(&mut self) {
        self.groups
            .last_mut()
            .expect("there is always a group")
            .push(String::new());
    }

    fn take(&mut self, character: char) -> Result<(), Wrong> {
        let is_escaped = character == '\\';
        let character = match is_escaped {
            true => self
                .rest
                .next()
                .ok_or(Wrong::Invalid("Trailing backslash"))?,
            false => character,
        };
        match character {
            '(' | ')' | '{' | '|' | '+' | '?' if is_escaped != self.extended => {
                self.operator(character)
            }
            _ if is_escaped => self.escaped(character),
            '*' => self.operator(character),
            '[' => self.bracket(),
            '^' if !self.extended && !self.text().is_empty() => self.literal('^'),
            '$' if !self.extended && !self.is_at_end() => self.literal('$'),
            '.' | '^' | '$' => {
                self.text().push(character);
                Ok(())
            }
            other => self.literal(other),
        }
    }

    fn literal(&mut self, character: char) -> Result<(), Wrong> {
        *self.text() += &escape(character.encode_utf8(&mut [0; 4]));
        Ok(())
    }

    /// Returns true where an alternative of a basic expression ends.
    fn is_at_end(&self) -> bool {
        let rest: String = self.rest.clone().take(2).collect();
        ["", r"\)", r"\|"].contains(&&*rest)
    }

    fn escaped(&mut self, character: char) -> Result<(), Wrong> {
        match character {
            '1'..='9' => return Err(Wrong::Unsupported),
            'w' | 'W' | 's' | 'S' | 'b' | 'B' | '<' | '>' => self.text().extend(['\\', character]),
            '`' => *self.text() += r"\A",
            '\'' => *self.text() += r"\z",
            other => return self.literal(other),
        }
        Ok(())
    }

    fn operator(&mut self, operator: char) -> Result<(), Wrong> {
        match operator {
            '(' => {
                self.groups.push(Vec::new());
                self.begin_alternative();
            }
            ')' if self.groups.len() > 1 => {
                let group = any_of(self.groups.pop().unwrap_or_default());
                *self.text() += &format!("({group})");
            }
            ')' if self.extended => return self.literal(')'),
            ')' => return Err(Wrong::Invalid(r"Unmatched ) or \)")),
            '|' => self.begin_alternative(),
            // There is nothing to repeat at the start.
            _ if ["", "^"].contains(&&**self.text()) => match self.extended {
                true if operator == '{' => return self.literal('{'),
                true => {}
                false => return self.literal(operator),
            },
            '{' => return self.interval(),
            // A `?` after another operator would have a meaning of its own.
            '?' => *self.text() += "{0,1}",
            other => self.text().push(other),
        }
        Ok(())
    }

    /// Reads `{2}`, `{2,}`, `{,3}` or `{2,3}`, after the brace.
    fn interval(&mut self) -> Result<(), Wrong> {
        let end = if self.extended { "}" } else { r"\}" };
        let rest: String = self.rest.clone().collect();
        let Some((numbers, _)) = rest.split_once(end) else {
            return if self.extended {
                self.literal('{')
            } else {
                Err(Wrong::Invalid(r"Unmatched \{"))
            };
        };
        let (least, most) = numbers.split_once(',').unwrap_or((numbers, numbers));
        let is_number = |digits: &str| digits.bytes().all(|digit| digit.is_ascii_digit());
        if numbers.is_empty() || !is_number(least) || !is_number(most) {
            return match self.extended {
                true => self.literal('{'),
                false => Err(Wrong::Invalid(r"Invalid content of \{\}")),
            };
        }
        let number = |digits: &str, default| {
            if digits.is_empty() {
                default
            } else {
                digits.parse().unwrap_or(u32::MAX)
            }
        };
        let (first, last) = (number(least, 0), number(most, REPEAT_MAX));
        if first > last {
            return Err(Wrong::Invalid(r"Invalid content of \{\}"));
        }
        if last > REPEAT_MAX {
            return Err(Wrong::Invalid("Regular expression too big"));
        }
        let most = if most.is_empty() {
            String::new()
        } else {
            last.to_string()
        };
        *self.text() += &format!("{{{first},{most}}}");
        self.rest.nth(numbers.len() + end.len() - 1);
        Ok(())
    }

    /// Reads `[…]`, after the bracket.
    fn bracket(&mut self) -> Result<(), Wrong> {
        const UNMATCHED: Wrong = Wrong::Invalid("Unmatched [ or [^");
        let mut set = String::from("[");
        if self.rest.next_if_eq(&'^').is_some() {
            set.push('^');
        }
        let start = set.len();
        loop {
            let first = self.rest.next().ok_or(UNMATCHED)?;
            if first == ']' && set.len() > start {
                break;
            }
            if first == '[' && self.rest.next_if_eq(&':').is_some() {
                set += &self
                    .class()
                    .ok_or(Wrong::Invalid("Invalid character class name"))?;
                continue;
            }
            set += &escape(first.encode_utf8(&mut [0; 4]));
            let mut ahead = self.rest.clone();
            if ahead.next() != Some('-') || ahead.next().is_none_or(|next| next == ']') {
                continue;
            }
            let last = self.rest.nth(1).ok_or(UNMATCHED)?;
            if last < first {
                return Err(Wrong::Invalid("Invalid range end"));
            }
            set.push('-');
            set += &escape(last.encode_utf8(&mut [0; 4]));
        }
        *self.text() += &set;
        self.text().push(']');
        Ok(())
    }

    /// Reads the name of a class such as `[:digit:]`, after the colon.
    fn class(&mut self) -> Option<String> {
        const CLASSES: [&str; 12] = [
            "alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct",
            "space", "upper", "xdigit",
        ];
        let rest: String = self.rest.clone().collect();
        let (name, _) = rest
            .split_once(":]")
            .filter(|(name, _)| CLASSES.contains(name))?;
        self.rest.nth(name.len() + 1);
        Some(format!("[:{name}:]"))
    }
}

#[cfg(test)]
mod tests {
    use super::{Syntax::*, *};

    #[test]
    fn expressions_mean_what_they_mean_in_grep() {
        for (syntax, written, text, found) in [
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
            let regex = compile(&translate(written, syntax).unwrap(), false).unwrap();
            assert_eq!(
                regex.find(text).map(|found| found.as_str()),
                found,
                "{written}"
            );
        }
    }

    #[test]
    fn mistakes_are_those_of_gnu() {
        for (syntax, written, wrong) in [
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
                translate(written, syntax),
                Err(Wrong::Invalid(wrong)),
                "{written}"
            );
        }
        assert_eq!(translate(r"\(a\)\1", Basic), Err(Wrong::Unsupported));
        let deep = translate(&"(".repeat(1000), Extended);
        assert_eq!(deep, Err(Wrong::Invalid(r"Unmatched ( or \(")));
        let deep = translate(
            &format!("{}{}", "(".repeat(1000), ")".repeat(1000)),
            Extended,
        )
        .unwrap();
        assert_eq!(
            compile(&deep, false).err(),
            Some(Wrong::Invalid("Regular expression too big"))
        );
    }
}
