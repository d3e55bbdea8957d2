//! The line editing commands of GNU Readline, which Bash uses for its prompt.

use std::{mem, ops::Range};

use dojo_machine::last_word;

use super::TextBuffer;
use crate::History;

/// A line editing command. A word is a run of letters and digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edit {
    /// Moves left by one character.
    Left,
    /// Moves right by one character.
    Right,
    /// Moves to the start of the word (Alt-B).
    WordLeft,
    /// Moves to the end of the word (Alt-F).
    WordRight,
    /// Moves to the start of the line (Ctrl-A).
    Home,
    /// Moves to the end of the line (Ctrl-E).
    End,
    /// Deletes the character before the cursor.
    Backspace,
    /// Deletes the character at the cursor (Ctrl-D).
    Delete,
    /// Cuts to the start of the line (Ctrl-U).
    CutToStart,
    /// Cuts to the end of the line (Ctrl-K).
    CutToEnd,
    /// Cuts back to the previous whitespace (Ctrl-W).
    CutToSpace,
    /// Cuts to the start of the word (Alt-Backspace).
    CutWordBefore,
    /// Cuts to the end of the word (Alt-D).
    CutWordAfter,
    /// Inserts the most recently cut text (Ctrl-Y).
    Yank,
    /// Inserts the previous command's last argument (Alt-.). Repeating it goes back one command.
    LastArgument,
}

/// What Readline remembers between keys.
#[derive(Clone, Debug, Default)]
pub struct Readline {
    cut: String,
    repeat: Option<Repeat>,
}

/// A command that behaves differently if it's repeated.
#[derive(Clone, Debug)]
struct Repeat {
    /// The line that the command produced. If it has changed, another key came in between.
    line: TextBuffer,
    kind: RepeatKind,
}

#[derive(Clone, Copy, Debug)]
enum RepeatKind {
    Cut,
    /// Holds how many commands back the argument came from, and the offset where it was inserted.
    LastArgument {
        age: usize,
        start: usize,
    },
}

impl Readline {
    /// Applies `edit` to `line`.
    pub fn apply(&mut self, edit: Edit, line: &mut TextBuffer, history: &History) {
        let previous = mem::take(&mut self.repeat)
            .filter(|repeat| repeat.line == *line)
            .map(|repeat| repeat.kind);
        let (cursor, end) = (line.cursor(), line.text().len());
        match edit {
            Edit::Left => line.move_to(line.previous(cursor)),
            Edit::Right => line.move_to(line.next(cursor)),
            Edit::WordLeft => line.move_to(word_start(line, char::is_alphanumeric)),
            Edit::WordRight => line.move_to(word_end(line)),
            Edit::Home => line.move_to(0),
            Edit::End => line.move_to(end),
            Edit::Backspace => _ = line.cut(line.previous(cursor)..cursor),
            Edit::Delete => _ = line.cut(cursor..line.next(cursor)),
            Edit::CutToStart => self.cut(0..cursor, line, previous),
            Edit::CutToEnd => self.cut(cursor..end, line, previous),
            Edit::CutToSpace => {
                let start = word_start(line, |c| !c.is_whitespace());
                self.cut(start..cursor, line, previous);
            }
            Edit::CutWordBefore => {
                let start = word_start(line, char::is_alphanumeric);
                self.cut(start..cursor, line, previous);
            }
            Edit::CutWordAfter => self.cut(cursor..word_end(line), line, previous),
            Edit::Yank => line.insert(&self.cut),
            Edit::LastArgument => self.insert_last_argument(line, history, previous),
        }
    }

    /// Cuts `range` from `line`. Consecutive cuts are joined, so that one yank restores them all.
    fn cut(&mut self, range: Range<usize>, line: &mut TextBuffer, previous: Option<RepeatKind>) {
        let is_consecutive = matches!(previous, Some(RepeatKind::Cut));
        if range.is_empty() && !is_consecutive {
            return;
        }
        if !is_consecutive {
            self.cut.clear();
        }
        let position = if range.start < line.cursor() {
            0
        } else {
            self.cut.len()
        };
        self.cut.insert_str(position, &line.cut(range));
        self.remember(line, RepeatKind::Cut);
    }

