//! Parameter expansion: `$name`, special parameters such as `$?`, and the `${...}` operators that
//! supply a default. The operators that transform a value are in [`super::operators`].

use brush_parser::word::{Parameter, SpecialParameter};
use dojo_base::SIMULATOR;

use super::{
    Expander, Halt, Segment,
    lists::{List, Origin, Position},
};
use crate::shell::bash::{
    Version,
    array::Key,
    parser::{
        parameters::{Action, Conditional, Expression, parse_reference},
        words::Context,
    },
    variables::Variable,
};

const RANDOM_MULTIPLIER: u64 = 0x5851_f42d_4c95_7f2d;

/// The number of bits in a value of `$RANDOM`, which ranges from 0 to 32767.
const RANDOM_BITS: u32 = 15;

/// What a parameter expands to.
pub(super) enum Value {
    Unset,
    Text(String),
    /// The items of `$@` or `${name[@]}`. `is_joined` is set for the forms with `*`.
    List {
        items: Vec<String>,
        is_joined: bool,
    },
}

impl Value {
    pub(super) fn is_ascii(&self) -> bool {
        self.items().iter().all(|item| item.is_ascii())
    }

    /// Transforms the text, or each item of a list.
    pub(super) fn map(self, transform: impl Fn(&str) -> String) -> Self {
        match self {
            Self::Unset => Self::Unset,
            Self::Text(text) => Self::Text(transform(&text)),
            Self::List { items, is_joined } => Self::List {
                items: items.iter().map(|item| transform(item)).collect(),
                is_joined,
            },
        }
    }

    /// Returns the text, or the items of a list.
    pub(super) fn items(&self) -> &[String] {
        match self {
            Self::Unset => &[],
            Self::Text(text) => std::slice::from_ref(text),
            Self::List { items, .. } => items,
        }
    }
}

impl From<Option<String>> for Value {
    fn from(text: Option<String>) -> Self {
        text.map_or(Self::Unset, Self::Text)
    }
}

impl Expander<'_, '_> {
    /// Expands a parameter expression and appends the result to `segments`. `quoted` is `true`
    /// inside double quotes or a here-document, where the result isn't split or globbed.
    pub(super) fn push_parameter(
        &mut self,
        expression: Expression,
        quoted: bool,
        segments: &mut Vec<Segment>,
    ) -> Result<(), Halt> {
        let origin = Origin::of(&expression);
        let value = match expression {
            Expression::Plain((parameter, indirect)) => self.require(parameter, indirect)?.1,
            Expression::Conditional((parameter, indirect), conditional) => {
                let Conditional {
                    action,
                    includes_empty,
                    word,
                } = conditional;
                let (parameter, value) = self.resolve(parameter, indirect)?;
                let is_missing = self.is_missing(&value, includes_empty, quoted, indirect);
                let has_default = matches!(action, Action::UseDefault | Action::AssignDefault)
                    && !word.is_empty();
                if matches!(value, Value::Unset) && !has_default {
                    self.record_unset(&parameter, !matches!(action, Action::Fail));
                }
                match (action, is_missing) {
                    (Action::UseDefault, true) | (Action::UseAlternative, false) => {
                        return self.push_operand(word, quoted, segments);
                    }
                    (Action::AssignDefault, true) => {
                        if indirect || word.contains("\"$@\"") || word.contains("[@]}\"") {
                            self.version()
                                .reject_if_4_2("${…=…} with a quoted list or an indirect name")?;
                        }
                        self.assign_default(&parameter, word, quoted)?
                    }
                    (Action::Fail, true) => {
                        if self.version() == Version::V4_2 && self.shell.bash.exits_on_error() {
                            self.shell.warn_about_previous_status(self.context);
                        }
                        return Err(missing_value(&parameter, &self.expand_string(word)?));
                    }
                    _ => value,
                }
            }
            Expression::Modified(subject, operator) => {
                self.passing_values_on(false, |it| it.apply_operator(subject, operator, quoted))?
            }
            // A stand-in has its password's length.
            Expression::Length(parameter) => {
                self.passing_values_on(true, |it| it.length(parameter))?
            }
            Expression::Keys { name, is_joined } => self.list_keys(name, is_joined)?,
            Expression::Names { prefix, is_joined } => self.list_names(prefix, is_joined)?,
        };
        match value {
            Value::Unset => {}
            Value::Text(text) => segments.push(Segment::substituted(text, quoted)),
            Value::List { items, is_joined } => {
                self.push_list(
                    List {
                        items,
                        is_joined,
                        quoted,
                        origin,
                    },
                    segments,
                )?;
            }
        }
        Ok(())
    }

