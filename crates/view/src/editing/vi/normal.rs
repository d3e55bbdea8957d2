//! Reads and runs the commands of `vi`'s normal mode.

use std::mem;

use super::{
    super::{EditorKey, KeyResponse, TextBuffer},
    Mode, Vi,
    motion::{self, Extent, Target},
    operator,
};

/// The part of a command that has been typed so far, such as `2d`.
#[derive(Clone, Debug, Default)]
pub(super) struct PendingCommand {
    count: Option<usize>,
    /// The operator and the count that came before it.
    operator: Option<(char, Option<usize>)>,
    /// A key that needs one more character, such as the `r` in `rx`.
    prefix: Option<char>,
}

impl PendingCommand {
    /// Returns the product of the counts before and after the operator, if there are any.
    fn total_count(&self) -> Option<usize> {
        let operator_count = self.operator.and_then(|(_, count)| count);
        let counts = operator_count.into_iter().chain(self.count);
        counts.reduce(usize::saturating_mul)
    }
}

impl Vi {
    pub(super) fn press_in_normal_mode(
        &mut self,
        key: EditorKey,
        buffer: &mut TextBuffer,
        is_modified: bool,
    ) -> KeyResponse {
        let pending = mem::take(&mut self.pending);
        let key = match key {
            EditorKey::Char(character) => character,
            EditorKey::Ctrl('r') => {
                self.step_through_changes(false, buffer);
                return KeyResponse::Handled;
            }
            EditorKey::Ctrl(_) => return KeyResponse::Unhandled,
            _ if pending.prefix.is_some() => return KeyResponse::Handled,
            EditorKey::Escape => return KeyResponse::Handled,
            EditorKey::Left | EditorKey::Backspace => 'h',
            EditorKey::Right => 'l',
            EditorKey::Up => 'k',
            EditorKey::Down | EditorKey::Enter => 'j',
            EditorKey::Home => '0',
            EditorKey::End => '$',
            EditorKey::Delete => 'x',
        };

        match (pending.prefix, key) {
            (Some('Z'), 'Z') => return self.run(":x", buffer, is_modified),
            (Some('Z'), 'Q') => return KeyResponse::Quit,
            (None, 'u') => self.step_through_changes(true, buffer),
            _ => {
                let before = buffer.clone();
                if self.run_key(pending, key, buffer) {
                    self.mode = Mode::Insert(before);
                } else {
                    self.record_change(before, buffer);
                }
            }
        }
        KeyResponse::Handled
    }

    /// Adds `key` to the pending command, and runs the command if it's complete. Returns `true` if
    /// the command enters insert mode.
    fn run_key(&mut self, mut pending: PendingCommand, key: char, buffer: &mut TextBuffer) -> bool {
        let count = pending.total_count();
        match (pending.prefix, pending.operator, key) {
            (Some('r'), None, _) => replace_characters(key, count.unwrap_or(1), buffer),
            (Some('g'), None, 'g') => self.move_cursor('g', count, buffer),
            (Some('g'), Some((operator, _)), 'g') => {
                return self.operate(operator, 'g', count, buffer);
            }
            (Some(prefix), ..) => self.not_simulated(&format!("{prefix}{key}")),
            (None, _, '0'..='9') if key != '0' || pending.count.is_some() => {
                let digit = key as usize - '0' as usize;
                let tens = pending.count.unwrap_or(0).saturating_mul(10);
                pending.count = Some(tens.saturating_add(digit));
                self.pending = pending;
            }
            // Most of these aren't simulated, but their second key must not run as a command.
            (None, _, 'g' | 'r' | 'Z' | 'f' | 'F' | 't' | 'T' | 'm' | 'q' | 'z' | '"' | '\'')
            | (None, Some(_), 'i' | 'a') => {
                pending.prefix = Some(key);
                self.pending = pending;
            }
            (None, Some((operator, _)), _) => return self.operate(operator, key, count, buffer),
            (None, None, 'd' | 'c' | 'y') => self.pending.operator = Some((key, count)),
            (None, None, _) => return self.run_command(key, count, buffer),
        }
        false
    }

