//! The script of `sed`, read into commands.

use regex_lite::Regex;

use crate::support::expression::{Syntax, Wrong, compile, translate};

/// One command of a script.
pub struct SedCommand {
    /// The lines that it is for; `None` for all.
    pub lines: Option<Lines>,
    /// It is for the other lines instead.
    pub is_negated: bool,
    pub action: Action,
}

/// The lines that a command is for.
pub enum Lines {
    One(Address),
    /// From a line up to another.
    Range(Address, End),
}

/// The address of a line.
pub enum Address {
    Number(usize),
    /// The last line of the input.
    Last,
    /// An empty expression is the last one that was used.
    Matches(Regex),
    /// Every so many lines from a first one: `1~2`.
    Every {
        first: usize,
        step: usize,
    },
}

/// The end of a range of lines.
pub enum End {
    Number(usize),
    Last,
    Matches(Regex),
    /// So many lines after the first one: `+2`.
    After(usize),
}

/// What a command does.
pub enum Action {
    /// The commands up to this one, in braces.
    Block(usize),
    Substitute(Substitution),
    Delete,
    Print,
    PrintNumber,
    /// Ends the program with a status. `Q` does not print the line.
    Quit {
        status: i32,
        prints: bool,
    },
    /// Text after the line.
    Append(String),
    /// Text before the line.
    Insert(String),
    /// Text instead of the line.
    Change(String),
    /// Each character of one text becomes that of the other.
    Translate(Vec<(char, char)>),
    /// Goes on with the next line.
    Next,
    /// Adds the next line to this one.
    Join,
}

/// `s`.
pub struct Substitution {
    pub regex: Regex,
    pub by: Vec<Part>,
    /// The first match that is replaced, from 1.
    pub first: usize,
    /// All later ones are, too.
    pub all: bool,
    pub prints: bool,
}

/// A part of what replaces a match.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    Text(String),
    /// What a group has matched; 0 for the whole match.
    Group(usize),
}

/// Why a script cannot run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mistake {
    /// It has a mistake after so many characters, in the words of GNU.
    At(usize, String),
    /// A real `sed` has this.
    Unsupported(String),
}

type Read<T> = Result<T, Mistake>;

/// Reads a script.
///
/// # Errors
/// [`Mistake`].
pub fn read(script: &str, is_extended: bool) -> Read<Vec<SedCommand>> {
    let syntax = if is_extended {
        Syntax::Extended
    } else {
        Syntax::Basic
    };
    let characters = script.chars().collect();
    let mut reader = Reader {
        characters,
        at: 0,
        syntax,
        last_regex: None,
        commands: Vec::new(),
        blocks: Vec::new(),
    };
    while reader.command()? {}
    match reader.blocks.is_empty() {
        true => Ok(reader.commands),
        false => Err(Mistake::At(0, "unmatched `{'".to_owned())),
    }
}

struct Reader {
    characters: Vec<char>,
    /// Characters that were read.
    at: usize,
    syntax: Syntax,
    /// The last expression, which an empty one repeats.
    last_regex: Option<Regex>,
    commands: Vec<SedCommand>,
    /// The commands whose braces are open.
    blocks: Vec<usize>,
}

impl Reader {
    fn wrong<T>(&self, words: impl Into<String>) -> Read<T> {
        Err(Mistake::At(self.at, words.into()))
    }

    fn peek(&self) -> Option<char> {
        self.characters.get(self.at).copied()
    }

    fn next(&mut self) -> Option<char> {
        let character = self.peek()?;
        self.at += 1;
        Some(character)
    }

    fn skip(&mut self, is_skipped: impl Fn(char) -> bool) {
        while self.peek().is_some_and(&is_skipped) {
            self.at += 1;
        }
    }

    fn skip_blanks(&mut self) {
        self.skip(|character| character != '\n' && character.is_ascii_whitespace());
    }

    fn number(&mut self) -> Option<usize> {
        let start = self.at;
        self.skip(|character| character.is_ascii_digit());
        let digits: String = self.characters[start..self.at].iter().collect();
        (!digits.is_empty()).then(|| digits.parse().unwrap_or(usize::MAX))
    }

    /// Reads one command. Returns false at the end.
    fn command(&mut self) -> Read<bool> {
        self.skip(|character| character == ';' || character.is_ascii_whitespace());
        if self.peek().is_none() {
            return Ok(false);
        }
        let lines = self.lines()?;
        self.skip_blanks();
        let is_negated = self.peek() == Some('!');
        self.skip(|character| character == '!' || character == ' ');
        let Some(name) = self.next() else {
            return self.wrong("missing command");
        };
        match name {
            '#' if lines.is_some() => return self.wrong("comments don't accept any addresses"),
            '#' => {
                self.skip(|character| character != '\n');
                return Ok(true);
            }
            '}' if lines.is_some() => return self.wrong("} doesn't want any addresses"),
            '}' => {
                let Some(block) = self.blocks.pop() else {
                    return self.wrong("unexpected `}'");
                };
                self.commands[block].action = Action::Block(self.commands.len());
                self.end_command()?;
                return Ok(true);
            }
            'q' | 'Q' | '=' if matches!(lines, Some(Lines::Range(..))) && name != '=' => {
                return self.wrong("command only uses one address");
            }
            '{' => self.blocks.push(self.commands.len()),
            _ => {}
        }
        let action = self.action(name)?;
        self.commands.push(SedCommand {
            lines,
            is_negated,
            action,
        });
        Ok(true)
    }

