//! `jq`: values of JSON, changed by a filter (`docs/reference/host.md` 5). It is the `jq` 1.5 of Amazon Linux 2.

mod filter;
mod functions;
mod json;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use self::{
    filter::Stop,
    functions::is_true,
    json::{COMPACT, LineColumn, NoValue, Reader, Style, write},
};
use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        wording,
    },
};

/// Exit status where the arguments or a file are wrong.
const USAGE: i32 = 2;
/// Exit status where the filter is wrong.
const COMPILE: i32 = 3;
/// Exit status where the input is no JSON, and of `-e` where there was no result.
const NO_JSON: i32 = 4;
/// Exit status where the filter has ended with an error.
const ERROR: i32 = 5;
/// Exit status of a program that was aborted.
const ABORTED: i32 = 134;

/// Bytes of input that are kept.
const KEPT_MAX: usize = 16 << 20;

/// `jq`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Jq {
    filter: Option<String>,
    /// Variables by name, with their values as JSON.
    arguments: Vec<(String, String)>,
    /// The letters of the options.
    options: String,
    /// The input that is read now.
    file: String,
    /// What was not read yet, and where it begins: line and column.
    rest: String,
    place: (usize, usize),
    /// Whether the last result was something else than `null` and `false`.
    last: Option<bool>,
    status: i32,
}

impl Filter for Jq {
    const NAME: &'static str = "jq";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let files = self.read_arguments(arguments, context)?;
        if let Err(stop) = filter::read(self.written(), |_| ()) {
            return Err(self.refuse(stop, "", context));
        }
        if self.has('n') {
            self.run(Value::Null, "<unknown>", context);
            return Err(self.finish(context));
        }
        Ok(files)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.file = file.unwrap_or("<stdin>").into();
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.rest += &String::from_utf8_lossy(bytes);
        if self.rest.len() > KEPT_MAX {
            self.status = self.refuse(Stop::Memory, "", context);
            return Wants::Nothing;
        }
        if self.has('s') {
            Wants::More
        } else {
            self.read(false, context)
        }
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        self.read(true, context);
        match self.last {
            _ if self.status != 0 || !self.has('e') => self.status,
            None => NO_JSON,
            Some(is_true) => i32::from(!is_true),
        }
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        let words = match error {
            FileError::IsAFolder => String::new(),
            error => format!(
                "error: Could not open file {file}: {}",
                wording::linux(error)
            ),
        };
        (words, USAGE)
    }
}

impl Jq {
    fn has(&self, letter: char) -> bool {
        self.options.contains(letter)
    }

    fn written(&self) -> &str {
        self.filter.as_ref().map_or(".", |filter| filter)
    }

    /// Reads the arguments. Returns the files.
    fn read_arguments(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        const LONG: [(&str, char); 8] = [
            ("compact-output", 'c'),
            ("exit-status", 'e'),
            ("join-output", 'j'),
            ("monochrome-output", 'M'),
            ("null-input", 'n'),
            ("raw-output", 'r'),
            ("slurp", 's'),
            ("sort-keys", 'S'),
        ];
        const MISSING: &str = "args ascii-output color-output from-file help indent jsonargs raw-input rawfile seq \
                               slurpfile stream tab unbuffered version";
        let mut files = Vec::new();
        let mut rest = arguments.iter();
        while let Some(argument) = rest.next() {
            if let Some(name @ ("arg" | "argjson")) = argument.strip_prefix("--") {
                let Some((variable, value)) = rest.next().zip(rest.next()) else {
                    let words =
                        format!("--{name} takes two parameters (e.g. --{name} varname value)");
                    return Err(complain(&words, context));
                };
                let value = if name == "arg" {
                    write(&value.as_str().into(), COMPACT)
                } else {
                    value.clone()
                };
                let mut reader = Reader {
                    rest: &value,
                    place: LineColumn::default(),
                    is_end: true,
                };
                if reader.next().is_err() {
                    return Err(complain(
                        &format!("Invalid JSON text passed to --{name}"),
                        context,
                    ));
                }
                self.arguments.push((format!("${variable}"), value));
            } else if let Some(name) = argument.strip_prefix("--").filter(|name| !name.is_empty()) {
                match LONG.iter().find(|(own, _)| *own == name) {
                    Some((_, letter)) => self.options.push(*letter),
                    None if MISSING.split_whitespace().any(|own| own == name) => {
                        return Err(context.report_unsupported(&format!("jq {argument}")));
                    }
                    None => return Err(complain(&format!("Unknown option {argument}"), context)),
                }
            } else if let Some(letters) = argument
                .strip_prefix('-')
                .filter(|letters| !letters.is_empty())
            {
                match letters.chars().find(|letter| !"cejMnrsS".contains(*letter)) {
                    None => self.options += letters,
                    Some(letter) if "aCfhR".contains(letter) => {
                        return Err(context.report_unsupported(&format!("jq -{letter}")));
                    }
                    Some(_) => {
                        return Err(complain(&format!("Unknown option {argument}"), context));
                    }
                }
            } else if self.filter.is_none() {
                self.filter = Some(argument.as_str().into());
            } else {
                files.push(argument.clone());
            }
        }
        Ok(files)
    }

