//! `jq`, the JSON processor, modeled on jq 1.5 and 1.7.1 (`docs/reference/host.md` §5).
//!
//! [`Jq`] handles the command line, reads the filter with [`parser`] and input values with [`json`],
//! and runs the [`filter`] on each value.
//!
//! Built-in functions are written either in Rust ([`functions`]) or in jq's own language
//! (`prelude.jq`), and [`operations`] implements comparison, arithmetic, and indexing.
//!
//! A parsed filter can't be serialized, so `Jq` keeps the filter's source and parses it again for
//! each input value.

mod deletion;
mod filter;
mod functions;
mod json;
mod nesting;
mod oniguruma;
mod operations;
mod options;
mod parser;
mod regex;
mod unsupported;
mod version;
mod warnings;

use std::ops::Not;

use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use self::{
    filter::Unwind,
    json::{COMPACT, Position, ReadError, Reader, Style, to_json},
    nesting::Nesting,
    operations::is_true,
    version::Version,
};
use crate::{
    files::FileError,
    kernel::{context::ProgramContext, streams::Sink},
    support::{
        filter::{Filter, Wants},
        wording,
    },
};

/// The exit status for invalid arguments or an unreadable file.
const EXIT_USAGE: i32 = 2;
const EXIT_COMPILE_ERROR: i32 = 3;
/// The exit status if `-e` is set and there were no results. jq 1.5 also uses it for invalid JSON.
const EXIT_NO_JSON: i32 = 4;
const EXIT_RUNTIME_ERROR: i32 = 5;
/// The exit status after running out of memory, as if the process were killed by `SIGABRT`.
const EXIT_ABORTED: i32 = 134;

/// The maximum amount of unparsed input to buffer, in bytes.
const MAX_INPUT_LEN: usize = 16 << 20;

/// A value longer than this isn't checked for syntax errors until it ends.
const LARGE_VALUE_LEN: usize = 64 << 10;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// The start of the help that jq 1.5 prints if it has no filter and its output is redirected.
const USAGE_IN_1_5: &str =
    "jq - commandline JSON processor [version 1.5]\nUsage: jq [options] <jq filter> [file...]";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Jq {
    /// The filter's source, or `None` if none was given. The default filter is `.`.
    filter: Option<String>,
    /// The variables from `--arg` and `--argjson`, as pairs like `("$name", json_text)`.
    arguments: Vec<(String, String)>,
    /// The enabled options as a string of letters. For example, `-r -c` is stored as `"rc"`.
    #[serde(rename = "options")]
    flags: String,
    /// The name of the file being read, for error messages.
    file: String,
    /// Input that hasn't been parsed into values yet.
    #[serde(rename = "rest")]
    pending_input: String,
    /// The `(line, column)` where `pending_input` starts. See [`Position`] for how they're counted.
    #[serde(rename = "place")]
    position: (usize, usize),
    /// Whether the most recent result was truthy, for `-e`. `None` until there's a result.
    #[serde(rename = "last")]
    last_was_true: Option<bool>,
    status: i32,
    #[serde(
        rename = "has_reported_rounding",
        default,
        skip_serializing_if = "Not::not"
    )]
    has_warned: bool,
    /// Whether a file couldn't be read. jq then stops after the next value.
    #[serde(default, skip_serializing_if = "Not::not")]
    has_skipped_file: bool,
    /// Avoids parsing a large value again for each chunk of it that arrives.
    #[serde(skip)]
    nesting: Nesting,
}

impl Filter for Jq {
    const NAME: &'static str = "jq";
    const FLUSHES_ON_ERROR: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let files = self.parse_arguments(arguments, context)?;
        let version = Version::installed(context);
        if self.filter.is_none()
            && version == Version::V1_5
            && context.streams.output != Sink::Terminal
        {
            context.print_error_line(USAGE_IN_1_5);
            return Err(EXIT_USAGE);
        }
        let home = context.variable("HOME").unwrap_or_default();
        if context.read(&format!("{home}/.jq")).is_ok() {
            self.warn(Some("how jq loads ~/.jq".to_owned()), context);
        }
        let variables: Vec<_> = self
            .arguments
            .iter()
            .map(|(name, _)| name.as_str())
            .collect();
        let checked = filter::Filter::parse(self.filter_source(), version).and_then(|filter| {
            let warning = filter.check(&variables)?;
            report_environment_use(&filter, context);
            Ok(warning)
        });
        match checked {
            Ok(warning) => self.warn(warning, context),
            Err(unwind) => return Err(self.report_error(unwind, "", context)),
        }

        if self.has_flag('n') {
            self.run(Value::Null, "<unknown>", context);
            return Err(self.finish(context));
        }
        Ok(files)
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn skip_input(&mut self) {
        self.has_skipped_file = true;
    }

