//! `awk`, modeled on Amazon Linux 2's gawk. It covers the features used in published shell scripts.
//!
//! [`Awk`] handles the command line and splits the input into records. [`parser`] turns the program
//! into the syntax tree in [`ast`], which [`interpreter`] runs with the functions in [`builtins`].
//!
//! The syntax tree can't be serialized, so `Awk` keeps the program's source and parses it again for
//! each batch of input. Size and step limits turn a runaway program into an out-of-memory error.

mod ast;
mod builtins;
mod interpreter;
mod parser;
mod value;

use std::collections::{BTreeMap, BTreeSet};

use dojo_base::{SIMULATOR, reason::Reason};
use serde::{Deserialize, Serialize};

use self::{
    ast::{Pattern, Rule},
    interpreter::{OUT_OF_MEMORY, Unwind, element_entry},
    parser::ParseError,
    value::Value,
};
use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        escapes::{EscapeDialect, unescape},
        filter::{Filter, Wants},
        options::{parse, value},
        wording,
    },
};

const EXIT_FATAL: i32 = 2;

/// The maximum size, in bytes, of a string value, the buffered input, or the buffered output.
const MAX_STRING_LEN: usize = 16 << 20;

const DEFAULT_SEPARATORS: [(&str, &str); 5] = [
    ("FS", " "),
    ("OFS", " "),
    ("ORS", "\n"),
    ("RS", "\n"),
    ("SUBSEP", "\u{1c}"),
];

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Awk {
    program: String,
    /// The values of all variables and array elements. Elements are keyed as `"{array}\n{key}"`.
    variables: BTreeMap<String, Value>,
    /// The current record's fields, starting with `$1`.
    fields: Vec<String>,
    /// The current record, `$0`.
    record: String,
    /// The indexes of the range rules whose start pattern has matched but whose end pattern hasn't.
    #[serde(rename = "ranges")]
    active_ranges: BTreeSet<usize>,
    output: String,
    /// How much of `output` came before the last call to `fflush`.
    #[serde(skip)]
    flushed_len: Option<usize>,
    /// The exit status, or `None` until the program calls `exit` or hits a fatal error.
    #[serde(rename = "ended")]
    exit_status: Option<i32>,
    /// Input that hasn't been split into records. If `RS` isn't a newline, the whole file is
    /// buffered here first.
    #[serde(default, rename = "rest")]
    pending_input: String,
    /// The number of evaluation steps since output was last flushed, as counted by `charge`. A
    /// limit on this count stops infinite loops.
    #[serde(default)]
    steps: usize,
}

impl Filter for Awk {
    const NAME: &'static str = "awk";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [value('F', "field-separator"), value('v', "assign")];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        let mut operands = options.operands;
        if operands.is_empty() {
            context.print_error_line(
                "Usage: awk [POSIX or GNU style options] -f progfile [--] file ...\n\
                 Usage: awk [POSIX or GNU style options] [--] 'program' file ...",
            );
            return Err(1);
        }

        self.program = operands.remove(0);
        let rules = parser::parse(&self.program)
            .map_err(|error| self.report_parse_error(&error, context))?;

        self.init_special_variables(&operands, context);
        for (letter, argument) in options.occurrences {
            let assignment = if letter == 'F' {
                format!("FS={argument}")
            } else {
                argument
            };
            if let Some((name, _)) = assignment.split_once('=')
                && parser::is_unsupported(name)
            {
                return Err(context.report_unsupported(&format!("{name} in awk")));
            }
            self.assign(&assignment);
        }

        self.run_special_rules(&rules, |pattern| matches!(pattern, Pattern::Begin), context);

