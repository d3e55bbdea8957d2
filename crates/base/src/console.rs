//! Where programs write: output for the terminal, requests to the front end, and events for the lesson.
//!
//! A program receives a [`Console`] with every event. It does not know where its output goes, or whether a person
//! types.

use crate::{
    clock::LabTime,
    crypto::{Job, keys::Hash},
    event::ToolEvent,
    text::{Meaning, Text, visible},
};

/// What a front end is to do, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// What the learner typed at the prompt, as the terminal echoes it. A front end whose terminal driver echoes by
    /// itself ignores it. `newline` is false where the entry was hidden or ended without Enter.
    Typed {
        /// The echoed characters, secrets marked.
        text: Text,
        /// The terminal moves to a new line after it.
        newline: bool,
    },
    /// Output of a program, with its own line breaks.
    Print(Text),
    /// What a program without a shell writes to its standard error. In a shell both streams lead to the terminal.
    PrintError(Text),
    /// A notice of the simulator itself, to be shown apart from the output of the tools.
    Notice(String),
    /// A notice that something of the real tools is not simulated: the command was not run.
    NotSimulated(String),
    /// The screen is cleared.
    Clear,
    /// The program waits for a line at this prompt.
    Prompt(Prompt),
    /// The program runs and wants a tick at this time.
    WakeAt(LabTime),
    /// A program without a shell asks for the bytes of a file, at a path as typed. The result is an input.
    ReadFile(String),
    /// A program without a shell asks for the digest of a file. The front end answers with a file input that holds the
    /// digest instead of the contents.
    DigestFile {
        /// Path as typed.
        path: String,
        /// The hash function.
        hash: Hash,
    },
    /// A program without a shell asks for a file to be written. The result is an input.
    WriteFile {
        /// Path as typed.
        path: String,
        /// The bytes.
        bytes: Vec<u8>,
    },
    /// The program waits for a cryptographic job. Its answer is an input.
    RunJob(Job),
    /// The program hasn't been downloaded yet. Only the web app's trial copy of a lab gets this, and is then discarded.
    AwaitCode,
    /// The learner edits a text. The result is an input: the text that was saved, or a failure where the learner has
    /// left without saving.
    Edit(Editing),
    /// The lesson's progress has changed.
    Progress,
    /// A coach's note, by its id in the lesson.
    Coach(String),
    /// The last program of the terminal has ended with this status.
    Exit(i32),
}

/// A file that the learner edits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Editing {
    /// Its path.
    pub path: String,
    /// Its text; empty for a new file.
    pub text: String,
    /// The text in the editor, once the learner has typed there.
    pub draft: Option<String>,
}

/// A prompt that waits for a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prompt {
    /// The characters in front of the entry.
    pub text: String,
    /// What is asked for.
    pub kind: PromptKind,
}

/// What a prompt asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PromptKind {
    /// A command; it opens a new block on the screen and joins the history.
    Command,
    /// An answer to a question of the running command.
    Answer,
    /// An answer that is not echoed.
    Hidden,
    /// One key, which acts without Enter, as at the end of a page. `/` and `:` begin a line that ends with Enter. The
    /// prompt goes when it is answered.
    Key,
}

impl Prompt {
    /// Returns a prompt for a command.
    pub fn command(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Command,
        }
    }

    /// Returns a prompt for an answer.
    pub fn answer(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Answer,
        }
    }

    /// Returns a prompt for an answer that is not echoed.
    pub fn hidden(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Hidden,
        }
    }

    /// Returns a prompt for one key.
    pub fn key(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            kind: PromptKind::Key,
        }
    }

    /// Returns true when the terminal echoes the entry.
    pub fn echoes(&self) -> bool {
        self.kind != PromptKind::Hidden
    }
}

/// Collects what programs print, ask and report during one input.
#[derive(Debug, Default)]
pub struct Console {
    effects: Vec<Effect>,
    events: Vec<ToolEvent>,
}