    fn lines(&mut self) -> Read<Option<Lines>> {
        let Some(first) = self.address()? else {
            return Ok(None);
        };
        self.skip_blanks();
        let lines = match self.peek() {
            Some(',') => {
                self.at += 1;
                self.skip_blanks();
                Lines::Range(first, self.end()?)
            }
            _ => Lines::One(first),
        };
        match lines {
            Lines::Range(Address::Number(0), End::Matches(_)) => Err(Mistake::Unsupported(
                "the 0,/…/ address range in sed".to_owned(),
            )),
            Lines::One(Address::Number(0)) | Lines::Range(Address::Number(0), _) => {
                self.at += 1;
                self.wrong("invalid usage of line address 0")
            }
            lines => Ok(Some(lines)),
        }
    }

    fn address(&mut self) -> Read<Option<Address>> {
        Ok(Some(match self.peek() {
            Some('$') => {
                self.at += 1;
                Address::Last
            }
            Some('/' | '\\') => Address::Matches(self.address_regex()?),
            _ => {
                let Some(first) = self.number() else {
                    return Ok(None);
                };
                match self.peek() {
                    Some('~') => {
                        self.at += 1;
                        Address::Every {
                            first,
                            step: self.number().unwrap_or(0),
                        }
                    }
                    _ => Address::Number(first),
                }
            }
        }))
    }

    fn end(&mut self) -> Read<End> {
        if self.peek() == Some('+') {
            self.at += 1;
            return Ok(End::After(self.number().unwrap_or(0)));
        }
        Ok(match self.address()? {
            Some(Address::Number(number)) => End::Number(number),
            Some(Address::Last) => End::Last,
            Some(Address::Matches(regex)) => End::Matches(regex),
            Some(Address::Every { .. }) | None => {
                self.at += 1;
                return self.wrong("unexpected `,'");
            }
        })
    }

    fn address_regex(&mut self) -> Read<Regex> {
        let delimiter = match self.next() {
            Some('\\') => self.next(),
            delimiter => delimiter,
        };
        let Some(written) = delimiter.and_then(|delimiter| self.until(delimiter, true)) else {
            return self.wrong("unterminated address regex");
        };
        let ignores_case = self.peek() == Some('I');
        self.at += usize::from(ignores_case);
        self.regex(&written, ignores_case)
    }

    /// Reads up to a delimiter, which may stand in the text after a backslash. `None` where there is no delimiter.
    fn until(&mut self, delimiter: char, is_regex: bool) -> Option<String> {
        let mut text = String::new();
        loop {
            match self.next()? {
                found if found == delimiter => return Some(text),
                '\\' => match self.next()? {
                    escaped if escaped == delimiter => text.push(escaped),
                    'n' if is_regex => text.push('\n'),
                    't' if is_regex => text.push('\t'),
                    escaped => text.extend(['\\', escaped]),
                },
                other => text.push(other),
            }
        }
    }

    fn regex(&mut self, written: &str, ignores_case: bool) -> Read<Regex> {
        if written.is_empty() && self.last_regex.is_none() {
            return Err(Mistake::At(0, "no previous regular expression".to_owned()));
        }
        // The text of the expression is all that is known of it later.
        let flags = if ignores_case { "(?i)" } else { "" };
        let translated = translate(written, self.syntax);
        match translated.and_then(|expression| compile(&format!("{flags}{expression}"), false)) {
            Ok(regex) => {
                if !written.is_empty() {
                    self.last_regex = Some(regex.clone());
                }
                Ok(regex)
            }
            Err(Wrong::Invalid(words)) => self.wrong(words),
            Err(Wrong::Unsupported) => Err(Mistake::Unsupported(
                r"sed patterns with backreferences such as \1".to_owned(),
            )),
        }
    }

