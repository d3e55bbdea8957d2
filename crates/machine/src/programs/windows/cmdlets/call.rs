//! Defines [`Call`], a PowerShell command as the user typed it. This module binds the command's
//! arguments to cmdlet parameters and prints errors with their position in the line.

use serde::{Deserialize, Serialize};

use super::{
    definition::{Definition, Parameters},
    error::{CmdletError, ErrorRecord},
};
use crate::{kernel::context::ProgramContext, support::wildcards::matches};

/// The width of the PowerShell window, in characters. Error messages wrap to fit it.
const COLUMNS: usize = 120;

/// The maximum number of characters to show for the path or name that caused an error
/// ([`ErrorRecord::target`]). Anything longer is abbreviated.
const MAX_TARGET_CHARS: usize = 40;

/// The number of characters to keep at each end when abbreviating an error's target path or name.
const TARGET_END_CHARS: usize = 15;

const UNKNOWN_PARAMETER: &str = "NamedParameterNotFound";

/// Real cmdlet parameters that aren't simulated. Using one shows a notice instead of an error.
const UNSUPPORTED_PARAMETERS: &[&str] = &[
    "Attributes",
    "Confirm",
    "ComputerName",
    "Context",
    "Credential",
    "Delimiter",
    "Depth",
    "DependentServices",
    "Exclude",
    "Hidden",
    "List",
    "LiteralPath",
    "Property",
    "Quiet",
    "ReadCount",
    "Separator",
    "Stream",
    "Target",
    "Verbose",
    "Wait",
    "WhatIf",
];

/// A PowerShell command as the user typed it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Call {
    /// The command name as typed, which may be an alias.
    pub name: String,
    /// The entire command line, which error messages quote.
    line: String,
    /// The part of `line` that makes up this command.
    text: String,
    /// The arguments, as `(text, is_quoted)` pairs. A quoted argument is never a parameter name.
    #[serde(rename = "words")]
    arguments: Vec<(String, bool)>,
}

impl Call {
    pub(crate) fn new(
        name: &str,
        line: String,
        text: &str,
        arguments: Vec<(String, bool)>,
    ) -> Self {
        Self {
            name: name.to_owned(),
            line,
            text: text.into(),
            arguments,
        }
    }

    /// Prints an error in PowerShell's format, underlining the part of the line that caused it.
    /// `cmdlet` is the cmdlet's full name, or empty if the command wasn't found.
    pub(crate) fn print_error(
        &self,
        failure: &ErrorRecord,
        cmdlet: &str,
        context: &mut ProgramContext,
    ) {
        let is_unknown_parameter = failure.id == UNKNOWN_PARAMETER;
        let target = if failure.target.is_empty() || is_unknown_parameter {
            ":".to_owned()
        } else {
            abbreviate(&failure.target) + ":String"
        };
        let id = if cmdlet.is_empty() {
            failure.exception.to_owned()
        } else {
            let class = cmdlet.replace('-', "");
            format!(
                "{},Microsoft.PowerShell.Commands.{class}Command",
                failure.id
            )
        };

        let (name, underlined) = if cmdlet.is_empty() {
            (self.name.as_str(), &self.name)
        } else if is_unknown_parameter {
            (cmdlet, &failure.target)
        } else {
            (self.name.as_str(), &self.text)
        };
        let offset =
            self.line.find(&self.text).unwrap_or(0) + self.text.find(underlined).unwrap_or(0);
        let column = self.line[..offset].chars().count();

        context.print_error_line(&format!(
            concat!(
                "{message}\n",
                "At line:1 char:{position}\n",
                "+ {line}\n",
                "+ {indent}{underline}\n",
                "    + CategoryInfo          : {category}: ({target}) [{cmdlet}], {exception}\n",
                "    + FullyQualifiedErrorId : {id}\n",
            ),
            message = wrap(&format!("{name} : {}", failure.message)),
            position = column + 1,
            line = self.line,
            indent = " ".repeat(column),
            underline = "~".repeat(underlined.chars().count()),
            category = failure.category,
            target = target,
            cmdlet = cmdlet,
            exception = failure.exception,
            id = id,
        ));
    }

