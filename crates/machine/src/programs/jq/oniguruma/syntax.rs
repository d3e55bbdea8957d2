//! Translates Oniguruma syntax into `regex-lite` syntax.
//!
//! The two look alike but differ in many details, so a construct is accepted only if it's known to
//! match the same text in real `jq`.

use std::collections::BTreeSet;

use regex_lite::escape;

use super::RegexError::{self, Invalid};
use crate::support::expression::CLASSES;

/// The largest count allowed in `{…}`. Oniguruma rejects anything larger.
const REPEAT_MAX: u32 = 100_000;

/// A search needs memory in proportion to the pattern's size times its number of groups.
const GROUPS_MAX: usize = 50;

#[derive(Default)]
pub(super) struct Translation {
    pub source: String,
    /// The POSIX classes that the pattern depends on, including through escapes such as `\w`.
    pub classes: BTreeSet<&'static str>,
    /// Whether any part of the pattern ignores case.
    pub ignores_case: bool,
    /// Whether `^` and `$` match on every line. This flag isn't included in `source`.
    pub is_multiline: bool,
}

/// Translates `pattern`. `flags` is the optional argument of a function such as `test`.
pub(super) fn translate(pattern: &str, flags: &str) -> Result<Translation, RegexError> {
    if let Some(flag) = flags.chars().find(|flag| !"gix".contains(*flag)) {
        return Err(format!("the {flag} flag").into());
    }
    let mut translator = Translator {
        rest: pattern,
        output: Translation::default(),
        ignores_whitespace: flags.contains('x'),
        has_late_flags: false,
        depth: 0,
        group_count: 0,
    };
    translator.output.ignores_case = flags.contains('i');
    while let Some(character) = translator.next_token() {
        translator.token(character)?;
    }
    if translator.depth > 0 {
        return Err(Invalid("end pattern with unmatched parenthesis"));
    }
    Ok(translator.output)
}

/// Something that matches one character, either on its own or in a set.
enum Member {
    Character(char),
    /// Contains `regex-lite` syntax such as `\d`.
    Class(String),
}

struct Translator<'a> {
    rest: &'a str,
    output: Translation,
    ignores_whitespace: bool,
    /// Whether flags appeared after the start of the pattern. Oniguruma versions disagree about
    /// whether `a(?i)b|c` means `a(?i:b|c)`.
    has_late_flags: bool,
    /// The number of open groups.
    depth: usize,
    group_count: usize,
}

impl<'a> Translator<'a> {
    fn token(&mut self, first: char) -> Result<(), RegexError> {
        match first {
            '(' => return self.open_group(),
            '|' if self.has_late_flags => return Err("| after flags such as (?i)".into()),
            '|' | '^' | '$' => {
                self.output.source.push(first);
                return Ok(());
            }
            '\\' if self.anchor() => return Ok(()),
            '*' | '+' | '?' if self.output.source.is_empty() => {
                return Err(Invalid("target of repeat operator is not specified"));
            }
            '*' | '+' | '?' => return Err(format!("a {first} in this position").into()),
            '{' if starts_count(self.rest) => return Err("a {…} in this position".into()),
            ')' => {
                self.depth = self
                    .depth
                    .checked_sub(1)
                    .ok_or(Invalid("unmatched close parenthesis"))?;
                self.output.source.push(')');
            }
            '.' => self.output.source.push('.'),
            '[' => self.set()?,
            '\\' => {
                let member = self.escaped()?;
                self.push(&member);
            }
            _ => self.push(&Member::Character(first)),
        }
        self.repetition()
    }

    /// Translates an anchor such as `\b`, starting after the backslash. Returns `false` if there
    /// isn't one.
    fn anchor(&mut self) -> bool {
        let Some(letter) = self.next_if_in("AzbB") else {
            return false;
        };
        if matches!(letter, 'b' | 'B') {
            self.output.classes.insert("alnum");
        }
        self.output.source.extend(['\\', letter]);
        true
    }

