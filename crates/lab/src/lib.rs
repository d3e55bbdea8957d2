//! The whole simulation as a single value, which is deterministic and does no I/O.
//!
//! A [`Lab`] holds a [`World`], the terminals that are open on it, and the learner's progress
//! through a lesson. A front end creates one from a [`Start`], passes each [`Input`] to
//! [`Lab::apply`], and carries out the [`Effect`]s that come back. The lab is deterministic: the
//! same start, inputs, and timestamps always produce the same effects.
//!
//! Because all of its state is plain data, a lab can be saved at any point ([`Lab::save`] and
//! [`save::SavedLab`]), and undo simply restores an earlier copy. A lab can also record its inputs
//! as an [`Attempt`], which is replayed later to verify a result.

mod between_commands;
#[cfg(not(target_arch = "wasm32"))]
mod blocking;
mod command_record;
mod copy_mistakes;
pub mod course;
mod custom_lesson;
mod driver;
mod edits;
mod failure;
mod grading;
mod input;
mod lesson;
mod migrate;
mod notices;
mod passwords;
mod practice;
mod recording;
mod revision;
mod runner;
pub mod save;
pub mod staging;
mod state;
mod story;
mod terminals;
mod typing_mistakes;
mod undo;
mod waiting_lines;

use std::{ops::ControlFlow, rc::Rc};

#[cfg(not(target_arch = "wasm32"))]
pub use blocking::{BlockingRunner, run_blocking};
pub use custom_lesson::{CUSTOM_ID_PREFIX, CustomLesson, TaskOptions};
use dojo_base::console::Effect;
use dojo_base::{
    clock::LabTime,
    console::Console,
    crypto::{Job, JobOutput},
    event::ToolEvent,
    passwords::PasswordMemory,
    record::Record,
};
use dojo_cluster::assets::Certificates;
pub use driver::Driver;
pub use edits::FILE_MAX;
pub use failure::FailedCommand;
pub use grading::task_goals::{GoalResult, UNMET_PREFIX};
pub use input::{Input, LINE_MAX, LineError};
pub use recording::{Attempt, Outcome, RecordedInput, RecordingEntry};
pub use runner::ReplayRunner;
pub use state::Start;
pub use story::needs_first_stages;

use dojo_lesson::Lesson;
use dojo_world::World;

use self::{
    failure::FailureLog,
    passwords::{Asking, Prepared},
    state::State,
    undo::UndoHistory,
};
use crate::{
    course::{Counter, Exercise, ExerciseKind, InputSource, Tally},
    grading::damage::DamageCache,
};

/// Identifies a terminal within a lab. IDs count up from [`FIRST_TERMINAL`].
pub type TerminalId = u32;

/// The terminal that every lab starts with. It can't be closed.
pub const FIRST_TERMINAL: TerminalId = 1;

/// The default job runner. Native builds run cryptographic jobs directly, but the web app sends
/// them to a web worker.
#[cfg(not(target_arch = "wasm32"))]
const RUN_JOB: Option<fn(&Job) -> JobOutput> = Some(dojo_jobs::run);
#[cfg(target_arch = "wasm32")]
const RUN_JOB: Option<fn(&Job) -> JobOutput> = None;

/// A running simulation, including its environment, terminals, lesson progress, and undo history.
#[derive(Clone, Debug)]
pub struct Lab {
    start: Start,
    /// `None` in the sandbox and in a custom lesson.
    kind: Option<ExerciseKind>,
    lesson: Option<Rc<Lesson>>,
    /// A lesson that isn't built in. A saved lab embeds it, since it can't be looked up by ID.
    custom_lesson: Option<Rc<CustomLesson>>,
    state: State,
    history: UndoHistory,
    damage_cache: DamageCache,
    failures: FailureLog,
    tally: Tally,
    /// The recorded attempts, ending with the current one. Empty unless the front end has turned on
    /// recording. The front end saves them separately from the lab.
    attempts: Vec<Rc<Attempt>>,
    /// The HSMs' certificates, supplied by the front end. They aren't saved, and they survive undo
    /// and reset.
    certificates: Option<Rc<Certificates>>,
    /// The real Unix time in seconds, if the front end called [`Lab::set_real_time`]. It isn't
    /// saved.
    real_time: Option<u64>,
    /// Runs cryptographic jobs for programs. If `None`, the front end runs them.
    run_job: Option<fn(&Job) -> JobOutput>,
    /// The events since the last [`Lab::collect_events`], or `None` if no one has asked for them.
    events: Option<Vec<ToolEvent>>,
    /// What has run since [`Lab::restart_record`]. The console holds it during an input.
    record: Option<Box<Record>>,
    /// The passwords that have been entered outside the HSM tools. They aren't saved.
    passwords: PasswordMemory,
    asking: Asking,
}