    /// Returns `true` if `-ErrorAction` suppresses this command's error messages.
    pub(crate) fn is_silent(&self) -> bool {
        self.arguments.windows(2).any(|pair| {
            let name = pair[0].0.to_ascii_lowercase();
            let value = pair[1].0.to_ascii_lowercase();
            matches!(name.as_str(), "-ea" | "-erroraction")
                && matches!(value.as_str(), "silentlycontinue" | "ignore" | "0")
        })
    }

    /// Binds the arguments to a cmdlet's parameters, first by name and then by position.
    pub(crate) fn bind(&self, definition: &'static Definition) -> Result<Parameters, CmdletError> {
        let mut params = Parameters {
            cmdlet: definition.name,
            ..Parameters::default()
        };
        let mut positional: Vec<String> = Vec::new();
        let mut arguments = self.arguments.iter();
        while let Some((argument, is_quoted)) = arguments.next() {
            let Some(parameter) = argument
                .strip_prefix('-')
                .filter(|name| !is_quoted && name.starts_with(char::is_alphabetic))
            else {
                match positional.last_mut() {
                    // PowerShell treats `a, b` as one list argument, so rejoin its words.
                    Some(last) if last.ends_with(',') => last.push_str(argument),
                    _ => positional.push(argument.clone()),
                }
                continue;
            };
            let (name, inline_value) = match parameter.split_once(':') {
                Some((name, value)) => (name, Some(value)),
                None => (parameter, None),
            };

            if let Some(full_name) = find_by_prefix(definition.parameters, name) {
                let value = inline_value
                    .map(str::to_owned)
                    .or_else(|| arguments.next().map(|(value, _)| value.clone()));
                params.values.push((full_name, value.unwrap_or_default()));
            } else if let Some(switch) = find_by_prefix(definition.switches, name) {
                if inline_value != Some("False") {
                    params.switches.push(switch);
                }
            } else if matches("erroraction", name) || matches("ea", name) {
                // Skip the value of `-ErrorAction`, since `is_silent` reads it separately.
                arguments.next();
            } else if find_by_prefix(UNSUPPORTED_PARAMETERS, name).is_some() {
                return Err(CmdletError::Unsupported(format!(
                    "{} -{name}",
                    definition.name
                )));
            } else {
                return Err(CmdletError::Failed(ErrorRecord::new(
                    format!("A parameter cannot be found that matches parameter name '{name}'."),
                    "InvalidArgument",
                    argument,
                    "ParameterBindingException",
                    UNKNOWN_PARAMETER,
                )));
            }
        }

        let mut positional = positional.into_iter();
        for name in &definition.parameters[..definition.positional_count] {
            if params.get(name).is_none()
                && let Some(value) = positional.next()
            {
                params.values.push((name, value));
            }
        }
        params.unbound = positional.collect();

        if definition.positional_count > 0
            && let Some(extra) = params.unbound.first()
        {
            return Err(CmdletError::Failed(ErrorRecord::new(
                format!("A positional parameter cannot be found that accepts argument '{extra}'."),
                "InvalidArgument",
                "",
                "ParameterBindingException",
                "PositionalParameterNotFound",
            )));
        }
        Ok(params)
    }
}

/// Returns the first name that starts with `prefix`, ignoring case. PowerShell lets users
/// abbreviate parameter names.
fn find_by_prefix(names: &[&'static str], prefix: &str) -> Option<&'static str> {
    let pattern = format!("{prefix}*");
    names.iter().copied().find(|name| matches(&pattern, name))
}

fn abbreviate(target: &str) -> String {
    let chars: Vec<char> = target.chars().collect();
    if chars.len() <= MAX_TARGET_CHARS {
        return target.to_owned();
    }
    let start = &chars[..TARGET_END_CHARS];
    let end = &chars[chars.len() - TARGET_END_CHARS..];
    start.iter().chain(&['.'; 3]).chain(end).collect()
}

/// Wraps `text` at spaces to fit in `COLUMNS`. A word that's too long for one line isn't split.
pub(super) fn wrap(text: &str) -> String {
    let mut lines = Vec::new();
    let mut line = String::new();
    for word in text.split(' ') {
        if !line.is_empty() && line.chars().count() + 1 + word.chars().count() >= COLUMNS {
            lines.push(std::mem::take(&mut line));
        }
        if !line.is_empty() {
            line.push(' ');
        }
        line += word;
    }
    lines.push(line);
    lines.join("\n")
}
