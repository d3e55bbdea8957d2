//! Output. The tools print to standard output, and their errors to standard error. Messages of the simulator go to
//! standard error with a mark.
//!
//! The only escape code that is written clears the screen.

use std::{
    io::{self, IsTerminal, Write},
    os::fd::AsFd,
};

use dojo_base::{
    clock::LabTime,
    text::{undirected, visible},
};
use dojo_lab::lab::{Effect, Prompt};

use super::wrap;
use crate::failure::Failure;

/// Mark at the start of each message line of the simulator.
const MARK: &str = "hsm-dojo: ";
/// Start of each line of a listing in a message. Such a line is not broken, so that a copy of it is one line, too.
pub(crate) const CODE_INDENT: &str = "    ";
/// Moves the cursor home and erases screen and scrollback, as `clear` does.
const CLEAR: &str = "\x1b[H\x1b[2J\x1b[3J";
/// Maximum length of lines of prose, also on wider terminals.
const WIDTH_MAX: usize = 100;
/// Width if there is no terminal, or one without a known size.
const WIDTH_DEFAULT: usize = 80;

/// What the program waits for after its effects are printed.
pub(crate) enum Waiting {
    /// An answer to this prompt.
    Prompt(Prompt),
    /// Nothing: it has ended with this status.
    Exit(i32),
    /// This lab time.
    Time(LabTime),
}

/// Standard output.
#[derive(Debug)]
pub(crate) struct Screen {
    is_terminal: bool,
    /// What is not simulated ends the run.
    strict: bool,
    /// The tool prints JSON. Where that does not go to a terminal, it asks for hidden entries on standard error.
    machine_readable: bool,
    /// The last prompt was on standard error. So is the line break behind the entry.
    has_asked_apart: bool,
}

impl Screen {
    /// Creates the standard output of this process.
    pub fn new() -> Self {
        let is_terminal = io::stdout().is_terminal();
        Self {
            is_terminal,
            strict: false,
            machine_readable: false,
            has_asked_apart: false,
        }
    }

    /// Ends the run at what is not simulated.
    pub fn strict(self, strict: bool) -> Self {
        Self { strict, ..self }
    }

    /// Keeps the prompts of hidden entries out of output that another program reads.
    pub fn machine_readable(self, machine_readable: bool) -> Self {
        Self {
            machine_readable,
            ..self
        }
    }

    /// True if standard output is a terminal.
    pub fn is_terminal(&self) -> bool {
        self.is_terminal
    }

    /// Returns the number of columns.
    pub fn columns(&self) -> usize {
        columns(io::stdout())
    }

    /// Prints text and flushes it. Only on a terminal, characters that would change its direction become visible.
    pub fn print(&mut self, text: &str) -> Result<(), Failure> {
        let text = match text.strip_prefix('\n') {
            Some(rest) if std::mem::take(&mut self.has_asked_apart) => {
                error("\n");
                rest
            }
            _ => text,
        };
        let text = if self.is_terminal {
            undirected(text)
        } else {
            text.into()
        };
        let mut out = io::stdout().lock();
        out.write_all(text.as_bytes())
            .and_then(|()| out.flush())
            .map_err(Failure::Output)
    }

    /// Prints text with its lines broken to fit a terminal.
    pub fn print_wrapped(&mut self, text: &str) -> Result<(), Failure> {
        if !self.is_terminal {
            return self.print(text);
        }
        let columns = self.columns();
        let rows = text.lines().flat_map(|line| wrap::rows(line, columns));
        self.print(&rows.map(|row| row + "\n").collect::<String>())
    }

    /// Prints a prompt with control characters made visible, because it may contain names from an untrusted state file.
    pub fn print_prompt(&mut self, text: &str) -> Result<(), Failure> {
        self.print(&visible(text))
    }

    /// Prints the prompt of a program.
    pub fn ask(&mut self, prompt: &Prompt) -> Result<(), Failure> {
        self.has_asked_apart = self.machine_readable && !self.is_terminal && !prompt.echoes();
        if self.has_asked_apart {
            error(&visible(&prompt.text));
            return Ok(());
        }
        self.print_prompt(&prompt.text)
    }

    /// Prints effects up to the one that says what the program waits for. Effects that print nothing go to `other`.
    pub fn print_effects(
        &mut self,
        effects: &[Effect],
        mut other: impl FnMut(&Effect),
    ) -> Result<Waiting, Failure> {
        for effect in effects {
            match effect {
                Effect::Print(text) => self.print(&text.plain())?,
                Effect::PrintError(text) => error(&text.plain()),
                Effect::NotSimulated(words) if self.strict => {
                    return Err(Failure::NotSimulated(words.clone()));
                }
                Effect::Notice(words) | Effect::NotSimulated(words) => print_notice(words),
                Effect::Clear => self.clear()?,
                Effect::Prompt(prompt) => return Ok(Waiting::Prompt(prompt.clone())),
                Effect::Exit(status) => return Ok(Waiting::Exit(*status)),
                Effect::WakeAt(due) => return Ok(Waiting::Time(*due)),
                effect => other(effect),
            }
        }
        // A program that neither waits nor has ended would never handle input.
        Ok(Waiting::Exit(1))
    }

    /// Clears the screen if it is a terminal.
    fn clear(&mut self) -> Result<(), Failure> {
        if self.is_terminal {
            self.print(CLEAR)
        } else {
            Ok(())
        }
    }
}

/// Prints what a tool writes to standard error. What cannot be written is dropped.
fn error(text: &str) {
    let errors = io::stderr();
    let text = if errors.is_terminal() {
        undirected(text)
    } else {
        text.into()
    };
    let _ = errors.lock().write_all(text.as_bytes());
}

/// Prints a message of the simulator. On a terminal its lines are broken to fit. A message that cannot be written is
/// dropped.
pub(crate) fn print_notice(text: &str) {
    let errors = io::stderr();
    let width = if errors.is_terminal() {
        room(columns(&errors))
    } else {
        usize::MAX
    };
    let width_of = |line: &str| {
        if line.starts_with(CODE_INDENT) {
            usize::MAX
        } else {
            width
        }
    };
    let text = if errors.is_terminal() {
        undirected(text)
    } else {
        text.into()
    };
    let rows = text
        .lines()
        .flat_map(|line| wrap::rows(&visible(line), width_of(line)));
    let marked: String = rows.map(|row| marked(&row) + "\n").collect();
    let _ = errors.lock().write_all(marked.as_bytes());
}

fn marked(row: &str) -> String {
    format!("{MARK}{row}").trim_end().to_owned()
}

/// Returns the number of columns for prose after the mark.
pub(crate) fn prose_width() -> usize {
    room(columns(io::stderr()).min(WIDTH_MAX)).max(20)
}

/// Returns what the mark leaves of a row. The last column stays empty, because some terminals move on after it.
fn room(columns: usize) -> usize {
    columns.saturating_sub(MARK.len() + 1)
}

/// Returns the number of columns of a terminal.
fn columns(terminal: impl AsFd) -> usize {
    let columns =
        rustix::termios::tcgetwinsize(terminal).map_or(0, |size| usize::from(size.ws_col));
    if columns == 0 { WIDTH_DEFAULT } else { columns }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_are_marked() {
        assert_eq!(marked("a "), "hsm-dojo: a");
        assert_eq!(marked(""), "hsm-dojo:");
    }
}
