//! The line editor for the emulated shell, with history and tab completion.
//!
//! It redraws the line with escape codes, so it's only used on a terminal. It reads one key at a
//! time from the [`Keyboard`], which keeps any type-ahead for whichever program prompts next.

use std::{cell::RefCell, fmt::Write, mem, rc::Rc};

use dojo_base::console::Prompt;
use dojo_lab::{FIRST_TERMINAL, Lab, TerminalId};
use dojo_view::{
    History, PendingEntry,
    editing::{self, Edit, Readline, TextBuffer},
};

use super::{
    key::{self, Key},
    keyboard::{Keyboard, KeyboardInput},
    line::{Position, escape, position_after},
    screen::{self, Screen},
};
use crate::failure::Failure;

const ENABLE_BRACKETED_PASTE: &str = "\x1b[?2004h";
const DISABLE_BRACKETED_PASTE: &str = "\x1b[?2004l";

/// Moves the cursor home and erases the screen.
const CLEAR: &str = "\x1b[H\x1b[2J";

/// Moves the cursor to the start of its row and erases the row.
const ERASE_ROW: &str = "\r\x1b[K";

/// Output that moves the cursor to the next row once the last column is full. Unlike a newline,
/// this is a soft wrap, so the terminal still copies the rows as one line.
const WRAP: &str = " \r";

pub(crate) struct LineEditor {
    lab: Rc<RefCell<Lab>>,
    /// The simulated terminal that provides completions.
    terminal: TerminalId,
    history: History,
    readline: Readline,
}

/// The line being edited and its on-screen state.
struct LineView<'a> {
    screen: &'a mut Screen,
    prompt: &'a str,
    line: TextBuffer,
    /// Where the terminal's cursor is, relative to the start of the prompt.
    cursor: Position,
    needs_redraw: bool,
}

impl LineEditor {
    /// Creates an editor that gets its completions and initial history from `lab`.
    pub(crate) fn new(lab: Rc<RefCell<Lab>>) -> Self {
        let mut history = History::default();
        if let Some(session) = lab.borrow().session(FIRST_TERMINAL) {
            for (_, command) in session.remembered_commands() {
                history.submit(&lab.borrow().recall(command));
            }
        }
        Self {
            lab,
            terminal: FIRST_TERMINAL,
            history,
            readline: Readline::default(),
        }
    }

    /// Selects the simulated terminal that provides completions.
    pub(crate) fn set_terminal(&mut self, terminal: TerminalId) {
        self.terminal = terminal;
    }

    /// Prints a prompt and reads a line. The line can contain newlines if text was pasted.
    pub(crate) fn read(
        &mut self,
        keyboard: &mut Keyboard,
        screen: &mut Screen,
        prompt: &str,
    ) -> Result<KeyboardInput, Failure> {
        keyboard.enter_key_mode();
        // Drawing the prompt erases its row.
        screen.finish_line()?;
        screen.print(ENABLE_BRACKETED_PASTE)?;
        let mut view = LineView {
            screen,
            prompt,
            line: TextBuffer::default(),
            cursor: Position::default(),
            needs_redraw: true,
        };
        let input = self.edit(keyboard, &mut view);
        screen.print(DISABLE_BRACKETED_PASTE)?;
        keyboard.restore_control_keys();
        self.history.stop_browsing();
        input
    }

    /// Adds a command to the history, once the lab has handled the input that `entry` is for.
    pub(crate) fn remember(&mut self, entry: PendingEntry) {
        entry.record(&mut self.history, &self.lab.borrow(), self.terminal);
    }

    /// Prints a pager's prompt, reads a single key, and erases the prompt. The key is returned as a
    /// [`KeyboardInput::Line`]. If the key is `/` or `:`, it starts a longer pager command, so the
    /// rest of the line is read too.
    pub(crate) fn read_key(
        &self,
        keyboard: &mut Keyboard,
        screen: &mut Screen,
        prompt: &str,
    ) -> Result<KeyboardInput, Failure> {
        keyboard.enter_key_mode();
        screen.print_prompt(prompt)?;
        let input = read_pager_key(keyboard);
        screen.print(ERASE_ROW)?;
        keyboard.restore_control_keys();

        let KeyboardInput::Line(first) = input else {
            return Ok(input);
        };
        if !matches!(&*first, "/" | ":") {
            return Ok(KeyboardInput::Line(first));
        }
        match keyboard.read_line(screen, &Prompt::answer(&*first))? {
            KeyboardInput::Line(rest) => Ok(KeyboardInput::Line(first + &rest)),
            other => Ok(other),
        }
    }

