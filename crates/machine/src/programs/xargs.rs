//! `xargs`, which runs a command with arguments that it reads from standard input.
//!
//! It buffers all of its input, splits it into batches of arguments, and then runs the command once
//! for each batch.

use std::collections::VecDeque;

use dojo_base::program::{Event, Outcome};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        launch,
        launch::LaunchError,
        run::{BROKEN_PIPE, INTERRUPTED, Interactive, Run},
        streams::Source,
    },
    support::{
        filter::{BufferedInput, Wants},
        options::{flag, optional_value, parse_before_command, value},
        wording,
    },
};

/// The exit status if any invocation of the command fails.
const EXIT_COMMAND_FAILED: i32 = 123;

/// The exit status if the command stops `xargs` by exiting with 255.
const EXIT_ABORTED: i32 = 124;

const EXIT_COMMAND_KILLED: i32 = 125;

/// The limit on the total length of the arguments in one batch, in bytes.
const MAX_COMMAND_LEN: usize = 131_072;

/// The value of [`Xargs::max_arguments`] that represents `-L 1`: each input line is one batch.
const ONE_LINE_PER_BATCH: usize = 0;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Xargs {
    command: Vec<String>,
    /// The maximum number of arguments per invocation (`-n`), or [`ONE_LINE_PER_BATCH`] for `-L 1`.
    #[serde(rename = "count")]
    max_arguments: Option<usize>,
    /// The placeholder set by `-I`, such as `{}`. Each occurrence in `command` is replaced with the
    /// current input line.
    #[serde(rename = "replaced")]
    placeholder: Option<String>,
    /// The character that separates arguments (`-d` or `-0`). If it's `None`, whitespace separates
    /// them, and quotes and backslashes are special.
    #[serde(rename = "divider")]
    delimiter: Option<char>,
    /// Whether to skip running the command if the input has no arguments (`-r`).
    #[serde(rename = "needs_words")]
    skips_empty_input: bool,
    /// Whether to print each command line before running it (`-t`).
    #[serde(rename = "tells")]
    is_verbose: bool,
    input: BufferedInput,
    /// The arguments for each invocation that hasn't started yet.
    #[serde(rename = "lines")]
    batches: VecDeque<Vec<String>>,
    status: i32,
}

impl Interactive for Xargs {
    fn status_on_interrupt(&self) -> Option<i32> {
        Some(INTERRUPTED)
    }
}

impl Run for Xargs {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.start(&arguments, context) {
                Ok(()) => Outcome::Running,
                Err(status) => Outcome::Exited(status),
            },
            Event::Bytes(bytes) => match self.input.add(&bytes, "xargs", context) {
                Wants::Nothing => Outcome::Exited(1),
                _ => Outcome::Running,
            },
            Event::Line(line) => self.handle(Event::Bytes((line + "\n").into_bytes()), context),
            Event::EndOfInput => {
                context.report_invalid_utf_8("xargs", &self.input.bytes.0);
                if let Err(kind) = self.build_batches() {
                    context.print_error_line(&format!(
                        "xargs: unmatched {kind} quote; by default quotes are special to xargs \
                         unless you use the -0 option"
                    ));
                    return Outcome::Exited(1);
                }

                // Connect standard input to an empty pipe, so the launched commands see end of
                // input instead of reading from the terminal.
                context.streams.input = Source::Pipe(context.pipes.open(Vec::new()));
                self.run_next(context)
            }
            Event::ChildrenExited(255) => {
                let name = self.command.first().map_or("", String::as_str);
                context
                    .print_error_line(&format!("xargs: {name}: exited with status 255; aborting"));
                Outcome::Exited(EXIT_ABORTED)
            }
            Event::ChildrenExited(BROKEN_PIPE) if context.is_output_closed() => {
                let name = self.command.first().map_or("", String::as_str);
                context.print_error_line(&format!("xargs: {name}: terminated by signal 13"));
                Outcome::Exited(EXIT_COMMAND_KILLED)
            }
            Event::ChildrenExited(status) => {
                if status != 0 {
                    self.status = EXIT_COMMAND_FAILED;
                }
                self.run_next(context)
            }
            _ => Outcome::Running,
        }
    }
}

impl Xargs {
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let supported = [
            flag('0', "null"),
            value('d', "delimiter"),
            value('I', ""),
            optional_value('i', "replace"),
            value('L', "max-lines"),
            value('n', "max-args"),
            flag('r', "no-run-if-empty"),
            flag('t', "verbose"),
        ];
        let options = parse_before_command("xargs", arguments, &supported, context)?;

        self.command = if options.operands.is_empty() {
            vec!["echo".to_owned()]
        } else {
            options.operands.clone()
        };
        self.placeholder = match (options.get('I'), options.get('i')) {
            (Some(placeholder), _) | (None, Some(placeholder)) if !placeholder.is_empty() => {
                Some(placeholder.into())
            }
            (None, Some(_)) => Some("{}".into()),
            _ => None,
        };
        self.delimiter = if options.has('0') {
            Some('\0')
        } else {
            options.get('d').map(parse_delimiter)
        };

