//! Plays and records attempts the way the web app does.

use std::rc::Rc;

use hsm_dojo::{
    assets::Certificates,
    authoring::{script, script::Stage},
    course,
    course::Exercise,
    host::MachineId,
    lab::{Attempt, Effect, FIRST_TERMINAL, Input, Lab, SavedLab, Start, TerminalId},
    results,
    results::{Dated, ResultFile, VERSION, Verdict},
    saved,
};
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};

use crate::support;

pub const DATE: &str = "2026-12-26T10:00:00.000Z";

/// A simulated learner in the web app. Time passes before each input, and job results arrive as inputs.
pub struct Learner {
    pub lab: Lab,
    pub random: TestRunner,
    /// Effects that the front end was given.
    pub effects: Vec<Effect>,
}

impl Stage for Learner {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        let mut next = (self.below(5_000_000) as u64, input);
        for turn in 0..1_000 {
            let effects =
                self.lab
                    .apply(self.lab.world().clock.plus_micros(next.0), terminal, next.1);
            self.effects.extend(effects.iter().cloned());
            next = match effects.last() {
                Some(Effect::WakeAt(at)) if turn < 20 || *at > self.lab.world().clock => (
                    at.micros().saturating_sub(self.lab.world().clock.micros()),
                    Input::Tick,
                ),
                Some(Effect::WakeAt(_)) => (1_000, Input::Interrupt),
                Some(Effect::RunJob(job)) => {
                    (30_000, Input::Job(job.clone(), support::run_job(job)))
                }
                _ => return,
            };
        }
    }
}

impl Learner {
    pub fn of(mut lab: Lab) -> Self {
        lab.set_certificates(Rc::new(Certificates::built_in()));
        lab.run_jobs_with(None);
        lab.record_from_start();
        Self {
            lab,
            random: TestRunner::deterministic(),
            effects: Vec::new(),
        }
    }

    pub fn at(id: &str, seed: u64, exam: Option<u32>) -> Self {
        let start = Start {
            exam,
            ..Start::lesson(Exercise::find(id).unwrap(), seed).unwrap()
        };
        Self::of(Lab::new(start, course::built_in(id).map(Rc::new)))
    }

    pub fn below(&mut self, limit: usize) -> usize {
        (0..limit).new_tree(&mut self.random).unwrap().current()
    }

    pub fn play(&mut self, lines: &[&str]) -> &mut Self {
        script::play(self, lines).unwrap();
        self
    }

    pub fn press(&mut self, input: Input) -> &mut Self {
        self.enter(FIRST_TERMINAL, input);
        self
    }

    /// Saves and opens the lab, its undo history and its attempts, as a reload of the page does.
    pub fn reload(&mut self) {
        let attempts: Vec<Rc<Attempt>> = saved::read(&saved::write(self.lab.attempts())).unwrap();
        let mut lab = SavedLab::read(&self.lab.save())
            .unwrap()
            .open(self.lab.lesson().cloned().map(Rc::new));
        lab.load_undo_history(&self.lab.save_undo_history(12))
            .unwrap();
        lab.set_certificates(Rc::new(Certificates::built_in()));
        lab.run_jobs_with(None);
        lab.record_after(attempts);
        self.lab = lab;
    }

    pub fn dated(&self) -> Vec<Dated> {
        let dated = |attempt: &Rc<Attempt>| {
            let (began, ended, version) = (DATE.to_owned(), DATE.to_owned(), VERSION.to_owned());
            Dated {
                began,
                ended,
                version,
                attempt: Rc::clone(attempt),
            }
        };
        self.lab.attempts().iter().map(dated).collect()
    }

    pub fn result(&self, name: &str) -> ResultFile {
        ResultFile::new(
            name,
            DATE,
            self.lab.lesson().unwrap(),
            self.lab.own().cloned(),
            self.dated(),
        )
    }

    /// Does one thing by chance. `lines` are those that a learner may type.
    pub fn act(&mut self, lines: &[String]) {
        let step = self.lab.current_step().cloned();
        let terminals: Vec<_> = self.lab.terminals().collect();
        let terminal = terminals[self.below(terminals.len())];
        match (self.below(32), step) {
            (0..=7, Some(step)) => script::attempt(self, &step.solution).unwrap(),
            (8, Some(step)) => self.enter(
                terminal,
                Input::Show(script::filled(&self.lab, &step.solution[0])),
            ),
            (9, Some(step)) => self.enter(terminal, Input::Skip(step.id)),
            (10, _) => self.enter(terminal, Input::Hint),
            (11, _) => self.enter(terminal, Input::Check),
            (12..=14, _) => self.enter(terminal, Input::Undo),
            (15, _) => self.enter(terminal, Input::Redo),
            (16, _) => self.enter(terminal, Input::Reset),
            (17, _) => self.reload(),
            (18, _) => _ = self.lab.open_shell(),
            (19, _) => self.lab.close_shell(terminal),
            (20, _) => {
                let (machine, path) = (MachineId::Instance, "notes.txt".to_owned());
                self.enter(
                    terminal,
                    Input::PutFile {
                        machine,
                        path,
                        text: Some("ü\n".to_owned()),
                    },
                );
            }
            _ => {
                let line = &lines[self.below(lines.len())];
                script::play(self, &[line]).unwrap();
            }
        }
    }
}

pub fn verdict(text: &str) -> Verdict {
    results::verify_now(&ResultFile::read(text).unwrap(), support::run_job)
}
