//! Parses a `sed` script into a flat list of [`Command`]s, with GNU sed's error messages.

use regex_lite::Regex;

use crate::support::expression::{PatternError, Syntax, compile, translate};

pub(super) struct Command {
    /// The lines that the command applies to, or `None` for every line.
    pub selector: Option<Selector>,
    /// Whether the selection is inverted (`!`), so that the command runs on all the other lines.
    pub is_negated: bool,
    pub action: Action,
}

/// The address or address range in front of a command.
pub(super) enum Selector {
    Single(Address),
    /// An inclusive range of lines, written `start,end`.
    Range(Address, RangeEnd),
}

pub(super) enum Address {
    Number(usize),
    /// The `$` address, which selects the last line of input.
    Last,
    /// A `/pattern/` address, which selects matching lines. An empty pattern reuses the last one.
    Regex(Regex),
    /// A `first~step` address. For example, `1~2` selects the odd-numbered lines.
    Step {
        first: usize,
        step: usize,
    },
}

pub(super) enum RangeEnd {
    Number(usize),
    Last,
    Regex(Regex),
    /// The `+N` in `start,+N`, which ends the range `N` lines after it starts.
    Offset(usize),
}

pub(super) enum Action {
    /// The `{` that starts a block. Holds the index of the first command after the closing `}`.
    Block(usize),
    Substitute(Substitution),
    Delete,
    Print,
    PrintLineNumber,
    /// The `q` command, which prints the pattern space and exits, or `Q`, which only exits.
    Quit {
        status: i32,
        prints: bool,
    },
    /// The `a` command. Holds the text to print after the current line.
    Append(String),
    /// The `i` command. Holds the text to print before the current line.
    Insert(String),
    /// The `c` command. Holds the text to print in place of the selected lines.
    Change(String),
    /// The `y` command, which replaces individual characters. Holds `(from, to)` pairs.
    Transliterate(Vec<(char, char)>),
    /// The `n` command, which replaces the pattern space with the next line.
    Next,
    /// The `N` command, which appends the next line to the pattern space.
    AppendNext,
}