    /// Returns `true` if an operator such as `-` should use its operand. The operators with a colon
    /// also treat an empty value as missing.
    fn is_missing(
        &self,
        value: &Value,
        includes_empty: bool,
        quoted: bool,
        indirect: bool,
    ) -> bool {
        let counts_empty_items = match self.version() {
            Version::V4_2 => quoted,
            Version::V5_2 => self.position == Position::Assignment && !quoted,
        };
        let is_empty = match value {
            Value::List { .. } if indirect || counts_empty_items => false,
            Value::List {
                items,
                is_joined: true,
            } if quoted && self.has_no_separators() => items.iter().all(String::is_empty),
            _ => matches!(value.items(), [only] if only.is_empty()),
        };
        value.items().is_empty() || (is_empty && includes_empty)
    }

    pub(super) fn has_no_separators(&self) -> bool {
        self.shell.field_separators(self.context).is_empty()
    }

    /// Expands the word after an operator such as `:-`.
    fn push_operand(
        &mut self,
        word: &str,
        quoted: bool,
        segments: &mut Vec<Segment>,
    ) -> Result<(), Halt> {
        let context = match (self.position, self.version()) {
            _ if quoted => Context::QuotedOperand,
            (Position::Assignment, Version::V5_2) => Context::ValueOperand,
            _ => Context::Operand,
        };
        let start = segments.len();
        self.push_pieces(self.parse(word, context)?, context, segments)?;
        self.check_lists_in_operand(&segments[start..]);
        Ok(())
    }

    /// Performs the assignment in `${name:=word}` and returns the new value.
    fn assign_default(
        &mut self,
        parameter: &Parameter,
        word: &str,
        quoted: bool,
    ) -> Result<Value, Halt> {
        let mut operand = Vec::new();
        self.push_operand(word, quoted, &mut operand)?;
        let text = &super::join(operand).text;
        if let Parameter::Named(name) | Parameter::NamedWithIndex { name, .. } = parameter
            && self.writable(name).is_err()
        {
            self.warn("how Bash continues after this error or closed pipe");
        }
        match parameter {
            Parameter::Named(name) => self.assign(name, None, text, false)?,
            Parameter::NamedWithIndex { name, index } => {
                let key = self.expand_key_to_change(name, index)?;
                self.assign(name, Some(&key), text, false)?;
            }
            _ => {
                let name = display_name(parameter);
                return Err(Halt::Strict(format!("${name}: cannot assign in this way")));
            }
        }
        self.value(parameter)
    }

    /// Looks up a parameter, following `${!name}` if `indirect` is set. Also returns the parameter
    /// that the value came from.
    pub(super) fn resolve(
        &mut self,
        parameter: Parameter,
        indirect: bool,
    ) -> Result<(Parameter, Value), Halt> {
        let value = self.used_value(&parameter)?;
        if !indirect {
            return Ok((parameter, value));
        }

        if matches!(parameter, Parameter::NamedWithAllIndices { .. }) {
            return Err(super::operators::unsupported());
        }

        let reference = value.items().join(" ");
        self.context.examine(&reference);
        let is_undeclared = match &parameter {
            Parameter::Named(name) | Parameter::NamedWithIndex { name, .. } => {
                !self.shell.is_declared(name, self.context)
            }
            _ => false,
        };
        let problem = match parse_reference(&reference) {
            // A subscript could refer back to this same parameter.
            Some(target) => {
                return self.nested(|it| Ok((target.clone(), it.used_value(&target)?)));
            }
            None if self.version() == Version::V4_2 => None,
            None if !value.items().is_empty() => {
                Some(format!("{reference}: invalid variable name"))
            }
            None => is_undeclared
                .then(|| format!("{}: invalid indirect expansion", display_name(&parameter))),
        };
        problem.map_or(Ok((parameter, Value::Unset)), |it| Err(Halt::Strict(it)))
    }

