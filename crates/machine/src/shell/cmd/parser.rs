//! Parses a cmd command, which can span several lines, into a [`Node`].
//!
//! As in the real cmd, `%NAME%` variables are expanded before parsing, so their values can contain
//! operators.

use super::ast::{Condition, ForKind, ListOperator, Node, Test};
use crate::shell::redirection::{Redirection, STDOUT};

/// The maximum nesting depth of groups, `if` commands, and `for` loops.
const DEPTH_MAX: usize = 10;

/// The maximum length of a cmd command line, in bytes.
pub(super) const LINE_MAX: usize = 8191;

const COMPARISON_OPERATORS: [&str; 7] = ["==", "equ", "neq", "lss", "leq", "gtr", "geq"];

const UNSUPPORTED_HELP: ParseError = ParseError::Unsupported("this command's help text");

/// An error from parsing a cmd or PowerShell command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ParseError {
    /// The command continues on the next line, so an interactive shell prompts for more.
    Incomplete,
    /// A token appears where it isn't allowed. Holds the token.
    Unexpected(String),
    /// A required part of the command is missing.
    Syntax,
    /// A line is longer than [`LINE_MAX`].
    TooLong,
    /// The command uses a feature that isn't simulated. Holds the feature's user-facing name.
    Unsupported(&'static str),
}

/// Parses one command line. Blank text is a syntax error, so callers skip blank lines.
pub(super) fn parse(text: &str) -> Result<Node, ParseError> {
    if text.lines().any(|line| line.len() > LINE_MAX) {
        return Err(ParseError::TooLong);
    }
    let mut parser = Parser {
        text: text.chars().collect(),
        position: 0,
        depth: 0,
        open_groups: 0,
    };
    let node = parser.line()?;
    parser.expect_end()?;
    Ok(node)
}

/// A recursive descent parser. Each grammar method, such as `group`, consumes the syntax it parses.
struct Parser {
    text: Vec<char>,
    position: usize,
    /// The number of enclosing groups, `if` commands, and `for` loops.
    depth: usize,
    /// The number of unclosed parentheses. Outside a group, `)` is an ordinary character.
    open_groups: usize,
}

impl Parser {
    fn peek(&self) -> Option<char> {
        self.text.get(self.position).copied()
    }

    fn starts_with(&self, prefix: &str) -> bool {
        prefix
            .chars()
            .enumerate()
            .all(|(index, character)| self.text.get(self.position + index) == Some(&character))
    }

    fn skip_while(&mut self, predicate: impl Fn(char) -> bool) {
        while self.peek().is_some_and(&predicate) {
            self.position += 1;
        }
    }

    fn skip_spaces(&mut self) {
        self.skip_while(|c| c == ' ' || c == '\t');
    }

    fn skip_to_end_of_line(&mut self) {
        self.skip_while(|c| c != '\n');
    }

    /// Skips spaces and consumes `operator` if it's next. Returns `true` if it was consumed.
    fn eat(&mut self, operator: &str) -> bool {
        self.skip_spaces();
        let is_next = self.starts_with(operator);
        if is_next {
            self.position += operator.len();
        }
        is_next
    }

    /// Skips spaces and consumes `keyword` if it's the next whole word, ignoring case. Returns
    /// `true` if it was consumed.
    fn eat_keyword(&mut self, keyword: &str) -> bool {
        self.skip_spaces();
        let end = self.position + keyword.len();
        let Some(candidate) = self.text.get(self.position..end) else {
            return false;
        };
        let is_whole_word = self
            .text
            .get(end)
            .is_none_or(|next| !next.is_alphanumeric() && !"\\.:_-".contains(*next));

        let is_next = is_whole_word && String::from_iter(candidate).eq_ignore_ascii_case(keyword);
        if is_next {
            self.position = end;
        }
        is_next
    }

    /// Returns `true` if the parser is at the end of a line or the enclosing group.
    fn is_at_end(&self) -> bool {
        match self.peek() {
            None | Some('\n') => true,
            Some(')') => self.open_groups > 0,
            Some(_) => false,
        }
    }

    fn expect_end(&mut self) -> Result<(), ParseError> {
        self.skip_spaces();
        if self.is_at_end() {
            Ok(())
        } else {
            Err(self.unexpected_token())
        }
    }

    fn unexpected_token(&mut self) -> ParseError {
        let operator = ["&&", "||", "&", "|", "(", ")"]
            .into_iter()
            .find(|operator| self.starts_with(operator));
        unexpected(match operator {
            Some(operator) => operator.to_owned(),
            None => self.word().unwrap_or_default(),
        })
    }

