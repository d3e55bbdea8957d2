//! The grammar of cmd: turns a line, or the lines of a group, into a tree. Variables between percent signs are replaced
//! before that, as in the real cmd.

use serde::{Deserialize, Serialize};

use crate::shell::grammar::Redirection;

/// Levels to which groups and conditions may be nested.
const DEPTH_MAX: usize = 10;

/// Bytes of a line.
pub const LINE_MAX: usize = 8191;

/// What is carried out.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Node {
    /// A simple command as it was written, without its redirections and escapes. After an `@` it is not shown.
    Command(String),
    /// Commands one after the other.
    List(Join, Vec<Node>),
    /// Commands side by side. The output of each is the input of the next one.
    Pipe(Vec<Node>),
    /// A command with other streams.
    Redirected(Box<Node>, Vec<Redirection>),
    /// `if`
    If {
        condition: Condition,
        then: Box<Node>,
        otherwise: Option<Box<Node>>,
    },
    /// `for`
    For {
        over: Over,
        variable: char,
        set: String,
        body: Box<Node>,
    },
}

impl Node {
    /// Returns a command as cmd shows it before a loop carries it out; `None` where it is not shown.
    pub fn shown(&self) -> Option<String> {
        Some(match self {
            Self::Command(text) => {
                format!("{} ", Some(text).filter(|text| !text.starts_with('@'))?)
            }
            Self::List(Join::Always, group) if group.len() == 1 => {
                format!("({}) ", group[0].shown()?)
            }
            Self::List(join, commands) => {
                let operator = match join {
                    Join::Always => " & ",
                    Join::Succeeding => " && ",
                    Join::Failing => " || ",
                };
                commands
                    .iter()
                    .map(Self::shown)
                    .collect::<Option<Vec<_>>>()?
                    .join(operator)
            }
            Self::Redirected(command, redirections) => {
                redirections
                    .iter()
                    .fold(command.shown()?, |text, next| match next {
                        Redirection::Read(file) => format!("{text}0<{} ", file),
                        Redirection::Write {
                            streams,
                            file,
                            appends,
                        } => {
                            format!(
                                "{text}{}{}{} ",
                                streams[0],
                                if *appends { ">>" } else { ">" },
                                file
                            )
                        }
                        Redirection::Same { stream, of } => format!("{text}{stream}>&{of} "),
                        _ => text,
                    })
            }
            _ => return None,
        })
    }
}

/// How long the commands of a list go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Join {
    /// `&`: to the end.
    Always,
    /// `&&`: while they succeed.
    Succeeding,
    /// `||`: until one succeeds.
    Failing,
}

/// The condition of an `if`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Condition {
    pub is_negated: bool,
    pub ignores_case: bool,
    pub test: Test,
}

/// What a condition looks at.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Test {
    Exist(String),
    ErrorLevel(String),
    Defined(String),
    /// Two texts, with `==` or a word such as `equ` between them.
    Compare(String, String, String),
}

/// What a `for` goes over.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Over {
    /// Words, and the names of files.
    Words,
    /// `/l`: numbers.
    Numbers,
    /// `/f`: lines, with the options that say how they are divided.
    Lines(String),
    /// `/d`: words, and the names of folders.
    Folders,
    /// `/r`: words and the names of files in this folder and in each below it.
    Below(String),
}

/// Why a text cannot be carried out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// A group is open, or the last line goes on. A shell asks for more.
    Unfinished,
    /// This was unexpected.
    Unexpected(String),
    /// Something is missing.
    Syntax,
    /// A line is longer than [`LINE_MAX`].
    TooLong,
    /// The simulator does not have this.
    Unsupported(&'static str),
}