impl Lab {
    /// Creates a lab in its starting state. Pass the lesson that `start` names, or `None` for the
    /// sandbox.
    ///
    /// # Panics
    /// Panics if `lesson` isn't the lesson that `start` names.
    pub fn new(start: Start, lesson: Option<Rc<Lesson>>) -> Self {
        start.assert_lesson_matches(lesson.as_deref());
        let state = start.initial_state(lesson.as_deref());
        Self::with_state(start, lesson, state).with_baseline()
    }

    fn with_state(start: Start, lesson: Option<Rc<Lesson>>, state: State) -> Self {
        let exercise = start.lesson.as_deref().and_then(Exercise::find_any);
        let mut lab = Self {
            start,
            kind: exercise.map(|exercise| exercise.kind),
            lesson,
            custom_lesson: None,
            state,
            history: UndoHistory::default(),
            damage_cache: DamageCache::default(),
            tally: Tally::default(),
            attempts: Vec::new(),
            certificates: None,
            real_time: None,
            run_job: RUN_JOB,
            failures: FailureLog::default(),
            events: None,
            record: None,
            passwords: PasswordMemory::default(),
            asking: Asking::default(),
        };
        lab.defer_scenario_verdict();
        lab
    }

    /// Sets the real Unix time, in seconds. Call this if the front end gives tools access to real
    /// files. Real certificates are dated by the real clock, which can be months off from lab time.
    pub fn set_real_time(&mut self, unix_seconds: u64) {
        self.real_time = Some(unix_seconds);
    }

    /// Supplies the HSMs' certificates. Until they're set, CMU's `getCert` command asks the learner
    /// to retry.
    pub fn set_certificates(&mut self, certificates: Rc<Certificates>) {
        self.certificates = Some(certificates);
    }

    /// Sets the function that runs cryptographic jobs. With `None`, which is the default in the web
    /// app, the lab returns [`Effect::RunJob`] and the front end runs the job.
    pub fn run_jobs_with(&mut self, run: Option<fn(&Job) -> JobOutput>) {
        self.run_job = run;
    }

    /// Returns the events that programs have reported since the previous call. The lab starts
    /// keeping them at the first call.
    pub fn collect_events(&mut self) -> Vec<ToolEvent> {
        self.events.replace(Vec::new()).unwrap_or_default()
    }

    /// Handles one input to a terminal and returns the effects for the front end to carry out. `at`
    /// is the current lab time. If it's earlier than the lab's clock, the clock doesn't change.
    ///
    /// Opening or closing a terminal, storing a draft or an answer, and replacing the world don't
    /// advance the clock and return no effects.
    pub fn apply(&mut self, at: LabTime, terminal: TerminalId, input: Input) -> Vec<Effect> {
        match input {
            Input::OpenTerminal => self.open_terminal(terminal),
            Input::CloseTerminal => self.close_terminal(terminal),
            Input::Draft(text) => {
                if let Some(session) = self.state.sessions.get_mut(&terminal) {
                    session.store_draft(text, &mut self.state.world);
                }
            }
            Input::Answered(step) => {
                if let Some(progress) = &mut self.state.progress {
                    progress.answered.insert(step);
                }
            }
            Input::ReplaceWorld(world) => self.state.set_world(*world),
            input => return self.advance(at, terminal, input),
        }
        Vec::new()
    }

    /// Advances the clock to `at`, handles the input, and then checks the lesson's goals.
    fn advance(&mut self, at: LabTime, terminal: TerminalId, input: Input) -> Vec<Effect> {
        if input.is_for_program()
            && let Some(mut effects) = self.cancel_unsaved(at, terminal)
        {
            if input.line().is_some() {
                effects.extend(self.advance(at, terminal, input));
            }
            return effects;
        }

        let mut console = Console::default();
        let input = self.filter_input(input, &mut console);
        let ControlFlow::Continue(prepared) = self.prepare(at, terminal, input, &mut console)
        else {
            let mut effects = console.into_effects();
            effects.extend(self.waiting_effect(terminal));
            return effects;
        };
        self.handle(at, terminal, prepared, console)
    }

