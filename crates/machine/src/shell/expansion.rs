//! What bash makes of a word before a command sees it: variables, output of other commands, calculations, names of
//! files, and no quotes any more (`docs/reference/host.md` 4).
//!
//! The output of another command is there only after that command has run. So an expansion that needs it stops with
//! [`Halt::Output`], and begins again when the output is known.

use brush_parser::{
    ParserOptions,
    word::{
        self, Parameter, ParameterExpr, ParameterTestType, SpecialParameter, SubstringMatchKind,
        TildeExpr, WordPiece, WordPieceWithSource,
    },
};
use dojo_base::event::ToolEvent;
use regex_lite::Regex;

use super::{Shell, arithmetic, pattern::Pattern};
use crate::{
    kernel::context::ProgramContext,
    support::{escapes, expression, expression::Syntax},
};

/// Bytes that the words of one command may have. A real machine has such a limit, too.
pub const BYTES_MAX: usize = 2 << 20;

/// The most words that brace expansion can produce from one word.
const BRACE_WORDS_MAX: usize = BYTES_MAX / 8;

/// Why a word cannot be expanded now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The output of this command is needed.
    Output(String),
    /// bash refuses it, in these words, and goes on behind the command.
    Refused(String),
    /// bash refuses it, and a script ends.
    Fatal(String),
    /// The shell does not have this.
    Unsupported(String),
}

/// A part of a word.
enum Part {
    Text {
        text: String,
        /// Its characters stand for themselves.
        quoted: bool,
        /// It came from a variable or a command, so its blanks divide words.
        divides: bool,
    },
    /// One word ends, and the next one begins.
    Border,
}

/// A word that is being put together.
#[derive(Default)]
struct Field {
    text: String,
    /// The same with a backslash in front of every character that stands for itself.
    pattern: String,
    has_pattern: bool,
}

impl Field {
    fn push(&mut self, character: char, quoted: bool) {
        let is_special = matches!(character, '*' | '?' | '[');
        self.has_pattern |= is_special && !quoted;
        if quoted && (is_special || matches!(character, ']' | '\\')) {
            self.pattern.push('\\');
        }
        self.pattern.push(character);
        self.text.push(character);
    }
}

/// Expands words for a shell.
pub struct Expansion<'a, 'b> {
    pub shell: &'a mut Shell,
    pub context: &'a mut ProgramContext<'b>,
    /// Outputs of commands that were used.
    pub outputs: usize,
}

impl Expansion<'_, '_> {
    /// Returns the words that a word of a command becomes.
    ///
    /// # Errors
    /// [`Halt`].
    pub fn words(&mut self, written: &str) -> Result<Vec<String>, Halt> {
        let (mut words, mut bytes) = (Vec::new(), 0);
        for written in braces(written)? {
            let known = words.len();
            let parts = self.parts(&written)?;
            let separators = self
                .shell
                .value("IFS", self.context)
                .unwrap_or_else(|| " \t\n".to_owned());
            for field in fields(parts, &separators) {
                let found = match field.has_pattern {
                    true => Pattern::new(&field.pattern).files(self.context),
                    false => Vec::new(),
                };
                if found.is_empty() {
                    words.push(field.text)
                } else {
                    words.extend(found)
                }
            }
            bytes += words[known..]
                .iter()
                .map(|word: &String| word.len() + 1)
                .sum::<usize>();
            if bytes > BYTES_MAX {
                return Err(Halt::Refused("Argument list too long".to_owned()));
            }
        }
        Ok(words)
    }

    /// Returns the one text that a word becomes where it is not divided: a value, or the name of a file.
    ///
    /// # Errors
    /// [`Halt`].
    pub fn text(&mut self, written: &str) -> Result<String, Halt> {
        let text = joined(self.parts(written)?, false);
        match text.len() > BYTES_MAX {
            true => Err(Halt::Refused(format!(
                "xrealloc: cannot allocate {} bytes",
                text.len()
            ))),
            false => Ok(text),
        }
    }