        let needs_input = rules
            .iter()
            .any(|rule| !matches!(rule.pattern, Pattern::Begin));
        if operands.iter().all(|operand| is_assignment(operand)) {
            operands.push("-".to_owned());
        }
        if needs_input && self.exit_status.is_none() {
            Ok(operands)
        } else {
            Err(self.finish(context))
        }
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.variables
            .insert("FILENAME".into(), Value::String(file.unwrap_or("").into()));
        self.variables.insert("FNR".into(), Value::Number(0.0));
    }

    fn decodes_input(&self) -> bool {
        true
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        let text = String::from_utf8_lossy(bytes);
        if &*self.variable("RS").to_text() == "\n" {
            self.process_records(text.lines().collect(), context);
        } else if self.pending_input.len() + text.len() > MAX_STRING_LEN {
            self.handle_unwind(&OUT_OF_MEMORY, context);
        } else {
            self.pending_input += &text;
        }

        if self.exit_status.is_some() {
            Wants::Nothing
        } else {
            Wants::MoreInput
        }
    }

    fn end_input(&mut self, context: &mut ProgramContext) {
        let text = std::mem::take(&mut self.pending_input);
        if text.is_empty() {
            return;
        }

        let separator = self.variable("RS").to_text();
        let mut records: Vec<&str> = match &*separator {
            // An empty `RS` selects paragraph mode, where blank lines separate records.
            "" => parser::compile_regex("\n\n+").map_or(Vec::new(), |regex| {
                regex.split(text.trim_matches('\n')).collect()
            }),
            literal if literal.chars().count() == 1 => text.split(literal).collect(),
            pattern => parser::compile_regex(pattern)
                .map_or(vec![&*text], |regex| regex.split(&text).collect()),
        };
        records.pop_if(|last| last.is_empty());
        self.process_records(records, context);
    }

    fn handle_operand(&mut self, operand: &str) -> bool {
        if !is_assignment(operand) {
            return false;
        }
        self.assign(operand);
        true
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let Ok(rules) = parser::parse(&self.program) else {
            return EXIT_FATAL;
        };
        self.run_special_rules(&rules, |pattern| matches!(pattern, Pattern::End), context);
        self.exit_status.unwrap_or(0)
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        let message = format!(
            "cmd. line:1: fatal: cannot open file `{file}' for reading ({})",
            wording::linux_error(error)
        );
        (message, EXIT_FATAL)
    }
}