    fn start_input(&mut self, file: Option<&str>, context: &mut ProgramContext) {
        if self.pending_input.ends_with(char::is_alphanumeric) {
            self.warn_about_1_5("reads a value that continues into the next file", context);
        }
        self.file = file.unwrap_or("<stdin>").into();
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.pending_input += &String::from_utf8_lossy(bytes);
        if self.pending_input.len() > MAX_INPUT_LEN {
            self.status = self.report_error(Unwind::OutOfMemory, "", context);
            return Wants::Nothing;
        }

        let is_mid_value = self.nesting.scan(bytes) && self.pending_input.len() > LARGE_VALUE_LEN;
        // `--slurp` needs all of the input before the filter can run.
        if self.has_flag('s') || is_mid_value {
            Wants::MoreInput
        } else {
            self.process_input(false, context)
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        self.process_input(true, context);
        if self.status != 0 || !self.has_flag('e') {
            return self.status;
        }
        match self.last_was_true {
            None if Version::installed(context) == Version::V1_5 => 0,
            None => EXIT_NO_JSON,
            Some(is_true) => i32::from(!is_true),
        }
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        let message = match error {
            FileError::IsADirectory => String::new(),
            error => format!(
                "error: Could not open file {file}: {}",
                wording::linux_error(error)
            ),
        };
        (message, EXIT_USAGE)
    }
}

impl Jq {
    fn has_flag(&self, letter: char) -> bool {
        self.flags.contains(letter)
    }

    fn filter_source(&self) -> &str {
        self.filter.as_deref().unwrap_or(".")
    }

    /// Runs the filter on each complete value in the pending input. With `--slurp`, the filter runs
    /// once on an array of all the values. `is_eof` means that no more input will follow.
    fn process_input(&mut self, is_eof: bool, context: &mut ProgramContext) -> Wants {
        let text = std::mem::take(&mut self.pending_input);
        let (line, column) = self.position;
        let rest = match text.strip_prefix(BYTE_ORDER_MARK) {
            Some(rest) if self.position == (0, 0) => rest,
            _ => &text,
        };
        let mut reader = Reader {
            rest,
            position: Position { line, column },
            is_eof,
        };

        let mut slurped = Vec::new();
        let last_line = text.rsplit('\n').next().unwrap_or_default();
        let mut values_on_last_line = 0;
        loop {
            let unread = reader.rest;
            let result = reader.next();
            let warning = match &result {
                Ok(_) => warnings::for_numbers(
                    &unread[..unread.len() - reader.rest.len()],
                    Version::installed(context),
                ),
                Err(ReadError::Syntax(_)) => warnings::for_invalid_json(unread),
                Err(ReadError::Incomplete) => None,
            };
            self.warn(warning, context);
            match result {
                Ok(value) if self.has_flag('s') => {
                    slurped.push(value);
                    values_on_last_line += usize::from(reader.rest.len() < last_line.len());
                }
                Ok(value) => {
                    let unread_newline = usize::from(reader.rest.contains('\n'));
                    let line = reader.position.line.saturating_add(unread_newline);
                    let location = format!("{}:{line}", self.file);
                    self.run(value, &location, context);
                    if self.status == EXIT_COMPILE_ERROR
                        || self.has_skipped_file
                        || context.broken_pipe
                    {
                        return Wants::Nothing;
                    }
                }
                Err(ReadError::Incomplete) => break,
                // jq 1.5 doesn't notice the end of input after a newline, so it ignores a truncated value.
                Err(ReadError::Syntax(message))
                    if Version::installed(context) == Version::V1_5
                        && last_line.is_empty()
                        && message.starts_with("Unfinished") =>
                {
                    break;
                }
                Err(ReadError::Syntax(message)) => {
                    let (prefix, status) = match Version::installed(context) {
                        Version::V1_5 => ("", EXIT_NO_JSON),
                        Version::V1_7 => ("jq: ", EXIT_RUNTIME_ERROR),
                    };
                    print_error(&format!("{prefix}parse error: {message}"), context);
                    self.status = status;
                    return Wants::Nothing;
                }
            }
        }
        if is_eof && self.has_flag('s') && !self.has_flag('n') {
            if values_on_last_line > 1 {
                self.warn_about_1_5("can stop slurping early without a final newline", context);
            }
            let location = format!("{}:{}", self.file, reader.position.line);
            self.run(slurped.into(), &location, context);
        }

        self.position = (reader.position.line, reader.position.column);
        self.pending_input = reader.rest.into();
        self.nesting = Nesting::default();
        self.nesting.scan(reader.rest.as_bytes());
        Wants::MoreInput
    }

    /// Warns that `behavior` isn't simulated, unless this command has already shown a warning.
    fn warn(&mut self, behavior: Option<String>, context: &mut ProgramContext) {
        if let Some(behavior) = behavior
            && !self.has_warned
        {
            self.has_warned = true;
            context.console.not_simulated(format!(
                "{SIMULATOR} doesn't simulate {behavior}. The output might differ."
            ));
        }
    }

