//! A test terminal that types lines into a lab and records what the learner would see.

use std::{cell::RefCell, collections::BTreeMap};

use dojo_base::{
    clock::LabTime,
    console::{Effect, PromptKind},
};
use dojo_classroom::authoring::script::{self, ScriptDriver};
use dojo_cluster::cloud::Cluster;
use dojo_lab::{
    Driver, FIRST_TERMINAL, Input, Lab, Start, TerminalId,
    course::{self, Exercise, Guide, Scene},
};
use dojo_lesson::Step;
use dojo_machine::Flavour;
use dojo_view::Screen;
use dojo_world::Preset;

use crate::labs::new_lab;

/// The Bash prompt in the home directory of the Linux instance.
pub const BASH_PROMPT: &str = "[ec2-user@ip-10-0-0-10 ~]$ ";

/// The command lines that start CMU on Linux and on Windows, in that order.
pub const CMU_START_COMMANDS: [&str; 2] = script::START_CMU;

/// How many times a program can yield without advancing the clock before the test sends Ctrl-C.
const MAX_BUSY_TURNS: usize = 20;

/// The maximum number of times to wake a program after one input. Exceeding it fails the test.
const MAX_WAKEUPS: usize = 1_000;

/// A test driver that types into a lab's first terminal and records everything it displays.
#[derive(Clone)]
pub struct Terminal {
    pub lab: Lab,
    /// The screen as plain text, including prompts and echoed input.
    pub screen: String,
    /// The screen in the structured form that a front end stores.
    pub stored_screen: Screen,
    /// Messages from the simulator itself, such as notices about unsupported features. They don't
    /// appear in `screen`.
    pub notices: Vec<String>,
    /// The IDs of the coach notes that have appeared.
    pub notes: Vec<String>,
    /// The exit statuses that the lab has reported through [`Effect::Exit`], in order.
    pub exit_statuses: Vec<i32>,
}

impl Terminal {
    pub fn new(start: Start) -> Self {
        Self::from_lab(new_lab(start))
    }

    /// Attaches to an existing lab. If a program is mid-command, runs it to the next prompt.
    pub fn from_lab(lab: Lab) -> Self {
        let mut terminal = Self {
            lab,
            screen: String::new(),
            stored_screen: Screen::default(),
            notices: Vec::new(),
            notes: Vec::new(),
            exit_statuses: Vec::new(),
        };
        let effects = terminal.lab.resume(FIRST_TERMINAL);
        terminal.handle_effects(effects);
        terminal
    }

    pub fn sandbox(preset: Preset) -> Self {
        Self::new(Start::sandbox(preset, Flavour::Linux, 1))
    }

    /// Starts the built-in lesson or drill `id`.
    pub fn lesson(id: &str) -> Self {
        Self::new(Start::lesson(Exercise::find(id).unwrap(), 1).unwrap())
    }

    /// Starts the lesson `id` and completes every step before `step`.
    ///
    /// The result is cached, so each thread runs a step's solution only once.
    pub fn before(id: &str, step: &str) -> Self {
        thread_local! {
            static CACHE: RefCell<BTreeMap<[String; 2], Terminal>> = RefCell::default();
        }

        let key = [id.to_owned(), step.to_owned()];
        if let Some(terminal) = CACHE.with_borrow(|cache| cache.get(&key).cloned()) {
            return terminal;
        }

        let start = Self::lesson(id);
        let steps = &start.lab.lesson().unwrap().steps;
        let index = steps
            .iter()
            .position(|candidate| candidate.id == step)
            .unwrap_or_else(|| panic!("there is no step {step}"));
        let terminal = if index == 0 {
            start
        } else {
            let previous = &steps[index - 1];
            let mut terminal = Self::before(id, &previous.id);
            terminal.play(&previous.solution);
            terminal
        };

        CACHE.with_borrow_mut(|cache| cache.insert(key, terminal.clone()));
        terminal
    }

    /// Opens a Linux sandbox with `preset` and starts CMU, leaving only its prompt on the screen.
    pub fn cmu(preset: Preset) -> Self {
        let mut terminal = Self::sandbox(preset);
        terminal.start_cmu(Flavour::Linux);
        terminal
    }

    /// Starts CMU from the client instance's shell, leaving only its prompt on the screen.
    pub fn start_cmu(&mut self, flavour: Flavour) {
        let [linux, windows] = CMU_START_COMMANDS;
        let command = if flavour == Flavour::Windows {
            windows
        } else {
            linux
        };
        self.play(&[command]);
        assert_eq!(self.prompt(), "aws-cloudhsm>", "{}", self.screen);
        self.screen = "aws-cloudhsm>".into();
    }

    /// Runs the script in `lines`, expanding the shortcuts and placeholders described in
    /// `docs/lesson-reference.md`.
    pub fn play(&mut self, lines: &[impl AsRef<str>]) {
        script::run(self, lines).unwrap();
    }

