//! The interface of front ends: inputs go in, effects come out, and everything between is a plain value.
//!
//! A [`Lab`] is a world, the terminals that work on it, and the lesson with its progress. [`Lab::apply`] is
//! deterministic: the same start, inputs and times give the same effects.

pub mod chunks;
mod edits;
mod input;
mod lesson;
mod own;
mod parts;
mod recording;
mod save;
pub mod staging;
mod state;
mod terminals;
mod typing_mistakes;
mod undo;

use std::rc::Rc;

pub use chunks::{ChunkKey, ChunkReader, ChunkWriter};
pub use dojo_base::console::{Editing, Effect, Prompt, PromptKind};
use dojo_base::{
    clock::LabTime,
    console::Console,
    crypto::{Job, JobOutput},
};
use dojo_cluster::assets::Certificates;
pub use dojo_cluster::cloud::Fault;
pub use edits::FILE_MAX;
pub use input::{Input, LINE_MAX, LineError};
pub use own::{OWN_PREFIX, Own, Preparation};
pub use parts::{SavedParts, is_in_parts, named_chunks};
pub use recording::{Attempt, Done, Outcome, Recorded};
pub use save::{LoadError, SAVE_FORMAT, SavedLab};
pub use state::Start;

use self::{state::State, undo::UndoHistory};
pub use crate::host::NodeChange;
use crate::{
    course::{Counter, Lesson, Tally, WorldChange},
    host::World,
};

/// The number of a terminal of a lab.
pub type TerminalId = u32;

/// The terminal that every lab begins with.
pub const FIRST_TERMINAL: TerminalId = 1;

/// What runs cryptographic jobs in place. The page leaves them to its worker.
#[cfg(not(target_arch = "wasm32"))]
const RUN_JOB: Option<fn(&Job) -> JobOutput> = Some(dojo_jobs::run);
#[cfg(target_arch = "wasm32")]
const RUN_JOB: Option<fn(&Job) -> JobOutput> = None;

/// A world, its terminals, and the lesson with its progress.
#[derive(Clone, Debug)]
pub struct Lab {
    start: Start,
    lesson: Option<Rc<Lesson>>,
    /// Where the lesson is not one of the catalogue. It is saved with the lab.
    own: Option<Rc<Own>>,
    state: State,
    history: UndoHistory,
    tally: Tally,
    /// The recorded attempts, the present one last; none unless the front end asks for them. It saves them apart.
    attempts: Vec<Rc<Attempt>>,
    /// The texts of the devices' certificates. The front end sets them. They are not saved, and undo and reset keep
    /// them.
    certificates: Option<Rc<Certificates>>,
    /// See [`Lab::set_real_time`]. It isn't saved.
    real_time: Option<u64>,
    /// Runs the cryptographic jobs of programs. Without it the front end does.
    run_job: Option<fn(&Job) -> JobOutput>,
}

impl Lab {
    /// Returns a lab at its start, with the lesson that the start names. The sandbox has none.
    ///
    /// # Panics
    /// Where the lesson is missing or another one.
    pub fn new(start: Start, lesson: Option<Rc<Lesson>>) -> Self {
        start.assert_own(lesson.as_deref());
        let state = start.state(lesson.as_deref());
        Self::in_state(start, lesson, state)
    }

    /// Like [`Lab::new`], but skips any commands that the lesson runs to set up its scenario.
    ///
    /// # Panics
    /// As [`Lab::new`].
    #[deprecated(note = "use `Lab::new`")]
    pub fn new_without_prelude(start: Start, lesson: Option<Rc<Lesson>>) -> Self {
        start.assert_own(lesson.as_deref());
        let mut without_commands = lesson.as_deref().cloned();
        if let Some(lesson) = &mut without_commands {
            lesson
                .changes
                .retain(|change| !matches!(change.what, WorldChange::WasTyped(_)));
        }
        let state = start.state(without_commands.as_ref());
        Self::in_state(start, lesson, state)
    }

    fn in_state(start: Start, lesson: Option<Rc<Lesson>>, state: State) -> Self {
        let (history, tally, attempts) = (UndoHistory::default(), Tally::default(), Vec::new());
        Self {
            start,
            lesson,
            own: None,
            state,
            history,
            tally,
            attempts,
            certificates: None,
            real_time: None,
            run_job: RUN_JOB,
        }
    }

    /// Tells the lab the real Unix time, in seconds. A front end that serves real files calls this, because the dates
    /// in real certificates come from the real clock, which can be months away from lab time.
    pub fn set_real_time(&mut self, unix_seconds: u64) {
        self.real_time = Some(unix_seconds);
    }