    fn insert_last_argument(
        &mut self,
        line: &mut TextBuffer,
        history: &History,
        previous: Option<RepeatKind>,
    ) {
        let (age, start) = match previous {
            Some(RepeatKind::LastArgument { age, start }) => (age + 1, start),
            _ => (0, line.cursor()),
        };
        line.cut(start..line.cursor());
        if let Some(command) = history.find("", age) {
            line.insert(last_word(command));
            self.remember(line, RepeatKind::LastArgument { age, start });
        }
    }

    fn remember(&mut self, line: &TextBuffer, kind: RepeatKind) {
        let line = line.clone();
        self.repeat = Some(Repeat { line, kind });
    }
}

fn word_start(line: &TextBuffer, is_word: impl Fn(char) -> bool) -> usize {
    let end = line.skip_back(line.cursor(), |c| !is_word(c));
    line.skip_back(end, is_word)
}

fn word_end(line: &TextBuffer) -> usize {
    let start = line.skip_forward(line.cursor(), |c| !c.is_alphanumeric());
    line.skip_forward(start, char::is_alphanumeric)
}

#[cfg(test)]
mod tests {
    use super::{Edit::*, *};

    fn edited(line: &str, edits: &[Edit], commands: &[&str]) -> String {
        let mut history = History::default();
        for command in commands {
            history.submit(command);
        }
        let mut readline = Readline::default();
        let mut line = TextBuffer::marked(line);
        for &edit in edits {
            readline.apply(edit, &mut line, &history);
        }
        line.to_marked()
    }

    #[test]
    fn moves_and_cuts_by_character_and_word() {
        for (line, edits, expected) in [
            ("é漢|", &[Left, Backspace][..], "|漢"),
            ("|é漢", &[Right, Delete, Delete, Right], "é|"),
            ("|", &[Left, Backspace, CutWordBefore, CutWordAfter], "|"),
            ("ls /opt/cloudhsm/|", &[WordLeft], "ls /opt/|cloudhsm/"),
            ("ls| /opt/cloudhsm", &[WordRight], "ls /opt|/cloudhsm"),
            ("ls /opt/cloudhsm|", &[CutWordBefore], "ls /opt/|"),
            ("ls /opt/cloudhsm |", &[CutToSpace], "ls |"),
            ("ls\u{3000}two|", &[CutToSpace], "ls\u{3000}|"),
            ("ls| --all -l", &[CutWordAfter], "ls| -l"),
            ("a |b", &[CutToStart, End], "b|"),
            ("a |b", &[CutToEnd, Home], "|a "),
        ] {
            assert_eq!(edited(line, edits, &[]), expected, "{line} {edits:?}");
        }
    }

    #[test]
    fn yank_restores_consecutive_cuts() {
        for (line, edits, expected) in [
            ("a b c|", &[CutToSpace, CutToSpace, Home][..], "b c|a "),
            (
                "a |b c",
                &[CutWordAfter, CutWordAfter, CutToStart],
                "a b c|",
            ),
            ("a b c|", &[CutToSpace, Left, CutToSpace], "a b| "),
            ("a b|", &[CutToSpace, Home, CutToStart], "b|a "),
        ] {
            let edits = [edits, &[Yank]].concat();
            assert_eq!(edited(line, &edits, &[]), expected, "{line} {edits:?}");
        }
    }

    #[test]
    fn last_argument_is_a_whole_shell_word() {
        for (command, expected) in [
            ("mkdir keys-$(date +%F)", "keys-$(date +%F)|"),
            ("diff a <(sort b)", "<(sort b)|"),
            ("cat ca.crt # check it", "ca.crt|"),
            ("ls 2>&1", "2>&1|"),
            ("echo 'é ", "'é |"),
        ] {
            assert_eq!(edited("|", &[LastArgument], &[command]), expected);
        }
    }

    #[test]
    fn last_argument_steps_back_through_the_history() {
        let commands = ["cat 'my file' ", r"ls a\ b", "echo hi >out.txt"];
        let expected = ["vi out.txt|", r"vi a\ b|", "vi 'my file'|", "vi |"];
        for (presses, expected) in (1..).zip(expected) {
            let edits = vec![LastArgument; presses];
            assert_eq!(edited("vi |", &edits, &commands), expected);
        }

        let edits = [LastArgument, Home, LastArgument];
        assert_eq!(edited("|", &edits, &commands), "out.txt|out.txt");
    }
}
