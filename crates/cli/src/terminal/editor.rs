//! The line editor of the host shell, with history and completion.
//!
//! It redraws the line with escape codes, so only the shell uses it, and only on a terminal. Keys come from the
//! keyboard, where what is typed ahead of the next prompt stays, whichever program asks next.

use std::{cell::RefCell, fmt::Write, rc::Rc};

use dojo_lab::{
    lab::{FIRST_TERMINAL, Lab, Prompt, TerminalId},
    view::History,
};

use super::{
    key,
    key::Key,
    keyboard::{Keyboard, KeyboardInput},
    line::{Line, Position, position_after, shown},
    screen::Screen,
};
use crate::failure::Failure;

/// Asks the terminal to mark pasted text, and to stop that.
const MARK_PASTES: [&str; 2] = ["\x1b[?2004h", "\x1b[?2004l"];
/// Moves the cursor home and erases the screen.
const CLEAR: &str = "\x1b[H\x1b[2J";

/// Moves the cursor to the start of its row, and erases the row.
const ERASE_ROW: &str = "\r\x1b[K";

/// Moves the cursor from the last column of a row, where it stays until the next character, to the next row. The
/// terminal still knows both rows as one line, for whoever copies it.
const WRAP: &str = " \r";

/// Line editor with an in-memory history.
pub(crate) struct LineEditor {
    lab: Rc<RefCell<Lab>>,
    /// The terminal whose programs complete words.
    terminal: TerminalId,
    history: History,
    /// The text that was cut last.
    cut: String,
}

/// A line with its prompt on the screen.
struct Drawing<'a> {
    screen: &'a mut Screen,
    prompt: &'a str,
    line: Line,
    /// Position of the cursor, relative to the start of the prompt.
    at: Position,
    /// The line has changed since it was drawn.
    changed: bool,
}

impl LineEditor {
    /// Creates an editor that completes words with the commands and files of this lab.
    pub fn new(lab: Rc<RefCell<Lab>>) -> Self {
        let mut history = History::default();
        if let Some(session) = lab.borrow().session(FIRST_TERMINAL) {
            session.history().for_each(|(_, line)| history.submit(line));
        }
        Self {
            lab,
            terminal: FIRST_TERMINAL,
            history,
            cut: String::new(),
        }
    }

    /// Completes words as another terminal of the lab does.
    pub fn set_terminal(&mut self, terminal: TerminalId) {
        self.terminal = terminal;
    }

    /// Prints a prompt and reads a line. Pasted text may contain several lines.
    pub fn read(
        &mut self,
        keyboard: &mut Keyboard,
        screen: &mut Screen,
        prompt: &str,
    ) -> Result<KeyboardInput, Failure> {
        keyboard.read_keys();
        screen.print(MARK_PASTES[0])?;
        let mut drawing = Drawing {
            screen,
            prompt,
            line: Line::default(),
            at: Position::default(),
            changed: true,
        };
        let answer = self.edit(keyboard, &mut drawing);
        screen.print(MARK_PASTES[1])?;
        keyboard.heed_control_keys();
        if let Ok(KeyboardInput::Line(line)) = &answer {
            self.history.submit(line);
        }
        answer
    }

    /// Prints a prompt, reads one key, and removes the prompt. Returns the letter that stands for the key, or the line
    /// that `/` or `:` begins.
    pub fn read_key(
        &self,
        keyboard: &mut Keyboard,
        screen: &mut Screen,
        prompt: &str,
    ) -> Result<KeyboardInput, Failure> {
        keyboard.read_keys();
        screen.print_prompt(prompt)?;
        let answer = letter(keyboard);
        screen.print(ERASE_ROW)?;
        keyboard.heed_control_keys();
        let KeyboardInput::Line(first) = answer else {
            return Ok(answer);
        };
        if !matches!(&*first, "/" | ":") {
            return Ok(KeyboardInput::Line(first));
        }
        Ok(
            match keyboard.read_line(screen, &Prompt::answer(&*first))? {
                KeyboardInput::Line(rest) => KeyboardInput::Line(first + &rest),
                other => other,
            },
        )
    }

