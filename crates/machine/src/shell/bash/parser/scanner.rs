//! Tracks quotes, brackets, comments, and here-documents in Bash source text.
//!
//! The scanner never backtracks or recurses, so it's safe to use on any input.

pub(super) const WORD_SEPARATORS: [char; 10] = [' ', '\t', '\n', ';', '&', '|', '(', ')', '<', '>'];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// A single word, where only quotes and expansions are special.
    Word,
    /// A word during brace expansion, when Bash also pairs up the plain braces inside `${...}`.
    WordWithBraces,
    Command,
    /// The command inside `$(...)`.
    Substitution,
    Arithmetic,
    /// The word after `=~`, where `#` doesn't start a comment.
    Regex,
    /// Parentheses in a [`Self::Regex`], which can contain spaces.
    RegexGroup,
    DoubleQuotes,
    /// `${...}` or `$[...]`, with its closing bracket.
    Expansion(char),
}

struct Document {
    delimiter: String,
    strips_tabs: bool,
}

/// Splits text into small units of syntax, such as `$(`, a comment, or an ordinary character.
pub(super) struct Scanner<'a> {
    pub rest: &'a str,
    /// The open quotes and brackets, innermost last.
    pub scopes: Vec<Scope>,
    outermost: Scope,
    /// The here-documents whose bodies follow the current line.
    pending: Vec<Document>,
    is_between_words: bool,
}

impl<'a> Iterator for Scanner<'a> {
    type Item = &'a str;

    fn next(&mut self) -> Option<&'a str> {
        // A substitution doesn't end its word, so a `#` after it isn't a comment.
        let is_nested = self.scopes.last().is_some_and(|it| *it != Scope::Command);
        let length = self.read_unit(self.rest.chars().next()?);
        let (unit, rest) = self.rest.split_at(length);
        self.rest = rest;
        if rest.starts_with(WORD_SEPARATORS) && !rest.starts_with(['(', '|']) {
            self.scopes.pop_if(|scope| *scope == Scope::Regex);
        }
        self.is_between_words = match unit {
            "\\\n" => self.is_between_words,
            ")" => !is_nested,
            _ => unit.ends_with(WORD_SEPARATORS) && !unit.starts_with('\\'),
        };
        Some(unit)
    }
}

impl<'a> Scanner<'a> {
    pub fn new(text: &'a str, outermost: Scope) -> Self {
        Self {
            rest: text,
            scopes: Vec::new(),
            outermost,
            pending: Vec::new(),
            is_between_words: true,
        }
    }

    /// Returns the innermost scope, treating a substitution like any other command.
    pub fn scope(&self) -> Scope {
        match self.scopes.last() {
            None => self.outermost,
            Some(Scope::Substitution) => Scope::Command,
            Some(scope) => *scope,
        }
    }