    /// Translates the repetition operator that comes next, if any.
    fn repetition(&mut self) -> Result<(), RegexError> {
        self.skip_ignored();
        if let Some(operator) = self.next_if_in("*+?") {
            self.output.source.push(operator);
        } else if let Some(after) = self.rest.strip_prefix('{').filter(|it| starts_count(it)) {
            self.rest = after;
            let bounds = self.take_while(|it| it.is_ascii_digit() || it == ',');
            if !self.eat("}") || !is_valid_count(bounds) {
                return Err("this form of {…}".into());
            }
            self.output.source += &format!("{{{bounds}}}");
            if !bounds.contains(',') && self.eat("?") {
                return Err("a ? after an exact count".into());
            }
        } else {
            return Ok(());
        }

        if self.eat("+") {
            return Err("possessive repetition".into());
        }
        if self.eat("?") {
            self.output.source.push('?');
        }
        Ok(())
    }

    fn open_group(&mut self) -> Result<(), RegexError> {
        self.group_count += 1;
        if self.group_count > GROUPS_MAX {
            return Err(format!("more than {GROUPS_MAX} groups").into());
        }
        if ["?=", "?!", "?<=", "?<!"].iter().any(|it| self.eat(it)) {
            return Err("lookahead or lookbehind".into());
        }
        if self.eat("?<") {
            let name = self.take_while(|it| it.is_ascii_alphanumeric() || it == '_');
            if !name.starts_with(|it: char| !it.is_ascii_digit()) || !self.eat(">") {
                return Err("a group name that isn't an identifier".into());
            }
            self.output.source += &format!("(?<{name}>");
        } else if self.eat("?") {
            return self.flags();
        } else {
            self.output.source.push('(');
        }
        self.depth += 1;
        Ok(())
    }

    /// Translates `(?flags)` or `(?flags:`, starting after the `?`.
    fn flags(&mut self) -> Result<(), RegexError> {
        let flags = self.take_while(|it| "imsx".contains(it));
        let opens_group = match self.next().ok_or(Invalid("end pattern in group"))? {
            ':' => true,
            ')' if !flags.is_empty() => false,
            other => return Err(format!("the syntax (?{flags}{other}").into()),
        };
        let is_at_start = self.output.source.is_empty();
        if flags.contains(['m', 'x']) && (opens_group || !is_at_start) {
            return Err("changing the m or x flag partway".into());
        }
        self.output.ignores_case |= flags.contains('i');
        self.output.is_multiline |= flags.contains('m');
        self.ignores_whitespace |= flags.contains('x');

        let flags = flags.replace(['m', 'x'], "");
        if opens_group {
            self.depth += 1;
            self.output.source += &format!("(?{flags}:");
        } else if !flags.is_empty() {
            self.has_late_flags |= !is_at_start;
            self.output.source += &format!("(?{flags})");
        }
        Ok(())
    }

    /// Translates a set, starting after the `[`.
    fn set(&mut self) -> Result<(), RegexError> {
        let open = if self.eat("^") { "[^" } else { "[" };
        if self.rest.rfind(']') == Some(0) {
            return Err(Invalid("empty char-class"));
        }
        self.output.source += open;
        loop {
            // The first member can be a `]`.
            let first = self.set_member()?;
            self.push(&first);
            if !self.rest.starts_with("-]") && self.eat("-") {
                let last = self.set_member()?;
                match (first, &last) {
                    (Member::Character(first), Member::Character(last)) if first <= *last => {}
                    (Member::Character(_), Member::Character(_)) => {
                        return Err(Invalid("empty range in char class"));
                    }
                    _ => return Err("a - next to a class in the middle of a set".into()),
                }
                self.output.source.push('-');
                self.push(&last);
            }
            if self.eat("]") {
                self.output.source.push(']');
                return Ok(());
            }
        }
    }

    fn set_member(&mut self) -> Result<Member, RegexError> {
        match self.next().ok_or(Invalid("premature end of char-class"))? {
            '\\' => self.escaped(),
            '[' if self.eat(":") => self.named_class(),
            other => Ok(Member::Character(other)),
        }
    }

    /// Reads a class such as `[:digit:]` or `[:^digit:]`, starting after the `[:`.
    fn named_class(&mut self) -> Result<Member, RegexError> {
        let negation = if self.eat("^") { "^" } else { "" };
        let name = self.take_while(|it| it.is_ascii_lowercase());
        let class = match name {
            "word" => Some("alnum"),
            "ascii" => Some("ascii"),
            _ => CLASSES.into_iter().find(|class| *class == name),
        };
        let class = class.filter(|_| self.eat(":]")).ok_or("an unknown class")?;
        self.output.classes.insert(class);
        Ok(Member::Class(format!("[:{negation}{name}:]")))
    }