    fn edit(
        &mut self,
        keyboard: &mut Keyboard,
        drawing: &mut Drawing,
    ) -> Result<KeyboardInput, Failure> {
        drawing.draw()?;
        loop {
            if !keyboard.has_keys() {
                drawing.draw()?;
            }
            let mut pressed = match key::read(keyboard) {
                Ok(key) => key,
                Err(answer) => return Ok(answer),
            };
            if pressed == Key::Search {
                pressed = match self.search(keyboard, drawing)? {
                    Ok(key) => key,
                    Err(answer) => return Ok(answer),
                };
            }
            match pressed {
                Key::Enter => {
                    drawing.finish("\n")?;
                    return Ok(KeyboardInput::Line(
                        std::mem::take(&mut drawing.line).text().to_owned(),
                    ));
                }
                Key::Interrupt => {
                    drawing.finish("^C\n")?;
                    return Ok(KeyboardInput::Interrupt);
                }
                Key::EndOfInput if drawing.line.text().is_empty() => {
                    drawing.finish("")?;
                    return Ok(KeyboardInput::EndOfInput);
                }
                Key::Suspend => {
                    drawing.finish("\n")?;
                    drawing.screen.print(MARK_PASTES[1])?;
                    keyboard.suspend();
                    drawing.screen.print(MARK_PASTES[0])?;
                    drawing.at = Position::default();
                }
                Key::Clear => {
                    drawing.screen.print(CLEAR)?;
                    drawing.at = Position::default();
                }
                Key::OversizedPaste => {
                    drawing.finish("\n")?;
                    let limit = key::PASTE_BYTES_MAX >> 20;
                    crate::terminal::screen::print_notice(&format!(
                        "That paste is larger than the limit of {limit} MiB, so it was discarded."
                    ));
                    drawing.at = Position::default();
                }
                Key::Complete => self.complete(drawing)?,
                Key::Character(character) if drawing.can_append(character) => {
                    drawing.append(character)?;
                    continue;
                }
                key => self.change(&mut drawing.line, key),
            }
            drawing.changed = true;
        }
    }

    /// Changes the line as a key asks for.
    fn change(&mut self, line: &mut Line, key: Key) {
        match key {
            Key::Character(character) => line.insert(character.encode_utf8(&mut [0; 4])),
            Key::Paste(text) => line.insert(&text),
            Key::InsertCut => line.insert(&self.cut),
            Key::Backspace => line.backspace(),
            Key::Delete | Key::EndOfInput => line.delete(),
            Key::Left => line.left(),
            Key::Right => line.right(),
            Key::WordLeft => line.word_left(),
            Key::WordRight => line.word_right(),
            Key::Home => line.home(),
            Key::End => line.end(),
            Key::CutToStart => self.cut = line.cut_to_start(),
            Key::CutToEnd => self.cut = line.cut_to_end(),
            Key::CutWordBefore => self.cut = line.cut_word_before(),
            Key::CutWordAfter => self.cut = line.cut_word_after(),
            Key::Older => {
                if let Some(older) = self.history.older(line.text()) {
                    *line = Line::new(older);
                }
            }
            Key::Newer => {
                if let Some(newer) = self.history.newer() {
                    *line = Line::new(newer);
                }
            }
            _ => {}
        }
    }

    /// Completes the word before the cursor as far as all candidates agree. Lists them if that adds nothing.
    fn complete(&self, drawing: &mut Drawing) -> Result<(), Failure> {
        let before = drawing.line.before();
        let start = before.rfind([' ', '"']).map_or(0, |index| index + 1);
        let words = self
            .lab
            .try_borrow()
            .map_or_else(|_| Vec::new(), |lab| lab.complete(self.terminal, before));
        let Some(common) = common_start(&words) else {
            return Ok(());
        };
        if words.len() > 1 && common.len() <= before.len() - start {
            drawing.list(&words)
        } else {
            let common = common.to_owned();
            drawing.line.replace_from(start, &common);
            Ok(())
        }
    }

    /// Searches earlier lines for what is typed. Returns the key that ends the search, which is for the line found.
    fn search(
        &self,
        keyboard: &mut Keyboard,
        drawing: &mut Drawing,
    ) -> Result<Result<Key, KeyboardInput>, Failure> {
        let (mut text, mut skip) = (String::new(), 0);
        loop {
            let found = if text.is_empty() {
                None
            } else {
                self.history.find(&text, skip)
            };
            drawing.draw_text(
                &format!("(reverse-i-search)`{text}': {}", found.unwrap_or_default()),
                None,
            )?;
            let key = match key::read(keyboard) {
                Ok(key) => key,
                Err(answer) => return Ok(Err(answer)),
            };
            match key {
                Key::Character(character) => (text, skip) = (format!("{text}{character}"), 0),
                Key::Backspace => {
                    text.pop();
                    skip = 0;
                }
                Key::Search => skip += usize::from(self.history.find(&text, skip + 1).is_some()),
                Key::Cancel => return Ok(Ok(Key::Cancel)),
                key => {
                    if let Some(found) = found {
                        drawing.line = Line::new(found.to_owned());
                    }
                    drawing.changed = true;
                    return Ok(Ok(key));
                }
            }
        }
    }
}

