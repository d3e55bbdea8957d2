//! A terminal for tests: types lines into a lab and keeps what a person would see.

use std::{
    cell::RefCell,
    collections::BTreeMap,
    rc::Rc,
    sync::{Mutex, PoisonError},
};

use dojo_lesson::{loader, loader::Authored};
use hsm_dojo::{
    assets::Certificates,
    authoring::script::{self, Stage},
    clock::LabTime,
    cloudhsm_cli::Environment,
    console::Console,
    course,
    course::{Exercise, Lesson, Scene},
    crypto::{Job, JobOutput},
    event::{Rejection, ToolEvent},
    host::{ClientFiles, Flavour, Preset, Session, Tool, World},
    hsm::Client,
    lab::{Effect, FIRST_TERMINAL, Input, Lab, LoadError, PromptKind, SavedLab, Start, TerminalId},
    program::{FileFailure, FileRequest, Waiting},
    saved,
    view::Screen,
};

/// The lesson of a start, as it is written now: after a change of its file nothing has to be compiled.
fn lesson(start: &Start) -> Option<Rc<Lesson>> {
    thread_local! {
        static LESSONS: RefCell<BTreeMap<String, Rc<Lesson>>> = RefCell::default();
    }
    let id = start.lesson.as_deref()?;
    LESSONS.with_borrow_mut(|lessons| {
        if !lessons.contains_key(id) {
            let written =
                authored(id).map(|authored| saved::read(&saved::write(&authored.lesson)).unwrap());
            lessons.insert(
                id.to_owned(),
                Rc::new(written.or_else(|| course::built_in(id))?),
            );
        }
        lessons.get(id).cloned()
    })
}

/// The lesson of a file of `static/courses` with its scripts, as it is written now; `None` if there is no such file.
pub fn authored(id: &str) -> Option<Authored> {
    let text = course_file(id)?;
    let shared = course_file("shared")?;
    let loaded = loader::load_all(&format!("{id}.toml"), &text, ("shared.toml", &shared));
    loaded
        .unwrap_or_else(|error| panic!("{error}"))
        .into_iter()
        .find(|version| version.lesson.id == id)
}

/// Reads the file in `static/courses` that defines a lesson. Its Linux and Windows versions share one file.
pub fn course_file(id: &str) -> Option<String> {
    let name = id.trim_end_matches("-linux").trim_end_matches("-windows");
    std::fs::read_to_string(format!(
        "{}/static/courses/{name}.toml",
        env!("CARGO_MANIFEST_DIR")
    ))
    .ok()
}

/// Opens a saved lab with its lesson.
pub fn load(text: &str) -> Result<Lab, LoadError> {
    let saved = SavedLab::read(text)?;
    let lesson = lesson(saved.start());
    Ok(equipped(saved.open(lesson)))
}

/// Returns a lab with the certificates of its devices, as the native front ends hand them over.
fn equipped(mut lab: Lab) -> Lab {
    lab.set_certificates(Rc::new(Certificates::built_in()));
    lab.run_jobs_with(Some(run_job));
    lab
}

/// Runs a cryptographic job, and remembers the answer, which depends on nothing but the job. Many tests make the same
/// keys, and the search for one takes a second.
pub fn run_job(job: &Job) -> JobOutput {
    static ANSWERS: Mutex<BTreeMap<String, JobOutput>> = Mutex::new(BTreeMap::new());
    let answers = || ANSWERS.lock().unwrap_or_else(PoisonError::into_inner);
    let name = format!("{job:?}");
    let known = answers().get(&name).cloned();
    known.unwrap_or_else(|| {
        let answer = dojo_jobs::run(job);
        answers().insert(name, answer.clone());
        answer
    })
}

pub const START_COMMANDS: [&str; 2] = script::START_CMU;

