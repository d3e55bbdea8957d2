//! Recording and replaying attempts at a lesson.
//!
//! Replaying an attempt's inputs in a new lab with the same [`Start`] reproduces its outcome.
//! **Start over** begins a new attempt, and undoing it resumes the previous attempt.
//!
//! Each input is recorded with the simulated time since the previous one. A password is recorded as
//! a stand-in that contains its digest, which `Secret::new` accepts. Only a job that used a
//! passphrase is recorded with its output.

use std::{collections::BTreeSet, rc::Rc};

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    console::Effect,
    crypto::{Job, JobOutput},
    passwords::JoinedPasswords,
    program::{FileFailure, Waiting},
    saved::{self, is_default},
};
use dojo_cluster::{assets::Certificates, hsm::Client};
use dojo_machine::MachineId;
use dojo_world::{NodeChange, Session};
use serde::{Deserialize, Serialize};

use super::{FIRST_TERMINAL, GoalResult, Input, Lab, Start, TerminalId, undo::Snapshot};
use crate::{
    course::{Counter, Tally},
    migrate,
};

/// A recording of one attempt at a lesson, with everything needed to replay it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Attempt {
    /// The starting parameters, used to create a fresh lab for replay.
    pub start: Start,
    /// The lesson revision to pass to [`Lab::at_revision`] for replay. Only an attempt from 0.1.2
    /// or earlier can lack one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revision: Option<u32>,
    /// The attempt's sequence number within its lab, starting at 1.
    pub number: u32,
    /// The recorded inputs, oldest first.
    pub inputs: Vec<Rc<RecordingEntry>>,
    /// A summary of the attempt's progress after the latest input.
    pub outcome: Outcome,
}

impl Attempt {
    /// Returns the lesson revision whose steps the attempt is graded against.
    pub fn graded_revision(&self) -> u32 {
        migrate::replayed_revision(&self.start, self.revision)
    }
}

/// A summary of an attempt's progress. When a saved lab is reopened, this identifies which recorded
/// attempt to continue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    /// The lab time when this summary was taken.
    pub clock: LabTime,
    /// The elapsed time and the counts of commands, hints, and mistakes.
    pub tally: Tally,
    /// The IDs of the completed steps.
    #[serde(rename = "done")]
    pub completed_steps: BTreeSet<String>,
    /// The status of each goal condition if the lab is running a task. Attempts recorded by the
    /// 2026-12-26 release don't have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goals: Vec<GoalResult>,
    /// The status of each problem and safeguard in a repair drill or a scenario exam. Attempts
    /// recorded by the 2026-12-26 release don't have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repairs: Vec<GoalResult>,
}

impl Outcome {
    /// Returns `true` if both summaries were taken at the same point in an attempt. This ignores
    /// `goals` and `repairs`, which older attempts lack.
    fn is_same_point(&self, other: &Self) -> bool {
        self.clock == other.clock
            && self.tally == other.tally
            && self.completed_steps == other.completed_steps
    }
}

/// One entry in an attempt's recording: an input, when it arrived, and which terminal received it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RecordingEntry {
    /// The lab time since the previous input finished, in microseconds.
    #[serde(rename = "after")]
    pub delay_micros: u64,
    /// The terminal that received the input.
    pub terminal: TerminalId,
    /// The input to replay.
    pub input: RecordedInput,
    /// How many times the input repeated after its first occurrence. Consecutive timer ticks are
    /// merged into one entry with a repeat count.
    #[serde(rename = "again", default, skip_serializing_if = "is_default")]
    pub repeats: u32,
    /// Whether the input arrived before the front end had supplied the HSMs' certificates.
    #[serde(rename = "early", default, skip_serializing_if = "is_default")]
    pub before_certificates: bool,
    /// The output of a job that used a passphrase, as JSON. A replay can't run such a job.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub job_output: Option<String>,
    /// The passwords that the shell first put together while it handled the input.
    #[serde(default, skip_serializing_if = "JoinedPasswords::is_empty")]
    pub joined_passwords: JoinedPasswords,
}