    /// Hands the lab the texts of the devices' certificates. Without them `getCert` asks the learner to try again.
    pub fn set_certificates(&mut self, certificates: Rc<Certificates>) {
        self.certificates = Some(certificates);
    }

    /// Sets what runs the cryptographic jobs of programs. `None` leaves them to the front end, as the page does.
    pub fn run_jobs_with(&mut self, run: Option<fn(&Job) -> JobOutput>) {
        self.run_job = run;
    }

    /// Handles an input for a terminal. `at` is the present lab time; a time before the lab's own counts as now.
    ///
    /// Opening or closing a terminal, keeping a draft and replacing the world take no time and have no effects.
    pub fn apply(&mut self, at: LabTime, terminal: TerminalId, input: Input) -> Vec<Effect> {
        match input {
            Input::OpenTerminal => self.open_terminal(terminal),
            Input::CloseTerminal => self.close_terminal(terminal),
            Input::Draft(text) => {
                if let Some(session) = self.state.sessions.get_mut(&terminal) {
                    session.keep_draft(text, &mut self.state.world);
                }
            }
            Input::ReplaceWorld(world) => self.state.set_world(*world),
            input => return self.advance(at, terminal, input),
        }
        Vec::new()
    }

    /// Handles an input that moves the clock and that the lesson reacts to.
    fn advance(&mut self, at: LabTime, terminal: TerminalId, input: Input) -> Vec<Effect> {
        let mut console = Console::default();
        let input = self.permitted(input, &mut console);
        self.record_input(at, terminal, &input);
        self.set_clock(at);
        let cause = input.cause();
        match input {
            Input::Undo => self.undo(terminal, &mut console),
            Input::Redo => self.redo(terminal, &mut console),
            Input::Reset => self.reset(terminal, &mut console),
            Input::Skip(step) => self.skip(&step, &mut console),
            Input::WaitUntil(time) => self.state.world.clock = time.max(self.state.world.clock),
            Input::Hint => self.count(Counter::Hints, 1),
            Input::Check => {
                self.count(Counter::Checks, usize::from(!self.waits_for_word(terminal)))
            }
            Input::PutFile {
                machine,
                path,
                text,
            } => self.put_file(machine, &path, text, &mut console),
            Input::Fault { .. } | Input::AddHsm => self.change_hsms(input, &mut console),
            input => self.pass_to_program(terminal, input, &mut console),
        }
        let effects = self.finish_input(terminal, console, cause);
        self.record_outcome();
        effects
    }

    /// Returns the input, or one that does nothing if it's an invalid line or help that an exam doesn't allow.
    fn permitted(&self, input: Input, console: &mut Console) -> Input {
        if let Input::Line(line) | Input::Show(line) = &input
            && let Some(error) = LineError::of(terminals::first_line(line))
        {
            console.notice(error.to_string());
            return Input::WaitUntil(LabTime::default());
        }
        let is_help = matches!(
            input,
            Input::Show(_) | Input::Hint | Input::Undo | Input::Redo | Input::Reset
        );
        if !(is_help && self.is_exam()) {
            return input;
        }
        console.notice("You can't use \"Hint,\" \"Show me,\" \"Undo,\" \"Redo,\" or \"Start over\" during an exam.");
        Input::WaitUntil(LabTime::default())
    }

    /// Returns true in an examination.
    pub fn is_exam(&self) -> bool {
        self.start.exam.is_some()
    }

    /// Moves the clock forward, and counts the time that has passed.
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

    /// Returns the effects that show what a terminal waits for now. If the lesson is at a dead end, the coach says so
    /// again.
    pub fn resume(&self, terminal: TerminalId) -> Vec<Effect> {
        let dead_end = self
            .dead_end(terminal)
            .filter(|_| !self.is_exam())
            .map(|note| Effect::Coach(note.id.clone()));
        dead_end.into_iter().chain(self.waiting(terminal)).collect()
    }

    /// Returns where the lab started.
    pub fn start(&self) -> &Start {
        &self.start
    }

    /// Returns the world.
    pub fn world(&self) -> &World {
        &self.state.world
    }

    /// Applies [`Input::ReplaceWorld`].
    pub fn set_world(&mut self, world: World) {
        self.apply(
            self.world().clock,
            FIRST_TERMINAL,
            Input::ReplaceWorld(Box::new(world)),
        );
    }
}