    fn action(&mut self, name: char) -> Read<Action> {
        let action = match name {
            '{' => return Ok(Action::Block(0)),
            's' => Action::Substitute(self.substitution()?),
            'y' => Action::Translate(self.translation()?),
            'd' => Action::Delete,
            'p' => Action::Print,
            '=' => Action::PrintNumber,
            'n' => Action::Next,
            'N' => Action::Join,
            'a' => return self.text().map(Action::Append),
            'i' => return self.text().map(Action::Insert),
            'c' => return self.text().map(Action::Change),
            'q' | 'Q' => {
                self.skip_blanks();
                let status = self.number().map_or(0, |status| i32::from(status as u8));
                Action::Quit {
                    status,
                    prints: name == 'q',
                }
            }
            ':' | 'b' | 't' | 'T' | 'D' | 'P' | 'h' | 'H' | 'g' | 'G' | 'x' | 'l' | 'r' | 'R'
            | 'w' | 'W' | 'e' | 'F' | 'v' | 'z' => {
                return Err(Mistake::Unsupported(format!("the {name} command in sed")));
            }
            _ => return self.wrong(format!("unknown command: `{name}'")),
        };
        self.end_command()?;
        Ok(action)
    }

    /// Checks that a command ends here.
    fn end_command(&mut self) -> Read<()> {
        self.skip_blanks();
        match self.peek() {
            None | Some('#' | '}') => Ok(()),
            Some(character) => {
                self.at += 1;
                if matches!(character, ';' | '\n') {
                    Ok(())
                } else {
                    self.wrong("extra characters after command")
                }
            }
        }
    }

    /// Reads the text of `a`, `i` and `c`, up to the end of its last line.
    fn text(&mut self) -> Read<String> {
        self.skip_blanks();
        if self.peek().is_none() {
            return self.wrong("expected \\ after `a', `c' or `i'");
        }
        if self.peek() == Some('\\') {
            self.at += 1;
            let start = self.at;
            self.skip_blanks();
            // Blanks after the backslash belong to the text, unless the line ends there.
            match self.peek() {
                Some('\n') => self.at += 1,
                _ => self.at = start,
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

    fn substitution(&mut self) -> Read<Substitution> {
        let both = self.next().and_then(|delimiter| {
            Some((self.until(delimiter, true)?, self.until(delimiter, false)?))
        });
        let Some((written, by)) = both else {
            return self.wrong("unterminated `s' command");
        };
        let (mut first, mut all, mut prints, mut ignores_case) = (None, false, false, false);
        loop {
            match self.peek() {
                Some('g') if all => {
                    self.at += 1;
                    return self.wrong("multiple `g' options to `s' command");
                }
                Some('g') => all = true,
                Some('p') => prints = true,
                Some('i' | 'I') => ignores_case = true,
                Some('0'..='9') => {
                    first = self.number();
                    if first == Some(0) {
                        return self.wrong("number option to `s' command may not be zero");
                    }
                    continue;
                }
                Some(other @ ('e' | 'm' | 'M' | 'w')) => {
                    return Err(Mistake::Unsupported(format!(
                        "the {other} flag of sed's s command"
                    )));
                }
                None | Some('#' | '}' | ';' | '\n' | ' ') => break,
                Some(_) => {
                    self.at += 1;
                    return self.wrong("unknown option to `s'");
                }
            }
            self.at += 1;
        }
        let regex = self.regex(&written, ignores_case)?;
        let by = parts(&by)?;
        // An empty expression stands for another one, which has the groups.
        let groups = self.last_regex.as_ref().map_or(1, Regex::captures_len);
        if let Some(group) = by.iter().find_map(|part| match part {
            Part::Group(group) if *group >= groups => Some(group),
            _ => None,
        }) {
            return self.wrong(format!("invalid reference \\{group} on `s' command's RHS"));
        }
        Ok(Substitution {
            regex,
            by,
            first: first.unwrap_or(1),
            all,
            prints,
        })
    }

    fn translation(&mut self) -> Read<Vec<(char, char)>> {
        let both = self.next().and_then(|delimiter| {
            Some((self.until(delimiter, true)?, self.until(delimiter, true)?))
        });
        let Some((from, to)) = both else {
            return self.wrong("unterminated `y' command");
        };
        let [from, to] = [from, to].map(|text| text.replace(r"\\", r"\"));
        if from.chars().count() != to.chars().count() {
            return self.wrong("strings for `y' command are different lengths");
        }
        Ok(from.chars().zip(to.chars()).collect())
    }
}

/// Reads what replaces a match.
fn parts(written: &str) -> Read<Vec<Part>> {
    let (mut parts, mut text, mut rest) = (Vec::new(), String::new(), written.chars());
    while let Some(character) = rest.next() {
        let group = match character {
            '&' => 0,
            '\\' => match rest.next() {
                Some(digit @ '0'..='9') => digit as usize - '0' as usize,
                Some(letter @ ('L' | 'U' | 'l' | 'u' | 'E')) => {
                    return Err(Mistake::Unsupported(format!(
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
        parts.extend([Part::Text(std::mem::take(&mut text)), Part::Group(group)]);
    }
    parts.push(Part::Text(text));
    Ok(parts)
}