    /// Returns the pattern that a word becomes.
    ///
    /// # Errors
    /// [`Halt`].
    pub fn pattern(&mut self, written: &str) -> Result<Pattern, Halt> {
        Ok(Pattern::new(&joined(self.parts(written)?, true)))
    }

    /// Returns the regular expression that a word becomes.
    ///
    /// # Errors
    /// [`Halt`].
    pub fn expression(&mut self, written: &str) -> Result<Regex, Halt> {
        let text = self.text(written)?;
        let expression = expression::translate(&text, Syntax::Extended);
        expression
            .and_then(|expression| expression::compile(&expression, false))
            .map_err(|_| Halt::Refused("syntax error in conditional expression".to_owned()))
    }

    /// Returns the text of a here-document.
    ///
    /// # Errors
    /// [`Halt`].
    pub fn document(&mut self, written: &str) -> Result<String, Halt> {
        let written = &joined_lines(written);
        let pieces = word::parse_heredoc(written, &ParserOptions::default())
            .map_err(|_| substitution(written))?;
        let mut parts = Vec::new();
        self.add(pieces, true, &mut parts)?;
        Ok(joined(parts, false))
    }

    /// Returns the result of a calculation.
    ///
    /// # Errors
    /// [`Halt`].
    pub fn number(&mut self, written: &str) -> Result<i64, Halt> {
        let text = self.text(&format!("\"{written}\""))?;
        arithmetic::calculate(&text, self)
    }

    fn parts(&mut self, written: &str) -> Result<Vec<Part>, Halt> {
        let mut parts = Vec::new();
        self.add(parse(written)?, false, &mut parts)?;
        Ok(parts)
    }

    fn add(
        &mut self,
        pieces: Vec<WordPieceWithSource>,
        quoted: bool,
        parts: &mut Vec<Part>,
    ) -> Result<(), Halt> {
        let as_is = |text: String| Part::Text {
            text,
            quoted: true,
            divides: false,
        };
        for piece in pieces {
            match piece.piece {
                WordPiece::Text(text) => parts.push(Part::Text {
                    text,
                    quoted,
                    divides: false,
                }),
                WordPiece::SingleQuotedText(text) => parts.push(as_is(text)),
                WordPiece::AnsiCQuotedText(text) => {
                    let (text, _) = escapes::unescape(&text, escapes::Reader::Code);
                    parts.push(as_is(String::from_utf8_lossy(&text).into_owned()));
                }
                // A backslash at the end of a line joins it to the next one.
                WordPiece::EscapeSequence(text) if text == "\\\n" => {}
                WordPiece::EscapeSequence(text) => parts.push(as_is(text[1..].to_owned())),
                // Without arguments, `"$@"` is no word.
                WordPiece::DoubleQuotedSequence(inner)
                    if self.shell.arguments().is_empty()
                        && matches!(&*inner, [one] if matches!(&one.piece, WordPiece::ParameterExpansion(all) if is_arguments(all))) =>
                    {}
                WordPiece::DoubleQuotedSequence(inner)
                | WordPiece::GettextDoubleQuotedSequence(inner) => {
                    parts.push(as_is(String::new()));
                    self.add(inner, true, parts)?;
                }
                WordPiece::TildeExpansion(tilde) => parts.push(as_is(self.folder(&tilde))),
                WordPiece::ParameterExpansion(parameter) => {
                    self.parameter(parameter, quoted, parts)?
                }
                WordPiece::CommandSubstitution(command) => {
                    let text = self.output(command)?;
                    parts.push(Part::Text {
                        text,
                        quoted,
                        divides: !quoted,
                    });
                }
                WordPiece::BackquotedCommandSubstitution(command) => {
                    let text = self.output(
                        command
                            .replace("\\`", "`")
                            .replace("\\$", "$")
                            .replace("\\\\", "\\"),
                    )?;
                    parts.push(Part::Text {
                        text,
                        quoted,
                        divides: !quoted,
                    });
                }
                WordPiece::ArithmeticExpression(expression) => {
                    let number = self.number(&expression.value)?;
                    parts.push(as_is(number.to_string()));
                }
            }
        }
        Ok(())
    }

