//! Collects a program's output, its requests to the front end, and the events it reports.
//!
//! A program receives a [`Console`] with each event it handles. It prints the same way whether its
//! output goes to a terminal, a pipe, or a file.

use crate::{
    clock::LabTime,
    crypto::{Job, keys::Hash},
    event::ToolEvent,
    record::Record,
    text::{Meaning, Text, escape_control},
};

/// How a notice about skipped time starts. A front end only needs to show the latest one.
pub const TIME_SKIPPED: &str = "Skipped ahead";

/// An instruction for the front end. Effects must be carried out in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Echoes the learner's input. A front end ignores this if its terminal driver already echoes.
    Typed {
        /// The text to echo, with any passwords marked as [`Meaning::Secret`].
        text: Text,
        /// Whether to start a new line afterward. This is `false` if the input was hidden or didn't
        /// end with Enter.
        newline: bool,
    },
    /// Prints a program's output. The front end doesn't add a line break.
    Print(Text),
    /// Prints to standard error when a tool runs standalone (outside the emulated shell). Inside
    /// the shell, both output streams go to the terminal.
    PrintError(Text),
    /// Shows a message from the simulator itself, set apart from program output.
    Notice(String),
    /// Shows a notice that a command didn't run because it uses a feature that isn't simulated.
    /// Holds the notice's text.
    NotSimulated(String),
    /// Clears the screen.
    Clear,
    /// Shows a prompt and waits for the learner's input.
    Prompt(Prompt),
    /// Asks the front end to wake the running program at this simulated time by sending a tick.
    WakeAt(LabTime),
    /// Reads a file for a tool running outside the emulated shell. Holds the path as the user typed
    /// it. The front end sends the contents back as an input.
    ReadFile(String),
    /// Hashes a file for a tool running outside the emulated shell. Works like
    /// [`Effect::ReadFile`], except that the front end sends back the digest.
    DigestFile {
        /// The path as the user typed it, which may be relative.
        path: String,
        /// The hash function to apply to the file's contents.
        hash: Hash,
    },
    /// Writes a file for a tool running outside the emulated shell. The front end sends the result
    /// back as an input.
    WriteFile {
        /// The path as the user typed it, which may be relative.
        path: String,
        /// The file's complete new contents.
        bytes: Vec<u8>,
    },
    /// Appends to the log of a tool running outside the emulated shell. There's no reply.
    AppendLog {
        /// The configured path, which may be relative.
        path: String,
        /// The date that log rotation adds to the path, if any.
        suffix: String,
        /// One or more complete lines.
        text: String,
    },
    /// Runs a cryptographic job. The front end sends the job's output back as an input.
    RunJob(Job),
    /// Signals that the program's code hasn't been downloaded yet. The web app first tries each
    /// input on a throwaway copy of the lab, and only that copy produces this effect. The app then
    /// delays the input until the code has loaded.
    AwaitCode,
    /// Opens a file in the front end's editor. The front end replies with the saved text, or with a
    /// failure if the learner quit without saving.
    Edit(EditRequest),
    /// Signals that the learner's progress through the lesson has changed.
    Progress,
    /// Shows a coach note, which is a lesson's response to something the learner did. Holds the
    /// note's ID in the current lesson.
    Coach(String),
    /// Signals that the terminal's top-level program exited with the given status.
    Exit(i32),
}

/// A file for the front end to open in its editor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EditRequest {
    /// The file's path on the emulated machine.
    pub path: String,
    /// The file's current contents, or an empty string for a new file.
    pub text: String,
    /// The unsaved text in the editor, or `None` if the learner hasn't changed anything yet.
    pub draft: Option<String>,
}

/// A request for terminal input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prompt {
    /// The text to show before the cursor, such as `aws-cloudhsm>`.
    pub text: String,
    /// How the front end should read and echo the input.
    pub kind: PromptKind,
}

