//! Command history for the Up and Down arrow keys and for reverse search.
//!
//! An HSM tool's history is never saved, because its commands can contain passwords. Bash's own
//! history is part of the lab.

use dojo_base::console::PromptKind;
use dojo_lab::{Lab, LineError, TerminalId};

const MAX_LINES: usize = 1_000;

/// The commands that were entered at a prompt, and the user's position while browsing them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// The entered lines, oldest first.
    lines: Vec<String>,
    /// How many lines back the user has moved. At 0, they're editing a new line.
    offset: usize,
    /// The unfinished line to restore when the user moves back to offset 0.
    draft: String,
}

impl History {
    /// An empty history, for use in constant expressions.
    pub const NEW: Self = Self {
        lines: Vec::new(),
        offset: 0,
        draft: String::new(),
    };

    /// Records an entered line and stops browsing. Blank lines and immediate repeats are ignored.
    pub fn submit(&mut self, line: &str) {
        self.stop_browsing();
        if line.trim().is_empty() || self.lines.last().is_some_and(|last| last == line) {
            return;
        }
        if self.lines.len() == MAX_LINES {
            self.lines.remove(0);
        }
        self.lines.push(line.to_owned());
    }

    /// Returns the entered lines, oldest first.
    pub fn lines(&self) -> &[String] {
        &self.lines
    }

    /// Returns to editing a new line.
    pub fn stop_browsing(&mut self) {
        self.offset = 0;
        self.draft.clear();
    }

    /// Moves to the previous line and returns it, or returns `None` if there isn't one.
    /// `current_input` is saved when browsing starts, so that [`History::newer`] can restore it.
    pub fn older(&mut self, current_input: &str) -> Option<String> {
        if self.offset == self.lines.len() {
            return None;
        }
        if self.offset == 0 {
            self.draft = current_input.to_owned();
        }
        self.offset += 1;
        Some(self.lines[self.lines.len() - self.offset].clone())
    }

    /// Returns the newest line that contains `text`, ignoring the `skip` most recent matches.
    pub fn find(&self, text: &str, skip: usize) -> Option<&str> {
        let lines = self.lines.iter().rev().map(String::as_str);
        lines.filter(|line| line.contains(text)).nth(skip)
    }

    /// Moves to the next newer line and returns it. Moving past the newest line returns the input
    /// that [`History::older`] saved. Returns `None` if the user isn't browsing the history.
    pub fn newer(&mut self) -> Option<String> {
        self.offset = self.offset.checked_sub(1)?;
        match self.offset {
            0 => Some(std::mem::take(&mut self.draft)),
            offset => Some(self.lines[self.lines.len() - offset].clone()),
        }
    }
}

/// A command that goes into the history once its last line has been entered.
pub struct PendingEntry(String);

impl PendingEntry {
    /// Call this just before `terminal` receives `line`. Returns `None` if the line isn't part of a
    /// command, such as the answer to a prompt.
    pub fn before(line: &str, lab: &Lab, terminal: TerminalId) -> Option<Self> {
        let is_command = lab.prompt(terminal)?.kind == PromptKind::Command;
        let session = lab.session(terminal)?;
        (is_command && LineError::check(line).is_none())
            .then(|| Self(lab.recall(&session.history_entry(line, lab.world()))))
    }

    /// Call this just before Ctrl-C. Returns the lines so far of the command that it abandons.
    pub fn before_interrupt(lab: &Lab, terminal: TerminalId) -> Option<Self> {
        let entry = Self::before("", lab, terminal)?;
        Some(Self(entry.0.trim_end().to_owned()))
    }

    /// Call this once the lab has handled the input. It adds the command to `history`, unless the
    /// shell is waiting for more of it.
    pub fn record(self, history: &mut History, lab: &Lab, terminal: TerminalId) {
        let session = lab.session(terminal);
        if session.is_some_and(|it| it.continues_command(lab.world())) {
            history.stop_browsing();
        } else {
            history.submit(&self.0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn browsing_back_and_forward_restores_the_draft() {
        let mut history = History::default();
        for line in ["one", "two", "two", " "] {
            history.submit(line);
        }
        assert_eq!(history.newer(), None);
        assert_eq!(history.older("dra"), Some("two".into()));
        assert_eq!(history.older(""), Some("one".into()));
        assert_eq!(history.older(""), None);
        assert_eq!(history.newer(), Some("two".into()));
        assert_eq!(history.newer(), Some("dra".into()));
    }

    #[test]
    fn search_starts_from_the_newest_line() {
        let mut history = History::default();
        for line in ["loginHSM CO a", "listUsers", "loginHSM CO b"] {
            history.submit(line);
        }
        assert_eq!(history.find("login", 0), Some("loginHSM CO b"));
        assert_eq!(history.find("login", 1), Some("loginHSM CO a"));
        assert_eq!(history.find("login", 2), None);
    }
}
