//! The UI state of one terminal: its screen, command history, and queued lines.

use std::{collections::VecDeque, rc::Rc};

use dojo_base::{
    clock::LabTime,
    console::{Effect, PromptKind},
    crypto::Job,
    text::Text,
};
use dojo_lab::{Lab, TerminalId};
use dojo_view::{History, Screen, paste::WaitingLines};

/// The prompts with which Bash and cmd ask for the rest of a command.
const CONTINUATION_PROMPTS: [&str; 2] = ["> ", "More? "];

/// A request to put text in a terminal's input field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fill {
    /// The request's sequence number. It distinguishes consecutive requests with the same text.
    pub number: u64,
    /// The text that replaces the field's contents.
    pub text: String,
    /// Whether to select the first placeholder in `text`, such as `<YourPassword>`, so that typing
    /// replaces it.
    pub select: bool,
}

/// Identifies a command history, as `(program name, whether it runs on the client instance)`.
pub(crate) type HistoryKey = (&'static str, bool);

/// The front end's state for one of the lab's terminals.
#[derive(Clone, Default)]
pub struct Terminal {
    /// The ID of the corresponding terminal in the lab.
    pub id: TerminalId,
    /// The output so far, and the current prompt.
    pub screen: Screen,
    /// A separate command history for each shell and tool, as on a real system.
    histories: Rc<Vec<(HistoryKey, History)>>,
    /// The key in `histories` for the program that's currently reading input.
    history_key: HistoryKey,
    /// Lines that have been submitted and are waiting for the program to prompt for input.
    pub(super) queued: VecDeque<String>,
    /// The later lines of a paste, which only the shell that received it can read.
    pub(super) waiting_lines: WaitingLines,
    /// The rest of a code block that's being inserted one line at a time.
    pub(super) lines_to_insert: VecDeque<String>,
    /// The line that was last inserted, until the learner enters it or another one.
    pub(super) inserted_line: Option<String>,
    /// The text that was typed before Ctrl-C, until the lab echoes `^C`.
    abandoned_line: Option<Text>,
    due: Option<LabTime>,
    job: Option<Rc<Job>>,
    is_stuck: bool,
    fill: Fill,
    submitted_lines: u64,
}

impl Terminal {
    /// Creates a terminal with an empty screen and no history.
    pub fn new(id: TerminalId) -> Self {
        Self {
            id,
            ..Self::default()
        }
    }

    /// Returns when the terminal's program should wake up, or `None` if it isn't sleeping.
    pub fn due(&self) -> Option<LabTime> {
        self.due
    }

    /// Returns the cryptographic job that the program is waiting for, if any.
    pub fn job(&self) -> Option<&Rc<Job>> {
        self.job.as_ref()
    }

    /// Returns `true` if the program is waiting for a job that the web worker has failed to run.
    pub(crate) fn is_stuck(&self) -> bool {
        self.is_stuck
    }

    /// Records a web worker failure. Has no effect unless the program is waiting for a job.
    pub(crate) fn mark_job_failed(&mut self) {
        self.is_stuck = self.job.is_some();
    }

    /// Returns the most recent request to put text in the input field.
    pub(crate) fn fill(&self) -> &Fill {
        &self.fill
    }

    /// Returns the number of submitted lines that the program hasn't read yet.
    pub(crate) fn queued_lines(&self) -> usize {
        self.queued.len() + self.waiting_lines.count()
    }

    /// Describes the pasted lines that are waiting for their shell, if there are any.
    pub(crate) fn paste_status(&self) -> Option<String> {
        self.waiting_lines.status()
    }

    /// Returns the command history of the program that's currently reading input.
    pub fn history(&self) -> &History {
        self.history_of(self.history_key)
    }

    pub(super) fn history_of(&self, wanted: HistoryKey) -> &History {
        self.histories
            .iter()
            .find(|(key, _)| *key == wanted)
            .map_or(const { &History::NEW }, |(_, history)| history)
    }

    pub(super) fn history_mut(&mut self) -> &mut History {
        let histories = Rc::make_mut(&mut self.histories);
        let existing = histories
            .iter()
            .position(|(key, _)| *key == self.history_key);
        let index = existing.unwrap_or_else(|| {
            histories.push((self.history_key, History::NEW));
            histories.len() - 1
        });
        &mut histories[index].1
    }

    /// Switches to the command history of the program that `key` identifies.
    pub(crate) fn select_history(&mut self, key: HistoryKey) {
        self.history_key = key;
    }

    /// Returns how many lines have been passed to the lab, including demonstrated ones.
    pub(crate) fn submitted_lines(&self) -> u64 {
        self.submitted_lines
    }

    /// Returns `true` if a line is queued and the program is prompting for one.
    pub fn is_ready(&self) -> bool {
        !self.queued.is_empty() && self.screen.prompt().is_some()
    }

    /// Like [`Self::is_ready`], but includes the rest of a paste.
    pub(super) fn has_line_for(&self, lab: &Lab) -> bool {
        self.is_ready() || self.waiting_lines.is_due(lab, self.id)
    }

    /// Takes the next line for the program that's prompting. A shell finishes a paste before it
    /// reads anything that was typed ahead.
    pub(super) fn take_line(&mut self, lab: &Lab) -> Option<String> {
        self.screen.prompt()?;
        let line = self.waiting_lines.take(lab, self.id).or_else(|| {
            let text = self.queued.pop_front()?;
            let lines = self.waiting_lines.receive(&text, lab, self.id);
            for line in lines.into_iter().rev() {
                self.queued.push_front(line);
            }
            self.queued.pop_front()
        })?;
        self.count_line();
        Some(line)
    }

    /// Queues `lines` until the program prompts for them.
    pub fn submit(&mut self, lines: Vec<String>) {
        self.queued.extend(lines);
    }

    /// Discards the lines that the program hasn't read yet, and any that are waiting to be
    /// inserted.
    pub(crate) fn discard_queued(&mut self) {
        self.discard_type_ahead();
        self.waiting_lines = WaitingLines::default();
    }

    /// Like [`Self::discard_queued`], but keeps the pasted lines that a shell has already read.
    pub(super) fn discard_type_ahead(&mut self) {
        self.queued.clear();
        self.lines_to_insert.clear();
        self.inserted_line = None;
    }

    /// Returns the inserted line that the learner hasn't entered yet, as it was before any edits.
    pub(crate) fn inserted_line(&self) -> Option<&str> {
        self.inserted_line.as_deref()
    }

    /// Returns how many lines of a code block are still waiting to be inserted.
    pub(crate) fn lines_to_insert(&self) -> usize {
        self.lines_to_insert.len()
    }

    /// Puts the first of `lines` in the input field and keeps the rest for
    /// `Self::insert_next_line`.
    pub fn insert(&mut self, lines: Vec<String>) {
        self.lines_to_insert = lines.into();
        self.fill_from_block();
    }

    /// Inserts a code block's next line if the learner has entered the previous one. It waits while
    /// a command is asking a question, such as for a confirmation or a password.
    pub(crate) fn insert_next_line(&mut self) {
        let wants_command = self.screen.prompt().is_some_and(|prompt| {
            prompt.kind == PromptKind::Command || CONTINUATION_PROMPTS.contains(&&*prompt.text)
        });
        if wants_command && self.queued.is_empty() && self.inserted_line.is_none() {
            self.fill_from_block();
        }
    }

    fn fill_from_block(&mut self) {
        if let Some(line) = self.lines_to_insert.pop_front() {
            self.inserted_line = Some(line.clone());
            self.fill_input(line);
        }
    }

    /// Clears the timer or job that the program was waiting for. Call this before applying each
    /// input, because the resulting effects specify what the program will wait for next.
    pub(crate) fn clear_wait(&mut self) {
        self.due = None;
        self.job = None;
        self.is_stuck = false;
    }

    /// Keeps an unfinished line on the screen, in front of the `^C` that's about to be echoed.
    pub(crate) fn abandon_line(&mut self, line: Text) {
        self.abandoned_line = Some(line).filter(|line| !line.is_empty());
    }

    /// Applies an effect to the screen, and records any timer or job that it requests.
    pub fn apply(&mut self, effect: &Effect) {
        match effect {
            Effect::WakeAt(due) => self.due = Some(*due),
            Effect::RunJob(job) => self.job = Some(Rc::new(job.clone())),
            Effect::NotSimulated(notice) => self.screen.add_notice(notice),
            Effect::Typed { .. } => {
                if let Some(text) = self.abandoned_line.take() {
                    let newline = false;
                    self.screen.apply(&Effect::Typed { text, newline });
                }
            }
            _ => {}
        }
        self.screen.apply(effect);
    }

    /// Puts `text` in the input field and selects its first placeholder, such as `<YourPassword>`.
    pub(crate) fn fill_input(&mut self, text: String) {
        self.fill = Fill {
            number: self.fill.number + 1,
            text,
            select: true,
        };
    }

    /// Notes that a line is being passed to the lab.
    pub(super) fn count_line(&mut self) {
        self.submitted_lines += 1;
        self.inserted_line = None;
    }

    /// Recalls a line from the command history into the input field. The `step` callback moves to
    /// an older or newer history entry and returns its text.
    pub(crate) fn recall(&mut self, step: impl FnOnce(&mut History) -> Option<String>) {
        if let Some(text) = step(self.history_mut()) {
            self.fill = Fill {
                number: self.fill.number + 1,
                text,
                select: false,
            };
        }
    }
}