impl Drawing<'_> {
    /// Draws the line if it has changed.
    fn draw(&mut self) -> Result<(), Failure> {
        if std::mem::take(&mut self.changed) {
            let before = format!("{}{}", self.prompt, shown(self.line.before()));
            let text = format!("{}{}", self.prompt, shown(self.line.text()));
            self.draw_text(
                &text,
                Some(&before)
                    .filter(|_| !self.line.is_at_end())
                    .map(String::as_str),
            )?;
        }
        Ok(())
    }

    /// Replaces what is drawn by a text. The cursor goes behind its start `before`, or else to its end.
    fn draw_text(&mut self, text: &str, before: Option<&str>) -> Result<(), Failure> {
        let columns = self.screen.columns();
        let end = position_after(text, columns);
        let mut codes = String::new();
        if self.at.row > 0 {
            let _ = write!(codes, "\x1b[{}A", self.at.row);
        }
        codes += "\r\x1b[J";
        codes += text;
        if end.column == 0 && end.row > 0 && !text.ends_with('\n') {
            codes += WRAP;
        }
        self.at = end;
        if let Some(before) = before {
            let cursor = position_after(before, columns);
            self.at = cursor;
            codes.push('\r');
            if end.row > cursor.row {
                let _ = write!(codes, "\x1b[{}A", end.row - cursor.row);
            }
            if cursor.column > 0 {
                let _ = write!(codes, "\x1b[{}C", cursor.column);
            }
        }
        self.screen.print(&codes)
    }

    /// True if a character comes to the end of a line that is drawn, and is one column wide.
    fn can_append(&self, character: char) -> bool {
        !self.changed && self.line.is_at_end() && (character.is_ascii_graphic() || character == ' ')
    }

    /// Adds a character to the end of the line. Nothing else is drawn again.
    fn append(&mut self, character: char) -> Result<(), Failure> {
        let mut text = character.to_string();
        self.line.insert(&text);
        self.at.column += 1;
        if self.at.column >= self.screen.columns() {
            self.at = Position {
                row: self.at.row + 1,
                column: 0,
            };
            text += WRAP;
        }
        self.screen.print(&text)
    }

    /// Draws the whole line, with the cursor and this text behind it.
    fn finish(&mut self, text: &str) -> Result<(), Failure> {
        self.changed |= !self.line.is_at_end();
        self.line.end();
        self.draw()?;
        self.screen.print(text)
    }

    /// Lists words below the line, as many in a row as the screen allows.
    fn list(&mut self, words: &[String]) -> Result<(), Failure> {
        let columns = self.screen.columns();
        let mut rows = vec![String::new()];
        for word in words {
            let full = rows
                .last()
                .is_some_and(|row| !row.is_empty() && row.len() + 2 + word.len() >= columns);
            if full {
                rows.push(String::new());
            }
            if let Some(row) = rows.last_mut() {
                *row += if row.is_empty() { "" } else { "  " };
                *row += &shown(word);
            }
        }
        let line = std::mem::take(&mut self.line);
        self.line = Line::new(line.text().to_owned());
        self.finish(&format!("\n{}\n", rows.join("\n")))?;
        self.line = line;
        self.at = Position::default();
        Ok(())
    }
}

/// Waits for a key that means something where text is shown page by page, and returns the letter that does the same.
fn letter(keyboard: &mut Keyboard) -> KeyboardInput {
    loop {
        let letter = match key::read(keyboard) {
            Ok(Key::Character(character)) => return KeyboardInput::Line(character.to_string()),
            Ok(Key::Enter) => "",
            Ok(Key::Newer) => "j",
            Ok(Key::Older) => "k",
            Ok(Key::PageDown) => " ",
            Ok(Key::PageUp) => "b",
            Ok(Key::Home) => "g",
            Ok(Key::End) => "G",
            Ok(Key::Interrupt) => return KeyboardInput::Interrupt,
            Ok(Key::EndOfInput) => return KeyboardInput::EndOfInput,
            Ok(Key::Suspend) => {
                keyboard.suspend();
                continue;
            }
            Ok(_) => continue,
            Err(answer) => return answer,
        };
        return KeyboardInput::Line(letter.to_owned());
    }
}

/// Returns what all words begin with; `None` if there is no word.
fn common_start(words: &[String]) -> Option<&str> {
    let (first, others) = words.split_first()?;
    let is_common = |length: &usize| {
        others
            .iter()
            .all(|other| other.starts_with(&first[..*length]))
    };
    let lengths = first
        .char_indices()
        .map(|(offset, character)| offset + character.len_utf8());
    Some(&first[..lengths.take_while(is_common).last().unwrap_or(0)])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_completed_as_far_as_they_agree() {
        for (words, start) in [
            (&[][..], None),
            (&["cat"], Some("cat")),
            (&["configure", "cocoa"], Some("co")),
            (&["a", "b"], Some("")),
        ] {
            let words: Vec<String> = words.iter().map(|word: &&str| (*word).to_owned()).collect();
            assert_eq!(common_start(&words), start, "{words:?}");
        }
    }
}