    fn edit(
        &mut self,
        keyboard: &mut Keyboard,
        view: &mut LineView,
    ) -> Result<KeyboardInput, Failure> {
        view.draw()?;
        loop {
            if !keyboard.has_keys() {
                view.draw()?;
            }

            let mut pressed = match key::read(keyboard) {
                Ok(key) => key,
                Err(input) => return Ok(input),
            };
            if pressed == Key::Search {
                pressed = match self.search(keyboard, view)? {
                    Ok(key) => key,
                    Err(input) => return Ok(input),
                };
            }

            match pressed {
                Key::Enter => {
                    view.finish("\n")?;
                    let line = mem::take(&mut view.line);
                    return Ok(KeyboardInput::Line(line.text().to_owned()));
                }
                Key::Interrupt => {
                    view.finish("^C\n")?;
                    return Ok(KeyboardInput::Interrupt);
                }
                Key::EndOfInput if view.line.text().is_empty() => {
                    view.finish("")?;
                    return Ok(KeyboardInput::EndOfInput);
                }
                Key::Suspend => {
                    view.finish("\n")?;
                    view.screen.print(DISABLE_BRACKETED_PASTE)?;
                    keyboard.suspend();
                    view.screen.print(ENABLE_BRACKETED_PASTE)?;
                    view.cursor = Position::default();
                }
                Key::Clear => {
                    view.screen.print(CLEAR)?;
                    view.cursor = Position::default();
                }
                Key::OversizedPaste => {
                    view.finish("\n")?;
                    let limit = key::PASTE_BYTES_MAX >> 20;
                    screen::print_notice(&format!(
                        "That paste is larger than the limit of {limit} MiB, so it was discarded."
                    ));
                    view.cursor = Position::default();
                }
                Key::Complete => self.complete(view)?,
                Key::Character(character) if view.can_append(character) => {
                    view.append(character)?;
                    continue;
                }
                key => self.apply_key(&mut view.line, key),
            }
            view.needs_redraw = true;
        }
    }

    /// Handles the keys that only change the line's text or move its cursor.
    fn apply_key(&mut self, line: &mut TextBuffer, key: Key) {
        match key {
            Key::Character(character) => line.insert(character.encode_utf8(&mut [0; 4])),
            Key::Paste(text) => line.insert(&text),
            Key::Edit(edit) => self.readline.apply(edit, line, &self.history),
            Key::EndOfInput => self.readline.apply(Edit::Delete, line, &self.history),
            Key::HistoryPrevious => {
                if let Some(older) = self.history.older(line.text()) {
                    *line = TextBuffer::new(older);
                }
            }
            Key::HistoryNext => {
                if let Some(newer) = self.history.newer() {
                    *line = TextBuffer::new(newer);
                }
            }
            _ => {}
        }
    }

    /// Extends the word before the cursor to the longest prefix shared by all completions. If
    /// there's nothing to add, lists the completions instead.
    fn complete(&self, view: &mut LineView) -> Result<(), Failure> {
        let before = view.line.before_cursor();
        let candidates = self
            .lab
            .try_borrow()
            .map_or_else(|_| Vec::new(), |lab| lab.complete(self.terminal, before));
        if editing::complete(&mut view.line, &candidates) || candidates.is_empty() {
            return Ok(());
        }
        view.list_completions(&candidates)
    }

    /// Runs a reverse history search (Ctrl-R) and replaces the input line with the match.
    ///
    /// Returns the key that ended the search, which the caller still has to handle. Returns
    /// `Ok(Err(_))` if a signal or the end of input interrupted the search.
    fn search(
        &self,
        keyboard: &mut Keyboard,
        view: &mut LineView,
    ) -> Result<Result<Key, KeyboardInput>, Failure> {
        let mut query = String::new();
        let mut skip = 0;
        loop {
            let found = if query.is_empty() {
                None
            } else {
                self.history.find(&query, skip)
            };
            view.draw_text(
                &format!("(reverse-i-search)`{query}': {}", found.unwrap_or_default()),
                None,
            )?;

            let key = match key::read(keyboard) {
                Ok(key) => key,
                Err(input) => return Ok(Err(input)),
            };
            match key {
                Key::Character(character) => {
                    query.push(character);
                    skip = 0;
                }
                Key::Edit(Edit::Backspace) => {
                    query.pop();
                    skip = 0;
                }
                Key::Search => {
                    if self.history.find(&query, skip + 1).is_some() {
                        skip += 1;
                    }
                }
                Key::Cancel => return Ok(Ok(Key::Cancel)),
                key => {
                    if let Some(found) = found {
                        view.line = TextBuffer::new(found.to_owned());
                    }
                    view.needs_redraw = true;
                    return Ok(Ok(key));
                }
            }
        }
    }
}