/// A lab with its first terminal, and everything that its front end was given.
#[derive(Clone)]
pub struct Terminal {
    pub lab: Lab,
    /// The screen as text, echo and prompts included.
    pub screen: String,
    /// The screen as a front end keeps it.
    pub stored: Screen,
    /// Notices of the simulator.
    pub notices: Vec<String>,
    /// Notes of the coach, by id.
    pub notes: Vec<String>,
    /// Exit statuses.
    pub exits: Vec<i32>,
}

impl Terminal {
    pub fn new(start: Start) -> Self {
        let lesson = lesson(&start);
        Self::of(equipped(Lab::new(start, lesson)))
    }

    /// A terminal of a lab in its present state. A busy program runs to its next prompt.
    pub fn of(lab: Lab) -> Self {
        let mut terminal = Self {
            lab,
            screen: String::new(),
            stored: Screen::default(),
            notices: Vec::new(),
            notes: Vec::new(),
            exits: Vec::new(),
        };
        let first = terminal.lab.resume(FIRST_TERMINAL);
        terminal.show(first);
        terminal
    }

    /// The sandbox on Linux.
    pub fn sandbox(preset: Preset) -> Self {
        Self::new(Start::sandbox(preset, Flavour::Linux, 1))
    }

    /// A lesson from its start.
    pub fn lesson(id: &str) -> Self {
        Self::new(Start::lesson(Exercise::find(id).unwrap(), 1).unwrap())
    }

    /// A lesson in which the steps before `step` are solved. A thread solves each step once, and copies the result.
    pub fn before(id: &str, step: &str) -> Self {
        thread_local! {
            static SOLVED: RefCell<BTreeMap<[String; 2], Terminal>> = RefCell::default();
        }
        let name = [id.to_owned(), step.to_owned()];
        if let Some(solved) = SOLVED.with_borrow(|solved| solved.get(&name).cloned()) {
            return solved;
        }
        let start = Self::lesson(id);
        let steps = &start.lab.lesson().unwrap().steps;
        let index = steps
            .iter()
            .position(|other| other.id == step)
            .unwrap_or_else(|| panic!("there is no step {step}"));
        let terminal = match index.checked_sub(1) {
            None => start,
            Some(index) => {
                let mut terminal = Self::before(id, &steps[index].id);
                terminal.play(&steps[index].solution);
                terminal
            }
        };
        SOLVED.with_borrow_mut(|solved| solved.insert(name, terminal.clone()));
        terminal
    }

    /// The sandbox with CMU running and a clean screen.
    pub fn cmu(preset: Preset) -> Self {
        let mut terminal = Self::sandbox(preset);
        terminal.start_cmu(Flavour::Linux);
        terminal
    }

    /// Starts CMU from the shell of the client instance, and cleans the screen.
    pub fn start_cmu(&mut self, flavour: Flavour) {
        self.play(&[START_COMMANDS[usize::from(flavour == Flavour::Windows)]]);
        assert_eq!(self.prompt(), "aws-cloudhsm>", "{}", self.screen);
        self.screen = "aws-cloudhsm>".into();
    }

    /// Types lines as the tests of lessons write them (`docs/lesson-format.md`).
    pub fn play(&mut self, lines: &[impl AsRef<str>]) {
        script::play(self, lines).unwrap();
    }

    /// Types lines for a step, and says that it is done where the step waits for that.
    pub fn attempt(&mut self, lines: &[impl AsRef<str>]) {
        script::attempt(self, lines).unwrap();
    }

