//! Notices, warnings, and coach notes, which are shown separately from the terminal's output.

use dojo_base::console::TIME_SKIPPED;
use dojo_lesson::Document;

/// The limit on visible notes. At the limit, adding a note removes the oldest transient one.
const NOTES_MAX: usize = 4;

/// A message that's shown next to the terminal.
#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    /// Identifies the note for `Notes::dismiss`. IDs are never reused on a page.
    pub id: u64,
    /// The note's content, which also determines its style and how long it stays on screen.
    pub kind: NoteKind,
}

/// A note's type and text. The type determines how it's styled and how long it stays on screen.
#[derive(Clone, Debug, PartialEq)]
pub enum NoteKind {
    /// A message from the simulator itself, such as a notice that a feature isn't simulated.
    Notice(String),
    /// Announces a **Show me** demonstration. Holds the title of the step being demonstrated.
    Demonstrating(String),
    /// A warning message that stays on screen until it's dismissed.
    Warning(String),
    /// Asks the learner which version to keep after another browser tab has saved this lab.
    OtherTab,
    /// Explains why a demonstration can't continue in this terminal. It's shown even if the coach
    /// is turned off.
    DemonstrationBlocked(Document),
    /// An explanation from the lesson's coach.
    Coach {
        /// The text, with its placeholders filled in from the lab's state when the note was added.
        text: Document,
        /// Whether the note points out a learner's mistake.
        mistake: bool,
        /// Whether the lab is in a state that the learner can't fix with any command.
        dead_end: bool,
    },
}

impl NoteKind {
    /// Returns `true` if the note stays until it's dismissed. Other notes are transient and
    /// disappear when the learner enters the next line.
    const fn is_persistent(&self) -> bool {
        matches!(self, Self::Warning(_) | Self::OtherTab)
    }

    /// Returns the text of a notice that the lab skipped a wait.
    pub(crate) fn skipped_time(&self) -> Option<&str> {
        match self {
            Self::Notice(text) if text.starts_with(TIME_SKIPPED) => Some(text),
            _ => None,
        }
    }

    fn is_about_time(&self) -> bool {
        self.skipped_time().is_some()
    }
}

/// The notes that are currently on screen.
#[derive(Clone, Debug, Default)]
pub struct Notes {
    list: Vec<Note>,
    next_id: u64,
}

impl Notes {
    /// Returns the visible notes, oldest first.
    pub fn list(&self) -> &[Note] {
        &self.list
    }

    /// Appends a note, removing any that it repeats or supersedes. If the list is full, this also
    /// removes the oldest transient note.
    pub fn add(&mut self, kind: NoteKind) {
        self.remove(|other| *other == kind || (other.is_about_time() && kind.is_about_time()));
        if self.list.len() >= NOTES_MAX
            && let Some(oldest) = self.list.iter().position(|note| !note.kind.is_persistent())
        {
            self.list.remove(oldest);
        }
        self.list.push(Note {
            id: self.next_id,
            kind,
        });
        self.next_id += 1;
    }

    /// Shows `text` as a [`NoteKind::Notice`], which disappears when the learner enters a line.
    pub fn notify(&mut self, text: impl Into<String>) {
        self.add(NoteKind::Notice(text.into()));
    }

    /// Removes the note with this ID.
    pub(crate) fn dismiss(&mut self, id: u64) {
        self.list.retain(|note| note.id != id);
    }

    /// Removes every note that matches `predicate`.
    pub fn remove(&mut self, predicate: impl Fn(&NoteKind) -> bool) {
        self.list.retain(|note| !predicate(&note.kind));
    }

    /// Removes the transient notes, keeping only those that stay until the learner dismisses them.
    pub(crate) fn remove_transient(&mut self) {
        self.remove(|kind| !kind.is_persistent());
    }
}
