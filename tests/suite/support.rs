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
    clock::LabTime,
    cloudhsm_cli::Environment,
    console::Console,
    course,
    course::{Exercise, Fact, Lesson, Scene},
    crypto::{Job, JobOutput},
    event::ToolEvent,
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
            let written = authored(id).map(|authored| saved::read(&saved::write(&authored.lesson)).unwrap());
            lessons.insert(id.to_owned(), Rc::new(written.or_else(|| course::built_in(id))?));
        }
        lessons.get(id).cloned()
    })
}

/// The lesson of a file of `static/courses` with its scripts, as it is written now; `None` if there is no such file.
pub fn authored(id: &str) -> Option<Authored> {
    let text = course_file(id)?;
    let shared = course_file("shared")?;
    let loaded = loader::load(&format!("{id}.toml"), &text, ("shared.toml", &shared));
    Some(loaded.unwrap_or_else(|error| panic!("{error}")))
}

/// The text of a file of `static/courses`.
pub fn course_file(id: &str) -> Option<String> {
    std::fs::read_to_string(format!("{}/static/courses/{id}.toml", env!("CARGO_MANIFEST_DIR"))).ok()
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

/// The password that the learner of the scripts has chosen, where it is not that of the lesson.
const OWN_PASSWORD: &str = "Own-Passw0rd";

/// How CMU is started on Linux and on Windows (`docs/reference/cmu.md` 3.1).
pub const START_COMMANDS: [&str; 2] = [
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
    r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg",
];

/// How CloudHSM CLI is started on Linux and on Windows (`docs/reference/cloudhsm-cli.md` 3.1).
const CLI_START_COMMANDS: [&str; 2] = [
    "/opt/cloudhsm/bin/cloudhsm-cli interactive",
    r#""C:\Program Files\Amazon\CloudHSM\bin\cloudhsm-cli.exe" interactive"#,
];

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
        let index =
            steps.iter().position(|other| other.id == step).unwrap_or_else(|| panic!("there is no step {step}"));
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

    /// Types lines. `^C` and `^D` are those keys; `^connect` is the button; `^start` starts CMU, and `^start-cli`
    /// configures and starts CloudHSM CLI; `^activate` activates the cluster; `^` with the id of a step solves that
    /// step, as the lesson's own solutions do; `^before` and an id solves all steps up to that one. `^elsewhere` and a
    /// line types it into the tool of the lesson in a second terminal. `$ ` and `> ` mark lines for a shell
    /// (`Lab::place_line`). `^done` is the learner's word that a step is done. These work with the tool of any lesson:
    /// `^tool` starts it, `^as-admin` logs `admin` in, `^wrong-password` fails to, and `^token-in-hand` solves steps
    /// until the terminal has a quorum token.
    pub fn play(&mut self, lines: &[impl AsRef<str>]) {
        for line in lines {
            match line.as_ref() {
                "^C" => self.apply(Input::Interrupt),
                "^D" => self.apply(Input::EndOfInput),
                "^connect" => self.apply(Input::Connect),
                "^start" => {
                    let flavour = self.lab.start().flavour;
                    self.play(&[START_COMMANDS[usize::from(flavour == Flavour::Windows)]]);
                }
                "^start-cli" => self.start_cli(),
                "^done" => self.apply(Input::Check),
                "^tool" => self.play(&[if self.has_cmu() { "^start" } else { "^start-cli" }]),
                "^as-admin" => self.log_in("{password admin co12345}"),
                "^wrong-password" => self.log_in("wrong-1"),
                "^token-in-hand" => self.get_token(),
                "^activate" => {
                    self.play_solution("log-in");
                    self.play_solution("change-password");
                }
                line => match (line.split_once(' '), line.strip_prefix('^')) {
                    (Some(("^before", step)), _) => self.play_before(step),
                    (Some(("^elsewhere", line)), _) => self.play_elsewhere(line),
                    (_, Some(step)) => self.play_solution(step),
                    (_, None) => {
                        let line = self.filled(line);
                        match self.lab.place_line(FIRST_TERMINAL, &line) {
                            None => {}
                            Some((FIRST_TERMINAL, line)) => self.apply(Input::Line(line.to_owned())),
                            Some((other, line)) => self.type_into(other, line),
                        }
                    }
                },
            }
        }
    }

    fn has_cmu(&self) -> bool {
        self.lab.lesson().is_none_or(|lesson| lesson.client != "sdk-5")
    }

    /// Tries to log in as `admin`, in the tool that runs. A new cluster is activated first.
    fn log_in(&mut self, password: &str) {
        let is_cli = self.lab.session(FIRST_TERMINAL).is_some_and(|session| session.program() == "cloudhsm-cli");
        match (self.state(), is_cli) {
            ("ACTIVE", _) => {}
            (_, true) => self.play(&["cluster activate", OWN_PASSWORD, OWN_PASSWORD]),
            (_, false) => self.play(&["loginHSM PRECO admin password", "changePswd PRECO admin <YourPassword>", "y"]),
        }
        self.play(&[if is_cli { "login --username admin --role admin" } else { "loginHSM CO admin -hpswd" }, password]);
    }

    fn get_token(&mut self) {
        for step in self.lab.lesson().unwrap().steps.clone() {
            if !(Fact::HasToken { service: 3, approvals: 0 }).holds(&self.scene()) {
                self.play(&step.solution);
            }
        }
    }

    /// Types lines for a step, and says that it is done where the step waits for that.
    pub fn attempt(&mut self, lines: &[impl AsRef<str>]) {
        self.play(lines);
        if self.lab.waits_for_word(FIRST_TERMINAL) {
            self.apply(Input::Check);
        }
    }

    /// Starts CloudHSM CLI, and configures it first in a lesson that teaches this.
    fn start_cli(&mut self) {
        for step in ["certificate", "configure"] {
            if self.lab.lesson().is_some_and(|lesson| lesson.step(step).is_some()) {
                self.play_solution(step);
            }
        }
        self.play(&[CLI_START_COMMANDS[usize::from(self.lab.start().flavour == Flavour::Windows)]]);
    }

    /// Returns what the lesson sees of the lab.
    pub fn scene(&self) -> Scene<'_> {
        Scene { world: self.lab.world(), session: self.lab.session(FIRST_TERMINAL) }
    }

    /// Returns a line of a lesson with everything filled in that it leaves open.
    pub fn filled(&self, line: &str) -> String {
        course::filled(line, &self.scene()).replace(course::YOURS, OWN_PASSWORD)
    }

    fn play_before(&mut self, step: &str) {
        let lesson = self.lab.lesson().unwrap();
        let (id, steps) = (lesson.id.clone(), lesson.steps.clone());
        assert!(steps.iter().any(|other| other.id == step), "there is no step {step}");
        if self.is_like(&Self::before(&id, &steps[0].id)) {
            *self = Self::before(&id, step);
            return;
        }
        steps.iter().take_while(|earlier| earlier.id != step).for_each(|earlier| self.play(&earlier.solution));
    }

    /// Returns true if nothing was done in this terminal that was not done in the other one.
    fn is_like(&self, other: &Self) -> bool {
        let done = |terminal: &Self| (terminal.lab.last_snapshot(), terminal.lab.terminals().count());
        done(self) == done(other) && self.screen == other.screen && self.lab.world() == other.lab.world()
    }

    /// Types a line into the tool in a second terminal, and opens that terminal first.
    fn play_elsewhere(&mut self, line: &str) {
        let open = self.lab.terminals().find(|id| *id != FIRST_TERMINAL);
        let other = open.unwrap_or_else(|| self.lab.open_shell());
        let in_tool = |lab: &Lab| lab.session(other).is_some_and(|session| session.program() != "shell");
        let command = if self.has_cmu() { START_COMMANDS[0] } else { CLI_START_COMMANDS[0] };
        let start = (!in_tool(&self.lab)).then(|| command.to_owned());
        for line in start.into_iter().chain([self.filled(line)]) {
            self.type_into(other, &line);
        }
    }

    /// Types a line into another terminal, and waits for its next prompt.
    fn type_into(&mut self, other: TerminalId, line: &str) {
        let mut effects = self.lab.apply(self.lab.world().clock, other, Input::Line(line.to_owned()));
        while let Some(Effect::WakeAt(at)) = effects.pop() {
            effects = self.lab.apply(at, other, Input::Tick);
        }
    }

    pub fn play_solution(&mut self, step: &str) {
        let step = self.lab.lesson().unwrap().step(step).unwrap_or_else(|| panic!("there is no step {step}"));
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
                    let is_turn = at <= self.lab.world().clock && !matches!(waiting, Some(Waiting::Job(_)));
                    turns += usize::from(is_turn);
                    let input = if turns < 20 { Input::Tick } else { Input::Interrupt };
                    effects = self.lab.apply(at, FIRST_TERMINAL, input);
                }
                None => return,
            }
        }
        panic!("the program never stops asking for time");
    }

    pub fn prompt(&self) -> String {
        self.lab.prompt(FIRST_TERMINAL).map_or_else(String::new, |prompt| prompt.text)
    }

    pub fn prompt_kind(&self) -> Option<PromptKind> {
        self.lab.prompt(FIRST_TERMINAL).map(|prompt| prompt.kind)
    }

    pub fn done(&self) -> Vec<String> {
        self.lab.progress().unwrap().done().iter().cloned().collect()
    }

    pub fn state(&self) -> &'static str {
        self.lab.world().cluster.state().word()
    }
}

