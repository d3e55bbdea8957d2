//! PowerShell's variables, strings, and assignments. Every value is stored as a string.
//!
//! Methods that return `Result<_, &'static str>` fail with the name of a feature that isn't
//! simulated, for use in a notice.

use super::parser::next_quote;
use crate::{
    kernel::streams::PipeId,
    shell::cmd::{
        Interpreter, ast::Node, set_variable, state::Task, variable_to_pass_on,
        words::strip_prefix_ignoring_case,
    },
};

/// The maximum length of a word after variable expansion, in bytes.
const WORD_MAX: usize = 2 << 20;

/// The prefix that marks an environment variable, as in `$env:PATH`.
const ENV_PREFIX: &str = "env:";

const UNSUPPORTED_OPERATORS: &str = "expressions with operators";

/// The value of `$PSVersionTable`.
const VERSION_TABLE: &str = "
Name                           Value
----                           -----
PSVersion                      5.1.17763.4252
PSEdition                      Desktop
PSCompatibleVersions           {1.0, 2.0, 3.0, 4.0...}
BuildVersion                   10.0.17763.4252
CLRVersion                     4.0.30319.42000
WSManStackVersion              3.0
PSRemotingProtocolVersion      2.3
SerializationVersion           1.1.0.1

";

/// A word in a command, with its variables expanded and its quotes removed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Word {
    pub text: String,
    /// Whether the word started with a quote. A quoted word is never treated as a parameter name.
    pub is_quoted: bool,
}

impl Word {
    pub(super) fn quoted(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            is_quoted: true,
        }
    }
}

/// A statement of the form `$name = value` or `$name += value`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Assignment<'a> {
    name: &'a str,
    appends: bool,
    /// The right-hand side: an expression, or a command whose output is assigned.
    value: &'a str,
}

impl<'a> Assignment<'a> {
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let (name, rest) = split_variable_name(text.strip_prefix('$')?);
        if name.is_empty() {
            return None;
        }

        let (operator, value) = rest.trim_start().split_once('=')?;
        let appends = match operator {
            "" => false,
            "+" => true,
            _ => return None,
        };
        Some(Self {
            name,
            appends,
            value: value.trim(),
        })
    }
}

impl Interpreter<'_, '_> {
    /// Evaluates a literal, a variable, or a comma-separated list of literals and variables. List
    /// items are joined with newlines.
    pub(super) fn evaluate_expression(&self, expression: &str) -> Result<String, &'static str> {
        let mut quote = None;
        let is_unquoted_comma = |character: char| {
            quote = next_quote(quote, character);
            quote.is_none() && character == ','
        };