    /// Returns the output of a command, which has run already if it is known.
    fn output(&mut self, command: String) -> Result<String, Halt> {
        let known = self.shell.output(self.outputs).map(str::to_owned);
        self.outputs += 1;
        known.ok_or(Halt::Output(command))
    }

    fn folder(&self, tilde: &TildeExpr) -> String {
        let variable = |name| self.shell.value(name, self.context).unwrap_or_default();
        match tilde {
            TildeExpr::Home => variable("HOME"),
            TildeExpr::WorkingDir => variable("PWD"),
            TildeExpr::OldWorkingDir => variable("OLDPWD"),
            TildeExpr::UserHome(user) if user == "root" => "/root".to_owned(),
            TildeExpr::UserHome(user) if *user == self.context.machine().user => variable("HOME"),
            TildeExpr::UserHome(user) => format!("~{user}"),
            TildeExpr::NthDirFromTopOfDirStack { n, .. }
            | TildeExpr::NthDirFromBottomOfDirStack { n } => {
                format!("~{n}")
            }
        }
    }

    /// Returns the value of a parameter; `None` where it is not set.
    fn value(&mut self, parameter: &Parameter) -> Result<Option<String>, Halt> {
        Ok(match parameter {
            Parameter::Named(name) if name == "RANDOM" => {
                let last = &mut self.shell.bash.random;
                *last = last
                    .wrapping_add(self.context.now().micros())
                    .wrapping_mul(0x5851_f42d_4c95_7f2d)
                    | 1;
                Some((*last >> 49).to_string())
            }
            Parameter::Named(name) => self.shell.value(name, self.context),
            Parameter::Positional(0) | Parameter::Special(SpecialParameter::ShellName) => {
                Some(self.shell.script_name())
            }
            Parameter::Positional(number) => {
                self.shell.arguments().get(*number as usize - 1).cloned()
            }
            Parameter::Special(special) => match special {
                SpecialParameter::AllPositionalParameters { .. } => {
                    let all: Vec<&str> =
                        self.shell.arguments().iter().map(|word| &**word).collect();
                    Some(all.join(" "))
                }
                SpecialParameter::PositionalParameterCount => {
                    Some(self.shell.arguments().len().to_string())
                }
                SpecialParameter::LastExitStatus => {
                    let status = self.shell.last_status(self.outputs);
                    self.context.console.report(ToolEvent::StatusRead {
                        failed: status != 0,
                    });
                    Some(status.to_string())
                }
                SpecialParameter::CurrentOptionFlags => Some("himBH".to_owned()),
                SpecialParameter::ProcessId => Some("3347".to_owned()),
                SpecialParameter::LastBackgroundProcessId => None,
                SpecialParameter::ShellName => Some(self.shell.script_name()),
            },
            Parameter::NamedWithIndex { .. } | Parameter::NamedWithAllIndices { .. } => {
                return Err(Halt::Unsupported("arrays".to_owned()));
            }
        })
    }