    /// Parses commands up to the end of the line or group. From lowest to highest precedence, the
    /// operators are `&`, `||`, `&&`, and `|`.
    fn line(&mut self) -> Result<Node, ParseError> {
        self.list(ListOperator::Sequence, "&", Self::or_list)
    }

    fn or_list(&mut self) -> Result<Node, ParseError> {
        self.list(ListOperator::Or, "||", Self::and_list)
    }

    fn and_list(&mut self) -> Result<Node, ParseError> {
        self.list(ListOperator::And, "&&", Self::pipeline)
    }

    /// Parses items separated by `token`. A single item isn't wrapped in a list.
    fn list(
        &mut self,
        operator: ListOperator,
        token: &str,
        parse_item: impl Fn(&mut Self) -> Result<Node, ParseError>,
    ) -> Result<Node, ParseError> {
        let mut items = vec![parse_item(self)?];
        while self.eat(token) {
            self.skip_spaces();
            // A trailing `&` is allowed.
            if operator == ListOperator::Sequence && self.is_at_end() {
                break;
            }
            items.push(parse_item(self)?);
        }
        Ok(if items.len() == 1 {
            items.remove(0)
        } else {
            Node::List(operator, items)
        })
    }

    fn pipeline(&mut self) -> Result<Node, ParseError> {
        let mut commands = vec![self.command()?];
        loop {
            self.skip_spaces();
            if self.starts_with("||") || !self.eat("|") {
                return Ok(Node::pipeline(commands));
            }
            commands.push(self.command()?);
        }
    }

    fn command(&mut self) -> Result<Node, ParseError> {
        let start = self.position;
        self.skip_while(|c| " \t@,;=".contains(c));
        let is_silent = self.text[start..self.position].contains(&'@');
        if self.depth > DEPTH_MAX {
            return Err(ParseError::Unsupported("command groups nested this deeply"));
        }

        self.depth += 1;
        let command = if self.is_at_end() {
            Err(ParseError::Syntax)
        } else if self.starts_with("&") || self.starts_with("|") {
            Err(self.unexpected_token())
        } else if self.peek() == Some('(') {
            let mut group = self.group()?;
            if is_silent {
                // For `@(...)`, suppress echoing by putting the group in a list with an empty `@`
                // command. `Node::echo_text` never echoes a list that contains an `@` command.
                group = Node::List(
                    ListOperator::Sequence,
                    vec![Node::Command("@".into()), group],
                );
            }
            Ok(group)
        } else if self.eat_keyword("if") {
            self.if_command()
        } else if self.eat_keyword("for") {
            self.for_loop()
        } else if self.eat_keyword("rem") {
            self.skip_to_end_of_line();
            Ok(Node::Command("rem".into()))
        } else {
            self.simple_command(is_silent)
        };
        self.depth -= 1;
        command
    }

    fn simple_command(&mut self, is_silent: bool) -> Result<Node, ParseError> {
        let mut text = String::from(if is_silent { "@" } else { "" });
        let mut redirections = Vec::new();
        let mut is_quoted = false;
        while let Some(character) = self.peek() {
            match character {
                '\n' => break,
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => {}
                '^' => {
                    self.escape(&mut text)?;
                    continue;
                }
                '&' | '|' => break,
                ')' if self.open_groups > 0 => break,
                '<' | '>' => {
                    let descriptor = pop_descriptor(&mut text);
                    redirections.push(self.redirection(descriptor)?);
                    continue;
                }
                _ => {}
            }
            text.push(character);
            self.position += 1;
        }
        Ok(Node::Command(text).with_redirections(redirections))
    }

    /// Consumes a `^` and appends the escaped character to `output`. A `^` at the end of a line
    /// continues the command and escapes the first character of the next line.
    fn escape(&mut self, output: &mut String) -> Result<(), ParseError> {
        self.position += 1;
        match self.peek() {
            None => return Err(ParseError::Incomplete),
            Some('\n') => self.position += 1,
            Some(_) => {}
        }
        if let Some(character) = self.peek().filter(|c| *c != '\n') {
            output.push(character);
            self.position += 1;
        }
        Ok(())
    }

    /// Parses a redirection, starting at its `<` or `>`. `descriptor` is the digit before the
    /// operator, if there was one.
    fn redirection(&mut self, descriptor: Option<u8>) -> Result<Redirection, ParseError> {
        let is_input = self.peek() == Some('<');
        self.position += 1;
        if is_input {
            return Ok(Redirection::Read(self.redirection_target()?));
        }

        let stream = descriptor.unwrap_or(STDOUT);
        let appends = self.eat(">");
        if self.starts_with("&") {
            let target = self.digit_at(self.position + 1).ok_or(ParseError::Syntax)?;
            self.position += 2;
            return Ok(Redirection::Duplicate { stream, target });
        }
        Ok(Redirection::Write {
            streams: vec![stream],
            file: self.redirection_target()?,
            appends,
        })
    }