/// How the front end reads and echoes the input at a [`Prompt`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PromptKind {
    /// Reads a command, which starts a new block on the screen and is added to the history.
    Command,
    /// Reads and echoes the answer to a question from the running command.
    Answer,
    /// Reads an answer, such as a password, without echoing it.
    Hidden,
    /// Reads a single keypress without waiting for Enter, as a pager does. The exceptions are `/`
    /// and `:`, which start a line that ends with Enter. The prompt is erased once it's answered.
    Key,
}

impl Prompt {
    /// Creates a prompt for a new command, such as a shell prompt.
    pub fn command(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Command,
        }
    }

    /// Creates a prompt that reads the answer to a question from the running command.
    pub fn answer(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Answer,
        }
    }

    /// Creates a prompt whose input isn't echoed, such as a password prompt.
    pub fn hidden(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Hidden,
        }
    }

    /// Creates a prompt that reads a single keypress. See [`PromptKind::Key`].
    pub fn key(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Key,
        }
    }

    /// Returns `true` if the terminal should show what the learner types.
    pub fn echoes(&self) -> bool {
        self.kind != PromptKind::Hidden
    }
}

/// Collects the [`Effect`]s and [`ToolEvent`]s that programs produce while handling one input.
#[derive(Debug, Default)]
pub struct Console {
    effects: Vec<Effect>,
    events: Vec<ToolEvent>,
    record: Option<Box<Record>>,
    /// Whether to report [`ToolEvent::FileNamed`], which costs a lookup for every argument.
    pub reports_files: bool,
}

impl Console {
    /// Starts or stops adding to a record, and returns the previous one.
    pub fn replace_record(&mut self, record: Option<Box<Record>>) -> Option<Box<Record>> {
        std::mem::replace(&mut self.record, record)
    }

    /// Returns the record of what's running, if anyone asked for one.
    pub fn record(&mut self) -> Option<&mut Record> {
        self.record.as_deref_mut()
    }

    /// Prints `text` without adding a line break. Control characters other than tabs and newlines
    /// are escaped.
    pub fn print(&mut self, text: &str) {
        self.emit(Effect::Print(output(text)));
    }

    /// Like [`Self::print`], but writes to standard error.
    pub fn print_error(&mut self, text: &str) {
        self.emit(Effect::PrintError(output(text)));
    }

    /// Prints `text` followed by a line break.
    pub fn print_line(&mut self, text: &str) {
        self.print(text);
        self.print("\n");
    }

    /// Shows a message from the simulator itself, set apart from program output.
    pub fn notice(&mut self, text: impl Into<String>) {
        self.emit(Effect::Notice(text.into()));
    }

    /// Shows a notice unless the same one is already queued, so that a loop doesn't repeat it.
    pub fn notice_once(&mut self, text: impl Into<String>) {
        let notice = Effect::Notice(text.into());
        if !self.effects.contains(&notice) {
            self.emit(notice);
        }
    }

    /// Shows a notice explaining the `cause` of a tool's error. Does nothing if `cause` is `None`.
    pub fn explain(&mut self, cause: Option<String>) {
        if let Some(cause) = cause {
            self.notice(cause);
        }
    }

    /// Tells the learner that a feature of the real tools isn't simulated.
    pub fn not_simulated(&mut self, text: impl Into<String>) {
        self.emit(Effect::NotSimulated(text.into()));
    }

    /// Queues an effect for the front end. Consecutive [`Effect::Print`]s are merged into one.
    pub fn emit(&mut self, effect: Effect) {
        if let Some(record) = &mut self.record {
            record.add_effect(&effect);
        }
        match (self.effects.last_mut(), effect) {
            (Some(Effect::Print(last)), Effect::Print(text)) => {
                for span in text.0 {
                    last.push(span.meaning, span.text);
                }
            }
            (_, effect) => self.effects.push(effect),
        }
    }

    /// Returns how many bytes of standard output are queued.
    pub fn printed_len(&self) -> usize {
        self.effects
            .iter()
            .map(|effect| match effect {
                Effect::Print(text) => text.0.iter().map(|span| span.text.len()).sum(),
                _ => 0,
            })
            .sum()
    }