/// Returns the bytes of a file of the client instance, as a front end serves them.
pub fn file(world: &World, path: &str) -> Result<Vec<u8>, FileFailure> {
    let files = &world.instance.files;
    files.read(&files.style().path(path), "root").map(<[u8]>::to_vec).map_err(|_| FileFailure)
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
    /// Starts it for a client, on all servers that the client instance knows.
    pub fn start(client: Client, world: &mut World) -> Self {
        let mut console = Console::default();
        let config = [world.instance.cmu_config().to_owned()];
        let session = Session::alone(Tool::Cmu, client, &config, Environment::default(), world, &mut console);
        Self::opened(session, world, console)
    }

    /// Starts CloudHSM CLI for a client, in interactive mode.
    pub fn start_cli(client: Client, world: &mut World) -> Self {
        let mut console = Console::default();
        let arguments = ["interactive".to_owned()];
        let session = Session::alone(Tool::Cli, client, &arguments, Environment::default(), world, &mut console);
        Self::opened(session, world, console)
    }

    pub fn opened(session: Session, world: &mut World, console: Console) -> Self {
        let mut utility = Self { session, printed: String::new(), events: Vec::new(), ended: None };
        utility.run_to_prompt(world, console);
        utility
    }

    /// Types a line.
    pub fn enter(&mut self, world: &mut World, line: &str) {
        self.act(world, |session, world, console| session.line(line, world, console));
    }

    pub fn act(&mut self, world: &mut World, act: impl FnOnce(&mut Session, &mut World, &mut Console)) {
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
                Some(Waiting::File(FileRequest::Write { path, bytes })) => {
                    let (place, clock) = (world.instance.files.style().path(&path), world.clock);
                    let written = match path.starts_with('/') {
                        true => Err(FileFailure),
                        false => world.instance.files.write(&place, bytes, "root", clock).map_err(|_| FileFailure),
                    };
                    let written = written.map(|_| Vec::new());
                    self.session.file(written, world, &mut console);
                }
                Some(Waiting::Job(job)) => self.session.job(&job, run_job(&job), world, &mut console),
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
        self.session.prompt(world).map_or_else(String::new, |prompt| prompt.text)
    }

    /// Returns what it has printed since the last call.
    pub fn take_printed(&mut self) -> String {
        std::mem::take(&mut self.printed)
    }

    pub fn session(&self) -> &Session {
        &self.session
    }
}