    /// Reads the values that are there, and runs the filter on each, or on all of them at the end.
    fn read(&mut self, is_end: bool, context: &mut ProgramContext) -> Wants {
        let text = std::mem::take(&mut self.rest);
        let place = LineColumn {
            line: self.place.0,
            column: self.place.1,
        };
        let mut reader = Reader {
            rest: &text,
            place,
            is_end,
        };
        let mut all = Vec::new();
        loop {
            match reader.next() {
                Ok(value) if self.has('s') => all.push(value),
                Ok(value) => {
                    let line = reader.place.line + usize::from(reader.rest.contains('\n'));
                    let place = format!("{}:{line}", self.file);
                    self.run(value, &place, context);
                    if self.status == COMPILE || context.broken_pipe {
                        return Wants::Nothing;
                    }
                }
                Err(NoValue::End) => break,
                Err(NoValue::Mistake(words)) => {
                    context.error_line(&format!("parse error: {words}"));
                    self.status = NO_JSON;
                    return Wants::Nothing;
                }
            }
        }
        if is_end && self.has('s') && !self.has('n') {
            let place = format!("{}:{}", self.file, reader.place.line);
            self.run(all.into(), &place, context);
        }
        self.place = (reader.place.line, reader.place.column);
        self.rest = reader.rest.into();
        Wants::More
    }

    /// Runs the filter on a value, and prints the results.
    fn run(&mut self, value: Value, place: &str, context: &mut ProgramContext) {
        let style = Style {
            is_pretty: !self.has('c'),
            is_sorted: self.has('S'),
        };
        let (is_raw, end) = (
            self.has('r') || self.has('j'),
            if self.has('j') { "" } else { "\n" },
        );
        // The argument was checked at the start, so only a damaged record has a wrong one.
        let value_of = |text: &str| {
            Reader {
                rest: text,
                place: LineColumn::default(),
                is_end: true,
            }
            .next()
            .unwrap_or_default()
        };
        let arguments: Vec<_> = self
            .arguments
            .iter()
            .map(|(name, text)| (name.clone(), value_of(text)))
            .collect();
        let (mut last, mut output) = (self.last, String::new());
        let ended = filter::read(self.written(), |filter| {
            filter.run(value, &arguments, &context.variables, &mut |result| {
                last = Some(is_true(&result));
                output += &match &result {
                    Value::String(text) if is_raw => text.clone(),
                    other => write(other, style),
                };
                output += end;
            })
        });
        self.last = last;
        context.print(&output);
        self.status = match ended {
            Ok(Ok(())) | Ok(Err(Stop::Error(Value::Null))) => 0,
            Ok(Err(stop)) | Err(stop) => self.refuse(stop, place, context),
        };
    }

    /// Says why a filter has not run to its end. Returns the exit status.
    fn refuse(&self, stop: Stop, place: &str, context: &mut ProgramContext) -> i32 {
        let compile = |words: String, context: &mut ProgramContext| {
            context.error_line(&format!("jq: error: {words}\njq: 1 compile error"));
            COMPILE
        };
        let written = self.written();
        match stop {
            Stop::Unsupported(what) => context.report_unsupported(&what),
            Stop::Undefined(name) => compile(
                format!("{name} is not defined at <top-level>, line 1:\n{written}"),
                context,
            ),
            Stop::Error(Value::String(words)) if place.is_empty() => {
                let blanks = " ".repeat(written.chars().count().saturating_sub(1));
                let words = format!(
                    "{words} (Unix shell quoting issues?) at <top-level>, line 1:\n{written}{blanks}"
                );
                compile(words, context)
            }
            Stop::Error(Value::String(words)) => {
                context.error_line(&format!("jq: error (at {place}): {words}"));
                ERROR
            }
            Stop::Error(value) => {
                let value = write(&value, COMPACT);
                context.error_line(&format!("jq: error (at {place}) (not a string): {value}"));
                ERROR
            }
            Stop::Memory => {
                context.error_line("error: cannot allocate memory");
                ABORTED
            }
            Stop::Break(_) | Stop::Passed => {
                context.error_line(&format!("jq: error (at {place}): break"));
                ERROR
            }
        }
    }
}

/// Says what is wrong with the arguments. Returns the exit status.
fn complain(words: &str, context: &mut ProgramContext) -> i32 {
    context.error_line(&format!(
        "jq: {words}\nUse jq --help for help with command-line options,\nor see the jq manpage, or online docs  at https://stedolan.github.io/jq"
    ));
    USAGE
}