/// Returns `true` if `operand` is a `name=value` assignment rather than a file name.
fn is_assignment(operand: &str) -> bool {
    let Some((name, _)) = operand.split_once('=') else {
        return false;
    };
    !name.is_empty()
        && !name.starts_with(|c: char| c.is_ascii_digit())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

impl Awk {
    /// Initializes the separator variables, such as `FS` and `RS`. Also sets `ENVIRON`, `ARGV`, and
    /// `ARGC` if the program refers to them.
    fn init_special_variables(&mut self, operands: &[String], context: &mut ProgramContext) {
        for (name, separator) in DEFAULT_SEPARATORS {
            self.variables
                .insert(name.into(), Value::String(separator.into()));
        }

        if self.program.contains("ENVIRON") {
            for subscript in self.program.split("ENVIRON").skip(1) {
                match subscript
                    .strip_prefix("[\"")
                    .and_then(|rest| rest.split_once('"'))
                {
                    Some((name, _)) => context.report_omitted_variable(name),
                    None if subscript.starts_with(char::is_alphanumeric) => {}
                    None => context.report_partial_environment(),
                }
            }
            let environment = context.all_variables().into_iter();
            let environment = environment.inspect(|(_, text)| context.examine(text));
            self.variables
                .extend(environment.map(|(name, text)| element_entry("ENVIRON", &name, text)));
        }

        if self.program.contains("ARG") {
            let argv = std::iter::once(Self::NAME.to_owned()).chain(operands.iter().cloned());
            self.variables.extend(
                argv.enumerate()
                    .map(|(index, argument)| element_entry("ARGV", &index.to_string(), argument)),
            );
            self.variables
                .insert("ARGC".into(), Value::Number(operands.len() as f64 + 1.0));
        }
    }

    /// Applies a command-line assignment such as `FS=:`, expanding any escapes in the value.
    fn assign(&mut self, assignment: &str) {
        let (name, escaped) = assignment.split_once('=').unwrap_or((assignment, ""));
        let text =
            String::from_utf8_lossy(&unescape(escaped, EscapeDialect::Format).0).into_owned();
        self.variables.insert(name.into(), Value::StrNum(text));
    }

    fn process_records(&mut self, records: Vec<&str>, context: &mut ProgramContext) {
        // `start` validated the program, so parsing fails only if the saved state is corrupt.
        let rules = parser::parse(&self.program).unwrap_or_default();
        for record in records {
            if self.exit_status.is_some() {
                break;
            }
            for name in ["NR", "FNR"] {
                let number = self.variable(name).to_number();
                self.variables
                    .insert(name.into(), Value::Number(number + 1.0));
            }
            self.set_record(record.to_owned());
            if let Err(unwind) = self.run_rules(&rules) {
                self.handle_unwind(&unwind, context);
            }
        }
        self.flush(context);
    }

    fn flush(&mut self, context: &mut ProgramContext) {
        self.steps = 0;
        let mut output = std::mem::take(&mut self.output).into_bytes();
        if let Some(length) = self.flushed_len.take() {
            let rest = output.split_off(length.min(output.len()));
            context.write(&output);
            context.flush();
            output = rest;
        }
        context.write(&output);
    }

    /// Prints a parse error in gawk's format and returns the exit status.
    fn report_parse_error(&self, error: &ParseError, context: &mut ProgramContext) -> i32 {
        let offset = match error {
            ParseError::Unsupported(feature) => return context.report_unsupported(feature),
            ParseError::Syntax(offset) => *offset,
        };

        let (before, after) = self.program.split_at(offset);
        let line_number = before.matches('\n').count() + 1;
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        let source_line = self
            .program
            .lines()
            .nth(line_number - 1)
            .unwrap_or_default();
        let message = if after.trim().is_empty() {
            "unexpected newline or end of string"
        } else {
            "syntax error"
        };

        let prefix = format!("awk: cmd. line:{line_number}: ");
        let padding = " ".repeat(offset - line_start);
        context.print_error_line(&format!(
            "{prefix}{source_line}\n{prefix}{padding}^ {message}"
        ));
        context.reject(Self::NAME, Reason::Usage);
        1
    }

    /// Runs the `BEGIN` or `END` rules, depending on which pattern `is_selected` accepts.
    fn run_special_rules(
        &mut self,
        rules: &[Rule],
        is_selected: fn(&Pattern) -> bool,
        context: &mut ProgramContext,
    ) {
        for rule in rules.iter().filter(|rule| is_selected(&rule.pattern)) {
            if let Err(unwind) = self.execute(rule.action.as_deref().unwrap_or_default()) {
                self.handle_unwind(&unwind, context);
                break;
            }
        }
        self.flush(context);
    }

    /// Handles an `exit` or a fatal error that has propagated out of a rule.
    fn handle_unwind(&mut self, unwind: &Unwind, context: &mut ProgramContext) {
        match unwind {
            Unwind::Next | Unwind::Break | Unwind::Continue => {}
            Unwind::Exit(status) => self.exit_status = Some(*status),
            Unwind::Fatal(message) => {
                self.flush(context);

                let file = self.variable("FILENAME").to_text();
                let location = match &*self.variable("FNR").to_text() {
                    "" | "0" => String::new(),
                    record_number => format!(
                        "(FILENAME={} FNR={record_number}) ",
                        if file.is_empty() { "-" } else { &file }
                    ),
                };
                context.print_error_line(&format!("awk: cmd. line:1: {location}fatal: {message}"));
                if *unwind == OUT_OF_MEMORY {
                    context.console.notice(format!(
                        "This exceeds the size and time limits for awk in {SIMULATOR}. The real \
                         program might have finished."
                    ));
                }

                self.exit_status = Some(EXIT_FATAL);
                // Discard the program so that its `END` rules don't run.
                self.program = String::new();
            }
        }
    }
}