    fn redirection_target(&mut self) -> Result<String, ParseError> {
        let file = self.word()?;
        if !file.is_empty() {
            Ok(file)
        } else if self.is_at_end() {
            Err(ParseError::Syntax)
        } else {
            Err(self.unexpected_token())
        }
    }

    fn digit_at(&self, position: usize) -> Option<u8> {
        let digit = self.text.get(position)?.to_digit(10)?;
        Some(digit as u8)
    }

    /// Parses a word, keeping its quotes. Returns an empty string if there's no word here.
    fn word(&mut self) -> Result<String, ParseError> {
        self.word_until(|_| false)
    }

    /// Parses a word, stopping early if `is_stop` returns `true` outside quotes.
    fn word_until(&mut self, is_stop: impl Fn(&Self) -> bool) -> Result<String, ParseError> {
        self.skip_spaces();
        let mut word = String::new();
        let mut is_quoted = false;
        while let Some(character) = self.peek() {
            match character {
                '\n' => break,
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => {}
                '^' => {
                    self.escape(&mut word)?;
                    continue;
                }
                ' ' | '\t' | '&' | '|' | '<' | '>' => break,
                ')' if self.open_groups > 0 => break,
                _ if is_stop(self) => break,
                _ => {}
            }
            word.push(character);
            self.position += 1;
        }
        Ok(word)
    }

    fn required_word(&mut self) -> Result<String, ParseError> {
        let word = self.word()?;
        if word.is_empty() {
            Err(ParseError::Syntax)
        } else {
            Ok(word)
        }
    }

    /// Parses commands in parentheses, along with any redirections that follow them.
    fn group(&mut self) -> Result<Node, ParseError> {
        self.position += 1;
        self.open_groups += 1;
        let mut commands = Vec::new();
        loop {
            self.skip_while(char::is_whitespace);
            match self.peek() {
                None => return Err(ParseError::Incomplete),
                Some(')') => break,
                // Labels inside a group are ignored.
                Some(':') => self.skip_to_end_of_line(),
                Some(_) => {
                    commands.push(self.line()?);
                    self.expect_end()?;
                }
            }
        }
        self.position += 1;
        self.open_groups -= 1;

        let mut redirections = Vec::new();
        loop {
            self.skip_spaces();
            let descriptor = self.digit_at(self.position);
            let operator_position = match descriptor {
                Some(_) => self.position + 1,
                None => self.position,
            };
            if !matches!(self.text.get(operator_position), Some('<' | '>')) {
                break;
            }
            self.position = operator_position;
            redirections.push(self.redirection(descriptor)?);
        }
        Ok(Node::List(ListOperator::Sequence, commands).with_redirections(redirections))
    }