/// The saved form of an input. Most variants mirror the [`Input`] variant of the same name. A
/// password is replaced by a stand-in that contains its digest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[allow(missing_docs, reason = "undocumented variants mirror those of `Input`")]
pub enum RecordedInput {
    Line(String),
    /// A line that was entered at a prompt that doesn't echo, such as a password prompt.
    Hidden(String),
    Show(String),
    Hint,
    Check,
    Interrupt,
    EndOfInput,
    Tick,
    /// The terminal's pending cryptographic job finished. Replay recomputes its output, unless
    /// that's in [`RecordingEntry::job_output`].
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
    /// The lab was reopened without the state of the processes with these IDs, because it had a
    /// password in it. The next input is the Ctrl-C that ends them.
    Forget(Vec<u32>),
    /// The terminal was opened. Holds the machine that its shell runs on.
    Open(MachineId),
    /// The terminal was closed.
    Close,
    /// The learner switched to another attempt, either by choosing **Start over** or by undoing or
    /// redoing that choice.
    Leave,
    /// Some inputs are missing from the recording here, so the attempt can't be replayed.
    Gap,
}

/// A no-op input. It only advances the clock, although the lesson's goals are still checked
/// afterward.
const NO_OP: RecordedInput = RecordedInput::WaitUntil(LabTime::from_micros(0));

impl Attempt {
    /// The maximum number of inputs in one attempt, including repeats. A typical lesson needs a few
    /// hundred.
    pub(crate) const INPUTS_MAX: usize = 20_000;

    /// The approximate size limit for one attempt's saved inputs, in bytes. Attempts share about
    /// 5 MB of browser storage with everything else that the web app saves.
    const BYTES_MAX: usize = 300_000;

    /// Counts the inputs in a recording, including repeats.
    pub fn count_inputs(inputs: &[Rc<RecordingEntry>]) -> usize {
        inputs.iter().fold(0, |count, recorded| {
            count
                .saturating_add(recorded.repeats as usize)
                .saturating_add(1)
        })
    }

    /// Returns `true` if this attempt is identical to `other` or extends it with more inputs. Only
    /// the starting parameters and inputs are compared.
    pub fn continues(&self, other: &Self) -> bool {
        if self.start != other.start || self.revision != other.revision {
            return false;
        }
        let Some((last, prefix)) = other.inputs.split_last() else {
            return true;
        };
        let Some(counterpart) = self.inputs.get(prefix.len()) else {
            return false;
        };

        // The matching entry in this attempt may have a higher repeat count than `other`'s last.
        let with_same_repeats = RecordingEntry {
            repeats: last.repeats,
            ..RecordingEntry::clone(counterpart)
        };
        self.inputs.starts_with(prefix)
            && counterpart.repeats >= last.repeats
            && with_same_repeats == **last
    }

    /// Appends an entry, or records a [`RecordedInput::Gap`] if the recording is full.
    fn push(&mut self, entry: RecordingEntry) {
        let size: usize = self.inputs.iter().map(|entry| entry.estimated_size()).sum();
        let is_full = size + entry.estimated_size() > Self::BYTES_MAX
            || Self::count_inputs(&self.inputs) + 1 >= Self::INPUTS_MAX;
        if is_full {
            let ends_with_gap = self
                .inputs
                .last()
                .is_some_and(|last| matches!(last.input, RecordedInput::Gap));
            if !ends_with_gap {
                self.inputs.push(Rc::new(RecordingEntry {
                    input: RecordedInput::Gap,
                    ..entry
                }));
            }
            return;
        }

        // A program that never exits produces a long run of ticks, so merge them into one entry.
        if let Some(last) = self.inputs.last_mut()
            && last.is_immediate_tick()
            && entry.is_immediate_tick()
            && last.terminal == entry.terminal
        {
            *last = Rc::new(RecordingEntry {
                repeats: last.repeats + 1,
                ..entry
            });
        } else {
            self.inputs.push(Rc::new(entry));
        }
    }
}

impl RecordingEntry {
    /// The approximate size of a saved entry without its text or file contents, in bytes.
    const OVERHEAD_BYTES: usize = 50;

    fn estimated_size(&self) -> usize {
        let payload = match &self.input {
            RecordedInput::Line(text)
            | RecordedInput::Hidden(text)
            | RecordedInput::Show(text)
            | RecordedInput::PutFile(_, _, Some(text)) => text.len(),
            RecordedInput::File(Some(bytes)) => bytes.0.len(),
            _ => 0,
        };
        let joined = self.joined_passwords.iter();
        Self::OVERHEAD_BYTES
            + payload
            + self.job_output.as_ref().map_or(0, String::len)
            + joined
                .map(|(text, whole)| text.len() + whole.len())
                .sum::<usize>()
    }

