//! How a command of PowerShell is called: its parameters, and what it says of a failure.

use serde::{Deserialize, Serialize};

use crate::{files::FileError, kernel::context::ProgramContext, support::wildcards::matches};

/// Columns of the window of PowerShell.
const COLUMNS: usize = 120;

/// The failure for a parameter that a command does not have.
const UNKNOWN_PARAMETER: &str = "NamedParameterNotFound";

/// Parameters that commands of a real PowerShell have and these here do not.
const OTHERS: &[&str] = &[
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

/// A command of PowerShell.
pub struct Definition {
    pub name: &'static str,
    /// Other names, in small letters.
    pub aliases: &'static [&'static str],
    /// Parameters with a value. The first `positions` of them need no name.
    pub values: &'static [&'static str],
    pub positions: usize,
    /// Parameters without a value.
    pub switches: &'static [&'static str],
    /// It takes what the command before it gives.
    pub reads: bool,
    pub run: fn(&Given, &mut ProgramContext) -> Result<(), Refusal>,
}

/// The parameters of a command, read.
#[derive(Default)]
pub struct Given {
    pub name: &'static str,
    pub values: Vec<(&'static str, String)>,
    pub switches: Vec<&'static str>,
    /// Words for which there is no parameter.
    pub rest: Vec<String>,
    pub input: Option<String>,
}

/// Why a command has not done its work.
pub enum Refusal {
    Failed(Failure),
    /// The simulator does not have this.
    Unsupported(String),
}

impl From<Failure> for Refusal {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

impl Given {
    /// Replaces `~` in paths.
    pub fn at_home(mut self, context: &ProgramContext) -> Self {
        let paths = self
            .values
            .iter_mut()
            .filter(|(name, _)| matches!(*name, "Path" | "FilePath" | "Destination"));
        for (_, path) in paths {
            if path == "~" || path.starts_with("~\\") || path.starts_with("~/") {
                path.replace_range(..1, &context.variable("userprofile").unwrap_or_default());
            }
        }
        self
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.values
            .iter()
            .find(|(given, _)| *given == name)
            .map(|(_, value)| value.as_str())
    }

    pub fn has(&self, switch: &str) -> bool {
        self.switches.contains(&switch)
    }

    /// Returns a value that has to be there.
    pub fn needs(&self, name: &str) -> Result<&str, Refusal> {
        let asks = || {
            Refusal::Unsupported(format!(
                "prompting for the missing -{name} parameter of {}",
                self.name
            ))
        };
        self.get(name).ok_or_else(asks)
    }

    /// Returns the files and folders that a parameter names, with patterns replaced by what matches.
    pub fn paths(&self, parameter: &str, context: &ProgramContext) -> Result<Vec<String>, Refusal> {
        let mut paths = Vec::new();
        for written in self.needs(parameter)?.split(',').map(str::trim) {
            let exists = context
                .files()
                .find(&context.resolve(written), &context.user)
                .is_ok()
                || context
                    .files()
                    .enter(&context.resolve(written), &context.user)
                    .is_ok();
            if written.contains(['*', '?']) {
                let above = &written[..written.rfind(['\\', '/']).map_or(0, |index| index + 1)];
                let found = context.entries_matching(written);
                paths.extend(
                    found
                        .into_iter()
                        .map(|entry| format!("{above}{}", entry.name)),
                );
            } else if exists {
                paths.push(written.to_owned());
            } else {
                let shown = context.files().style().display(&context.resolve(written));
                return Err(Failure::no_path(&shown).into());
            }
        }
        Ok(paths)
    }
}

/// What PowerShell says of a failure.
pub struct Failure {
    pub words: String,
    pub category: &'static str,
    pub target: String,
    pub exception: &'static str,
    pub id: &'static str,
}

impl Failure {
    pub fn new(
        words: String,
        category: &'static str,
        target: &str,
        exception: &'static str,
        id: &'static str,
    ) -> Self {
        Self {
            words,
            category,
            target: target.to_owned(),
            exception,
            id,
        }
    }

    pub fn no_path(path: &str) -> Self {
        let words = format!("Cannot find path '{path}' because it does not exist.");
        Self::new(
            words,
            "ObjectNotFound",
            path,
            "ItemNotFoundException",
            "PathNotFound",
        )
    }

    pub fn unknown(command: &str) -> Self {
        let words = format!(
            "The term '{command}' is not recognized as the name of a cmdlet, function, script file, or operable program. Check the spelling of the name, or if a path was included, verify that the path is correct and try again."
        );
        Self::new(
            words,
            "ObjectNotFound",
            command,
            "CommandNotFoundException",
            "",
        )
    }

    /// Returns the failure for a file.
    pub fn of_file(path: &str, error: FileError) -> Self {
        match error {
            FileError::Missing => {
                let words = format!("Could not find a part of the path '{path}'.");
                Self::new(
                    words,
                    "ObjectNotFound",
                    path,
                    "DirectoryNotFoundException",
                    "GetContentWriterDirectoryNotFoundError",
                )
            }
            FileError::Full => {
                let words = "There is not enough space on the disk.".to_owned();
                Self::new(
                    words,
                    "WriteError",
                    path,
                    "IOException",
                    "GetContentWriterIOError",
                )
            }
            _ => {
                let words = format!("Access to the path '{path}' is denied.");
                Self::new(
                    words,
                    "PermissionDenied",
                    path,
                    "UnauthorizedAccessException",
                    "UnauthorizedAccessError",
                )
            }
        }
    }
}

/// A command as it was typed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Call {
    pub name: String,
    /// The whole line, and the command in it.
    line: String,
    text: String,
    /// The words after the name. A quoted one is no parameter.
    words: Vec<(String, bool)>,
}

impl Call {
    pub fn new(name: &str, line: String, text: &str, words: Vec<(String, bool)>) -> Self {
        Self {
            name: name.to_owned(),
            line,
            text: text.into(),
            words,
        }
    }

