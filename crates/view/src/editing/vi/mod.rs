//! The basic keys of `vi`. Any other command gets a message on the status line.

mod motion;
mod normal;
mod operator;

use std::mem;

use dojo_base::SIMULATOR;

use self::{normal::PendingCommand, operator::Register};
use super::{EditorKey, EditorKeys, KeyResponse, OpenFile, TextBuffer};

/// The most changes that `u` can undo. Each one keeps a copy of the text.
const MAX_UNDO: usize = 100;

/// The state of `vi`, other than the text.
#[derive(Clone, Debug, Default)]
pub struct Vi {
    mode: Mode,
    message: Message,
    pending: PendingCommand,
    register: Register,
    /// The column that the cursor returns to while it moves up and down through shorter lines.
    column: Option<usize>,
    search: String,
    undo: Vec<TextBuffer>,
    redo: Vec<TextBuffer>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum Mode {
    #[default]
    Normal,
    /// Holds the buffer as it was before the command that entered insert mode.
    Insert(TextBuffer),
    /// Holds the status line's text, which starts with `:` or `/`.
    CommandLine(String),
}

#[derive(Clone, Debug, Default)]
enum Message {
    #[default]
    None,
    Written,
    Text(String),
}

impl Vi {
    fn press_in_command_line(
        &mut self,
        mut line: String,
        key: EditorKey,
        buffer: &mut TextBuffer,
        is_modified: bool,
    ) -> KeyResponse {
        match key {
            EditorKey::Enter => return self.run(&line, buffer, is_modified),
            EditorKey::Escape | EditorKey::Ctrl('c' | '[') => line.clear(),
            EditorKey::Backspace => _ = line.pop(),
            EditorKey::Char(character) => line.push(character),
            _ => {}
        }
        if !line.is_empty() {
            self.mode = Mode::CommandLine(line);
        }
        KeyResponse::Handled
    }

    /// Runs a command such as `:wq`, or a search such as `/admin`.
    fn run(&mut self, line: &str, buffer: &mut TextBuffer, is_modified: bool) -> KeyResponse {
        if let Some(text) = line.strip_prefix('/') {
            if !text.is_empty() {
                text.clone_into(&mut self.search);
            }
            self.find_next(buffer);
            return KeyResponse::Handled;
        }

        match line.trim_start_matches(':').trim() {
            "" => {}
            "w" | "w!" | "write" => {
                self.message = Message::Written;
                return KeyResponse::Write;
            }
            "x" | "x!" if !is_modified => return KeyResponse::Quit,
            "wq" | "wq!" | "x" | "x!" => {
                self.message = Message::Written;
                return KeyResponse::WriteAndQuit;
            }
            "q" | "qa" | "quit" if is_modified => {
                self.show("E37: No write since last change (add ! to override)");
            }
            "q" | "qa" | "quit" | "q!" | "qa!" | "quit!" => return KeyResponse::Quit,
            "$" => buffer.move_to(motion::line_number(buffer, usize::MAX)),
            command => match command.parse() {
                Ok(number) => buffer.move_to(motion::line_number(buffer, number)),
                Err(_) => self.not_simulated(line),
            },
        }
        KeyResponse::Handled
    }

    /// Moves to the next occurrence of the search text, wrapping around at the end of the file.
    fn find_next(&mut self, buffer: &mut TextBuffer) {
        if self.search.is_empty() {
            return self.show("E35: No previous regular expression");
        }
        let start = buffer.next(buffer.cursor());
        let later = buffer.text()[start..].find(&self.search);
        match later
            .map(|offset| start + offset)
            .or_else(|| buffer.text().find(&self.search))
        {
            Some(offset) => buffer.move_to(offset),
            None if self.search.contains(['^', '$', '.', '*', '[', '\\']) => {
                self.not_simulated("regular expressions");
            }
            None => self.show(format!("E486: Pattern not found: {}", self.search)),
        }
    }

    /// Lets `u` restore `before`, unless the text is still the same.
    fn record_change(&mut self, before: TextBuffer, after: &TextBuffer) {
        if before.text() == after.text() {
            return;
        }
        if self.undo.len() == MAX_UNDO {
            self.undo.remove(0);
        }
        self.undo.push(before);
        self.redo.clear();
    }

    fn show(&mut self, message: impl Into<String>) {
        self.message = Message::Text(message.into());
    }

    fn not_simulated(&mut self, command: &str) {
        self.show(format!("{SIMULATOR} doesn't simulate {command} in vi."));
    }
}

impl EditorKeys for Vi {
    fn press(&mut self, key: EditorKey, buffer: &mut TextBuffer, is_modified: bool) -> KeyResponse {
        self.message = Message::None;
        let response = match (mem::take(&mut self.mode), key) {
            (Mode::Normal, _) => self.press_in_normal_mode(key, buffer, is_modified),
            (Mode::CommandLine(line), _) => {
                self.press_in_command_line(line, key, buffer, is_modified)
            }
            (Mode::Insert(before), EditorKey::Escape | EditorKey::Ctrl('c' | '[')) => {
                self.record_change(before, buffer);
                let line = buffer.line_at(buffer.cursor());
                buffer.move_to(buffer.previous(buffer.cursor()).max(line.start));
                KeyResponse::Handled
            }
            (insert, _) => {
                self.mode = insert;
                KeyResponse::Unhandled
            }
        };

        // Outside insert mode, the cursor is on a character unless the line is empty.
        let line = buffer.line_at(buffer.cursor());
        if !self.is_typing() && buffer.cursor() == line.end {
            buffer.move_to(buffer.previous(line.end).max(line.start));
        }
        response
    }

    fn is_typing(&self) -> bool {
        matches!(self.mode, Mode::Insert(_))
    }

    fn status(&self, file: OpenFile<'_>) -> String {
        let OpenFile { path, contents, .. } = file;
        match (&self.mode, &self.message) {
            (Mode::Insert(_), _) => "-- INSERT --".to_owned(),
            (Mode::CommandLine(text), _) | (_, Message::Text(text)) => text.clone(),
            (_, Message::Written) if file.is_modified => {
                format!("\"{path}\" E212: Can't open file for writing")
            }
            (_, Message::Written) => {
                let lines = contents.lines().count();
                format!("\"{path}\" {lines}L, {}B written", contents.len())
            }
            (_, Message::None) => String::new(),
        }
    }

    fn displayed<'a>(&self, contents: &'a str) -> &'a str {
        contents.strip_suffix('\n').unwrap_or(contents)
    }

    fn contents(&self, text: &str) -> String {
        if text.is_empty() {
            String::new()
        } else {
            format!("{text}\n")
        }
    }
}

#[cfg(test)]
mod tests;
