//! Simulates a learner in the web app, recording lesson attempts the same way the app does.

use std::rc::Rc;

use dojo_base::{console::Effect, saved};
use dojo_classroom::{
    authoring::script::{self, ScriptDriver},
    results::{self, DatedAttempt, ResultFile, VERSION, Verdict},
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    Attempt, Driver, FIRST_TERMINAL, Input, Lab, Start, TerminalId,
    course::{self, Exercise},
    save::SavedLab,
};
use dojo_machine::MachineId;
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};

/// The timestamp of every attempt and result file that a [`Learner`] produces.
pub const DATE: &str = "2026-12-26T10:00:00.000Z";

/// The upper bound, in microseconds, on the random pause before each input.
const MAX_PAUSE_MICROS: usize = 5_000_000;

/// The simulated time, in microseconds, that a cryptographic job takes.
const JOB_MICROS: u64 = 30_000;

/// The number of turns after which the learner presses Ctrl-C, unless the program is waiting for a
/// timer or a cryptographic job.
const INTERRUPT_TURN: usize = 20;
const INTERRUPT_MICROS: u64 = 1_000;

/// The maximum number of inputs to send for one line, including ticks and job results.
const MAX_TURNS: usize = 1_000;

/// A simulated learner in the web app. The clock advances before each input, and the results of
/// cryptographic jobs arrive as separate inputs.
pub struct Learner {
    pub lab: Lab,
    /// A deterministic source of pauses and random actions.
    pub random: TestRunner,
    /// Every effect that the lab has returned so far.
    pub effects: Vec<Effect>,
}

impl ScriptDriver for Learner {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        let pause = self.random_below(MAX_PAUSE_MICROS) as u64;
        let mut driver = Driver::new(self.lab.world().clock.plus_micros(pause), terminal, input);
        for turn in 0..MAX_TURNS {
            let Some(effects) = driver.step(&mut self.lab) else {
                return;
            };
            let now = self.lab.world().clock;
            if let Some(Effect::RunJob(job)) = effects.last() {
                driver.send(
                    now.plus_micros(JOB_MICROS),
                    Input::Job(job.clone(), crate::run_job(job)),
                );
            } else if turn >= INTERRUPT_TURN && driver.due().is_some_and(|due| due <= now) {
                driver.send(now.plus_micros(INTERRUPT_MICROS), Input::Interrupt);
            }
            self.effects.extend(effects);
        }
    }
}

impl Learner {
    /// Creates a learner for `lab` and starts recording attempts.
    pub fn new(mut lab: Lab) -> Self {
        lab.set_certificates(Rc::new(Certificates::built_in()));
        lab.run_jobs_with(None);
        lab.start_recording();
        Self {
            lab,
            random: TestRunner::deterministic(),
            effects: Vec::new(),
        }
    }

    /// Starts the built-in lesson or drill `id`. `exam` is an optional time limit in minutes.
    pub fn start(id: &str, seed: u64, exam: Option<u32>) -> Self {
        let start = Start {
            exam,
            ..Start::lesson(Exercise::find(id).unwrap(), seed).unwrap()
        };
        Self::new(Lab::new(start, course::built_in(id).map(Rc::new)))
    }

    pub fn random_below(&mut self, limit: usize) -> usize {
        (0..limit).new_tree(&mut self.random).unwrap().current()
    }

    /// Runs the script in `lines`, expanding the shortcuts described in `docs/lesson-reference.md`.
    pub fn play(&mut self, lines: &[&str]) -> &mut Self {
        script::run(self, lines).unwrap();
        self
    }

    /// Sends one input, such as a request for a hint, to the first terminal.
    pub fn send(&mut self, input: Input) -> &mut Self {
        self.enter(FIRST_TERMINAL, input);
        self
    }

    /// Saves and restores the lab, its undo history, and its attempts, like a browser reload.
    pub fn reload(&mut self) {
        let attempts: Vec<Rc<Attempt>> = saved::read(&saved::write(self.lab.attempts())).unwrap();
        let mut lab = SavedLab::read(&self.lab.save())
            .unwrap()
            .open(self.lab.lesson().cloned().map(Rc::new));
        lab.load_undo_history(&self.lab.save_undo_history(12))
            .unwrap();
        lab.set_certificates(Rc::new(Certificates::built_in()));
        lab.run_jobs_with(None);
        lab.resume_recording(attempts);
        self.lab = lab;
    }

    /// Returns the recorded attempts, stamped with [`DATE`] and the current version.
    pub fn dated_attempts(&self) -> Vec<DatedAttempt> {
        self.lab
            .attempts()
            .iter()
            .map(|attempt| DatedAttempt {
                began: DATE.to_owned(),
                ended: DATE.to_owned(),
                version: VERSION.to_owned(),
                attempt: Rc::clone(attempt),
            })
            .collect()
    }

    /// Returns the result file that the learner would submit under `name`.
    pub fn result(&self, name: &str) -> ResultFile {
        ResultFile::new(
            name,
            DATE,
            self.lab.lesson().unwrap(),
            self.lab.custom_lesson().cloned(),
            self.dated_attempts(),
        )
    }

    /// Performs one random action, such as solving the current step, undoing, reloading, or typing
    /// one of `lines`.
    pub fn act_randomly(&mut self, lines: &[String]) {
        let step = self.lab.current_step().cloned();
        let terminals: Vec<_> = self.lab.terminals().collect();
        let terminal = terminals[self.random_below(terminals.len())];
        match (self.random_below(32), step) {
            (0..=7, Some(step)) => script::attempt(self, &step.solution).unwrap(),
            (8, Some(step)) => {
                let line = script::expand_line(&self.lab, &step.solution[0]);
                self.enter(terminal, Input::Show(line));
            }
            (9, Some(step)) => self.enter(terminal, Input::Skip(step.id)),
            (10, _) => self.enter(terminal, Input::Hint),
            (11, _) => self.enter(terminal, Input::Check),
            (12..=14, _) => self.enter(terminal, Input::Undo),
            (15, _) => self.enter(terminal, Input::Redo),
            (16, _) => self.enter(terminal, Input::Reset),
            (17, _) => self.reload(),
            (18, _) => {
                self.lab.open_shell();
            }
            (19, _) => self.lab.close_shell(terminal),
            (20, _) => {
                let input = Input::PutFile {
                    machine: MachineId::Instance,
                    path: "notes.txt".to_owned(),
                    text: Some("ü\n".to_owned()),
                };
                self.enter(terminal, input);
            }
            _ => {
                let line = &lines[self.random_below(lines.len())];
                script::run(self, &[line]).unwrap();
            }
        }
    }
}

/// Parses the text of a result file and verifies it by replay.
pub fn verdict(text: &str) -> Verdict {
    results::check_blocking(
        String::new(),
        ResultFile::read(text).unwrap(),
        crate::run_job,
    )
    .verdict
}