        if options.has('L') && options.get('L') != Some("1") {
            return Err(context.report_unsupported("xargs -L with more than one line"));
        }
        self.skips_empty_input = options.has('r') || self.placeholder.is_some();
        self.is_verbose = options.has('t');

        if options.has('L') {
            self.max_arguments = Some(ONE_LINE_PER_BATCH);
        }
        if let Some(argument) = options.get('n') {
            self.max_arguments = argument.parse().ok().filter(|count| *count > 0);
            if self.max_arguments.is_none() {
                context.print_error_line(&format!(
                    "xargs: invalid number \"{argument}\" for -n option\n\
                     Try 'xargs --help' for more information."
                ));
                return Err(1);
            }
        }
        Ok(())
    }

    /// Splits the buffered input into batches of arguments.
    ///
    /// # Errors
    /// Fails with `"single"` or `"double"` if the input has an unmatched quote of that kind.
    fn build_batches(&mut self) -> Result<(), &'static str> {
        let bytes = std::mem::take(&mut self.input).bytes.0;
        let text = String::from_utf8_lossy(&bytes);
        let is_by_line =
            self.placeholder.is_some() || self.max_arguments == Some(ONE_LINE_PER_BATCH);
        let records: Vec<&str> = match self.delimiter {
            Some(delimiter) => text
                .strip_suffix(delimiter)
                .unwrap_or(&text)
                .split(delimiter)
                .collect(),
            None if is_by_line => text.lines().collect(),
            None => vec![&text],
        };

        let mut batches = Vec::new();
        for record in records.into_iter().filter(|record| !record.is_empty()) {
            batches.push(match self.delimiter {
                Some(_) => vec![record.to_owned()],
                None => split_words(record, self.placeholder.is_some())?,
            });
        }
        if is_by_line {
            batches.retain(|batch| !batch.is_empty());
        } else {
            batches = pack(batches.concat(), self.max_arguments.unwrap_or(usize::MAX));
        }

        if batches.is_empty() && !self.skips_empty_input {
            batches.push(Vec::new());
        }
        self.batches = batches.into();
        Ok(())
    }

    fn run_next(&mut self, context: &mut ProgramContext) -> Outcome {
        let Some(batch) = self.batches.pop_front() else {
            return Outcome::Exited(self.status);
        };

        let command: Vec<String> = match &self.placeholder {
            Some(placeholder) => {
                let line = batch.first().map_or("", String::as_str);
                self.command
                    .iter()
                    .map(|word| word.replace(placeholder, line))
                    .collect()
            }
            None => self.command.iter().chain(&batch).cloned().collect(),
        };
        if self.is_verbose {
            context.print_error_line(&command.join(" "));
        }

        let describe_failure = |name: &str, reason: LaunchError| match reason {
            LaunchError::File(error) => format!("xargs: {name}: {}", wording::linux_error(error)),
            _ => format!("xargs: {name}: No such file or directory"),
        };
        let status = launch::start(&command, None, Vec::new(), context, describe_failure);
        if context.launch.is_some() {
            Outcome::Running
        } else {
            Outcome::Exited(status)
        }
    }
}

fn parse_delimiter(argument: &str) -> char {
    match argument {
        r"\n" => '\n',
        r"\t" => '\t',
        other => other.chars().next().unwrap_or(' '),
    }
}

/// Packs `words` into as few batches as `max_arguments` and [`MAX_COMMAND_LEN`] allow.
fn pack(words: Vec<String>, max_arguments: usize) -> Vec<Vec<String>> {
    let mut batches: Vec<Vec<String>> = Vec::new();
    let mut length = 0;
    for word in words {
        length += word.len() + 1;
        match batches.last_mut() {
            Some(batch) if batch.len() < max_arguments && length < MAX_COMMAND_LEN => {
                batch.push(word);
            }
            _ => {
                length = word.len();
                batches.push(vec![word]);
            }
        }
    }
    batches
}

/// Splits `text` at whitespace, honoring quotes and backslashes. If `keeps_whitespace` is set,
/// trims leading whitespace but doesn't split, so the result is a single word.
///
/// # Errors
/// Fails with `"single"` or `"double"` if there's an unmatched quote of that kind.
fn split_words(text: &str, keeps_whitespace: bool) -> Result<Vec<String>, &'static str> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut rest = text.trim_start().chars();
    while let Some(character) = rest.next() {
        match character {
            '\'' | '"' => {
                let Some((quoted, after)) = rest.as_str().split_once(character) else {
                    return Err(if character == '"' { "double" } else { "single" });
                };
                *word.get_or_insert_default() += quoted;
                rest = after.chars();
            }
            '\\' => word.get_or_insert_default().extend(rest.next()),
            space if space.is_whitespace() && !keeps_whitespace => words.extend(word.take()),
            other => word.get_or_insert_default().push(other),
        }
    }
    words.extend(word);
    Ok(words)
}