    fn parameter(
        &mut self,
        expression: ParameterExpr,
        quoted: bool,
        parts: &mut Vec<Part>,
    ) -> Result<(), Halt> {
        let divides = !quoted;
        if is_arguments(&expression) {
            for (index, word) in self.shell.arguments().iter().enumerate() {
                if index > 0 {
                    parts.push(Part::Border);
                }
                parts.push(Part::Text {
                    text: word.clone(),
                    quoted,
                    divides,
                });
            }
            return Ok(());
        }
        let is_set = |value: &Option<String>, test: ParameterTestType| match test {
            ParameterTestType::Unset => value.is_some(),
            ParameterTestType::UnsetOrNull => value.as_ref().is_some_and(|value| !value.is_empty()),
        };
        let is_absent = |pattern: &Option<String>| pattern.as_ref().is_none_or(String::is_empty);
        let text = match expression {
            ParameterExpr::Parameter {
                parameter,
                indirect: false,
            } => match self.value(&parameter)? {
                None if self.shell.bash.has_option('u') => {
                    return Err(Halt::Fatal(format!(
                        "{}: unbound variable",
                        name_of(&parameter)
                    )));
                }
                value => value.unwrap_or_default(),
            },
            ParameterExpr::UseDefaultValues {
                parameter,
                indirect: false,
                test_type,
                default_value,
            } => {
                let value = self.value(&parameter)?;
                if !is_set(&value, test_type) {
                    return self.add(parse(&default_value.unwrap_or_default())?, quoted, parts);
                }
                value.unwrap_or_default()
            }
            ParameterExpr::UseAlternativeValue {
                parameter,
                indirect: false,
                test_type,
                alternative_value,
            } => {
                if is_set(&self.value(&parameter)?, test_type) {
                    return self.add(
                        parse(&alternative_value.unwrap_or_default())?,
                        quoted,
                        parts,
                    );
                }
                String::new()
            }
            ParameterExpr::AssignDefaultValues {
                parameter,
                indirect: false,
                test_type,
                default_value,
            } => {
                let value = self.value(&parameter)?;
                match (is_set(&value, test_type), parameter) {
                    (true, _) => value.unwrap_or_default(),
                    (false, Parameter::Named(name)) => {
                        let value = self.text(&default_value.unwrap_or_default())?;
                        self.shell.set_for_now(&name, &value, self.context);
                        value
                    }
                    (false, _) => {
                        return Err(Halt::Refused("$1: cannot assign in this way".to_owned()));
                    }
                }
            }
            ParameterExpr::IndicateErrorIfNullOrUnset {
                parameter,
                indirect: false,
                test_type,
                error_message,
            } => {
                let value = self.value(&parameter)?;
                if !is_set(&value, test_type) {
                    let message = self.text(&error_message.unwrap_or_default())?;
                    let message = if message.is_empty() {
                        "parameter null or not set".to_owned()
                    } else {
                        message
                    };
                    return Err(Halt::Fatal(format!("{}: {message}", name_of(&parameter))));
                }
                value.unwrap_or_default()
            }
            ParameterExpr::ParameterLength {
                parameter,
                indirect: false,
            } => self
                .value(&parameter)?
                .unwrap_or_default()
                .chars()
                .count()
                .to_string(),
            ParameterExpr::RemoveSmallestSuffixPattern {
                parameter,
                indirect: false,
                pattern,
            } => self.without(&parameter, pattern, |pattern, text| {
                pattern.without_end(text, false)
            })?,
            ParameterExpr::RemoveLargestSuffixPattern {
                parameter,
                indirect: false,
                pattern,
            } => self.without(&parameter, pattern, |pattern, text| {
                pattern.without_end(text, true)
            })?,
            ParameterExpr::RemoveSmallestPrefixPattern {
                parameter,
                indirect: false,
                pattern,
            } => self.without(&parameter, pattern, |pattern, text| {
                pattern.without_start(text, false)
            })?,
            ParameterExpr::RemoveLargestPrefixPattern {
                parameter,
                indirect: false,
                pattern,
            } => self.without(&parameter, pattern, |pattern, text| {
                pattern.without_start(text, true)
            })?,
            ParameterExpr::ReplaceSubstring {
                parameter,
                indirect: false,
                pattern,
                replacement,
                match_kind,
            } => {
                let by = self.text(&replacement.unwrap_or_default())?;
                let length = self
                    .value(&parameter)?
                    .unwrap_or_default()
                    .len()
                    .saturating_mul(by.len());
                if length > BYTES_MAX * 16 {
                    return Err(Halt::Refused(format!(
                        "xrealloc: cannot allocate {length} bytes"
                    )));
                }
                let all = matches!(match_kind, SubstringMatchKind::Anywhere);
                self.without(&parameter, Some(pattern), |pattern, text| {
                    pattern.replace(text, &by, all)
                })?
            }
            ParameterExpr::Substring {
                parameter,
                indirect: false,
                offset,
                length,
            } => {
                let (text, offset) = (
                    self.value(&parameter)?.unwrap_or_default(),
                    self.number(&offset.value)?,
                );
                let length = length
                    .map(|length| self.number(&length.value))
                    .transpose()?;
                substring(&text, offset, length)
            }
            ParameterExpr::UppercasePattern {
                parameter,
                indirect: false,
                pattern,
            } if is_absent(&pattern) => self.value(&parameter)?.unwrap_or_default().to_uppercase(),
            ParameterExpr::LowercasePattern {
                parameter,
                indirect: false,
                pattern,
            } if is_absent(&pattern) => self.value(&parameter)?.unwrap_or_default().to_lowercase(),
            _ => return Err(Halt::Unsupported("this form of ${…} expansion".to_owned())),
        };
        parts.push(Part::Text {
            text,
            quoted,
            divides,
        });
        Ok(())
    }