    /// Runs a command that's a single key. Returns `true` if it enters insert mode.
    fn run_command(&mut self, key: char, count: Option<usize>, buffer: &mut TextBuffer) -> bool {
        let cursor = buffer.cursor();
        let line = buffer.line_at(cursor);
        if !matches!(key, 'j' | 'k') {
            self.column = None;
        }
        match key {
            'x' => return self.operate('d', 'l', count, buffer),
            'X' => return self.operate('d', 'h', count, buffer),
            'D' => return self.operate('d', '$', count, buffer),
            'C' => return self.operate('c', '$', count, buffer),
            's' => return self.operate('c', 'l', count, buffer),
            'i' => {}
            'a' => buffer.move_to(buffer.next(cursor).min(line.end)),
            'I' => buffer.move_to(motion::first_nonblank(buffer, cursor)),
            'A' => buffer.move_to(line.end),
            'o' | 'O' => _ = operator::open_line(key == 'o', buffer),
            'p' | 'P' => self.register.paste(key == 'p', buffer),
            'n' => self.find_next(buffer),
            ':' | '/' => self.mode = Mode::CommandLine(key.to_string()),
            _ => self.move_cursor(key, count, buffer),
        }
        matches!(key, 'i' | 'a' | 'I' | 'A' | 'o' | 'O')
    }

    /// Applies `operator` with the motion `key`. Returns `true` if that enters insert mode.
    fn operate(
        &mut self,
        operator: char,
        key: char,
        count: Option<usize>,
        buffer: &mut TextBuffer,
    ) -> bool {
        self.column = None;
        let Some(target) = operator::selection(buffer, operator, key, count) else {
            self.not_simulated(&format!("{operator}{key}"));
            return false;
        };
        // `dj` on the last line and `dk` on the first line do nothing.
        if matches!(key, 'j' | 'k') && target.offset == buffer.cursor() {
            return false;
        }
        self.register.operate(operator, target, buffer);
        operator == 'c'
    }

    fn move_cursor(&mut self, key: char, count: Option<usize>, buffer: &mut TextBuffer) {
        match motion::target(buffer, key, count) {
            Some(Target {
                offset,
                extent: Extent::Lines,
            }) if matches!(key, 'j' | 'k') => {
                let column = *self.column.get_or_insert_with(|| buffer.column());
                let line = buffer.line_at(offset);
                let character = buffer.text()[line.clone()].char_indices().nth(column);
                buffer.move_to(character.map_or(line.end, |(index, _)| line.start + index));
            }
            Some(Target { offset, .. }) => {
                self.column = (key == '$').then_some(usize::MAX);
                buffer.move_to(offset);
            }
            None => self.not_simulated(&key.to_string()),
        }
    }

    /// Undoes or redoes one change.
    fn step_through_changes(&mut self, is_undo: bool, buffer: &mut TextBuffer) {
        let (from, to, limit) = if is_undo {
            (&mut self.undo, &mut self.redo, "Already at oldest change")
        } else {
            (&mut self.redo, &mut self.undo, "Already at newest change")
        };
        match from.pop() {
            Some(restored) => to.push(mem::replace(buffer, restored)),
            None => self.show(limit),
        }
    }
}

/// Overwrites `count` characters with `replacement`, unless the line is too short.
fn replace_characters(replacement: char, count: usize, buffer: &mut TextBuffer) {
    let cursor = buffer.cursor();
    let rest = &buffer.text()[cursor..buffer.line_at(cursor).end];
    if let Some((last, character)) = rest.char_indices().nth(count - 1) {
        buffer.cut(cursor..cursor + last + character.len_utf8());
        buffer.insert(&replacement.to_string().repeat(count));
        buffer.move_to(buffer.previous(buffer.cursor()));
    }
}