        let mut values = Vec::new();
        for item in expression.split(is_unquoted_comma) {
            match <[Word; 1]>::try_from(self.split_powershell_words(item)?) {
                Ok([word]) if !has_operator(item) => values.push(word.text),
                _ => return Err(UNSUPPORTED_OPERATORS),
            }
        }
        Ok(values.join("\n"))
    }

    /// Runs an assignment. If the right side is an expression, its value is assigned immediately.
    /// If it's a command, the command is started and its output is assigned when it finishes.
    pub(super) fn assign(&mut self, assignment: Assignment) -> Result<(), &'static str> {
        let Assignment {
            name,
            appends,
            value,
        } = assignment;
        if !is_expression(value) {
            if appends {
                return Err(UNSUPPORTED_OPERATORS);
            }
            let pipe = self.capture_output(Node::Command(value.into()));
            self.push(Task::AssignOutput(name.to_owned(), pipe));
            return Ok(());
        }

        let mut result = self.evaluate_expression(value)?;
        if appends {
            result = add(&self.powershell_variable(name), &result);
        }
        self.set_powershell_variable(name, &result);
        Ok(())
    }

    /// Sets the variable `name` to the command output in `pipe`, without trailing newlines.
    pub(crate) fn assign_output(&mut self, name: &str, pipe: PipeId) {
        let bytes = self.context.pipes.take(pipe);
        let output = String::from_utf8_lossy(&bytes);
        self.set_powershell_variable(name, output.trim_end_matches('\n'));
    }

    fn set_powershell_variable(&mut self, name: &str, value: &str) {
        if let Some(name) = strip_prefix_ignoring_case(name, ENV_PREFIX) {
            set_variable(self.shell, name, value, self.context);
        } else if let Some(powershell) = &mut self.shell.cmd.powershell {
            powershell
                .variables
                .insert(name.to_ascii_lowercase(), value.into());
        }
    }

    /// Returns the value of a variable, or an empty string if it's unset.
    fn powershell_variable(&self, name: &str) -> String {
        let name = name.to_ascii_lowercase();
        if let Some(name) = name.strip_prefix(ENV_PREFIX) {
            return variable_to_pass_on(self.shell, name, self.context).unwrap_or_default();
        }
        if let Some(powershell) = &self.shell.cmd.powershell
            && let Some(value) = powershell.variables.get(&name)
        {
            return value.clone();
        }

        match name.as_str() {
            "pwd" => self.display_directory(),
            "home" => self.context.variable("userprofile").unwrap_or_default(),
            "lastexitcode" => self.shell.status.to_string(),
            "psversiontable" => VERSION_TABLE.to_owned(),
            "?" if self.shell.cmd.has_failed => "False".to_owned(),
            "?" | "true" => "True".to_owned(),
            "false" => "False".to_owned(),
            _ => String::new(),
        }
    }

    /// Splits a command into words, expanding variables and backtick escapes and removing quotes.
    pub(super) fn split_powershell_words(&self, text: &str) -> Result<Vec<Word>, &'static str> {
        let mut words = Vec::new();
        let mut word: Option<Word> = None;
        let mut quote = None;
        let mut chars = text.chars();
        while let Some(character) = chars.next() {
            match (quote, character) {
                // A doubled quote inside a string is a literal quote.
                (Some(open), _) if character == open && chars.as_str().starts_with(open) => {
                    chars.next();
                    word.get_or_insert_default().text.push(character);
                }
                (Some(open), _) if character == open => quote = None,
                (None, '"' | '\'') => {
                    quote = Some(character);
                    word.get_or_insert(Word::quoted(""));
                }
                (None, ' ' | '\t' | '\n') => words.extend(word.take()),
                (None | Some('"'), '`') => match chars.next() {
                    None => break,
                    Some('\n') => words.extend(word.take()),
                    Some('n') => word.get_or_insert_default().text.push('\n'),
                    Some('t') => word.get_or_insert_default().text.push('\t'),
                    Some(escaped) => word.get_or_insert_default().text.push(escaped),
                },
                (None | Some('"'), '$') => {
                    let (value, rest) = self.expand_variable(chars.as_str(), quote.is_some())?;
                    chars = rest.chars();

                    let current = word.get_or_insert_default();
                    current.text += &value;
                    if current.text.len() > WORD_MAX {
                        return Err("strings this long");
                    }
                }
                _ => word.get_or_insert_default().text.push(character),
            }
        }
        words.extend(word);
        Ok(words)
    }

    /// Expands a variable reference, where `text` starts after the `$`. Returns the value and the
    /// remaining text. `is_quoted` is `true` inside double quotes, where a `.` after the name is
    /// literal text instead of property access.
    fn expand_variable<'a>(
        &self,
        text: &'a str,
        is_quoted: bool,
    ) -> Result<(String, &'a str), &'static str> {
        let (name, rest) = split_variable_name(text);
        let has_property = !is_quoted && rest.starts_with('.') && !rest.starts_with(".\\");
        if has_property || text.starts_with('(') {
            return Err("object properties");
        }

        let value = if name.is_empty() {
            "$".to_owned()
        } else {
            self.powershell_variable(name)
        };
        Ok((value, rest))
    }

    /// Expands the first word in `text`. Returns an empty string if `text` is blank or uses an
    /// unsupported feature.
    pub(crate) fn expand_powershell_word(&self, text: &str) -> String {
        let words = self.split_powershell_words(text).unwrap_or_default();
        words.into_iter().next().unwrap_or_default().text
    }
}

/// Returns `true` if PowerShell would parse `text` as an expression rather than a command.
pub(crate) fn is_expression(text: &str) -> bool {
    text.starts_with(['"', '\'', '$']) || text.starts_with(|c: char| c.is_ascii_digit())
}

/// Returns `true` if `item` appears to contain an operator instead of just one literal or variable.
fn has_operator(item: &str) -> bool {
    let item = item.trim();
    if item.starts_with(['"', '\'']) {
        !item.ends_with(['"', '\''])
    } else {
        item.contains(['+', '-', '*', '/', '%']) || item.contains("..")
    }
}

/// Implements `+=`. Adds the operands if both are integers, and concatenates them otherwise.
fn add(left: &str, right: &str) -> String {
    match (left.parse::<i64>(), right.parse::<i64>()) {
        (Ok(left), Ok(right)) => left.saturating_add(right).to_string(),
        _ => [left, right].concat(),
    }
}

/// Splits the text after a `$` into the variable's name, which may be empty, and the remaining
/// text.
fn split_variable_name(text: &str) -> (&str, &str) {
    if let Some((name, rest)) = text.strip_prefix('{').and_then(|text| text.split_once('}')) {
        return (name, rest);
    }
    if text.starts_with('?') {
        return text.split_at(1);
    }

    let rest = strip_prefix_ignoring_case(text, ENV_PREFIX)
        .unwrap_or(text)
        .trim_start_matches(|c: char| c.is_alphanumeric() || c == '_');
    text.split_at(text.len() - rest.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_assignments_and_variable_names() {
        assert_eq!(
            Assignment::parse("$env:X = \"a\""),
            Some(Assignment {
                name: "env:X",
                appends: false,
                value: "\"a\""
            })
        );
        assert_eq!(
            Assignment::parse("$x += 1"),
            Some(Assignment {
                name: "x",
                appends: true,
                value: "1"
            })
        );
        assert_eq!(Assignment::parse("$x"), None);
        assert_eq!(
            split_variable_name("{env:ProgramFiles(x86)}\\a"),
            ("env:ProgramFiles(x86)", "\\a")
        );
    }
}