    /// Parses everything after the `if` keyword.
    fn if_command(&mut self) -> Result<Node, ParseError> {
        if self.eat("/?") {
            return Err(UNSUPPORTED_HELP);
        }
        let ignores_case = self.eat("/i") || self.eat("/I");
        let is_negated = self.eat_keyword("not");
        let test = self.test()?;

        let then = Box::new(self.line()?);
        let otherwise = if self.eat_keyword("else") {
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

    fn test(&mut self) -> Result<Test, ParseError> {
        if self.eat_keyword("exist") {
            return Ok(Test::Exist(self.required_word()?));
        }
        if self.eat_keyword("errorlevel") {
            return Ok(Test::ErrorLevel(self.required_word()?));
        }
        if self.eat_keyword("defined") {
            return Ok(Test::Defined(self.required_word()?));
        }

        let left = self.word_until(|parser| parser.starts_with("=="))?;
        let operator = if self.eat("==") {
            "==".to_owned()
        } else {
            self.word()?.to_ascii_lowercase()
        };
        if !COMPARISON_OPERATORS.contains(&operator.as_str()) {
            return Err(unexpected(operator));
        }
        Ok(Test::Compare(left, operator, self.required_word()?))
    }

    /// Parses everything after the `for` keyword.
    fn for_loop(&mut self) -> Result<Node, ParseError> {
        let kind = self.for_switch()?;

        let word = self.word()?;
        let chars: Vec<char> = word.chars().collect();
        let ['%', variable] = chars[..] else {
            return Err(unexpected(word));
        };

        if !self.eat_keyword("in") || !self.eat("(") {
            return Err(self.unexpected_token());
        }
        let set = self.for_set()?;
        if !self.eat_keyword("do") {
            return Err(self.unexpected_token());
        }
        let body = Box::new(self.line()?);
        Ok(Node::For {
            kind,
            variable,
            set,
            body,
        })
    }

    /// Parses a `for` loop's optional switch (`/l`, `/f`, `/d`, or `/r`) and the switch's argument,
    /// if it has one.
    fn for_switch(&mut self) -> Result<ForKind, ParseError> {
        Ok(match self.word()?.to_ascii_lowercase().as_str() {
            "/?" => return Err(UNSUPPORTED_HELP),
            "/l" => ForKind::Numbers,
            "/f" => {
                self.skip_spaces();
                if self.peek() == Some('"') {
                    ForKind::Lines(self.word()?.replace('"', ""))
                } else {
                    ForKind::Lines(String::new())
                }
            }
            "/d" => ForKind::Directories,
            "/r" => {
                self.skip_spaces();
                if self.peek() == Some('%') {
                    ForKind::Recursive(String::new())
                } else {
                    ForKind::Recursive(self.word()?)
                }
            }
            word => {
                // There's no switch, so back up and let the caller read this word as the variable.
                self.position -= word.chars().count();
                ForKind::Words
            }
        })
    }

    /// Parses the text between a `for` loop's parentheses and consumes the closing `)`.
    fn for_set(&mut self) -> Result<String, ParseError> {
        let mut set = String::new();
        let mut is_quoted = false;
        while let Some(character) = self.peek() {
            match character {
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => {}
                '^' => {
                    self.escape(&mut set)?;
                    continue;
                }
                ')' => {
                    self.position += 1;
                    return Ok(set);
                }
                _ => {}
            }
            set.push(character);
            self.position += 1;
        }
        Err(ParseError::Incomplete)
    }
}

/// Returns the error for a misplaced token, or a general syntax error if `token` is empty.
fn unexpected(token: String) -> ParseError {
    if token.is_empty() {
        ParseError::Syntax
    } else {
        ParseError::Unexpected(token)
    }
}

/// Removes and returns a trailing file descriptor, such as the `2` in `dir 2>nul`. `text` is the
/// command before the redirection operator. Returns `None` unless its last word is a single digit.
fn pop_descriptor(text: &mut String) -> Option<u8> {
    let digit = text.chars().next_back()?.to_digit(10)?;
    let before = &text[..text.len() - 1];
    if !before.is_empty() && !before.ends_with([' ', '\t']) {
        return None;
    }
    text.pop();
    Some(digit as u8)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(text: &str) -> Node {
        Node::Command(text.into())
    }

    #[test]
    fn operator_precedence_matches_cmd() {
        let tree = parse("a && b || c & d|e").unwrap();
        let and = Node::List(ListOperator::And, vec![command("a "), command("b ")]);
        let or = Node::List(ListOperator::Or, vec![and, command("c ")]);
        let pipe = Node::Pipe(vec![command("d"), command("e")]);
        assert_eq!(tree, Node::List(ListOperator::Sequence, vec![or, pipe]));
    }

    #[test]
    fn only_a_standalone_digit_is_a_file_descriptor() {
        let write = |stream, file: &str| Redirection::Write {
            streams: vec![stream],
            file: file.into(),
            appends: false,
        };
        assert_eq!(
            parse("echo x2>f").unwrap(),
            command("echo x2").with_redirections(vec![write(1, "f")])
        );
        assert_eq!(
            parse("echo x 2>f").unwrap(),
            command("echo x ").with_redirections(vec![write(2, "f")])
        );

        let duplicate = Redirection::Duplicate {
            stream: 2,
            target: 1,
        };
        assert_eq!(
            parse("x > \"a b\" 2>&1").unwrap(),
            command("x  ").with_redirections(vec![write(1, "\"a b\""), duplicate])
        );
    }

    #[test]
    fn open_groups_and_trailing_carets_continue_on_the_next_line() {
        for text in ["(echo a", "if exist x (", "echo a ^", "for %i in (a"] {
            assert_eq!(parse(text), Err(ParseError::Incomplete), "{text}");
        }
        assert_eq!(parse("echo a^\nb").unwrap(), command("echo ab"));
        assert_eq!(parse("echo ^& \"^&\"").unwrap(), command("echo & \"^&\""));
    }

    #[test]
    fn errors_name_the_unexpected_token() {
        for (text, token) in [
            ("| more", "|"),
            ("if a b c", "b"),
            ("for %%i in (a) do b", "%%i"),
            ("(a) b", "b"),
        ] {
            assert_eq!(
                parse(text),
                Err(ParseError::Unexpected(token.to_owned())),
                "{text}"
            );
        }
        assert_eq!(parse("a |"), Err(ParseError::Syntax));

        let deeply_nested = "(".repeat(5000);
        assert!(matches!(
            parse(&deeply_nested),
            Err(ParseError::Unsupported(_))
        ));
    }
}
