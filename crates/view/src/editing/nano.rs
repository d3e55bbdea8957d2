//! The basic keys of `nano`.

use dojo_base::text::pluralize;

use super::{EditorKey, EditorKeys, KeyResponse, OpenFile, TextBuffer};

/// The state of `nano`'s status line and cut buffer.
#[derive(Clone, Debug, Default)]
pub struct Nano {
    status: Status,
    cut_lines: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Status {
    #[default]
    Editing,
    /// The last key was Ctrl-K, so another one adds to the cut buffer.
    Cutting,
    Written,
    Canceled,
    AskingToSave,
    /// Holds what to do when the learner confirms the file name.
    AskingForName(KeyResponse),
}

impl Nano {
    fn edit(&mut self, key: EditorKey, buffer: &mut TextBuffer, is_modified: bool) -> KeyResponse {
        let was_cutting = self.status == Status::Cutting;
        self.status = Status::Editing;
        match key {
            EditorKey::Ctrl('o') => self.status = Status::AskingForName(KeyResponse::Write),
            EditorKey::Ctrl('s') => {
                self.status = Status::Written;
                return KeyResponse::Write;
            }
            EditorKey::Ctrl('x') if is_modified => self.status = Status::AskingToSave,
            EditorKey::Ctrl('x') => return KeyResponse::Quit,
            EditorKey::Ctrl('k') => {
                if !was_cutting {
                    self.cut_lines.clear();
                }
                let line = buffer.line_at(buffer.cursor());
                self.cut_lines += &buffer.cut(line.start..buffer.next(line.end));
                self.status = Status::Cutting;
            }
            EditorKey::Ctrl('u') => buffer.insert(&self.cut_lines),
            _ => return KeyResponse::Unhandled,
        }
        KeyResponse::Handled
    }
}

impl EditorKeys for Nano {
    fn press(&mut self, key: EditorKey, buffer: &mut TextBuffer, is_modified: bool) -> KeyResponse {
        if self.is_typing() {
            return self.edit(key, buffer, is_modified);
        }
        match (self.status, key) {
            (_, EditorKey::Ctrl('c') | EditorKey::Escape) => self.status = Status::Canceled,
            (Status::AskingToSave, EditorKey::Char('y' | 'Y')) => {
                self.status = Status::AskingForName(KeyResponse::WriteAndQuit);
            }
            (Status::AskingToSave, EditorKey::Char('n' | 'N')) => return KeyResponse::Quit,
            (Status::AskingForName(response), EditorKey::Enter) => {
                self.status = Status::Written;
                return response;
            }
            _ => {}
        }
        KeyResponse::Handled
    }

    fn is_typing(&self) -> bool {
        !matches!(self.status, Status::AskingToSave | Status::AskingForName(_))
    }

    fn status(&self, file: OpenFile<'_>) -> String {
        match self.status {
            Status::Editing | Status::Cutting => String::new(),
            Status::Written if file.is_modified => format!("[ Error writing {} ]", file.path),
            Status::Written => {
                let lines = pluralize(file.contents.lines().count(), "line");
                format!("[ Wrote {lines} ]")
            }
            Status::Canceled => "[ Cancelled ]".to_owned(),
            Status::AskingToSave => "Save modified buffer?   Y Yes   N No   ^C Cancel".to_owned(),
            Status::AskingForName(_) => format!("File Name to Write: {}", file.path),
        }
    }

    fn displayed<'a>(&self, contents: &'a str) -> &'a str {
        contents
    }

    fn contents(&self, text: &str) -> String {
        if text.is_empty() || text.ends_with('\n') {
            text.to_owned()
        } else {
            format!("{text}\n")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{super::editor_keys::press_all, KeyResponse::*, *};

    #[test]
    fn saves_and_exits_after_asking() {
        for (keys, text, response) in [
            ("^x", "|", Quit),
            ("a^o", "a|", Handled),
            ("a^o\n", "a|", Write),
            ("a^s", "a|", Write),
            ("a^x", "a|", Handled),
            ("a^xn", "a|", Quit),
            ("a^xy", "a|", Handled),
            ("a^xzY\n", "a|", WriteAndQuit),
            ("a^x^cy", "ay|", Unhandled),
        ] {
            let result = press_all(&mut Nano::default(), "|", keys);
            assert_eq!(result, (text.to_owned(), response), "{keys}");
        }
    }

    #[test]
    fn cuts_and_pastes_lines() {
        for (keys, expected) in [
            ("^k", "|two\nthree"),
            ("^k^k^u^u", "one\ntwo\none\ntwo\n|three"),
            ("^k^u^k^u^u", "one\ntwo\ntwo\n|three"),
            ("^k^k^k^k", "|"),
        ] {
            let (text, _) = press_all(&mut Nano::default(), "o|ne\ntwo\nthree", keys);
            assert_eq!(text, expected, "{keys}");
        }
    }
}