    fn is_immediate_tick(&self) -> bool {
        matches!(self.input, RecordedInput::Tick)
            && self.delay_micros == 0
            && !self.before_certificates
            && self.joined_passwords.is_empty()
    }
}

impl Lab {
    /// Turns on recording for a newly created lab. Does nothing in the sandbox or a practice lab.
    pub fn start_recording(&mut self) {
        if self.is_recordable() {
            self.begin_attempt();
        }
    }

    /// Turns on recording for a reopened lab, resuming the attempt in `earlier` that led to its
    /// current state. If there's no such attempt, this begins a new one and marks it as missing
    /// some inputs. Attempts that belong to other labs are ignored.
    pub fn resume_recording(&mut self, mut earlier: Vec<Rc<Attempt>>) {
        earlier.retain(|attempt| attempt.start == self.start);
        self.attempts = earlier;
        if self.is_recordable() {
            self.resume_attempt(self.attempts.len());
        }
    }

    fn is_recordable(&self) -> bool {
        self.lesson.is_some() && !self.is_runbook_practice()
    }

    /// Returns the recorded attempts, ending with the current one.
    pub fn attempts(&self) -> &[Rc<Attempt>] {
        &self.attempts
    }

    /// Returns the current attempt's lab time, tally, and completed steps.
    pub fn outcome(&self) -> Outcome {
        let mut completed_steps = self
            .progress()
            .map(|progress| progress.done().clone())
            .unwrap_or_default();

        // An exam has no **I'm done** button and can time out while the web app is closed. So count
        // the current step as complete if it's only waiting for that confirmation.
        if let Some(step) = self.current_step()
            && self.is_exam()
            && !self.is_scenario_exam()
            && self
                .terminals()
                .any(|terminal| self.awaits_confirmation(terminal))
        {
            completed_steps.insert(step.id.clone());
        }

        // The steps before a repair only suggest where to look, so an exam doesn't require them.
        let repairs = [self.drill_goals(), self.scenario_goals()].concat();
        if let Some(lesson) = self.lesson().filter(|_| !repairs.is_empty())
            && self.is_exam()
            && repairs.iter().all(|goal| goal.met)
        {
            completed_steps.extend(lesson.steps.iter().map(|step| step.id.clone()));
        }

        // A practice attempt ends when it's complete, so later changes don't count against it. An
        // exam is graded on its final state.
        let mut goals = self.task_goals();
        if !self.is_exam() && self.tally.get(Counter::Completed) > 0 {
            for goal in &mut goals {
                goal.met = true;
            }
        }

        Outcome {
            clock: self.world().clock,
            tally: self.tally.clone(),
            completed_steps,
            goals,
            repairs,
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
            revision: Some(self.revision()),
            number,
            inputs: Vec::new(),
            outcome: self.outcome(),
        };
        self.attempts.push(Rc::new(attempt));
    }

    /// Resumes the attempt that led to the current state, searching only the first `count`
    /// attempts. If none matches, begins a new one that starts with a [`RecordedInput::Gap`].
    fn resume_attempt(&mut self, count: usize) {
        let outcome = self.outcome();
        let revision = migrate::replayed_revision(&self.start, Some(self.revision()));
        let matching = self.attempts[..count].iter().rposition(|attempt| {
            attempt.graded_revision() == revision && attempt.outcome.is_same_point(&outcome)
        });
        if let Some(index) = matching {
            let attempt = self.attempts.remove(index);
            self.attempts.push(attempt);
        } else {
            self.begin_attempt();
            self.record(FIRST_TERMINAL, RecordedInput::Gap);
        }
    }

    /// Switches recording to a new attempt after a reset (`is_new`), or to an existing attempt
    /// after a reset is undone or redone.
    pub(super) fn switch_attempt(&mut self, terminal: TerminalId, is_new: bool) {
        if self.attempts.is_empty() {
            return;
        }
        if is_new {
            self.begin_attempt();
        } else {
            self.resume_attempt(self.attempts.len() - 1);
        }

        // Terminals can stay open across the switch. Record every terminal after the first as newly
        // opened, so that it also exists when this attempt is replayed on its own.
        for id in self.terminals().skip(1).collect::<Vec<_>>() {
            let is_connected = self
                .session(id)
                .is_some_and(|session| session.is_connected());
            let machine = if is_connected {
                MachineId::Instance
            } else {
                MachineId::Laptop
            };
            self.record(id, RecordedInput::Open(machine));
        }
        self.record(terminal, NO_OP);
    }