    /// Returns what the lesson sees of the lab.
    pub fn scene(&self) -> Scene<'_> {
        script::scene(&self.lab)
    }

    /// Returns a line of a lesson with everything filled in that it leaves open.
    pub fn filled(&self, line: &str) -> String {
        script::filled(&self.lab, line)
    }

    /// Returns true if nothing was done in this terminal that was not done in the other one.
    fn is_like(&self, other: &Self) -> bool {
        let done = |terminal: &Self| {
            (
                terminal.lab.last_snapshot(),
                terminal.lab.terminals().count(),
            )
        };
        done(self) == done(other)
            && self.screen == other.screen
            && self.lab.world() == other.lab.world()
    }

    pub fn play_solution(&mut self, step: &str) {
        let step = self
            .lab
            .lesson()
            .unwrap()
            .step(step)
            .unwrap_or_else(|| panic!("there is no step {step}"));
        let solution = step.solution.clone();
        self.attempt(&solution);
    }

    pub fn apply(&mut self, input: Input) {
        let effects = self.lab.apply(LabTime::default(), FIRST_TERMINAL, input);
        self.show(effects);
    }

    /// Shows effects until somebody has to type. A program that never ends hears Ctrl-C after a while.
    fn show(&mut self, mut effects: Vec<Effect>) {
        let mut turns = 0;
        for _ in 0..1_000 {
            let mut wake = None;
            for effect in effects {
                self.stored.apply(&effect);
                match effect {
                    Effect::Typed { text, newline } => {
                        self.screen += &text.plain();
                        self.screen += if newline { "\n" } else { "" };
                    }
                    Effect::Print(text) => self.screen += &text.plain(),
                    Effect::Prompt(prompt) => self.screen += &prompt.text,
                    Effect::WakeAt(at) => wake = Some(at),
                    Effect::Notice(words) | Effect::NotSimulated(words) => self.notices.push(words),
                    Effect::Coach(note) => self.notes.push(note),
                    Effect::Exit(status) => self.exits.push(status),
                    Effect::Clear => self.screen.clear(),
                    _ => {}
                }
            }
            match wake {
                Some(at) => {
                    // The search for a key takes many turns.
                    let session = self.lab.session(FIRST_TERMINAL);
                    let waiting = session.and_then(|session| session.waiting(self.lab.world()));
                    let is_turn =
                        at <= self.lab.world().clock && !matches!(waiting, Some(Waiting::Job(_)));
                    turns += usize::from(is_turn);
                    let input = if turns < 20 {
                        Input::Tick
                    } else {
                        Input::Interrupt
                    };
                    effects = self.lab.apply(at, FIRST_TERMINAL, input);
                }
                None => return,
            }
        }
        panic!("the program never stops asking for time");
    }

    pub fn prompt(&self) -> String {
        self.lab
            .prompt(FIRST_TERMINAL)
            .map_or_else(String::new, |prompt| prompt.text)
    }

    pub fn prompt_kind(&self) -> Option<PromptKind> {
        self.lab.prompt(FIRST_TERMINAL).map(|prompt| prompt.kind)
    }

    pub fn done(&self) -> Vec<String> {
        self.lab
            .progress()
            .unwrap()
            .done()
            .iter()
            .cloned()
            .collect()
    }

    pub fn state(&self) -> &'static str {
        self.lab.world().cluster.state().word()
    }
}

impl Stage for Terminal {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        if terminal == FIRST_TERMINAL {
            return self.apply(input);
        }
        let mut effects = self.lab.apply(self.lab.world().clock, terminal, input);
        while let Some(Effect::WakeAt(at)) = effects.pop() {
            effects = self.lab.apply(at, terminal, Input::Tick);
        }
    }

    fn jump_before(&mut self, step: &str) -> bool {
        let lesson = self.lab.lesson().unwrap();
        let id = lesson.id.clone();
        let is_at_start =
            self.lab.own().is_none() && self.is_like(&Self::before(&id, &lesson.steps[0].id));
        if is_at_start {
            *self = Self::before(&id, step);
        }
        is_at_start
    }
}

/// Returns the bytes of a file of the client instance, as a front end serves them.
pub fn file(world: &World, path: &str) -> Result<Vec<u8>, FileFailure> {
    let files = &world.instance.files;
    files
        .read(&files.style().path(path), "root")
        .map(<[u8]>::to_vec)
        .map_err(|_| FileFailure)
}

/// A tool without a lab, on a world that several utilities may share.
#[derive(Clone)]
pub struct Utility {
    session: Session,
    /// What it has printed since the last call of `take_printed`, with prompts.
    pub printed: String,
    /// The events that it has reported.
    pub events: Vec<ToolEvent>,
    /// Its exit status, after it has ended.
    pub ended: Option<i32>,
}