/// Returns the tree of a text that has a command.
///
/// # Errors
/// [`Problem`].
pub fn parse(text: &str) -> Result<Node, Problem> {
    if text.lines().any(|line| line.len() > LINE_MAX) {
        return Err(Problem::TooLong);
    }
    let mut reader = Reader {
        text: text.chars().collect(),
        at: 0,
        depth: 0,
        groups: 0,
    };
    let node = reader.line()?;
    reader.check_end()?;
    Ok(node)
}

struct Reader {
    text: Vec<char>,
    at: usize,
    /// Open conditions, loops and groups.
    depth: usize,
    /// Open groups. Outside of them a closing bracket has no meaning.
    groups: usize,
}

impl Reader {
    fn peek(&self) -> Option<char> {
        self.text.get(self.at).copied()
    }

    fn starts_with(&self, start: &str) -> bool {
        start
            .chars()
            .enumerate()
            .all(|(index, character)| self.text.get(self.at + index) == Some(&character))
    }

    fn skip_blanks(&mut self) {
        while self.peek().is_some_and(|c| c == ' ' || c == '\t') {
            self.at += 1;
        }
    }

    /// Skips blanks, and this operator if it follows. Returns true if it did.
    fn takes(&mut self, operator: &str) -> bool {
        self.skip_blanks();
        let is_there = self.starts_with(operator);
        self.at += if is_there { operator.len() } else { 0 };
        is_there
    }

    /// Skips a word of the grammar, in any capitals, if it follows. Returns true if it did.
    fn takes_word(&mut self, word: &str) -> bool {
        self.skip_blanks();
        let end = self.at + word.len();
        let found: String = self
            .text
            .get(self.at..end)
            .unwrap_or_default()
            .iter()
            .collect();
        let is_whole = self
            .text
            .get(end)
            .is_none_or(|next| !next.is_alphanumeric() && !"\\.:_-".contains(*next));
        let is_there = found.eq_ignore_ascii_case(word) && is_whole;
        self.at = if is_there { end } else { self.at };
        is_there
    }

    /// Commands up to the end of the line or of the group.
    fn line(&mut self) -> Result<Node, Problem> {
        self.list(Join::Always, "&", |reader| {
            reader.list(Join::Failing, "||", |reader| {
                reader.list(Join::Succeeding, "&&", Self::pipe)
            })
        })
    }

    fn list(
        &mut self,
        join: Join,
        operator: &str,
        item: impl Fn(&mut Self) -> Result<Node, Problem>,
    ) -> Result<Node, Problem> {
        let mut items = vec![item(self)?];
        while self.takes(operator) {
            self.skip_blanks();
            // A line may end with `&`.
            if join == Join::Always && self.is_at_end() {
                break;
            }
            items.push(item(self)?);
        }
        Ok(if items.len() == 1 {
            items.remove(0)
        } else {
            Node::List(join, items)
        })
    }

    fn is_at_end(&self) -> bool {
        matches!(self.peek(), None | Some('\n')) || self.groups > 0 && self.peek() == Some(')')
    }

    /// Checks that nothing follows a finished command.
    fn check_end(&mut self) -> Result<(), Problem> {
        self.skip_blanks();
        if self.is_at_end() {
            Ok(())
        } else {
            Err(self.unexpected())
        }
    }

    /// Returns the problem that the next word is.
    fn unexpected(&mut self) -> Problem {
        let operator = ["&&", "||", "&", "|", "(", ")"]
            .into_iter()
            .find(|operator| self.starts_with(operator));
        let word = operator.map_or_else(|| self.word(false).unwrap_or_default(), str::to_owned);
        if word.is_empty() {
            Problem::Syntax
        } else {
            Problem::Unexpected(word)
        }
    }

    fn pipe(&mut self) -> Result<Node, Problem> {
        let mut commands = vec![self.command()?];
        loop {
            self.skip_blanks();
            if self.starts_with("||") || !self.takes("|") {
                break;
            }
            commands.push(self.command()?);
        }
        Ok(if commands.len() == 1 {
            commands.remove(0)
        } else {
            Node::Pipe(commands)
        })
    }