    /// Runs script lines, then sends `Input::Check` if the current step needs the learner to
    /// confirm that it's done.
    pub fn attempt(&mut self, lines: &[impl AsRef<str>]) {
        script::attempt(self, lines).unwrap();
    }

    /// Returns the state that lesson goals are evaluated against.
    pub fn scene(&self) -> Scene<'_> {
        script::scene(&self.lab)
    }

    /// Fills in the placeholders in a script line, such as `{cluster}`.
    pub fn expand(&self, line: &str) -> String {
        script::expand_line(&self.lab, line)
    }

    fn has_same_state(&self, other: &Self) -> bool {
        self.lab.next_undo_snapshot() == other.lab.next_undo_snapshot()
            && self.lab.terminals().count() == other.lab.terminals().count()
            && self.screen == other.screen
            && self.lab.world() == other.lab.world()
    }

    pub fn play_solution(&mut self, step: &str) {
        let Some(step) = self.lab.lesson().unwrap().step(step) else {
            panic!("there is no step {step}");
        };
        let solution = step.solution.clone();
        self.attempt(&solution);
    }

    /// Types every line that **Show me** offers for `step`, then asks the lab to check the step.
    pub fn follow_guide(&mut self, step: &Step) {
        // The guide leaves a placeholder wherever the learner has to choose a password.
        let password = if step.id == "change-password" {
            "<Own-Passw0rd>"
        } else {
            "Own-Passw0rd"
        };

        let mut guide = Guide::new(step);
        while let Some(line) = self.lab.next_demonstration_line(FIRST_TERMINAL, &mut guide) {
            self.play(&[line.replace(course::PASSWORD_PLACEHOLDER, password)]);
        }
        self.apply(Input::Check);
    }

    /// Sends an input to the first terminal and runs its program until the next prompt.
    pub fn apply(&mut self, input: Input) {
        let effects = self.lab.apply(LabTime::default(), FIRST_TERMINAL, input);
        self.handle_effects(effects);
    }

    /// Records `effects` and sends ticks until the lab needs input. A program that stays busy, such
    /// as `yes`, is interrupted with Ctrl-C.
    fn handle_effects(&mut self, effects: Vec<Effect>) {
        let mut driver = Driver::after(FIRST_TERMINAL, effects).interrupt_after(MAX_BUSY_TURNS);
        for _ in 0..=MAX_WAKEUPS {
            let Some(effects) = driver.step(&mut self.lab) else {
                return;
            };
            self.record_effects(effects);
        }
        panic!("the program never returned to a prompt");
    }

    fn record_effects(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            self.stored_screen.apply(&effect);
            match effect {
                Effect::Typed { text, newline } => {
                    self.screen += &text.plain();
                    if newline {
                        self.screen.push('\n');
                    }
                }
                Effect::Print(text) => self.screen += &text.plain(),
                Effect::Prompt(prompt) => self.screen += &prompt.text,
                Effect::Notice(text) | Effect::NotSimulated(text) => self.notices.push(text),
                Effect::Coach(note) => self.notes.push(note),
                Effect::Exit(status) => self.exit_statuses.push(status),
                Effect::Clear => self.screen.clear(),
                _ => {}
            }
        }
    }

    /// Returns the current prompt, or an empty string if there isn't one.
    pub fn prompt(&self) -> String {
        self.lab
            .prompt(FIRST_TERMINAL)
            .map_or_else(String::new, |prompt| prompt.text)
    }

    pub fn prompt_kind(&self) -> Option<PromptKind> {
        self.lab.prompt(FIRST_TERMINAL).map(|prompt| prompt.kind)
    }

    /// Returns the IDs of the completed steps, in alphabetical order.
    pub fn completed_steps(&self) -> Vec<String> {
        let progress = self.lab.progress().unwrap();
        progress.done().iter().cloned().collect()
    }

    pub fn cluster(&self) -> &Cluster {
        self.lab.world().cluster.current()
    }

    pub fn save_and_reload(&mut self) {
        self.lab = super::load_lab(&self.lab.save()).unwrap();
    }

    /// Returns the current cluster's state as the AWS API spells it, such as `ACTIVE`.
    pub fn cluster_state(&self) -> &'static str {
        self.lab.world().cluster.current().state().word()
    }
}

impl ScriptDriver for Terminal {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        if terminal == FIRST_TERMINAL {
            return self.apply(input);
        }

        Driver::new(self.lab.world().clock, terminal, input).finish(&mut self.lab);
    }

    fn jump_before(&mut self, step: &str) -> bool {
        // The cached state is valid only for a built-in lesson that's still in its initial state.
        let lesson = self.lab.lesson().unwrap();
        let id = lesson.id.clone();
        let is_at_start = self.lab.custom_lesson().is_none()
            && self.has_same_state(&Self::before(&id, &lesson.steps[0].id));
        if is_at_start {
            *self = Self::before(&id, step);
        }
        is_at_start
    }
}
