//! Prints HSM Dojo's own notices and the output of simulated programs.
//!
//! A program's output and errors go to standard output and standard error, as the real program's
//! would. Notices go to standard error with a prefix. Output is never colored, and the only escape
//! code that this module adds is the one that clears the screen.

use std::{
    io::{self, IsTerminal, Write},
    mem,
};

use dojo_base::{
    clock::LabTime,
    console::{Effect, Prompt},
    text::{escape_bidi, escape_control},
};
use dojo_store::notice::{columns, width_after_prefix, wrap};

use crate::failure::Failure;

pub(crate) use dojo_store::notice::{CODE_INDENT, print_notice};

/// Moves the cursor home and erases the screen and the scrollback, as `clear` does.
const CLEAR: &str = "\x1b[H\x1b[2J\x1b[3J";
/// The maximum width of lesson text in columns, even on a wider terminal.
const MAX_WIDTH: usize = 100;
/// The minimum width of lesson text in columns, not counting the notice prefix.
const MIN_PROSE_WIDTH: usize = 20;

/// What a simulated program is waiting for after its output has been printed.
pub(crate) enum Waiting {
    /// The program is waiting for an answer to this prompt. The prompt hasn't been printed yet.
    Prompt(Prompt),
    /// The program exited with this status, so it isn't waiting for anything.
    Exit(i32),
    /// The program is sleeping until this simulated time.
    Time(LabTime),
}

/// Prints a simulated program's output, prompts, and notices to the real terminal or a pipe.
#[derive(Debug)]
pub(crate) struct Screen {
    is_terminal: bool,
    strict: bool,
    machine_readable: bool,
    /// Whether the last prompt went to standard error. If so, the newline that follows the answer
    /// has to go there too.
    prompted_on_stderr: bool,
    /// Whether the last thing printed was program output with no final newline.
    has_unfinished_line: bool,
}

impl Screen {
    pub(crate) fn new() -> Self {
        let is_terminal = io::stdout().is_terminal();
        Self {
            is_terminal,
            strict: false,
            machine_readable: false,
            prompted_on_stderr: false,
            has_unfinished_line: false,
        }
    }

    /// Sets whether [`Self::print_effects`] returns an error when a command isn't simulated,
    /// instead of printing a notice and continuing.
    pub(crate) fn strict(self, strict: bool) -> Self {
        Self { strict, ..self }
    }

    /// Sets whether the output is machine-readable, such as JSON. When machine-readable output is
    /// redirected, password prompts go to standard error so that they don't corrupt it.
    pub(crate) fn machine_readable(self, machine_readable: bool) -> Self {
        Self {
            machine_readable,
            ..self
        }
    }

    pub(crate) fn is_terminal(&self) -> bool {
        self.is_terminal
    }

    /// Returns the terminal's width, or [`DEFAULT_WIDTH`] if it's unknown.
    pub(crate) fn columns(&self) -> usize {
        columns(io::stdout())
    }

    /// Prints and flushes text. On a terminal, bidirectional formatting characters are escaped.
    pub(crate) fn print(&mut self, text: &str) -> Result<(), Failure> {
        self.has_unfinished_line = false;
        let text = match text.strip_prefix('\n') {
            Some(rest) if mem::take(&mut self.prompted_on_stderr) => {
                print_stderr("\n");
                rest
            }
            _ => text,
        };
        let text = if self.is_terminal {
            escape_bidi(text)
        } else {
            text.into()
        };

        let mut stdout = io::stdout().lock();
        stdout
            .write_all(text.as_bytes())
            .and_then(|()| stdout.flush())
            .map_err(Failure::Output)
    }

    fn print_output(&mut self, text: &str) -> Result<(), Failure> {
        if !text.is_empty() {
            self.print(text)?;
            self.has_unfinished_line = !text.ends_with('\n');
        }
        Ok(())
    }

    /// Starts a new line if a program's output didn't end with one.
    pub(crate) fn finish_line(&mut self) -> Result<(), Failure> {
        if self.has_unfinished_line {
            self.print("\n")?;
        }
        Ok(())
    }

    /// Prints text, wrapping long lines if standard output is a terminal.
    pub(crate) fn print_wrapped(&mut self, text: &str) -> Result<(), Failure> {
        if !self.is_terminal {
            return self.print(text);
        }
        let columns = self.columns();
        let rows = text.lines().flat_map(|line| wrap::rows(line, columns));
        self.print(&rows.map(|row| row + "\n").collect::<String>())
    }

    /// Prints a prompt with control characters escaped, because it may contain names from an
    /// untrusted state file.
    pub(crate) fn print_prompt(&mut self, text: &str) -> Result<(), Failure> {
        self.print(&escape_control(text))
    }

    /// Prints a simulated program's prompt, keeping password prompts out of machine-readable
    /// output.
    pub(crate) fn print_program_prompt(&mut self, prompt: &Prompt) -> Result<(), Failure> {
        self.prompted_on_stderr = self.machine_readable && !self.is_terminal && !prompt.echoes();
        if self.prompted_on_stderr {
            print_stderr(&escape_control(&prompt.text));
            return Ok(());
        }
        self.print_prompt(&prompt.text)
    }

    /// Prints `effects` until the program prompts, sets a timer, or exits. Effects that this method
    /// doesn't handle, such as coach notes, are passed to `on_other`.
    pub(crate) fn print_effects(
        &mut self,
        effects: &[Effect],
        mut on_other: impl FnMut(&Effect),
    ) -> Result<Waiting, Failure> {
        for effect in effects {
            match effect {
                Effect::Print(text) => self.print_output(&text.plain())?,
                Effect::PrintError(text) => print_stderr(&text.plain()),
                Effect::NotSimulated(message) if self.strict => {
                    return Err(Failure::NotSimulated(message.clone()));
                }
                Effect::Notice(message) | Effect::NotSimulated(message) => print_notice(message),
                Effect::Clear => self.clear()?,
                Effect::Prompt(prompt) => return Ok(Waiting::Prompt(prompt.clone())),
                Effect::Exit(status) => return Ok(Waiting::Exit(*status)),
                Effect::WakeAt(due) => return Ok(Waiting::Time(*due)),
                effect => on_other(effect),
            }
        }
        // The program neither exited nor asked for input, so it's stuck. Treat that as a failure.
        Ok(Waiting::Exit(1))
    }

    fn clear(&mut self) -> Result<(), Failure> {
        if self.is_terminal {
            self.print(CLEAR)
        } else {
            Ok(())
        }
    }
}

/// Prints a program's error output, ignoring write errors.
fn print_stderr(text: &str) {
    let stderr = io::stderr();
    let text = if stderr.is_terminal() {
        escape_bidi(text)
    } else {
        text.into()
    };
    let _ = stderr.lock().write_all(text.as_bytes());
}

/// Returns the wrap width for lesson text in columns, leaving room for the notice prefix.
pub(crate) fn prose_width() -> usize {
    width_after_prefix(columns(io::stderr()).min(MAX_WIDTH)).max(MIN_PROSE_WIDTH)
}