    fn handle(
        &mut self,
        at: LabTime,
        terminal: TerminalId,
        Prepared {
            input,
            echo,
            recorded,
        }: Prepared,
        mut console: Console,
    ) -> Vec<Effect> {
        self.record_input(at, terminal, &input, &recorded);
        self.align_baseline();
        self.set_clock(at);

        let cause = match input {
            Input::Interrupt if self.has_unsaved_program(terminal) => InputSource::Other,
            _ => input.cause(),
        };
        match input {
            Input::Undo => self.undo(terminal, &mut console),
            Input::Redo => self.redo(terminal, &mut console),
            Input::Reset => self.reset(terminal, &mut console),
            Input::Skip(step) => self.skip(&step, &mut console),
            Input::WaitUntil(time) => self.state.world.clock = time.max(self.state.world.clock),
            Input::Hint => self.count(Counter::Hints, 1),
            Input::CheckOff => self.check_off(),
            Input::MarkFailed => self.mark_failed(),
            Input::Stop => self.stop(&mut console),
            Input::Check => {
                if !self.awaits_confirmation(terminal) {
                    self.count(Counter::FailedChecks, 1);
                }
            }
            Input::PutFile {
                machine,
                path,
                text: Some(text),
            } if self.is_editing(terminal, machine, &path) => {
                if let Some(session) = self.state.sessions.get_mut(&terminal) {
                    session.save_in_editor(text, &mut self.state.world, &mut console);
                }
            }
            Input::PutFile {
                machine,
                path,
                text,
            } => self.put_file(machine, &path, text, &mut console),
            Input::Fault { .. } | Input::AddHsm => self.change_hsms(input, &mut console),
            input => self.pass_to_program(terminal, input, echo, &recorded, &mut console),
        }
        self.share_passwords();
        self.remember_accepted_passwords();

        let effects = self.finish_input(terminal, console, cause);
        self.record_joined_passwords();
        self.record_outcome();
        effects
    }

    /// Replaces a rejected input with a no-op and prints a notice explaining why. Invalid lines are
    /// rejected, as are requests for help during an exam. Other inputs are returned unchanged.
    fn filter_input(&self, input: Input, console: &mut Console) -> Input {
        if let Input::Line(line) | Input::Show(line) = &input
            && let Some(error) = LineError::check(terminals::first_line(line))
        {
            console.notice(error.to_string());
            return Input::WaitUntil(LabTime::default());
        }

        let is_help = matches!(
            input,
            Input::Show(_) | Input::Hint | Input::Undo | Input::Redo | Input::Reset
        );
        if is_help && self.is_exam() {
            console.notice(
                "You can't use \"Hint,\" \"Show me,\" \"Undo,\" \"Redo,\" or \"Start over\" during \
                 an exam.",
            );
            return Input::WaitUntil(LabTime::default());
        }
        if matches!(input, Input::Check) && self.is_scenario_exam() {
            console.notice("Your work is checked after the exam ends.");
            return Input::WaitUntil(LabTime::default());
        }
        if matches!(input, Input::Show(_)) && self.is_unaided() {
            console.notice("\"Show me\" isn't available in an unaided lesson.");
            return Input::WaitUntil(LabTime::default());
        }
        input
    }

    /// Returns `true` in a lesson's unaided version, even if the learner has asked for a hint.
    pub fn is_unaided(&self) -> bool {
        self.lesson().is_some_and(|lesson| lesson.unaided)
    }

    /// Returns `true` in exam mode, which disables hints, demonstrations, coach notes, and undo.
    pub fn is_exam(&self) -> bool {
        self.start.exam.is_some()
    }

    /// Advances the clock to `at`, never backward, and adds the elapsed time to the tally.
    fn set_clock(&mut self, at: LabTime) {
        let clock = &mut self.state.world.clock;
        let before = *clock;
        *clock = before.max(at);
        let micros = clock.micros() - before.micros();
        self.count(
            Counter::Millis,
            usize::try_from(micros / 1000).unwrap_or(usize::MAX),
        );
        self.state.world.settle();
    }

    /// Returns the effects that a front end needs when it starts displaying a terminal, such as the
    /// current prompt. If the lesson can no longer be completed, the list includes a coach note
    /// explaining why (except during an exam).
    pub fn resume(&self, terminal: TerminalId) -> Vec<Effect> {
        let mut effects = Vec::new();
        if let Some(note) = self.dead_end(terminal)
            && !self.is_exam()
        {
            effects.push(Effect::Coach(note.id.clone()));
        }
        effects.extend(self.waiting_effect(terminal));
        effects
    }

    /// Returns the lab's starting parameters, such as its preset and lesson.
    pub fn start(&self) -> &Start {
        &self.start
    }

    /// Returns the current state of the machines, the AWS account, and the clock.
    pub fn world(&self) -> &World {
        &self.state.world
    }

    /// Replaces the world without advancing the clock. Shorthand for [`Input::ReplaceWorld`].
    pub fn set_world(&mut self, world: World) {
        self.apply(
            self.world().clock,
            FIRST_TERMINAL,
            Input::ReplaceWorld(Box::new(world)),
        );
    }
}