    /// Returns `true` between a here-document's operator and its body.
    pub fn awaits_body(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Updates the scopes for the unit that starts with `character`, and returns its length.
    fn read_unit(&mut self, character: char) -> usize {
        use Scope::{
            Arithmetic, Command, DoubleQuotes, Expansion, Regex, RegexGroup, Substitution,
        };

        let rest = self.rest;
        let after = &rest[character.len_utf8()..];
        let scope = self.scope();
        match (character, scope) {
            ('\\', _) => 1 + after.chars().next().map_or(0, char::len_utf8),
            ('$', _) if after.starts_with("((") => self.open(3, &[Arithmetic, Arithmetic]),
            ('$', _) if after.starts_with('(') => self.open(2, &[Substitution]),
            ('$', _) if after.starts_with('{') => self.open(2, &[Expansion('}')]),
            ('$', _) if after.starts_with('[') => self.open(2, &[Expansion(']')]),
            ('`', _) => string_length(rest).unwrap_or(rest.len()),
            ('"', DoubleQuotes)
            | ('}', Expansion('}'))
            | (']', Expansion(']'))
            | (')', Command | Arithmetic | RegexGroup) => {
                self.scopes.pop();
                1
            }
            ('<', Command | Arithmetic) if after.starts_with("<<") => 3,
            ('<', Command) if after.starts_with('<') => self.read_operator(),
            ('<', _) if after.starts_with('<') => 2,
            (_, DoubleQuotes) => character.len_utf8(),
            ('"', _) => self.open(1, &[DoubleQuotes]),
            _ if starts_string(rest) => string_length(rest).unwrap_or(rest.len()),
            ('(', Command) if after.starts_with('(') => self.open(2, &[Command, Arithmetic]),
            ('(', Command | Arithmetic) | ('[', Expansion(']')) => self.open(1, &[scope]),
            ('{', Expansion('}'))
                if self.outermost == Scope::WordWithBraces && self.scopes[0] == scope =>
            {
                self.open(1, &[scope])
            }
            ('=', Command) if self.is_between_words && after.starts_with("~ ") => {
                let word = after[1..].trim_start_matches(' ');
                if !word.starts_with('#') {
                    self.scopes.push(Regex);
                }
                rest.len() - word.len()
            }
            ('(', Regex | RegexGroup) => self.open(1, &[RegexGroup]),
            ('#', Command) if self.is_between_words => rest.find('\n').unwrap_or(rest.len()),
            ('\n', Command) => 1 + self.read_bodies(after),
            _ => character.len_utf8(),
        }
    }

    fn open(&mut self, length: usize, scopes: &[Scope]) -> usize {
        self.scopes.extend(scopes);
        length
    }

    /// Reads `<<` or `<<-` and the spaces after it.
    fn read_operator(&mut self) -> usize {
        let strips_tabs = self.rest.starts_with("<<-");
        let word = self.rest[2 + usize::from(strips_tabs)..].trim_start_matches([' ', '\t']);
        self.pending.push(Document {
            delimiter: read_delimiter(word),
            strips_tabs,
        });
        self.rest.len() - word.len()
    }

    fn read_bodies(&mut self, text: &str) -> usize {
        let mut length = 0;
        for document in self.pending.drain(..) {
            for line in text[length..].split_inclusive('\n') {
                length += line.len();
                let content = line.trim_start_matches(|c| c == '\t' && document.strips_tabs);
                if content.trim_end_matches('\n') == document.delimiter {
                    break;
                }
            }
        }
        length
    }
}

/// Returns the length of the quoted text or bracketed expansion at the start of `text`, or `None`
/// if it's never closed.
pub fn enclosed_length(text: &str) -> Option<usize> {
    if starts_string(text) {
        return string_length(text);
    }
    let mut scanner = Scanner::new(text, Scope::Word);
    let mut length = scanner.next()?.len();
    while !scanner.scopes.is_empty() {
        length += scanner.next()?.len();
    }
    Some(length)
}

/// Returns the offset and text of each unit of `word` that isn't inside quotes or an expansion.
pub fn unquoted(word: &str) -> impl Iterator<Item = (usize, &str)> {
    outer_units(word, Scope::Word)
}

/// Like [`unquoted`], for text that starts in `scope`.
pub fn outer_units(word: &str, scope: Scope) -> impl Iterator<Item = (usize, &str)> {
    let mut scanner = Scanner::new(word, scope);
    std::iter::from_fn(move || {
        while !scanner.scopes.is_empty() {
            scanner.next()?;
        }
        Some((word.len() - scanner.rest.len(), scanner.next()?))
    })
}

/// Splits `word` at the first unquoted `close` that doesn't pair with an earlier `open`.
pub fn split_at_close<'a>(word: &'a str, open: &str, close: &str) -> Option<(&'a str, &'a str)> {
    let mut depth = 0;
    let (index, _) = unquoted(word).find(|(_, unit)| {
        depth += i32::from(*unit == open) - i32::from(*unit == close);
        depth < 0
    })?;
    Some((&word[..index], &word[index + close.len()..]))
}

/// Returns the name of any syntax in `command` that can make Bash 4.2 miss the `)` in `$(command)`.
pub fn misread_by_bash_4(command: &str) -> Option<&'static str> {
    let last_line = command.rsplit('\n').next()?;
    let mut scanner = Scanner::new(command, Scope::Command);
    loop {
        let is_between_words = scanner.is_between_words;
        match (scanner.next()?, &scanner.scopes[..]) {
            ("#", [.., Scope::Regex | Scope::RegexGroup]) if is_between_words => {
                return Some("this # in a regular expression inside a substitution");
            }
            ("<<", [.., Scope::Command, Scope::Arithmetic])
                if scanner.rest.len() > last_line.len() =>
            {
                return Some("(( … << … )) inside a substitution");
            }
            _ if scanner.pending.len() > 1 => {
                return Some("two here-documents on one line inside a substitution");
            }
            _ => {}
        }
    }
}

/// Returns `true` at the kinds of quotes that can't contain other quotes or expansions.
fn starts_string(text: &str) -> bool {
    text.starts_with(['\'', '`']) || text.starts_with("$'")
}

fn string_length(text: &str) -> Option<usize> {
    let has_escapes = !text.starts_with('\'');
    let mut characters = text.char_indices();
    let (_, quote) = characters.find(|(_, character)| *character != '$')?;
    while let Some((index, character)) = characters.next() {
        if character == quote {
            return Some(index + 1);
        } else if character == '\\' && has_escapes {
            characters.next();
        }
    }
    None
}

/// Returns the first word of `text`, without its quotes.
pub(super) fn read_delimiter(text: &str) -> String {
    let mut delimiter = String::new();
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        match character {
            '\\' => delimiter.extend(characters.next()),
            '\'' | '"' => delimiter.extend(characters.by_ref().take_while(|c| *c != character)),
            _ if WORD_SEPARATORS.contains(&character) => break,
            _ => delimiter.push(character),
        }
    }
    delimiter
}