/// The arguments and flags of an `s` command.
pub(super) struct Substitution {
    pub regex: Regex,
    pub replacement: Vec<ReplacementPart>,
    /// Which match to replace, counting from 1.
    pub occurrence: usize,
    /// Whether to also replace every match after `occurrence` (the `g` flag).
    pub is_global: bool,
    /// Whether to print the pattern space if anything was replaced (the `p` flag).
    pub prints: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ReplacementPart {
    Text(String),
    /// A reference to a capture group by number. Group 0 is the whole match.
    Group(usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ParseError {
    /// A syntax error. Holds `(character offset in the script, GNU sed's message)`.
    Syntax(usize, String),
    /// The script uses a feature that isn't simulated. Holds the feature's user-facing name.
    Unsupported(String),
}

type ParseResult<T> = Result<T, ParseError>;

pub(super) fn parse(script: &str, is_extended: bool) -> ParseResult<Vec<Command>> {
    let syntax = if is_extended {
        Syntax::Extended
    } else {
        Syntax::Basic
    };
    let mut parser = Parser {
        characters: script.chars().collect(),
        position: 0,
        syntax,
        last_regex: None,
        commands: Vec::new(),
        open_blocks: Vec::new(),
    };
    while parser.command()? {}

    if !parser.open_blocks.is_empty() {
        return Err(ParseError::Syntax(0, "unmatched `{'".to_owned()));
    }
    Ok(parser.commands)
}

struct Parser {
    characters: Vec<char>,
    /// The index of the next character, also used as the position in syntax errors. GNU sed counts
    /// the offending character in that position, so the parser often consumes it before failing.
    position: usize,
    syntax: Syntax,
    /// The most recent non-empty pattern. An empty pattern (`//`) reuses it.
    last_regex: Option<Regex>,
    commands: Vec<Command>,
    /// The index in `commands` of each `{` that hasn't been closed yet.
    open_blocks: Vec<usize>,
}

impl Parser {
    fn syntax_error<T>(&self, message: impl Into<String>) -> ParseResult<T> {
        Err(ParseError::Syntax(self.position, message.into()))
    }

    fn peek(&self) -> Option<char> {
        self.characters.get(self.position).copied()
    }

    fn next(&mut self) -> Option<char> {
        let character = self.peek()?;
        self.position += 1;
        Some(character)
    }

    fn eat(&mut self, expected: char) -> bool {
        let is_next = self.peek() == Some(expected);
        if is_next {
            self.position += 1;
        }
        is_next
    }

    fn skip_while(&mut self, predicate: impl Fn(char) -> bool) {
        while self.peek().is_some_and(&predicate) {
            self.position += 1;
        }
    }

    fn skip_spaces(&mut self) {
        self.skip_while(|character| character != '\n' && character.is_ascii_whitespace());
    }

    fn number(&mut self) -> Option<usize> {
        let start = self.position;
        self.skip_while(|character| character.is_ascii_digit());
        let digits: String = self.characters[start..self.position].iter().collect();
        (!digits.is_empty()).then(|| digits.parse().unwrap_or(usize::MAX))
    }

    /// Parses the next command, comment, or `}`. Returns `false` at the end of the script.
    fn command(&mut self) -> ParseResult<bool> {
        self.skip_while(|character| character == ';' || character.is_ascii_whitespace());
        if self.peek().is_none() {
            return Ok(false);
        }

        let selector = self.selector()?;
        self.skip_spaces();
        let is_negated = self.peek() == Some('!');
        self.skip_while(|character| character == '!' || character == ' ');

        let Some(name) = self.next() else {
            return self.syntax_error("missing command");
        };
        match name {
            '#' if selector.is_some() => {
                return self.syntax_error("comments don't accept any addresses");
            }
            '#' => {
                self.skip_while(|character| character != '\n');
                return Ok(true);
            }
            '}' if selector.is_some() => return self.syntax_error("} doesn't want any addresses"),
            '}' => {
                let Some(block) = self.open_blocks.pop() else {
                    return self.syntax_error("unexpected `}'");
                };
                self.commands[block].action = Action::Block(self.commands.len());
                self.end_command()?;
                return Ok(true);
            }
            'q' | 'Q' if matches!(selector, Some(Selector::Range(..))) => {
                return self.syntax_error("command only uses one address");
            }
            '{' => self.open_blocks.push(self.commands.len()),
            _ => {}
        }

        let action = self.action(name)?;
        self.commands.push(Command {
            selector,
            is_negated,
            action,
        });
        Ok(true)
    }

    fn selector(&mut self) -> ParseResult<Option<Selector>> {
        let Some(first) = self.address()? else {
            return Ok(None);
        };
        self.skip_spaces();
        let selector = if self.eat(',') {
            self.skip_spaces();
            Selector::Range(first, self.range_end()?)
        } else {
            Selector::Single(first)
        };

        match selector {
            Selector::Range(Address::Number(0), RangeEnd::Regex(_)) => Err(
                ParseError::Unsupported("the 0,/…/ address range in sed".to_owned()),
            ),
            Selector::Single(Address::Number(0)) | Selector::Range(Address::Number(0), _) => {
                self.position += 1;
                self.syntax_error("invalid usage of line address 0")
            }
            selector => Ok(Some(selector)),
        }
    }

    fn address(&mut self) -> ParseResult<Option<Address>> {
        if self.eat('$') {
            return Ok(Some(Address::Last));
        }
        if matches!(self.peek(), Some('/' | '\\')) {
            return Ok(Some(Address::Regex(self.address_regex()?)));
        }

        let Some(first) = self.number() else {
            return Ok(None);
        };
        if self.eat('~') {
            let step = self.number().unwrap_or(0);
            return Ok(Some(Address::Step { first, step }));
        }
        Ok(Some(Address::Number(first)))
    }

    fn range_end(&mut self) -> ParseResult<RangeEnd> {
        if self.eat('+') {
            return Ok(RangeEnd::Offset(self.number().unwrap_or(0)));
        }
        Ok(match self.address()? {
            Some(Address::Number(number)) => RangeEnd::Number(number),
            Some(Address::Last) => RangeEnd::Last,
            Some(Address::Regex(regex)) => RangeEnd::Regex(regex),
            Some(Address::Step { .. }) | None => {
                self.position += 1;
                return self.syntax_error("unexpected `,'");
            }
        })
    }

    /// Parses `/pattern/` or `\cpatternc`, where `c` is any delimiter, plus an optional `I` flag.
    fn address_regex(&mut self) -> ParseResult<Regex> {
        let delimiter = match self.next() {
            Some('\\') => self.next(),
            delimiter => delimiter,
        };
        let Some(pattern) = delimiter.and_then(|delimiter| self.delimited(delimiter, true)) else {
            return self.syntax_error("unterminated address regex");
        };
        let ignores_case = self.eat('I');
        self.regex(&pattern, ignores_case)
    }

    /// Consumes the text up to and including the next unescaped `delimiter`, and returns it without
    /// the delimiter. Returns `None` if the delimiter is missing. If `is_regex` is set, `\n` and
    /// `\t` are expanded.
    fn delimited(&mut self, delimiter: char, is_regex: bool) -> Option<String> {
        let mut text = String::new();
        loop {
            match self.next()? {
                found if found == delimiter => return Some(text),
                '\\' => match self.next()? {
                    escaped if escaped == delimiter => text.push(escaped),
                    'n' if is_regex => text.push('\n'),
                    't' if is_regex => text.push('\t'),
                    'r' => text.push('\r'),
                    'x' => match self.hex_escape() {
                        Some(special @ ('&' | '\\')) if !is_regex => text.extend(['\\', special]),
                        Some(character) => text.push(character),
                        None => text.push_str("\\x"),
                    },
                    escaped => text.extend(['\\', escaped]),
                },
                other => text.push(other),
            }
        }
    }

    /// Consumes the two digits of an escape such as `\x1b`, if they encode an ASCII character.
    fn hex_escape(&mut self) -> Option<char> {
        let digit = |offset: usize| self.characters.get(self.position + offset)?.to_digit(16);
        let character = char::from_u32(digit(0)? * 16 + digit(1)?).filter(char::is_ascii)?;
        self.position += 2;
        Some(character)
    }

    /// Consumes the `/first/second/` part of an `s` or `y` command, with any delimiter. Returns
    /// `None` if a delimiter is missing. `\n` and `\t` are always expanded in `first`. In `second`,
    /// they're expanded only if `is_second_regex` is set.
    fn delimited_pair(&mut self, is_second_regex: bool) -> Option<(String, String)> {
        let delimiter = self.next()?;
        let first = self.delimited(delimiter, true)?;
        let second = self.delimited(delimiter, is_second_regex)?;
        Some((first, second))
    }

    fn regex(&mut self, pattern: &str, ignores_case: bool) -> ParseResult<Regex> {
        if pattern.is_empty() && self.last_regex.is_none() {
            return Err(ParseError::Syntax(
                0,
                "no previous regular expression".to_owned(),
            ));
        }

        // Use an inline `(?i)` flag. `Sed::last_regex` stores only the pattern's source, so a
        // separate flag would be lost when an empty pattern (`//`) reuses it.
        let flags = if ignores_case { "(?i)" } else { "" };
        let translated = translate(pattern, self.syntax);
        match translated.and_then(|expression| compile(&format!("{flags}{expression}"), false)) {
            Ok(regex) => {
                if !pattern.is_empty() {
                    self.last_regex = Some(regex.clone());
                }
                Ok(regex)
            }
            Err(PatternError::Invalid(message)) => self.syntax_error(message),
            Err(PatternError::Unsupported(feature)) => Err(ParseError::Unsupported(format!(
                "sed patterns with {feature}"
            ))),
        }
    }

    fn action(&mut self, name: char) -> ParseResult<Action> {
        let action = match name {
            // 0 is a placeholder. `command` fills in the block's end index when it reaches the `}`.
            '{' => return Ok(Action::Block(0)),
            's' => Action::Substitute(self.substitution()?),
            'y' => Action::Transliterate(self.transliteration()?),
            'd' => Action::Delete,
            'p' => Action::Print,
            '=' => Action::PrintLineNumber,
            'n' => Action::Next,
            'N' => Action::AppendNext,
            'a' => return self.text().map(Action::Append),
            'i' => return self.text().map(Action::Insert),
            'c' => return self.text().map(Action::Change),
            'q' | 'Q' => {
                self.skip_spaces();
                let status = self.number().map_or(0, |status| i32::from(status as u8));
                Action::Quit {
                    status,
                    prints: name == 'q',
                }
            }
            ':' | 'b' | 't' | 'T' | 'D' | 'P' | 'h' | 'H' | 'g' | 'G' | 'x' | 'l' | 'r' | 'R'
            | 'w' | 'W' | 'e' | 'F' | 'v' | 'z' => {
                return Err(ParseError::Unsupported(format!(
                    "the {name} command in sed"
                )));
            }
            _ => return self.syntax_error(format!("unknown command: `{name}'")),
        };
        self.end_command()?;
        Ok(action)
    }

    /// Consumes the `;` or newline after a command, and fails if other text comes first.
    fn end_command(&mut self) -> ParseResult<()> {
        self.skip_spaces();
        match self.peek() {
            None | Some('#' | '}') => Ok(()),
            Some(';' | '\n') => {
                self.position += 1;
                Ok(())
            }
            Some(_) => {
                self.position += 1;
                self.syntax_error("extra characters after command")
            }
        }
    }

    /// Parses the text argument of `a`, `i`, or `c`, which ends at the first unescaped newline.
    fn text(&mut self) -> ParseResult<String> {
        self.skip_spaces();
        if self.peek().is_none() {
            return self.syntax_error("expected \\ after `a', `c' or `i'");
        }
        if self.eat('\\') {
            // Spaces after the backslash are part of the text, unless nothing else is on the line.
            let start = self.position;
            self.skip_spaces();
            if !self.eat('\n') {
                self.position = start;
            }
        }

        let mut text = String::new();
        loop {
            match self.next() {
                None | Some('\n') => break,
                Some('\\') => match self.next() {
                    Some('t') => text.push('\t'),
                    Some('n') => text.push('\n'),
                    Some(other) => text.push(other),
                    None => {}
                },
                Some(other) => text.push(other),
            }
        }
        Ok(text)
    }

    fn substitution(&mut self) -> ParseResult<Substitution> {
        let Some((pattern, replacement)) = self.delimited_pair(false) else {
            return self.syntax_error("unterminated `s' command");
        };

        let mut occurrence = None;
        let mut is_global = false;
        let mut prints = false;
        let mut ignores_case = false;
        loop {
            match self.peek() {
                Some('g') if is_global => {
                    self.position += 1;
                    return self.syntax_error("multiple `g' options to `s' command");
                }
                Some('g') => is_global = true,
                Some('p') => prints = true,
                Some('i' | 'I') => ignores_case = true,
                Some('0'..='9') => {
                    occurrence = self.number();
                    if occurrence == Some(0) {
                        return self.syntax_error("number option to `s' command may not be zero");
                    }
                    continue;
                }
                Some(other @ ('e' | 'm' | 'M' | 'w')) => {
                    return Err(ParseError::Unsupported(format!(
                        "the {other} flag of sed's s command"
                    )));
                }
                None | Some('#' | '}' | ';' | '\n' | ' ') => break,
                Some(_) => {
                    self.position += 1;
                    return self.syntax_error("unknown option to `s'");
                }
            }
            self.position += 1;
        }

        let regex = self.regex(&pattern, ignores_case)?;
        let replacement = parse_replacement(&replacement)?;

        // Make sure that each `\N` refers to a group that exists. Count the groups in `last_regex`
        // rather than `regex`, because an empty pattern (`//`) reuses the previous pattern.
        let group_count = self.last_regex.as_ref().map_or(1, Regex::captures_len);
        for part in &replacement {
            if let ReplacementPart::Group(group) = part
                && *group >= group_count
            {
                return self
                    .syntax_error(format!("invalid reference \\{group} on `s' command's RHS"));
            }
        }

        Ok(Substitution {
            regex,
            replacement,
            occurrence: occurrence.unwrap_or(1),
            is_global,
            prints,
        })
    }

    fn transliteration(&mut self) -> ParseResult<Vec<(char, char)>> {
        let Some((from, to)) = self.delimited_pair(true) else {
            return self.syntax_error("unterminated `y' command");
        };
        let from = from.replace(r"\\", r"\");
        let to = to.replace(r"\\", r"\");
        if from.chars().count() != to.chars().count() {
            return self.syntax_error("strings for `y' command are different lengths");
        }
        Ok(from.chars().zip(to.chars()).collect())
    }
}

/// Splits an `s` command's replacement string into literal text and capture group references.
fn parse_replacement(source: &str) -> ParseResult<Vec<ReplacementPart>> {
    let mut parts = Vec::new();
    let mut text = String::new();
    let mut rest = source.chars();
    while let Some(character) = rest.next() {
        let group = match character {
            '&' => 0,
            '\\' => match rest.next() {
                Some(digit @ '0'..='9') => digit as usize - '0' as usize,
                Some(letter @ ('L' | 'U' | 'l' | 'u' | 'E')) => {
                    return Err(ParseError::Unsupported(format!(
                        "the \\{letter} escape in sed"
                    )));
                }
                Some('n') => {
                    text.push('\n');
                    continue;
                }
                Some('t') => {
                    text.push('\t');
                    continue;
                }
                other => {
                    text.extend(other);
                    continue;
                }
            },
            other => {
                text.push(other);
                continue;
            }
        };
        parts.extend([
            ReplacementPart::Text(std::mem::take(&mut text)),
            ReplacementPart::Group(group),
        ]);
    }
    parts.push(ReplacementPart::Text(text));
    Ok(parts)
}