    fn without(
        &mut self,
        parameter: &Parameter,
        pattern: Option<String>,
        change: impl Fn(&Pattern, &str) -> String,
    ) -> Result<String, Halt> {
        let text = self.value(parameter)?.unwrap_or_default();
        let pattern = self.pattern(&pattern.unwrap_or_default())?;
        Ok(change(&pattern, &text))
    }
}

/// Returns a text in which a backslash at the end of a line joins it to the next one.
fn joined_lines(text: &str) -> String {
    let is_open = |line: &str| (line.len() - line.trim_end_matches('\\').len()) % 2 == 1;
    text.split_inclusive('\n')
        .fold(
            String::with_capacity(text.len()),
            |joined, line| match line.strip_suffix('\n') {
                Some(line) if is_open(line) => joined + &line[..line.len() - 1],
                _ => joined + line,
            },
        )
}

/// Returns true for `$@`.
fn is_arguments(expression: &ParameterExpr) -> bool {
    matches!(
        expression,
        ParameterExpr::Parameter {
            parameter: Parameter::Special(SpecialParameter::AllPositionalParameters {
                concatenate: false
            }),
            ..
        }
    )
}

/// Returns the words that `{a,b}` and `{1..3}` make of a word.
fn braces(written: &str) -> Result<Vec<String>, Halt> {
    use brush_parser::word::{BraceExpression, BraceExpressionMember, BraceExpressionOrText};
    /// Collects words, or fails as soon as there are too many or they're too long in total.
    fn limited(words: impl Iterator<Item = String>) -> Result<Vec<String>, Halt> {
        let mut collected = Vec::new();
        let mut bytes = 0;
        for word in words {
            bytes += word.len() + 1;
            if bytes > BYTES_MAX || collected.len() == BRACE_WORDS_MAX {
                return Err(Halt::Refused("Argument list too long".to_owned()));
            }
            collected.push(word);
        }
        Ok(collected)
    }
    fn sequence<T: ToString>(
        ascending: impl DoubleEndedIterator<Item = T>,
        is_reversed: bool,
        increment: i64,
    ) -> Result<Vec<String>, Halt> {
        let step = usize::try_from(increment.unsigned_abs().max(1)).unwrap_or(usize::MAX);
        if is_reversed {
            limited(ascending.rev().step_by(step).map(|item| item.to_string()))
        } else {
            limited(ascending.step_by(step).map(|item| item.to_string()))
        }
    }
    fn members(expression: &BraceExpression) -> Result<Vec<String>, Halt> {
        let mut words = Vec::new();
        for member in expression {
            let more = match *member {
                BraceExpressionMember::Child(ref inner) => all(inner)?,
                BraceExpressionMember::NumberSequence {
                    start,
                    end,
                    increment,
                } => sequence(start.min(end)..=start.max(end), start > end, increment)?,
                BraceExpressionMember::CharSequence {
                    start,
                    end,
                    increment,
                } => sequence(start.min(end)..=start.max(end), start > end, increment)?,
            };
            words = limited(words.into_iter().chain(more))?;
        }
        Ok(words)
    }
    fn all(parts: &[BraceExpressionOrText]) -> Result<Vec<String>, Halt> {
        parts.iter().try_fold(vec![String::new()], |before, part| {
            let next = match part {
                BraceExpressionOrText::Text(text) => vec![text.clone()],
                BraceExpressionOrText::Expr(expression) => members(expression)?,
            };
            limited(
                before
                    .iter()
                    .flat_map(|before| next.iter().map(move |next| format!("{before}{next}"))),
            )
        })
    }
    if !written.contains('{') {
        return Ok(vec![written.to_owned()]);
    }
    let parsed = word::parse_brace_expansions(written, &ParserOptions::default())
        .map_err(|_| substitution(written))?;
    parsed.map_or_else(|| Ok(vec![written.to_owned()]), |parts| all(&parts))
}