    /// Records an input if recording is on. `line` is its line, with stand-ins for any passwords.
    /// Call this before the lab handles the input.
    pub(super) fn record_input(
        &mut self,
        at: LabTime,
        terminal: TerminalId,
        input: &Input,
        line: &str,
    ) {
        if self.attempts.is_empty() {
            return;
        }

        let waiting = self
            .session(terminal)
            .and_then(|session| session.waiting(self.world()));
        let redact = || match (self.session(terminal), &waiting) {
            (Some(session), Some(Waiting::Line(_))) => session.line_to_record(line, self.world()),
            // A busy program ignores the line. It could be a password, so leave out the text.
            _ => String::new(),
        };
        let undo_or_redo = |next: Option<&Snapshot>, input| match next {
            Some(snapshot) if snapshot.is_same_attempt() => input,
            Some(_) => RecordedInput::Leave,
            None => NO_OP,
        };

        let recorded = match (input, &waiting) {
            (Input::Line(_), Some(Waiting::Line(prompt))) if !prompt.echoes() => {
                RecordedInput::Hidden(redact())
            }
            (Input::Line(_), _) => RecordedInput::Line(redact()),
            (Input::Show(_), _) => RecordedInput::Show(redact()),
            (Input::Hint, _) => RecordedInput::Hint,
            (Input::Check, _) => RecordedInput::Check,
            (Input::Interrupt, _) => RecordedInput::Interrupt,
            (Input::EndOfInput, _) => RecordedInput::EndOfInput,
            (Input::Tick, Some(Waiting::Job(_))) if self.run_job.is_some() => RecordedInput::Job,
            (Input::Tick, _) => RecordedInput::Tick,
            (Input::Job(job, _), Some(Waiting::Job(awaited))) if job == awaited => {
                RecordedInput::Job
            }
            (Input::Job(..) | Input::CheckOff | Input::MarkFailed | Input::Stop, _) => NO_OP,
            (Input::WaitUntil(time), _) => RecordedInput::WaitUntil(*time),
            (Input::Connect, _) => RecordedInput::Connect,
            (Input::Skip(step), _) => RecordedInput::Skip(step.clone()),
            (
                Input::PutFile {
                    machine,
                    path,
                    text,
                },
                _,
            ) => RecordedInput::PutFile(*machine, path.clone(), text.clone()),
            (Input::File(file), _) => RecordedInput::File(file.clone().ok().map(Bytes)),
            (Input::Fault { address, change }, _) => {
                RecordedInput::Fault(address.clone(), change.clone())
            }
            (Input::AddHsm, _) => RecordedInput::AddHsm,
            (Input::Undo, _) => undo_or_redo(self.history.next_undo(), RecordedInput::Undo),
            (Input::Redo, _) => undo_or_redo(self.history.next_redo(), RecordedInput::Redo),
            (Input::Reset, _) => RecordedInput::Leave,
            // `open_terminal` and `close_terminal` record their own entries, and only if they
            // succeed. Drafts, answers, and world replacements aren't replayed.
            (
                Input::OpenTerminal
                | Input::CloseTerminal
                | Input::Draft(_)
                | Input::Answered(_)
                | Input::ReplaceWorld(_),
                _,
            ) => return,
        };

        let delay = at.micros().saturating_sub(self.world().clock.micros());
        self.record_with_delay(delay, terminal, recorded);
    }

    /// Records an input that doesn't advance the clock.
    pub(super) fn record(&mut self, terminal: TerminalId, input: RecordedInput) {
        self.record_with_delay(0, terminal, input);
    }

    fn record_with_delay(&mut self, delay_micros: u64, terminal: TerminalId, input: RecordedInput) {
        if let Some(attempt) = self.attempts.last_mut() {
            Rc::make_mut(attempt).push(RecordingEntry {
                delay_micros,
                terminal,
                input,
                repeats: 0,
                before_certificates: self.certificates.is_none(),
                job_output: None,
                joined_passwords: JoinedPasswords::new(),
            });
        }
    }

    /// Returns the entry for the input that's being handled, if it was recorded.
    fn current_entry(&mut self) -> Option<&mut RecordingEntry> {
        let entry = Rc::make_mut(self.attempts.last_mut()?).inputs.last_mut()?;
        (!matches!(entry.input, RecordedInput::Gap)).then(|| Rc::make_mut(entry))
    }