impl Console {
    /// Prints text. Control characters become visible; line breaks are the caller's.
    pub fn print(&mut self, text: &str) {
        self.ask(Effect::Print(output(text)));
    }

    /// Writes text to standard error, in the same way.
    pub fn error(&mut self, text: &str) {
        self.ask(Effect::PrintError(output(text)));
    }

    /// Prints text and a line break.
    pub fn line(&mut self, text: &str) {
        self.print(text);
        self.print("\n");
    }

    /// Shows a notice of the simulator itself.
    pub fn notice(&mut self, text: impl Into<String>) {
        self.effects.push(Effect::Notice(text.into()));
    }

    /// Shows a notice that explains a tool's error, if the cause is known.
    pub fn explain(&mut self, cause: Option<String>) {
        self.effects.extend(cause.map(Effect::Notice));
    }

    /// Says that something of the real tools is not simulated.
    pub fn not_simulated(&mut self, text: impl Into<String>) {
        self.effects.push(Effect::NotSimulated(text.into()));
    }

    /// Asks the front end for something. Output joins the output before it.
    pub fn ask(&mut self, effect: Effect) {
        match (self.effects.last_mut(), effect) {
            (Some(Effect::Print(last)), Effect::Print(text)) => {
                text.0
                    .into_iter()
                    .for_each(|span| last.push(span.meaning, span.text));
            }
            (_, effect) => self.effects.push(effect),
        }
    }

    /// Returns true if the last effect cleared the screen.
    pub fn is_cleared(&self) -> bool {
        matches!(self.effects.last(), Some(Effect::Clear))
    }

    /// Reports what happened.
    pub fn report(&mut self, event: ToolEvent) {
        self.events.push(event);
    }

    /// Returns the events that were reported.
    pub fn events(&self) -> &[ToolEvent] {
        &self.events
    }

    /// Returns the events that were reported since the last call.
    pub fn take_events(&mut self) -> Vec<ToolEvent> {
        std::mem::take(&mut self.events)
    }

    /// Reports what was printed during this input, if anything was.
    pub fn report_printed(&mut self) {
        let printed = |effect: &Effect| {
            if let Effect::Print(text) = effect {
                text.plain()
            } else {
                String::new()
            }
        };
        let printed: String = self.effects.iter().map(printed).collect();
        if !printed.is_empty() {
            self.report(ToolEvent::Printed { text: printed });
        }
    }

    /// Returns the effects in order.
    pub fn into_effects(self) -> Vec<Effect> {
        self.effects
    }

    /// Returns the effects and the events, each in order.
    pub fn into_parts(self) -> (Vec<Effect>, Vec<ToolEvent>) {
        (self.effects, self.events)
    }
}

/// Returns output with its control characters made visible, except tabs and line breaks.
fn output(text: &str) -> Text {
    Text::of(Meaning::Output, shown(text))
}

/// Returns the same for an error of a tool, which may repeat a password of the line that it is about.
pub fn output_hiding<'a>(text: &str, passwords: impl IntoIterator<Item = &'a str>) -> Text {
    passwords
        .into_iter()
        .fold(output(text), |text, password| text.hiding(&shown(password)))
}

fn shown(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for part in text.split_inclusive(['\n', '\t']) {
        let body = part.strip_suffix(['\n', '\t']).unwrap_or(part);
        shown.push_str(&visible(body));
        shown.push_str(&part[body.len()..]);
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_is_joined_and_escape_codes_become_visible() {
        let mut console = Console::default();
        console.print("a\x1b[2J");
        console.line("\tb");
        assert_eq!(
            console.into_effects(),
            [Effect::Print(Text::of(Meaning::Output, "a^[[2J\tb\n"))]
        );
    }

    #[test]
    fn output_that_repeats_a_password_marks_it() {
        let text =
            Text::of(Meaning::Secret, "hunter2^[").with(Meaning::Output, ": no such command\n");
        assert_eq!(
            output_hiding("hunter2\x1b: no such command\n", ["hunter2\x1b", ""]),
            text
        );
    }
}