    /// Says what has failed, and where in the line. `command` is the real name of the command, if it has one.
    pub fn complain(&self, failure: &Failure, command: &str, context: &mut ProgramContext) {
        let Failure {
            words,
            category,
            exception,
            id,
            ..
        } = failure;
        let target = match shortened(&failure.target) {
            target if target.is_empty() || *id == UNKNOWN_PARAMETER => ":".to_owned(),
            target => target + ":String",
        };
        let (name, marked, id) = match command {
            "" => (&*self.name, &*self.name, (*exception).to_owned()),
            _ => {
                let class = command.replace('-', "");
                let id = format!("{id},Microsoft.PowerShell.Commands.{class}Command");
                match failure.id {
                    UNKNOWN_PARAMETER => (command, &*failure.target, id),
                    _ => (&*self.name, &*self.text, id),
                }
            }
        };
        let at = self.line.find(&*self.text).unwrap_or(0);
        let at = at + self.text.find(marked).unwrap_or(0);
        let at = self.line[..at].chars().count();
        context.error_line(&format!(
            "{}\nAt line:1 char:{}\n+ {}\n+ {}{}\n    + CategoryInfo          : {category}: ({target}) [{command}], {exception}\n    + FullyQualifiedErrorId : {id}\n",
            wrapped(&format!("{name} : {words}")),
            at + 1,
            &*self.line,
            " ".repeat(at),
            "~".repeat(marked.chars().count()),
        ));
    }

    /// Returns true if nobody wants to hear of a failure.
    pub fn is_silent(&self) -> bool {
        self.words.windows(2).any(|pair| {
            ["-ea", "-erroraction"]
                .iter()
                .any(|name| pair[0].0.eq_ignore_ascii_case(name))
                && ["silentlycontinue", "ignore", "0"]
                    .iter()
                    .any(|value| pair[1].0.eq_ignore_ascii_case(value))
        })
    }
}

/// Returns the beginning and the end of a long text.
fn shortened(text: &str) -> String {
    let letters: Vec<char> = text.chars().collect();
    if letters.len() <= 40 {
        return text.to_owned();
    }
    let (start, end) = (&letters[..15], &letters[letters.len() - 15..]);
    start.iter().chain(&['.'; 3]).chain(end).collect()
}

/// Breaks a text into lines as wide as the window.
pub fn wrapped(text: &str) -> String {
    let (mut lines, mut line) = (Vec::new(), String::new());
    for word in text.split(' ') {
        if !line.is_empty() && line.chars().count() + 1 + word.chars().count() >= COLUMNS {
            lines.push(std::mem::take(&mut line));
        }
        line += if line.is_empty() { "" } else { " " };
        line += word;
    }
    lines.push(line);
    lines.join("\n")
}

impl Call {
    /// Gives each parameter its value.
    pub fn bind(&self, definition: &'static Definition) -> Result<Given, Refusal> {
        let mut given = Given {
            name: definition.name,
            ..Given::default()
        };
        let mut words = self.words.iter();
        let mut positional: Vec<String> = Vec::new();
        while let Some((word, is_quoted)) = words.next() {
            let Some(written) = word
                .strip_prefix('-')
                .filter(|name| !is_quoted && name.starts_with(char::is_alphabetic))
            else {
                match positional.last_mut() {
                    // `a, b` is one value.
                    Some(last) if last.ends_with(',') => last.push_str(word),
                    _ => positional.push(word.clone()),
                }
                continue;
            };
            let (name, value) = written
                .split_once(':')
                .map_or((written, None), |(name, value)| (name, Some(value)));
            // The beginning of a name is enough.
            let find = |names: &'static [&'static str]| {
                names
                    .iter()
                    .find(|known| matches(&format!("{name}*"), known))
                    .copied()
            };
            match (find(definition.values), find(definition.switches)) {
                (Some(known), _) => {
                    let value = value
                        .map(str::to_owned)
                        .or_else(|| words.next().map(|(word, _)| word.clone()));
                    given.values.push((known, value.unwrap_or_default()));
                }
                (None, Some(known)) if value != Some("False") => given.switches.push(known),
                (None, Some(_)) => {}
                (None, None) if matches("erroraction", name) || matches("ea", name) => {
                    _ = words.next()
                }
                (None, None) if find(OTHERS).is_some() => {
                    return Err(Refusal::Unsupported(format!("{} -{name}", definition.name)));
                }
                (None, None) => {
                    let words = format!(
                        "A parameter cannot be found that matches parameter name '{name}'."
                    );
                    let exception = "ParameterBindingException";
                    return Err(Failure::new(
                        words,
                        "InvalidArgument",
                        word,
                        exception,
                        UNKNOWN_PARAMETER,
                    )
                    .into());
                }
            }
        }
        let free = definition.values[..definition.positions]
            .iter()
            .filter(|name| given.get(name).is_none());
        let free: Vec<&'static str> = free.copied().collect();
        let mut positional = positional.into_iter();
        given
            .values
            .extend(free.into_iter().zip(positional.by_ref()));
        given.rest = positional.collect();
        if definition.positions > 0 && !given.rest.is_empty() {
            let words = format!(
                "A positional parameter cannot be found that accepts argument '{}'.",
                given.rest[0]
            );
            let failure = Failure::new(
                words,
                "InvalidArgument",
                "",
                "ParameterBindingException",
                "PositionalParameterNotFound",
            );
            return Err(failure.into());
        }
        Ok(given)
    }
}