    fn used_value(&mut self, parameter: &Parameter) -> Result<Value, Halt> {
        let value = self.value(parameter)?;
        for text in value.items().iter().filter(|_| !self.passes_values_on) {
            self.context.examine(text);
        }
        Ok(value)
    }

    fn passing_values_on<T>(&mut self, passes: bool, expand: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.passes_values_on, passes);
        let result = expand(self);
        self.passes_values_on = outer;
        result
    }

    /// Like [`Self::resolve`], but an unset parameter is an error if `set -u` is on.
    pub(super) fn require(
        &mut self,
        parameter: Parameter,
        indirect: bool,
    ) -> Result<(Parameter, Value), Halt> {
        let (parameter, value) = self.resolve(parameter, indirect)?;
        // Bash 4.2 treats an empty array as unset.
        let is_unset = match (&value, &parameter) {
            (Value::List { items, .. }, Parameter::NamedWithAllIndices { .. }) => {
                items.is_empty() && self.version() == Version::V4_2
            }
            (value, _) => matches!(value, Value::Unset),
        };
        if is_unset {
            self.record_unset(&parameter, false);
            let is_positional = matches!(parameter, Parameter::Positional(_));
            let sigil = if is_positional { "$" } else { "" };
            self.check_unset(&format!("{sigil}{}", display_name(&parameter)))?;
        }
        Ok((parameter, value))
    }

    fn record_unset(&mut self, parameter: &Parameter, is_allowed: bool) {
        if let Parameter::Named(name) = parameter {
            crate::shell::bash::recording::describe(self.context, |command| {
                command.unset.entry(name.clone()).or_insert(is_allowed);
            });
        }
    }

    /// Fails if `set -u` is on. Call this after finding that `name` is unset.
    pub(crate) fn check_unset(&self, name: &str) -> Result<(), Halt> {
        if self.shell.bash.has_option('u') {
            return Err(Halt::Fatal(format!("{name}: unbound variable")));
        }
        Ok(())
    }

    /// Returns a variable's value. Unlike `Shell::variable`, this advances `RANDOM`.
    pub(crate) fn scalar(&mut self, name: &str) -> Option<String> {
        if name == "RANDOM" {
            return Some(self.next_random().to_string());
        }
        if name == "SECONDS" && !self.shell.bash.variables.contains_key(name) {
            return Some(self.shell.seconds_at(self.now()).to_string());
        }
        self.warn_if_unsimulated(name);
        self.shell.variable(name, self.context)
    }

    /// Evaluates a subscript. As in Bash, one that's out of range prints an error but doesn't stop
    /// the command.
    pub(in crate::shell::bash) fn key_to_read(
        &mut self,
        name: &str,
        subscript: &str,
    ) -> Result<Option<Key>, Halt> {
        let key = self.expand_key(name, subscript);
        self.report_bad_subscript(key)
    }

    /// Prints a [`Halt::BadSubscript`] and returns `None`, unless `set -e` makes it fatal.
    pub(in crate::shell::bash) fn report_bad_subscript(
        &mut self,
        key: Result<Key, Halt>,
    ) -> Result<Option<Key>, Halt> {
        match key {
            Err(Halt::BadSubscript(message)) if !self.shell.bash.exits_on_error() => {
                self.shell.print_error(&message, self.context);
                Ok(None)
            }
            result => result.map(Some),
        }
    }

    pub(super) fn entries(&self, name: &str) -> Vec<(Key, String)> {
        let variable = self.shell.find_variable(name, self.context);
        let entries = |variable: &Variable| variable.to_array().entries(self.version());
        variable.as_deref().map(entries).unwrap_or_default()
    }

    fn value(&mut self, parameter: &Parameter) -> Result<Value, Halt> {
        self.check_parameter(parameter)?;
        Ok(match parameter {
            Parameter::Named(name) => self.scalar(name).into(),
            Parameter::Positional(0) => Value::Text(self.shell.script_name().to_owned()),
            Parameter::Positional(number) => {
                let arguments = &self.shell.bash.arguments;
                arguments.get(*number as usize - 1).cloned().into()
            }
            Parameter::Special(special) => self.special_value(special),
            Parameter::NamedWithIndex { name, index } => {
                let key = self.key_to_read(name, index)?;
                key.and_then(|key| self.element(name, &key)).into()
            }
            Parameter::NamedWithAllIndices { name, concatenate } => Value::List {
                items: self.entries(name).into_iter().map(|(_, it)| it).collect(),
                is_joined: *concatenate,
            },
        })
    }

    /// Fails if `parameter` isn't simulated or has an empty subscript, and warns if its value might
    /// be wrong.
    pub(super) fn check_parameter(&mut self, parameter: &Parameter) -> Result<(), Halt> {
        if let Parameter::Named(name)
        | Parameter::NamedWithIndex { name, .. }
        | Parameter::NamedWithAllIndices { name, .. } = parameter
        {
            if self.is_unsimulated(name) {
                return Err(Halt::Unsupported(format!("the ${name} variable")));
            }
            if name == "PIPESTATUS" && self.shell.bash.is_pipe_status_approximate {
                self.warn("PIPESTATUS after this command");
            } else if name == "PPID" && self.shell.bash.process.has_subshell_parent {
                self.warn("$PPID in a script that a subshell started");
            }
        }
        if matches!(parameter, Parameter::NamedWithIndex { index, .. } if index.is_empty()) {
            return Err(Halt::bad_substitution(&parameter.to_string()));
        }
        Ok(())
    }

    fn special_value(&mut self, parameter: &SpecialParameter) -> Value {
        let bash = &self.shell.bash;
        Value::Text(match parameter {
            SpecialParameter::AllPositionalParameters { concatenate } => {
                return Value::List {
                    items: bash.arguments.clone(),
                    is_joined: *concatenate,
                };
            }
            SpecialParameter::PositionalParameterCount => bash.arguments.len().to_string(),
            SpecialParameter::LastExitStatus => self.read_last_status().to_string(),
            SpecialParameter::CurrentOptionFlags => bash.option_letters(self.version()),
            SpecialParameter::ProcessId => self.shell.process_id().to_string(),
            SpecialParameter::LastBackgroundProcessId => {
                self.context.console.not_simulated(format!(
                    "{SIMULATOR} doesn't simulate background processes, so $! is always unset."
                ));
                return Value::Unset;
            }
            SpecialParameter::ShellName => self.shell.script_name().to_owned(),
        })
    }

    /// Returns the next value of `$RANDOM`. It's derived from simulated time, so it's reproducible.
    fn next_random(&mut self) -> u64 {
        let now = self.now();
        let state = &mut self.shell.bash.random;
        let mixed = state.wrapping_add(now.micros());
        *state = mixed.wrapping_mul(RANDOM_MULTIPLIER) | 1;
        *state >> (u64::BITS - RANDOM_BITS)
    }
}

/// Returns the error for `${name:?message}`.
fn missing_value(parameter: &Parameter, message: &str) -> Halt {
    let message = match message {
        "" => "parameter null or not set",
        _ => message,
    };
    Halt::Fatal(format!("{}: {message}", display_name(parameter)))
}

/// Formats a parameter without its `$` and braces.
fn display_name(parameter: &Parameter) -> String {
    let text = parameter.to_string();
    let name = text.strip_prefix('$').unwrap_or(&text);
    name.trim_start_matches('{')
        .trim_end_matches('}')
        .to_owned()
}
