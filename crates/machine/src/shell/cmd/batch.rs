//! Runs batch files, including `goto` and `call :label`.

use std::{iter, rc::Rc};

use dojo_base::reason::Reason;

use super::{
    Interpreter, expansion,
    parser::{self, ParseError},
    state::{Batch, Task},
    variable, words,
};

/// The maximum nesting depth of batch files and `call :label` subroutines.
const CALL_DEPTH_MAX: usize = 100;

impl Interpreter<'_, '_> {
    /// Starts running `text`, the contents of the batch file at `path`. `name` and `tail` are the
    /// command name and arguments as typed. If one batch file starts another without `call`, the
    /// first one ends, and control never returns to it.
    pub(crate) fn start_batch(&mut self, name: &str, path: String, text: &str, tail: &str) {
        let was_called = std::mem::take(&mut self.in_call);
        if !was_called && self.shell.cmd.is_in_batch() {
            self.end_batch_keeping_streams();
        }
        let arguments = iter::once(path)
            .chain(words::split_keeping_quotes(tail))
            .collect();
        let lines = text.lines().map(String::from).collect();
        self.push_batch(name, lines, 0, arguments);
    }

    /// Ends the current batch file, but leaves the current command's redirections in place for the
    /// file that replaces it.
    fn end_batch_keeping_streams(&mut self) {
        let streams = self.context.streams.clone();
        if let Some(batch) = self.unwind_to_batch() {
            self.end_batch(batch);
        }
        let outer = std::mem::replace(&mut self.context.streams, streams);
        if !matches!(self.shell.cmd.tasks.last(), Some(Task::RestoreStreams(_))) {
            self.push(Task::RestoreStreams(outer));
        }
    }

    /// Schedules a batch file's `lines` to run, starting at index `next`. Aborts if calls are
    /// nested too deeply.
    fn push_batch(&mut self, name: &str, lines: Rc<[String]>, next: usize, arguments: Vec<String>) {
        if self.shell.cmd.batch_depth() >= CALL_DEPTH_MAX {
            self.abort();
            let message = format!(
                "******  B A T C H   R E C U R S I O N  exceeds STACK limits ******\n\
                 Recursion Count={CALL_DEPTH_MAX}, Stack Usage=90 percent\n\
                 ******       B A T C H   PROCESSING IS   A B O R T E D       ******"
            );
            self.fail("", Reason::Syntax, 1, &message);
            return;
        }

        self.push(Task::Batch(Batch {
            name: name.into(),
            lines,
            next,
            arguments,
            saved_echo_off: self.shell.cmd.echo_off,
            saved_delayed_expansion: self.shell.cmd.delayed_expansion,
            saved_variables: None,
        }));
    }

    /// Undoes the effects of `echo off` and `setlocal` once `batch` has finished.
    pub(crate) fn end_batch(&mut self, batch: Batch) {
        self.shell.cmd.echo_off = batch.saved_echo_off;
        self.shell.cmd.delayed_expansion = batch.saved_delayed_expansion;
        if let Some(variables) = batch.saved_variables {
            self.shell.cmd.variables = variables;
        }
    }

    /// Schedules a batch file's next command, which may span several lines. Ends the file if there
    /// are no more commands or the next one has a syntax error.
    pub(crate) fn continue_batch(&mut self, mut batch: Batch) {
        let mut text = String::new();
        while let Some(line) = batch.lines.get(batch.next) {
            batch.next += 1;
            if text.is_empty() && (line.trim().is_empty() || is_label(line)) {
                continue;
            }

            text +=
                &expansion::expand_percent(line, Some((&batch.name, &batch.arguments)), |name| {
                    variable(self.shell, name, self.context)
                });
            match parser::parse(&text) {
                Ok(node) => {
                    if !text.trim_start().starts_with('@') {
                        self.echo_command(&text);
                    }
                    self.push(Task::Batch(batch));
                    self.push(Task::Run(node));
                    return;
                }
                Err(ParseError::Incomplete) if batch.next < batch.lines.len() => text.push('\n'),
                Err(error) => {
                    self.report_parse_error(error);
                    break;
                }
            }
        }
        self.end_batch(batch);
    }

    /// Prints the prompt followed by a command that's about to run, unless echo is off.
    pub(crate) fn echo_command(&mut self, text: &str) {
        if !self.shell.cmd.echo_off {
            let directory = self.display_directory();
            self.context
                .print_line(&format!("\n{directory}>{}", text.trim()));
        }
    }

    /// Jumps to `label` in the current batch file. Outside a batch file, `goto` only discards the
    /// rest of the command line.
    pub(crate) fn run_goto(&mut self, label: &str) {
        let Some(mut batch) = self.unwind_to_batch() else {
            return;
        };
        if label.eq_ignore_ascii_case(":eof") {
            self.end_batch(batch);
        } else if let Some(next) = find_label(&batch, label) {
            batch.next = next;
            self.push(Task::Batch(batch));
        } else {
            self.end_batch(batch);
            self.report_missing_label("goto", label);
        }
    }

    /// Runs the lines after `label` as a subroutine, with `tail` as its arguments.
    pub(crate) fn call_label(&mut self, label: &str, tail: &str) {
        let Some(batch) = self.shell.cmd.current_batch() else {
            let message = "Invalid attempt to call batch label outside of batch script.";
            self.fail("call", Reason::Usage, 1, message);
            return;
        };
        let Some(next) = find_label(batch, label) else {
            self.report_missing_label("call", label);
            return;
        };

        let path = batch.arguments.first().cloned();
        let arguments = path
            .into_iter()
            .chain(words::split_keeping_quotes(tail))
            .collect();
        let lines = Rc::clone(&batch.lines);
        self.push_batch(label, lines, next, arguments);
    }

    fn report_missing_label(&mut self, command: &str, label: &str) {
        let name = label.trim_start_matches(':');
        let message = format!("The system cannot find the batch label specified - {name}");
        self.fail(command, Reason::Usage, 1, &message);
    }
}

/// Returns `true` if `line` is a label or a `::` comment.
pub(super) fn is_label(line: &str) -> bool {
    label_name(line).is_some()
}

fn label_name(line: &str) -> Option<&str> {
    let rest = line.trim_start().strip_prefix(':')?;
    rest.split([' ', '\t', ':', '&']).next()
}

/// Returns the index of the line after `label`. The search starts at the batch file's next line and
/// wraps around.
fn find_label(batch: &Batch, label: &str) -> Option<usize> {
    let target = label.trim_start_matches(':');
    let count = batch.lines.len();
    (batch.next..count)
        .chain(0..batch.next.min(count))
        .find(|&index| {
            label_name(&batch.lines[index]).is_some_and(|name| name.eq_ignore_ascii_case(target))
        })
        .map(|index| index + 1)
}