    fn command(&mut self) -> Result<Node, Problem> {
        let start = self.at;
        while self.peek().is_some_and(|c| " \t@,;=".contains(c)) {
            self.at += 1;
        }
        let is_hidden = self.text[start..self.at].contains(&'@');
        if self.depth > DEPTH_MAX {
            return Err(Problem::Unsupported("command groups nested this deeply"));
        }
        self.depth += 1;
        let command = match () {
            () if self.is_at_end() => Err(Problem::Syntax),
            () if self.starts_with("&") || self.starts_with("|") => Err(self.unexpected()),
            () if self.peek() == Some('(') => {
                let group = self.group()?;
                Ok(if is_hidden {
                    Node::List(Join::Always, vec![Node::Command("@".into()), group])
                } else {
                    group
                })
            }
            () if self.takes_word("if") => self.condition(),
            () if self.takes_word("for") => self.repetition(),
            () if self.takes_word("rem") => {
                let end = self.text[self.at..].iter().position(|c| *c == '\n');
                self.at = end.map_or(self.text.len(), |end| self.at + end);
                Ok(Node::Command("rem".into()))
            }
            () => self.simple(if is_hidden { "@" } else { "" }),
        };
        self.depth -= 1;
        command
    }

    fn simple(&mut self, start: &str) -> Result<Node, Problem> {
        let (mut text, mut redirections, mut is_quoted) = (start.to_owned(), Vec::new(), false);
        while let Some(character) = self.peek() {
            match character {
                '\n' => break,
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => {}
                '^' => {
                    self.escaped(&mut text)?;
                    continue;
                }
                '&' | '|' => break,
                ')' if self.groups > 0 => break,
                '<' | '>' => {
                    let stream = own_stream(&mut text);
                    redirections.push(self.redirection(stream)?);
                    continue;
                }
                _ => {}
            }
            text.push(character);
            self.at += 1;
        }
        Ok(redirected(Node::Command(text), redirections))
    }

    /// Takes the character behind a `^` as it is. At the end of a line the next line follows.
    fn escaped(&mut self, text: &mut String) -> Result<(), Problem> {
        self.at += 1;
        match self.peek() {
            None => return Err(Problem::Unfinished),
            Some('\n') => self.at += 1,
            Some(_) => {}
        }
        if let Some(character) = self.peek().filter(|c| *c != '\n') {
            text.push(character);
            self.at += 1;
        }
        Ok(())
    }

    /// Reads a redirection of a stream; that which the operator means where no number stands before it.
    fn redirection(&mut self, stream: Option<u8>) -> Result<Redirection, Problem> {
        let is_input = self.peek() == Some('<');
        self.at += 1;
        let appends = !is_input && self.takes(">");
        if !is_input && self.starts_with("&") {
            let of = self
                .text
                .get(self.at + 1)
                .and_then(|digit| digit.to_digit(10))
                .ok_or(Problem::Syntax)?;
            self.at += 2;
            return Ok(Redirection::Same {
                stream: stream.unwrap_or(1),
                of: of as u8,
            });
        }
        let file = self.word(false)?;
        if file.is_empty() {
            return Err(if self.is_at_end() {
                Problem::Syntax
            } else {
                self.unexpected()
            });
        }
        Ok(match is_input {
            true => Redirection::Read(file),
            false => Redirection::Write {
                streams: vec![stream.unwrap_or(1)],
                file,
                appends,
            },
        })
    }

    /// Reads a word with its quotes; where that is asked for, only up to `==`.
    fn word(&mut self, is_compared: bool) -> Result<String, Problem> {
        self.skip_blanks();
        let (mut word, mut is_quoted) = (String::new(), false);
        while let Some(character) = self.peek().filter(|c| *c != '\n') {
            match character {
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => {}
                '^' => {
                    self.escaped(&mut word)?;
                    continue;
                }
                '=' if is_compared && self.starts_with("==") => break,
                ' ' | '\t' | '&' | '|' | '<' | '>' => break,
                ')' if self.groups > 0 => break,
                _ => {}
            }
            word.push(character);
            self.at += 1;
        }
        Ok(word)
    }