    pub(super) fn record_job_output(&mut self, job: &Job, output: &JobOutput) {
        if let Some(entry) = self.current_entry()
            && matches!(entry.input, RecordedInput::Job)
            && job.clone().passphrase_mut().is_some()
        {
            entry.job_output = Some(saved::write(output));
        }
    }

    pub(super) fn record_joined_passwords(&mut self) {
        if self.world().salt.accepts_stand_ins {
            return;
        }
        let mut joined = self.passwords.take_joined();
        let earlier = self.attempts.last().map_or(&[][..], |it| &it.inputs);
        joined.retain(|key, _| {
            !earlier
                .iter()
                .any(|it| it.joined_passwords.contains_key(key))
        });
        if !joined.is_empty()
            && let Some(entry) = self.current_entry()
        {
            entry.joined_passwords.extend(joined);
        }
    }

    pub(super) fn record_outcome(&mut self) {
        if let Some(mut attempt) = self.attempts.pop() {
            Rc::make_mut(&mut attempt).outcome = self.outcome();
            self.attempts.push(attempt);
        }
    }

    /// Returns the cryptographic job that a terminal is waiting for, if any.
    pub fn awaited_job(&self, terminal: TerminalId) -> Option<Job> {
        match self.session(terminal)?.waiting(self.world())? {
            Waiting::Job(job) => Some(job),
            _ => None,
        }
    }

    /// Replays a recorded input once, regardless of its repeat count. For [`RecordedInput::Job`],
    /// run the [awaited job](Lab::awaited_job) first and pass both the job and its output in `job`.
    /// Returns the effects, such as the output that the learner saw.
    pub fn replay(
        &mut self,
        recorded: &RecordingEntry,
        job: Option<(Job, JobOutput)>,
        certificates: &Rc<Certificates>,
    ) -> Vec<Effect> {
        let at = self.world().clock.plus_micros(recorded.delay_micros);
        let terminal = recorded.terminal;
        self.certificates = (!recorded.before_certificates).then(|| Rc::clone(certificates));
        self.run_job = None;
        self.state.world.salt.accepts_stand_ins = true;
        for (key, stand_in) in recorded.joined_passwords.clone() {
            self.passwords.insert_joined(key, stand_in);
        }
        let job = job.map(|(job, output)| {
            let recorded = recorded
                .job_output
                .as_deref()
                .filter(|_| job.clone().passphrase_mut().is_some());
            (
                job,
                recorded
                    .and_then(|json| saved::read(json).ok())
                    .unwrap_or(output),
            )
        });

        let input = match recorded.input.clone() {
            RecordedInput::Line(line) | RecordedInput::Hidden(line) => Input::Line(line),
            RecordedInput::Show(line) => Input::Show(line),
            RecordedInput::Hint => Input::Hint,
            RecordedInput::Check => Input::Check,
            RecordedInput::Interrupt => Input::Interrupt,
            RecordedInput::EndOfInput => Input::EndOfInput,
            RecordedInput::Tick => Input::Tick,
            RecordedInput::Job => job.map_or(Input::Tick, |(job, output)| Input::Job(job, output)),
            RecordedInput::WaitUntil(time) => Input::WaitUntil(time),
            RecordedInput::Connect => Input::Connect,
            RecordedInput::Skip(step) => Input::Skip(step),
            RecordedInput::PutFile(machine, path, text) => Input::PutFile {
                machine,
                path,
                text,
            },
            RecordedInput::File(file) => Input::File(file.map(|bytes| bytes.0).ok_or(FileFailure)),
            RecordedInput::Fault(address, change) => Input::Fault { address, change },
            RecordedInput::AddHsm => Input::AddHsm,
            RecordedInput::Undo => Input::Undo,
            RecordedInput::Redo => Input::Redo,
            RecordedInput::Open(machine) => {
                let session = Session::shell(Client(terminal), machine, self.world());
                self.state.sessions.entry(terminal).or_insert(session);
                return Vec::new();
            }
            RecordedInput::Forget(ids) => {
                if let Some(session) = self.state.sessions.get_mut(&terminal) {
                    session.forget_programs(&ids);
                }
                return Vec::new();
            }
            RecordedInput::Close => Input::CloseTerminal,
            RecordedInput::Leave | RecordedInput::Gap => {
                self.set_clock(at);
                return Vec::new();
            }
        };
        self.apply(at, terminal, input)
    }
}
