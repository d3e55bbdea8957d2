//! One terminal: its screen, its history, and the lines that wait to be handed over.

use std::{collections::VecDeque, rc::Rc};

use dojo_base::{clock::LabTime, crypto::Job};

use crate::{
    lab::{Effect, LineError, PromptKind, TerminalId},
    view::{History, Screen},
};

/// A request to put a text into a terminal's input. A new number is a new request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fill {
    /// Number of the request.
    pub number: u64,
    /// The text.
    pub text: String,
    /// Selects the placeholder in the text, if it has one, so that typing replaces it.
    pub select: bool,
}

/// Whose history a line joins: the name of a program, and whether it runs on the client instance.
pub type Owner = (&'static str, bool);

/// One terminal.
#[derive(Clone, Default)]
pub struct Terminal {
    /// Its number.
    pub id: TerminalId,
    /// Its screen.
    pub screen: Screen,
    /// The histories of its programs: a shell and a tool have one each, as in real life.
    histories: Rc<Vec<(Owner, History)>>,
    /// The program that reads its lines now.
    owner: Owner,
    waiting: VecDeque<String>,
    due: Option<LabTime>,
    job: Option<Rc<Job>>,
    is_stuck: bool,
    fill: Fill,
    entered: u64,
}

impl Terminal {
    /// Returns a terminal into which nothing was typed.
    pub fn new(id: TerminalId) -> Self {
        Self {
            id,
            ..Self::default()
        }
    }

    /// Returns the time at which its program asked to be woken.
    pub fn due(&self) -> Option<LabTime> {
        self.due
    }

    /// Returns the cryptographic job that its program waits for.
    pub fn job(&self) -> Option<&Rc<Job>> {
        self.job.as_ref()
    }

    /// Returns true if that job could not be run so far.
    pub fn is_stuck(&self) -> bool {
        self.is_stuck
    }

    /// Notes that the job it waits for could not be run, if it waits for one.
    pub fn note_stuck(&mut self) {
        self.is_stuck = self.job.is_some();
    }

    /// Returns the last request to fill its input.
    pub fn fill(&self) -> &Fill {
        &self.fill
    }

    /// Returns how many lines wait until the program asks for them.
    pub fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// Returns the lines that were submitted at the command prompts of its present program.
    pub fn history(&self) -> &History {
        let own = self
            .histories
            .iter()
            .find(|(owner, _)| *owner == self.owner);
        own.map_or(const { &History::NEW }, |(_, history)| history)
    }

    pub(super) fn history_mut(&mut self) -> &mut History {
        let histories = Rc::make_mut(&mut self.histories);
        let known = histories.iter().position(|(owner, _)| *owner == self.owner);
        let index = known.unwrap_or_else(|| {
            histories.push((self.owner, History::NEW));
            histories.len() - 1
        });
        &mut histories[index].1
    }

    /// Notes which program reads its lines now.
    pub fn set_owner(&mut self, owner: Owner) {
        self.owner = owner;
    }

    /// Returns a number that rises with every line that was handed over.
    pub fn entered(&self) -> u64 {
        self.entered
    }

    /// Returns true when a line waits and the program asks for one.
    pub fn is_ready(&self) -> bool {
        !self.waiting.is_empty() && self.screen.prompt().is_some()
    }

    /// Adds lines to those that wait.
    pub fn submit(&mut self, lines: Vec<String>) {
        self.waiting.extend(lines);
    }

    /// Takes the next waiting line when the program asks for one. A command joins the history.
    pub fn next_line(&mut self) -> Option<String> {
        let kind = self.screen.prompt()?.kind;
        let line = self.waiting.pop_front()?;
        if kind == PromptKind::Command && LineError::of(&line).is_none() {
            self.history_mut().submit(&line);
        }
        self.entered += 1;
        Some(line)
    }

    /// Drops the lines that wait.
    pub fn drop_waiting(&mut self) {
        self.waiting.clear();
    }

    /// Forgets what its program waits for. Called before an input, which sets it again.
    pub fn clear_wait(&mut self) {
        (self.due, self.job, self.is_stuck) = (None, None, false);
    }

    /// Applies an effect of the lab.
    pub fn apply(&mut self, effect: &Effect) {
        match effect {
            Effect::WakeAt(due) => self.due = Some(*due),
            Effect::RunJob(job) => self.job = Some(Rc::new(job.clone())),
            _ => {}
        }
        self.screen.apply(effect);
    }

    /// Requests a text in the input, with its placeholder selected.
    pub fn put(&mut self, text: String) {
        self.fill = Fill {
            number: self.fill.number + 1,
            text,
            select: true,
        };
    }

    /// Notes that a line was entered without the learner.
    pub fn note_entered(&mut self) {
        self.entered += 1;
    }

    /// Requests a line of the history in the input.
    pub fn recall(&mut self, step: impl FnOnce(&mut History) -> Option<String>) {
        if let Some(text) = step(self.history_mut()) {
            self.fill = Fill {
                number: self.fill.number + 1,
                text,
                select: false,
            };
        }
    }
}