impl LineView<'_> {
    fn draw(&mut self) -> Result<(), Failure> {
        if !self.needs_redraw {
            return Ok(());
        }
        self.needs_redraw = false;

        let text = format!("{}{}", self.prompt, escape(self.line.text()));
        if self.line.is_at_end() {
            self.draw_text(&text, None)
        } else {
            let before_cursor = format!("{}{}", self.prompt, escape(self.line.before_cursor()));
            self.draw_text(&text, Some(&before_cursor))
        }
    }

    /// Replaces the displayed prompt and line with `text`. `before_cursor` is the part of `text`
    /// that should be to the left of the cursor, or `None` to leave the cursor at the end.
    fn draw_text(&mut self, text: &str, before_cursor: Option<&str>) -> Result<(), Failure> {
        let columns = self.screen.columns();
        let end = position_after(text, columns);

        // Move to the start of the prompt, erase everything from there on, and print the text.
        let mut output = String::new();
        if self.cursor.row > 0 {
            let _ = write!(output, "\x1b[{}A", self.cursor.row);
        }
        output += "\r\x1b[J";
        output += text;
        if end.column == 0 && end.row > 0 && !text.ends_with('\n') {
            output += WRAP;
        }
        self.cursor = end;

        if let Some(before_cursor) = before_cursor {
            let cursor = position_after(before_cursor, columns);
            self.cursor = cursor;
            output.push('\r');
            if end.row > cursor.row {
                let _ = write!(output, "\x1b[{}A", end.row - cursor.row);
            }
            if cursor.column > 0 {
                let _ = write!(output, "\x1b[{}C", cursor.column);
            }
        }
        self.screen.print(&output)
    }

    /// Returns `true` if `character` can simply be echoed: it's one column wide, the cursor is at
    /// the end of the line, and the display is up to date.
    fn can_append(&self, character: char) -> bool {
        !self.needs_redraw
            && self.line.is_at_end()
            && (character.is_ascii_graphic() || character == ' ')
    }

    /// Adds a character to the end of the line and echoes it, without a full redraw.
    fn append(&mut self, character: char) -> Result<(), Failure> {
        let mut text = character.to_string();
        self.line.insert(&text);
        self.cursor.column += 1;
        if self.cursor.column >= self.screen.columns() {
            self.cursor = self.cursor.next_row();
            text += WRAP;
        }
        self.screen.print(&text)
    }

    /// Moves the cursor past the end of the line and prints `suffix` there, so that later output
    /// doesn't overwrite what was typed.
    fn finish(&mut self, suffix: &str) -> Result<(), Failure> {
        self.needs_redraw |= !self.line.is_at_end();
        self.line.move_to(self.line.text().len());
        self.draw()?;
        self.screen.print(suffix)
    }

    /// Prints completions below the line, fitting as many as possible on each row.
    fn list_completions(&mut self, candidates: &[String]) -> Result<(), Failure> {
        const GAP: &str = "  ";

        let columns = self.screen.columns();
        let mut rows = Vec::new();
        let mut row = String::new();
        for candidate in candidates {
            if !row.is_empty() && row.len() + GAP.len() + candidate.len() >= columns {
                rows.push(mem::take(&mut row));
            }
            if !row.is_empty() {
                row += GAP;
            }
            row += &escape(candidate);
        }
        rows.push(row);

        // `finish` moves the cursor to the end of the line. Give it a copy of the line so that the
        // user's cursor position is preserved.
        let line = mem::take(&mut self.line);
        self.line = TextBuffer::new(line.text().to_owned());
        self.finish(&format!("\n{}\n", rows.join("\n")))?;
        self.line = line;
        self.cursor = Position::default();
        Ok(())
    }
}

/// Waits for a key that a pager understands. Navigation keys are translated to the equivalent
/// character, such as `j` for the down arrow.
fn read_pager_key(keyboard: &mut Keyboard) -> KeyboardInput {
    loop {
        let command = match key::read(keyboard) {
            Ok(Key::Character(character)) => return KeyboardInput::Line(character.to_string()),
            Ok(Key::Enter) => "",
            Ok(Key::HistoryNext) => "j",
            Ok(Key::HistoryPrevious) => "k",
            Ok(Key::PageDown) => " ",
            Ok(Key::PageUp) => "b",
            Ok(Key::Edit(Edit::Home)) => "g",
            Ok(Key::Edit(Edit::End)) => "G",
            Ok(Key::Interrupt) => return KeyboardInput::Interrupt,
            Ok(Key::EndOfInput) => return KeyboardInput::EndOfInput,
            Ok(Key::Suspend) => {
                keyboard.suspend();
                continue;
            }
            Ok(_) => continue,
            Err(input) => return input,
        };
        return KeyboardInput::Line(command.to_owned());
    }
}
