//! Attempts at a lesson, with their inputs. A lab at the same start that gets them again comes to the same end.
//!
//! Each attempt has its own list. `Start over` begins one, and an undo of that goes on with the one before.

use std::{collections::BTreeSet, rc::Rc};

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    crypto::{Job, JobOutput},
    program::{FileFailure, Waiting},
    saved::is_default,
};
use dojo_cluster::{assets::Certificates, hsm::Client};
use serde::{Deserialize, Serialize};

use super::{FIRST_TERMINAL, Input, Lab, NodeChange, Start, TerminalId, terminals::first_line};
use crate::{
    course::Tally,
    host::{MachineId, Session},
};

/// One attempt at a lesson.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Attempt {
    /// Where its lab starts.
    pub start: Start,
    /// Its number in that lab, from 1.
    pub number: u32,
    /// What has happened, in order.
    pub inputs: Vec<Rc<Recorded>>,
    /// What has come of it so far.
    pub outcome: Outcome,
}

/// What an attempt has come to. A lab that is opened finds its attempt by it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    /// Lab time.
    pub clock: LabTime,
    /// Its counts.
    pub tally: Tally,
    /// Ids of the steps that were reached.
    pub done: BTreeSet<String>,
}

/// An input as it is recorded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Recorded {
    /// Microseconds of lab time since the lab had dealt with the one before.
    pub after: u64,
    /// Its terminal.
    pub terminal: TerminalId,
    /// What has happened.
    pub input: Done,
    /// How often the same has followed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub again: u32,
    /// The lab did not have the certificates of its devices yet.
    #[serde(default, skip_serializing_if = "is_default")]
    pub early: bool,
}

/// What has happened. Most are an [`Input`] of that name. A password for a tool is a stand-in with its digest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[allow(missing_docs, reason = "`Input` explains those of the same name")]
pub enum Done {
    Line(String),
    /// A line that was not echoed.
    Hidden(String),
    Show(String),
    Hint,
    Check,
    Interrupt,
    EndOfInput,
    Tick,
    /// The job was answered for which the terminal waited. The answer follows from the job.
    Job,
    WaitUntil(LabTime),
    Connect,
    Skip(String),
    PutFile(MachineId, String, Option<String>),
    File(Option<Bytes>),
    Fault(String, NodeChange),
    AddHsm,
    Undo,
    Redo,
    /// The terminal was opened on this machine.
    Open(MachineId),
    /// The terminal was closed.
    Close,
    /// The learner has left the attempt for another one.
    Leave,
    /// Something has happened that is not recorded, so the attempt cannot be replayed.
    Gap,
}

/// An input that changes nothing but the time. The lesson looks at the lab after it, as after any other.
const WAIT: Done = Done::WaitUntil(LabTime::from_micros(0));

impl Attempt {
    /// Inputs that are recorded of one attempt, with their repetitions. A lesson takes a few hundred.
    pub const INPUTS_MAX: usize = 20_000;

    /// What they may weigh: about their bytes in a record. All of a browser's records share five million.
    const WEIGHT_MAX: usize = 300_000;

    /// Returns the number of its inputs, with their repetitions.
    pub fn count(inputs: &[Rc<Recorded>]) -> usize {
        inputs.iter().fold(0, |count, recorded| {
            count
                .saturating_add(recorded.again as usize)
                .saturating_add(1)
        })
    }

    /// Returns true if it is the other attempt, or has gone on from there.
    pub fn continues(&self, other: &Self) -> bool {
        let Some((last, before)) = other.inputs.split_last() else {
            return self.start == other.start;
        };
        let goes_on = |own: &Rc<Recorded>| {
            own.again >= last.again
                && Recorded {
                    again: last.again,
                    ..(**own).clone()
                } == **last
        };
        self.start == other.start
            && self.inputs.starts_with(before)
            && self.inputs.get(before.len()).is_some_and(goes_on)
    }

    fn push(&mut self, recorded: Recorded) {
        let weight: usize = self.inputs.iter().map(|recorded| recorded.weight()).sum();
        let is_full = weight + recorded.weight() > Self::WEIGHT_MAX
            || Self::count(&self.inputs) + 1 >= Self::INPUTS_MAX;
        let is_turn =
            |one: &Recorded| matches!(one.input, Done::Tick) && one.after == 0 && !one.early;
        match self.inputs.last_mut() {
            Some(last) if is_full && matches!(last.input, Done::Gap) => {}
            _ if is_full => self.inputs.push(Rc::new(Recorded {
                input: Done::Gap,
                ..recorded
            })),
            // A program that never ends has many turns.
            Some(last)
                if is_turn(last) && is_turn(&recorded) && last.terminal == recorded.terminal =>
            {
                *last = Rc::new(Recorded {
                    again: last.again + 1,
                    ..recorded
                });
            }
            _ => self.inputs.push(Rc::new(recorded)),
        }
    }
}