    fn group(&mut self) -> Result<Node, Problem> {
        self.at += 1;
        self.groups += 1;
        let mut commands = Vec::new();
        loop {
            while self.peek().is_some_and(|c| c.is_whitespace()) {
                self.at += 1;
            }
            match self.peek() {
                None => return Err(Problem::Unfinished),
                Some(')') => break,
                Some(':') => {
                    while self.peek().is_some_and(|c| c != '\n') {
                        self.at += 1;
                    }
                }
                Some(_) => {
                    commands.push(self.line()?);
                    self.check_end()?;
                }
            }
        }
        self.at += 1;
        self.groups -= 1;
        let mut redirections = Vec::new();
        loop {
            self.skip_blanks();
            let digit = self
                .peek()
                .and_then(|digit| digit.to_digit(10))
                .map(|digit| digit as u8);
            let operator = self.text.get(self.at + usize::from(digit.is_some()));
            if !matches!(operator, Some('<' | '>')) {
                break;
            }
            self.at += usize::from(digit.is_some());
            redirections.push(self.redirection(digit)?);
        }
        Ok(redirected(Node::List(Join::Always, commands), redirections))
    }

    fn condition(&mut self) -> Result<Node, Problem> {
        if self.takes("/?") {
            return Err(Problem::Unsupported("this command's help text"));
        }
        let ignores_case = self.takes("/i") || self.takes("/I");
        let is_negated = self.takes_word("not");
        let test = match () {
            () if self.takes_word("exist") => Test::Exist(self.operand()?),
            () if self.takes_word("errorlevel") => Test::ErrorLevel(self.operand()?),
            () if self.takes_word("defined") => Test::Defined(self.operand()?),
            () => {
                let left = self.word(true)?;
                let operator = if self.takes("==") {
                    "==".to_owned()
                } else {
                    self.word(false)?.to_ascii_lowercase()
                };
                if !["==", "equ", "neq", "lss", "leq", "gtr", "geq"].contains(&&*operator) {
                    return Err(if operator.is_empty() {
                        Problem::Syntax
                    } else {
                        Problem::Unexpected(operator)
                    });
                }
                Test::Compare(left, operator, self.operand()?)
            }
        };
        let then = Box::new(self.line()?);
        let otherwise = if self.takes_word("else") {
            Some(Box::new(self.line()?))
        } else {
            None
        };
        Ok(Node::If {
            condition: Condition {
                is_negated,
                ignores_case,
                test,
            },
            then,
            otherwise,
        })
    }

    /// Reads a word that has to be there.
    fn operand(&mut self) -> Result<String, Problem> {
        let word = self.word(false)?;
        if word.is_empty() {
            Err(Problem::Syntax)
        } else {
            Ok(word)
        }
    }

    fn repetition(&mut self) -> Result<Node, Problem> {
        let over = match self.word(false)?.to_ascii_lowercase().as_str() {
            "/?" => return Err(Problem::Unsupported("this command's help text")),
            "/l" => Over::Numbers,
            "/f" => {
                self.skip_blanks();
                let options = if self.peek() == Some('"') {
                    self.word(false)?
                } else {
                    String::new()
                };
                Over::Lines(options.replace('"', ""))
            }
            "/d" => Over::Folders,
            "/r" => {
                self.skip_blanks();
                Over::Below(if self.peek() == Some('%') {
                    String::new()
                } else {
                    self.word(false)?
                })
            }
            word => {
                self.at -= word.chars().count();
                Over::Words
            }
        };
        let written = self.word(false)?;
        let mut letters = written.chars();
        let (Some('%'), Some(variable), None) = (letters.next(), letters.next(), letters.next())
        else {
            return Err(if written.is_empty() {
                Problem::Syntax
            } else {
                Problem::Unexpected(written)
            });
        };
        if !self.takes_word("in") || !self.takes("(") {
            return Err(self.unexpected());
        }
        let set = self.set()?;
        if !self.takes_word("do") {
            return Err(self.unexpected());
        }
        Ok(Node::For {
            over,
            variable,
            set,
            body: Box::new(self.line()?),
        })
    }