fn parse(written: &str) -> Result<Vec<WordPieceWithSource>, Halt> {
    let pieces =
        word::parse(written, &ParserOptions::default()).map_err(|_| substitution(written))?;
    // The parser takes `${a b}` for plain text.
    let begins = |piece: &WordPieceWithSource, text| matches!(&piece.piece, WordPiece::Text(own) if own.starts_with(text));
    match pieces
        .windows(2)
        .any(|two| begins(&two[0], "$") && begins(&two[1], "{"))
        || pieces.iter().any(|piece| begins(piece, "${"))
    {
        true => Err(substitution(written)),
        false => Ok(pieces),
    }
}

fn substitution(written: &str) -> Halt {
    Halt::Refused(format!("{written}: bad substitution"))
}

fn name_of(parameter: &Parameter) -> String {
    match parameter {
        Parameter::Named(name) => name.clone(),
        Parameter::Positional(number) => number.to_string(),
        _ => "@".to_owned(),
    }
}

/// Returns the characters from a place on; a negative one counts from the end, and so does a negative length.
fn substring(text: &str, offset: i64, length: Option<i64>) -> String {
    let characters: Vec<char> = text.chars().collect();
    let count = i64::try_from(characters.len()).unwrap_or(i64::MAX);
    let place = |at: i64, from: i64| {
        if at < 0 {
            count.saturating_add(at)
        } else {
            from.saturating_add(at)
        }
    };
    let start = place(offset, 0);
    if start < 0 {
        return String::new();
    }
    let end = length
        .map_or(count, |length| place(length, start))
        .clamp(start.min(count), count);
    characters[start.min(count) as usize..end as usize]
        .iter()
        .collect()
}

/// Puts the parts of a word together. As a `pattern`, what was quoted stands for itself.
fn joined(parts: Vec<Part>, pattern: bool) -> String {
    let mut field = Field::default();
    for part in parts {
        match part {
            Part::Text { text, quoted, .. } => text
                .chars()
                .for_each(|character| field.push(character, quoted)),
            Part::Border => field.push(' ', true),
        }
    }
    if pattern { field.pattern } else { field.text }
}

/// Divides parts into words.
fn fields(parts: Vec<Part>, separators: &str) -> Vec<Field> {
    let (mut done, mut field) = (Vec::new(), None::<Field>);
    for part in parts {
        match part {
            Part::Border => done.push(field.take().unwrap_or_default()),
            Part::Text {
                text,
                quoted,
                divides: true,
            } => {
                for character in text.chars() {
                    match separators.contains(character) {
                        // Blanks only divide; each other separator ends a word, even an empty one.
                        true if character.is_whitespace() => done.extend(field.take()),
                        true => done.push(field.take().unwrap_or_default()),
                        false => field.get_or_insert_default().push(character, quoted),
                    }
                }
            }
            Part::Text {
                text,
                quoted,
                divides: false,
            } => {
                if quoted || !text.is_empty() {
                    let field = field.get_or_insert_default();
                    text.chars()
                        .for_each(|character| field.push(character, quoted));
                }
            }
        }
    }
    done.extend(field);
    done
}