impl Utility {
    /// The commands that it has rejected so far.
    pub fn rejections(&self) -> impl Iterator<Item = &Rejection> {
        self.events.iter().filter_map(|event| match event {
            ToolEvent::CommandRefused(rejection) => Some(rejection),
            _ => None,
        })
    }

    /// Starts it for a client, on all servers that the client instance knows.
    pub fn start(client: Client, world: &mut World) -> Self {
        let mut console = Console::default();
        let config = [world.instance.cmu_config().to_owned()];
        let session = Session::alone(
            Tool::Cmu,
            client,
            &config,
            Environment::default(),
            world,
            &mut console,
        );
        Self::opened(session, world, console)
    }

    /// Starts CloudHSM CLI for a client, in interactive mode.
    pub fn start_cli(client: Client, world: &mut World) -> Self {
        let mut console = Console::default();
        let arguments = ["interactive".to_owned()];
        let session = Session::alone(
            Tool::Cli,
            client,
            &arguments,
            Environment::default(),
            world,
            &mut console,
        );
        Self::opened(session, world, console)
    }

    pub fn opened(session: Session, world: &mut World, console: Console) -> Self {
        let mut utility = Self {
            session,
            printed: String::new(),
            events: Vec::new(),
            ended: None,
        };
        utility.run_to_prompt(world, console);
        utility
    }

    /// Types a line.
    pub fn enter(&mut self, world: &mut World, line: &str) {
        self.act(world, |session, world, console| {
            session.line(line, world, console)
        });
    }

    pub fn act(
        &mut self,
        world: &mut World,
        act: impl FnOnce(&mut Session, &mut World, &mut Console),
    ) {
        let mut console = Console::default();
        act(&mut self.session, world, &mut console);
        self.run_to_prompt(world, console);
    }

    /// Runs it up to its next prompt, with the files of the client instance.
    fn run_to_prompt(&mut self, world: &mut World, mut console: Console) {
        loop {
            match self.session.waiting(world) {
                Some(Waiting::Time(due)) => {
                    world.clock = world.clock.max(due);
                    self.session.tick(world, &mut console);
                }
                Some(Waiting::File(FileRequest::Read { path })) => {
                    let file = file(world, &path);
                    self.session.file(file, world, &mut console);
                }
                Some(Waiting::File(FileRequest::Digest { path, hash })) => {
                    let digest = file(world, &path).map(|bytes| hash.digest(&bytes));
                    self.session.file(digest, world, &mut console);
                }
                Some(Waiting::File(FileRequest::Write { path, bytes })) => {
                    let (place, clock) = (world.instance.files.style().path(&path), world.clock);
                    let written = match path.starts_with('/') {
                        true => Err(FileFailure),
                        false => world
                            .instance
                            .files
                            .write(&place, bytes, "root", clock)
                            .map_err(|_| FileFailure),
                    };
                    let written = written.map(|_| Vec::new());
                    self.session.file(written, world, &mut console);
                }
                Some(Waiting::Job(job)) => {
                    self.session.job(&job, run_job(&job), world, &mut console)
                }
                _ => break,
            }
        }
        self.events.extend(console.take_events());
        for effect in console.into_effects() {
            match effect {
                Effect::Print(text) => self.printed += &text.plain(),
                Effect::Exit(status) => self.ended = Some(status),
                _ => {}
            }
        }
        self.printed += &self.prompt(world);
    }

    /// Its prompt; empty after it has ended.
    pub fn prompt(&self, world: &World) -> String {
        self.session
            .prompt(world)
            .map_or_else(String::new, |prompt| prompt.text)
    }

    /// Returns what it has printed since the last call.
    pub fn take_printed(&mut self) -> String {
        std::mem::take(&mut self.printed)
    }

    pub fn session(&self) -> &Session {
        &self.session
    }
}