    /// Reads what stands between the brackets of a `for`.
    fn set(&mut self) -> Result<String, Problem> {
        let (mut set, mut is_quoted) = (String::new(), false);
        while let Some(character) = self.peek() {
            match character {
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => {}
                '^' => {
                    self.escaped(&mut set)?;
                    continue;
                }
                ')' => {
                    self.at += 1;
                    return Ok(set);
                }
                _ => {}
            }
            set.push(character);
            self.at += 1;
        }
        Err(Problem::Unfinished)
    }
}

/// Takes the number of a stream from the end of a command, where it stands alone before a redirection.
fn own_stream(text: &mut String) -> Option<u8> {
    let digit = text.chars().next_back()?.to_digit(10)?;
    let before = &text[..text.len() - 1];
    if !before.is_empty() && !before.ends_with([' ', '\t']) {
        return None;
    }
    text.pop();
    Some(digit as u8)
}

fn redirected(node: Node, redirections: Vec<Redirection>) -> Node {
    if redirections.is_empty() {
        node
    } else {
        Node::Redirected(Box::new(node), redirections)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(text: &str) -> Node {
        Node::Command(text.into())
    }

    #[test]
    fn operators_bind_as_in_cmd() {
        let tree = parse("a && b || c & d|e").unwrap();
        let both = Node::List(Join::Succeeding, vec![command("a "), command("b ")]);
        let either = Node::List(Join::Failing, vec![both, command("c ")]);
        assert_eq!(
            tree,
            Node::List(
                Join::Always,
                vec![either, Node::Pipe(vec![command("d"), command("e")])]
            )
        );
    }

    #[test]
    fn a_number_is_a_stream_only_where_it_stands_alone() {
        let to = |stream, file: &str| Redirection::Write {
            streams: vec![stream],
            file: file.into(),
            appends: false,
        };
        assert_eq!(
            parse("echo x2>f").unwrap(),
            redirected(command("echo x2"), vec![to(1, "f")])
        );
        assert_eq!(
            parse("echo x 2>f").unwrap(),
            redirected(command("echo x "), vec![to(2, "f")])
        );
        let same = Redirection::Same { stream: 2, of: 1 };
        assert_eq!(
            parse("x > \"a b\" 2>&1").unwrap(),
            redirected(command("x  "), vec![to(1, "\"a b\""), same])
        );
    }

    #[test]
    fn open_groups_and_lines_that_go_on_are_unfinished() {
        for text in ["(echo a", "if exist x (", "echo a ^", "for %i in (a"] {
            assert_eq!(parse(text), Err(Problem::Unfinished), "{text}");
        }
        assert_eq!(parse("echo a^\nb").unwrap(), command("echo ab"));
        assert_eq!(parse("echo ^& \"^&\"").unwrap(), command("echo & \"^&\""));
    }

    #[test]
    fn what_cmd_does_not_expect_is_named() {
        for (text, word) in [
            ("| more", "|"),
            ("if a b c", "b"),
            ("for %%i in (a) do b", "%%i"),
            ("(a) b", "b"),
        ] {
            assert_eq!(
                parse(text),
                Err(Problem::Unexpected(word.to_owned())),
                "{text}"
            );
        }
        assert_eq!(parse("a |"), Err(Problem::Syntax));
        let deep = "(".repeat(5000);
        assert!(matches!(parse(&deep), Err(Problem::Unsupported(_))));
    }
}