impl Recorded {
    fn weight(&self) -> usize {
        50 + match &self.input {
            Done::Line(text)
            | Done::Hidden(text)
            | Done::Show(text)
            | Done::PutFile(_, _, Some(text)) => text.len(),
            Done::File(Some(bytes)) => bytes.0.len(),
            _ => 0,
        }
    }
}

impl Lab {
    /// Records the attempts at the lesson of a lab that is at its start.
    pub fn record_from_start(&mut self) {
        if self.lesson.is_some() {
            self.begin_attempt();
        }
    }

    /// Records the attempts of a lab that was opened. `earlier` are those of any labs. Where none of them has led to
    /// this state, the attempt begins with a gap.
    pub fn record_after(&mut self, mut earlier: Vec<Rc<Attempt>>) {
        earlier.retain(|attempt| attempt.start == self.start);
        self.attempts = earlier;
        if self.lesson.is_some() {
            self.find_attempt(self.attempts.len());
        }
    }

    /// Returns the recorded attempts, the present one last.
    pub fn attempts(&self) -> &[Rc<Attempt>] {
        &self.attempts
    }

    /// Returns what the present attempt has come to.
    pub fn outcome(&self) -> Outcome {
        let mut done = self
            .progress()
            .map(|progress| progress.done().clone())
            .unwrap_or_default();
        // The end of an examination is the learner's word that it is done, and it may come while the page is closed.
        if let Some(step) = self.current_step()
            && self.is_exam()
            && self
                .terminals()
                .any(|terminal| self.waits_for_word(terminal))
        {
            done.insert(step.id.clone());
        }
        Outcome {
            clock: self.world().clock,
            tally: self.tally.clone(),
            done,
        }
    }

    fn begin_attempt(&mut self) {
        let number = self
            .attempts
            .iter()
            .map(|attempt| attempt.number)
            .max()
            .unwrap_or(0)
            .saturating_add(1);
        let attempt = Attempt {
            start: self.start.clone(),
            number,
            inputs: Vec::new(),
            outcome: self.outcome(),
        };
        self.attempts.push(Rc::new(attempt));
    }

    /// Goes on with the attempt that has led to the present state, among the first `count`.
    fn find_attempt(&mut self, count: usize) {
        let now = self.outcome();
        match self.attempts[..count]
            .iter()
            .rposition(|attempt| attempt.outcome == now)
        {
            Some(index) => {
                let found = self.attempts.remove(index);
                self.attempts.push(found);
            }
            None => {
                self.begin_attempt();
                self.record(FIRST_TERMINAL, Done::Gap);
            }
        }
    }

    /// Goes to the attempt to which the state belongs since an input: a new one, or an earlier one.
    pub(super) fn record_change_of_attempt(&mut self, terminal: TerminalId, is_new: bool) {
        match self.attempts.len() {
            0 => return,
            _ if is_new => self.begin_attempt(),
            count => self.find_attempt(count - 1),
        }
        // Undo leaves the terminals open that the other attempt had.
        for id in self.terminals().skip(1).collect::<Vec<_>>() {
            let is_connected = self
                .session(id)
                .is_some_and(|session| session.is_connected());
            self.record(
                id,
                Done::Open(if is_connected {
                    MachineId::Instance
                } else {
                    MachineId::Laptop
                }),
            );
        }
        self.record(terminal, WAIT);
    }