    /// Reads an escape sequence, starting after the backslash.
    fn escaped(&mut self) -> Result<Member, RegexError> {
        let letter = self.next().ok_or(Invalid("end pattern at escape"))?;
        let class = match letter {
            'd' | 'D' => "digit",
            's' | 'S' => "space",
            'w' | 'W' => "alnum",
            _ => return self.escaped_character(letter).map(Member::Character),
        };
        self.output.classes.insert(class);
        Ok(Member::Class(format!(r"\{letter}")))
    }

    fn escaped_character(&mut self, letter: char) -> Result<char, RegexError> {
        Ok(match letter {
            'a' => '\x07',
            'e' => '\x1b',
            'f' => '\x0c',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'x' => self.hexadecimal().ok_or(r"this form of \x")?,
            '1'..='9' | 'k' => return Err("backreferences".into()),
            _ if letter.is_ascii_punctuation() || letter == ' ' => letter,
            _ => return Err(format!(r"\{letter}").into()),
        })
    }

    /// Reads the rest of `\x41` or `\x{e9}`. Without braces, the number is a byte, so it has to be
    /// ASCII to be a whole character.
    fn hexadecimal(&mut self) -> Option<char> {
        if self.eat("{") {
            let digits = self.take_while(|it| it.is_ascii_hexdigit());
            let code = u32::from_str_radix(digits, 16).ok()?;
            return char::from_u32(code).filter(|_| digits.len() <= 8 && self.eat("}"));
        }
        let high = self.next()?.to_digit(16)?;
        let low = self.next()?.to_digit(16)?;
        char::from_u32(high * 16 + low).filter(char::is_ascii)
    }

    fn push(&mut self, member: &Member) {
        match member {
            Member::Character(character) => self.output.source += &escape(&character.to_string()),
            Member::Class(source) => self.output.source += source,
        }
    }

    /// Skips whitespace and comments if the `x` flag is set.
    fn skip_ignored(&mut self) {
        while self.ignores_whitespace {
            self.take_while(|it| it.is_ascii_whitespace());
            if !self.eat("#") {
                break;
            }
            self.take_while(|it| it != '\n');
        }
    }

    fn next_token(&mut self) -> Option<char> {
        self.skip_ignored();
        self.next()
    }

    fn next(&mut self) -> Option<char> {
        let character = self.rest.chars().next()?;
        self.rest = &self.rest[character.len_utf8()..];
        Some(character)
    }

    fn next_if_in(&mut self, characters: &str) -> Option<char> {
        if self.rest.starts_with(|it| characters.contains(it)) {
            self.next()
        } else {
            None
        }
    }

    fn eat(&mut self, prefix: &str) -> bool {
        let after = self.rest.strip_prefix(prefix);
        self.rest = after.unwrap_or(self.rest);
        after.is_some()
    }

    fn take_while(&mut self, accepts: impl Fn(char) -> bool) -> &'a str {
        let end = self.rest.find(|it| !accepts(it)).unwrap_or(self.rest.len());
        let (taken, rest) = self.rest.split_at(end);
        self.rest = rest;
        taken
    }
}

/// Returns `true` if the `{` before `text` isn't an ordinary character, as it is in `{{name}}`.
fn starts_count(text: &str) -> bool {
    text.starts_with(|it: char| it.is_ascii_digit() || it == ',')
}

/// Accepts `2`, `2,`, and `2,3`, but not `0`, which makes `regex-lite` drop the repeated groups.
fn is_valid_count(bounds: &str) -> bool {
    let (min, max) = match bounds.split_once(',') {
        Some((min, "")) => return min.parse().is_ok_and(|min: u32| min <= REPEAT_MAX),
        pair => pair.unwrap_or((bounds, bounds)),
    };
    let (Ok(min), Ok(max)) = (min.parse::<u32>(), max.parse()) else {
        return false;
    };
    min <= max && (1..=REPEAT_MAX).contains(&max)
}