    fn warn_about_1_5(&mut self, behavior: &str, context: &mut ProgramContext) {
        if Version::installed(context) == Version::V1_5 {
            self.warn(Some(format!("how jq 1.5 {behavior}")), context);
        }
    }

    /// Runs the filter on `value` and prints the results. `location` identifies the value in error
    /// messages, as in `<stdin>:1`.
    fn run(&mut self, value: Value, location: &str, context: &mut ProgramContext) {
        let style = Style {
            is_pretty: !self.has_flag('c'),
            is_sorted: self.has_flag('S'),
        };
        let is_raw = self.has_flag('r') || self.has_flag('j');
        let terminator = if self.has_flag('j') { "" } else { "\n" };

        // `start` already checked that each argument is valid JSON, so the `null` fallback applies
        // only if a saved session is corrupt.
        let arguments: Vec<_> = self
            .arguments
            .iter()
            .map(|(name, text)| (name.clone(), json::parse_one(text).unwrap_or_default()))
            .collect();

        let mut last_was_true = None;
        let mut output = String::new();
        let mut warning = None;
        let version = Version::installed(context);
        let outcome = filter::Filter::parse(self.filter_source(), version).and_then(|filter| {
            let outcome = filter.run(value, &arguments, &context.all_variables(), &mut |result| {
                last_was_true = Some(is_true(&result));
                output += &match &result {
                    Value::String(text) if is_raw => text.clone(),
                    other => to_json(other, style),
                };
                output += terminator;
            });
            warning = filter.into_warning();
            outcome
        });
        if outcome.is_ok() {
            self.last_was_true = last_was_true.or(self.last_was_true);
        }
        self.warn(warning, context);
        context.print(&output);

        self.status = match outcome {
            // jq 1.5 bases `-e` on the last input alone.
            Ok(()) if version == Version::V1_5 && self.has_flag('e') && last_was_true.is_none() => {
                EXIT_NO_JSON
            }
            Ok(()) => 0,
            Err(unwind) => self.report_error(unwind, location, context),
        };
    }

    /// Prints a failed filter's error message and returns the exit status. `location` is empty if
    /// the error isn't tied to an input value, as with a syntax error.
    fn report_error(&self, unwind: Unwind, location: &str, context: &mut ProgramContext) -> i32 {
        let report_compile_error = |message: String, context: &mut ProgramContext| {
            print_error(
                &format!("jq: error: {message}\njq: 1 compile error"),
                context,
            );
            EXIT_COMPILE_ERROR
        };
        let source = self.filter_source();

        match unwind {
            Unwind::Unsupported(feature) if location.is_empty() => {
                context.report_unsupported(&feature)
            }
            Unwind::Unsupported(feature) => context.report_unsupported_midway(&feature),
            Unwind::Undefined(name) => report_compile_error(
                format!("{name} is not defined at <top-level>, line 1:\n{source}"),
                context,
            ),
            Unwind::Compile(message) => report_compile_error(
                format!("{message} at <top-level>, line 1:\n{source}"),
                context,
            ),
            Unwind::Error(Value::String(message)) if location.is_empty() => {
                let padding = " ".repeat(source.chars().count().saturating_sub(1));
                let message = format!(
                    "{message} (Unix shell quoting issues?) at <top-level>, line 1:\n\
                     {source}{padding}"
                );
                report_compile_error(message, context)
            }
            Unwind::Error(Value::String(message)) => {
                print_error(&format!("jq: error (at {location}): {message}"), context);
                EXIT_RUNTIME_ERROR
            }
            Unwind::Error(value) => {
                let value = to_json(&value, COMPACT);
                print_error(
                    &format!("jq: error (at {location}) (not a string): {value}"),
                    context,
                );
                EXIT_RUNTIME_ERROR
            }
            Unwind::OutOfMemory => {
                print_error("error: cannot allocate memory", context);
                context.console.notice(format!(
                    "This exceeds the size and time limits for jq in {SIMULATOR}. The real program \
                     might have finished."
                ));
                EXIT_ABORTED
            }
            Unwind::Break(_) | Unwind::Aborted => {
                print_error(&format!("jq: error (at {location}): break"), context);
                EXIT_RUNTIME_ERROR
            }
        }
    }
}

fn report_environment_use(filter: &filter::Filter, context: &mut ProgramContext) {
    let Some(names) = filter.environment_names() else {
        for text in context.all_variables().values() {
            context.examine(text);
        }
        return context.report_partial_environment();
    };
    for name in names {
        context.examine(&context.variable(name).unwrap_or_default());
        context.report_omitted_variable(name);
    }
}

/// jq doesn't flush its results first, so with `2>&1`, its errors appear ahead of them.
fn print_error(message: &str, context: &mut ProgramContext) {
    context.write_error(&format!("{message}\n"));
}
