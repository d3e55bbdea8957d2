//! Batch files: their lines, labels and arguments.

use std::rc::Rc;

use super::{
    Interpreter,
    grammar::{self, Problem},
    state::{Batch, Task},
    value, words,
};

/// Batch files that may call each other.
const CALLS_MAX: usize = 100;

impl Interpreter<'_, '_> {
    /// Begins a batch file. One that `call` has started comes back; any other replaces that which has started it.
    pub fn begin_batch(&mut self, name: &str, path: String, text: &str, tail: &str) {
        if !std::mem::take(&mut self.is_called) && self.shell.cmd.batch().is_some() {
            self.replace_batch();
        }
        let arguments = [path].into_iter().chain(words::written(tail)).collect();
        let lines = text.lines().map(String::from).collect();
        self.enter_batch(name, lines, 0, arguments);
    }

    /// Gives up the present batch file for the next one, which writes to where this command does.
    fn replace_batch(&mut self) {
        let streams = self.context.streams.clone();
        if let Some(batch) = self.leave_commands() {
            self.end_batch(batch);
        }
        let before = std::mem::replace(&mut self.context.streams, streams);
        if !matches!(self.shell.cmd.tasks.last(), Some(Task::Streams(_))) {
            self.push(Task::Streams(before));
        }
    }

    fn enter_batch(
        &mut self,
        name: &str,
        lines: Rc<[String]>,
        next: usize,
        arguments: Vec<String>,
    ) {
        let is_batch = |task: &&Task| matches!(task, Task::Batch(_));
        if self.shell.cmd.tasks.iter().filter(is_batch).count() < CALLS_MAX {
            let (was_quiet, was_delayed) = (self.shell.cmd.is_quiet, self.shell.cmd.is_delayed);
            let name = name.into();
            return self.push(Task::Batch(Batch {
                name,
                lines,
                next,
                arguments,
                was_quiet,
                was_delayed,
                variables: None,
            }));
        }
        self.stop();
        let words = format!(
            "******  B A T C H   R E C U R S I O N  exceeds STACK limits ******\n\
             Recursion Count={CALLS_MAX}, Stack Usage=90 percent\n\
             ******       B A T C H   PROCESSING IS   A B O R T E D       ******"
        );
        self.fail("", "syntax", 1, &words);
    }

    /// Leaves a batch file. What it has changed for itself is as before.
    pub fn end_batch(&mut self, batch: Batch) {
        (self.shell.cmd.is_quiet, self.shell.cmd.is_delayed) = (batch.was_quiet, batch.was_delayed);
        if let Some(variables) = batch.variables {
            self.shell.cmd.variables = variables;
        }
    }

    /// Begins the next command of a batch file, which may have several lines.
    pub fn next_line(&mut self, mut batch: Batch) {
        let mut text = String::new();
        while let Some(line) = batch.lines.get(batch.next) {
            batch.next += 1;
            if text.is_empty() && (line.trim().is_empty() || line.trim_start().starts_with(':')) {
                continue;
            }
            text += &words::percent(line, Some((&batch.name, &batch.arguments)), |name| {
                value(self.shell, name, self.context)
            });
            match grammar::parse(&text) {
                Err(Problem::Unfinished) if batch.next < batch.lines.len() => text.push('\n'),
                Ok(node) => {
                    if !text.trim_start().starts_with('@') {
                        self.show(&text);
                    }
                    self.push(Task::Batch(batch));
                    return self.push(Task::Run(node));
                }
                // Such a line ends a batch file.
                Err(problem) => {
                    self.report(problem);
                    break;
                }
            }
        }
        self.end_batch(batch);
    }

    /// Shows a command behind the prompt before it is carried out, unless `echo off` says otherwise.
    pub fn show(&mut self, text: &str) {
        if !self.shell.cmd.is_quiet {
            let folder = self.context.files().style().display(&self.shell.folder);
            self.context.line(&format!("\n{folder}>{}", text.trim()));
        }
    }

    /// `goto`: goes on at a label. The search begins behind the present line. At the prompt it does nothing.
    pub fn go_to(&mut self, label: &str) {
        let Some(mut batch) = self.leave_commands() else {
            return;
        };
        if label.eq_ignore_ascii_case(":eof") {
            return self.end_batch(batch);
        }
        match place(&batch, label) {
            Some(next) => {
                batch.next = next;
                self.push(Task::Batch(batch));
            }
            None => {
                let label = label.trim_start_matches(':');
                self.end_batch(batch);
                self.fail(
                    "goto",
                    "usage",
                    1,
                    &format!("The system cannot find the batch label specified - {label}"),
                );
            }
        }
    }

    /// `call :label`: carries out the lines behind a label, and comes back.
    pub fn call_label(&mut self, label: &str, tail: &str) {
        let Some(batch) = self.shell.cmd.batch() else {
            return self.fail(
                "call",
                "usage",
                1,
                "Invalid attempt to call batch label outside of batch script.",
            );
        };
        let path = batch.arguments.first().cloned();
        let arguments = path.into_iter().chain(words::written(tail)).collect();
        match place(batch, label) {
            Some(next) => {
                let lines = batch.lines.clone();
                self.enter_batch(label, lines, next, arguments);
            }
            None => {
                let label = label.trim_start_matches(':');
                self.fail(
                    "call",
                    "usage",
                    1,
                    &format!("The system cannot find the batch label specified - {label}"),
                );
            }
        }
    }
}

/// Returns the line behind a label.
fn place(batch: &Batch, label: &str) -> Option<usize> {
    let label = label.trim_start_matches(':');
    let is_label = |line: &str| {
        let name = line.trim_start().strip_prefix(':')?;
        let name = &name[..name.find([' ', '\t', ':', '&']).unwrap_or(name.len())];
        name.eq_ignore_ascii_case(label).then_some(())
    };
    let count = batch.lines.len();
    let order = (batch.next..count).chain(0..batch.next.min(count));
    order
        .into_iter()
        .find(|line| is_label(&batch.lines[*line]).is_some())
        .map(|line| line + 1)
}