    /// Records an input before the lab handles it.
    pub(super) fn record_input(&mut self, at: LabTime, terminal: TerminalId, input: &Input) {
        if self.attempts.is_empty() {
            return;
        }
        let waiting = self
            .session(terminal)
            .and_then(|session| session.waiting(self.world()));
        let line = |line: &str| {
            let line = first_line(line);
            // Nobody reads a line while a program is busy, and it may be a password.
            let reader = self
                .session(terminal)
                .filter(|_| matches!(waiting, Some(Waiting::Line(_))));
            reader
                .map(|session| session.recorded(line, self.world()))
                .unwrap_or_default()
        };
        let within = |is_undo, done| {
            self.history
                .stays_in_attempt(is_undo)
                .map_or(WAIT, |stays| if stays { done } else { Done::Leave })
        };
        let done = match (input, &waiting) {
            (Input::Line(typed), Some(Waiting::Line(prompt))) if !prompt.echoes() => {
                Done::Hidden(line(typed))
            }
            (Input::Line(typed), _) => Done::Line(line(typed)),
            (Input::Show(typed), _) => Done::Show(line(typed)),
            (Input::Hint, _) => Done::Hint,
            (Input::Check, _) => Done::Check,
            (Input::Interrupt, _) => Done::Interrupt,
            (Input::EndOfInput, _) => Done::EndOfInput,
            (Input::Tick, Some(Waiting::Job(_))) if self.run_job.is_some() => Done::Job,
            (Input::Tick, _) => Done::Tick,
            (Input::Job(job, _), Some(Waiting::Job(awaited))) if job == awaited => Done::Job,
            (Input::Job(..), _) => WAIT,
            (Input::WaitUntil(time), _) => Done::WaitUntil(*time),
            (Input::Connect, _) => Done::Connect,
            (Input::Skip(step), _) => Done::Skip(step.clone()),
            (
                Input::PutFile {
                    machine,
                    path,
                    text,
                },
                _,
            ) => Done::PutFile(*machine, path.clone(), text.clone()),
            (Input::File(file), _) => Done::File(file.clone().ok().map(Bytes)),
            (Input::Fault { address, change }, _) => Done::Fault(address.clone(), change.clone()),
            (Input::AddHsm, _) => Done::AddHsm,
            (Input::Undo, _) => within(true, Done::Undo),
            (Input::Redo, _) => within(false, Done::Redo),
            (Input::Reset, _) => Done::Leave,
            // A terminal is recorded when it actually opens or closes. The other two aren't replayed.
            (
                Input::OpenTerminal
                | Input::CloseTerminal
                | Input::Draft(_)
                | Input::ReplaceWorld(_),
                _,
            ) => return,
        };
        self.record_after_time(
            at.micros().saturating_sub(self.world().clock.micros()),
            terminal,
            done,
        );
    }

    /// Records what takes no time.
    pub(super) fn record(&mut self, terminal: TerminalId, done: Done) {
        self.record_after_time(0, terminal, done);
    }

    fn record_after_time(&mut self, after: u64, terminal: TerminalId, input: Done) {
        let early = self.certificates.is_none();
        if let Some(attempt) = self.attempts.last_mut() {
            Rc::make_mut(attempt).push(Recorded {
                after,
                terminal,
                input,
                again: 0,
                early,
            });
        }
    }

    /// Records what the present attempt has come to.
    pub(super) fn record_outcome(&mut self) {
        if let Some(mut attempt) = self.attempts.pop() {
            Rc::make_mut(&mut attempt).outcome = self.outcome();
            self.attempts.push(attempt);
        }
    }

    /// Returns the job for which a terminal waits.
    pub fn awaited_job(&self, terminal: TerminalId) -> Option<Job> {
        match self.session(terminal)?.waiting(self.world())? {
            Waiting::Job(job) => Some(job),
            _ => None,
        }
    }

    /// Handles a recorded input once. `job` is the awaited job with its answer, for [`Done::Job`].
    pub fn replay(
        &mut self,
        recorded: &Recorded,
        job: Option<(Job, JobOutput)>,
        certificates: &Rc<Certificates>,
    ) {
        let (at, terminal) = (
            self.world().clock.plus_micros(recorded.after),
            recorded.terminal,
        );
        (self.certificates, self.run_job) =
            ((!recorded.early).then(|| Rc::clone(certificates)), None);
        self.state.world.salt.takes_stand_ins = true;
        let input = match recorded.input.clone() {
            Done::Line(line) | Done::Hidden(line) => Input::Line(line),
            Done::Show(line) => Input::Show(line),
            Done::Hint => Input::Hint,
            Done::Check => Input::Check,
            Done::Interrupt => Input::Interrupt,
            Done::EndOfInput => Input::EndOfInput,
            Done::Tick => Input::Tick,
            Done::Job => job.map_or(Input::Tick, |(job, answer)| Input::Job(job, answer)),
            Done::WaitUntil(time) => Input::WaitUntil(time),
            Done::Connect => Input::Connect,
            Done::Skip(step) => Input::Skip(step),
            Done::PutFile(machine, path, text) => Input::PutFile {
                machine,
                path,
                text,
            },
            Done::File(file) => Input::File(file.map(|bytes| bytes.0).ok_or(FileFailure)),
            Done::Fault(address, change) => Input::Fault { address, change },
            Done::AddHsm => Input::AddHsm,
            Done::Undo => Input::Undo,
            Done::Redo => Input::Redo,
            Done::Open(machine) => {
                let session = Session::shell(Client(terminal), machine, self.world());
                self.state.sessions.entry(terminal).or_insert(session);
                return;
            }
            Done::Close => return self.close_shell(terminal),
            Done::Leave | Done::Gap => return self.set_clock(at),
        };
        self.apply(at, terminal, input);
    }
}