    /// Returns `true` if the last effect cleared the screen.
    pub fn is_cleared(&self) -> bool {
        matches!(self.effects.last(), Some(Effect::Clear))
    }

    /// Records an event so that the lesson can check its goals and trigger coaching messages.
    pub fn report(&mut self, event: ToolEvent) {
        if let Some(record) = &mut self.record {
            record.add_event(&event);
        }
        self.events.push(event);
    }

    /// Returns the events reported so far, oldest first.
    pub fn events(&self) -> &[ToolEvent] {
        &self.events
    }

    /// Like [`Self::events`], but lets the caller amend them.
    pub fn events_mut(&mut self) -> &mut [ToolEvent] {
        &mut self.events
    }

    /// Removes and returns the events reported so far.
    pub fn take_events(&mut self) -> Vec<ToolEvent> {
        std::mem::take(&mut self.events)
    }

    /// Reports all of the standard output so far as one [`ToolEvent::Printed`]. Does nothing if
    /// there was no output.
    pub fn report_printed(&mut self) {
        let printed = self.printed_since(0);
        if !printed.is_empty() {
            self.report(ToolEvent::Printed { text: printed });
        }
    }

    /// Returns the queued standard output, without its first `skipped` bytes.
    pub fn printed_since(&self, mut skipped: usize) -> String {
        let mut printed = String::new();
        for effect in &self.effects {
            let Effect::Print(text) = effect else {
                continue;
            };
            for span in &text.0 {
                printed.push_str(span.text.get(skipped..).unwrap_or_default());
                skipped = skipped.saturating_sub(span.text.len());
            }
        }
        printed
    }

    /// Returns the effects in order, discarding the events.
    pub fn into_effects(self) -> Vec<Effect> {
        self.effects
    }

    /// Returns the effects and the events, each in order.
    pub fn into_parts(self) -> (Vec<Effect>, Vec<ToolEvent>) {
        (self.effects, self.events)
    }
}

fn output(text: &str) -> Text {
    Text::of(Meaning::Output, escape_output(text))
}

/// Converts `text` to terminal output, marking each of `passwords` as a secret where it appears as
/// a whole word.
///
/// Use this for error messages that quote a command line, so that the passwords are masked when the
/// screen is saved. Control characters are escaped as in [`Console::print`].
pub fn output_with_secrets<'a>(text: &str, passwords: impl IntoIterator<Item = &'a str>) -> Text {
    let mut text = output(text);
    for password in passwords {
        text = text.mark_secret(&escape_output(password));
    }
    text
}

/// Escapes all control characters except tabs and newlines.
fn escape_output(text: &str) -> String {
    // Output can be megabytes long, and it rarely has anything to escape.
    if text
        .bytes()
        .all(|byte| matches!(byte, b' '..=b'~' | b'\n' | b'\t'))
    {
        return text.to_owned();
    }

    let mut escaped = String::with_capacity(text.len());
    for segment in text.split_inclusive(['\n', '\t']) {
        let body = segment.strip_suffix(['\n', '\t']).unwrap_or(segment);
        escaped.push_str(&escape_control(body));
        escaped.push_str(&segment[body.len()..]);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn merges_output_and_escapes_control_characters() {
        let mut console = Console::default();
        console.print("a\x1b[2J");
        console.print_line("\tb");
        assert_eq!(
            console.into_effects(),
            [Effect::Print(Text::of(Meaning::Output, "a^[[2J\tb\n"))]
        );
    }

    #[test]
    fn marks_passwords_in_output_as_secrets() {
        let text =
            Text::of(Meaning::Secret, "hunter2^[").with(Meaning::Output, ": no such command\n");
        assert_eq!(
            output_with_secrets("hunter2\x1b: no such command\n", ["hunter2\x1b", ""]),
            text
        );
    }
}
