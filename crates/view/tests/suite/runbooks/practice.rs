//! Follows each runbook in its practice lab, using only what the page shows, and checks that each
//! block is safe to paste.

use std::rc::Rc;

use dojo_lab::{
    course::{self, Exercise, StepState, practice::id},
    lab::{Driver, Effect, FIRST_TERMINAL, Input, Lab, PromptKind, SavedLab, Start, TerminalId},
};
use dojo_view::runbook::{
    Entry, Runbook, RunbookStep, Terminal,
    practice::{self, Prompt},
};
use dojo_world::{host::MachineId, review::Review};

use super::{BUILD, all_runbooks};
use crate::support::{assert_contains, paste::Place};

/// January 2027, which is later than the presets' own start.
const TODAY: u64 = 1_799_000_000;

pub(super) struct Learner {
    runbook: Runbook,
    pub lab: Lab,
    pub terminal: TerminalId,
    /// What the learner types instead of a sample password or a placeholder.
    own_passwords: Vec<(&'static str, &'static str)>,
}

impl Learner {
    pub fn new(runbook: &str) -> Self {
        let exercise = Exercise::find_practice(&id(runbook)).unwrap();
        let template = course::built_in(exercise.entry.id).unwrap();
        let lesson = practice::lesson(exercise, template).unwrap();
        let start = Start::lesson(exercise, 7).unwrap().with_real_date(TODAY);
        Self {
            runbook: Runbook::find(runbook).unwrap(),
            lab: Lab::new(start, Some(Rc::new(lesson))),
            terminal: FIRST_TERMINAL,
            own_passwords: Vec::new(),
        }
    }

    pub fn step(&self) -> Option<RunbookStep> {
        let id = &self.lab.current_step()?.id;
        self.runbook.steps().find(|step| step.id == *id).cloned()
    }

    /// The page updates after every command, so this is called again each time.
    fn prompts(&self, step: &RunbookStep) -> Vec<Prompt> {
        let turns = practice::turns(&self.runbook, step, &self.lab);
        turns.into_iter().flat_map(|turn| turn.prompts).collect()
    }

    fn apply(&mut self, input: Input) {
        self.lab.apply(self.lab.world().clock, self.terminal, input);
    }

    fn type_lines(&mut self, text: &str) -> String {
        let text = (self.own_passwords.iter()).fold(text.to_owned(), |text, (shown, own)| {
            text.replace(shown, own)
        });
        let mut output = String::new();
        for line in text.lines() {
            for effect in Driver::line(&self.lab, self.terminal, line).finish(&mut self.lab) {
                match effect {
                    Effect::Print(text) => output += &text.plain(),
                    Effect::Prompt(prompt) => output += &prompt.text,
                    Effect::NotSimulated(notice) => panic!("{line}: {notice}"),
                    _ => {}
                }
            }
        }
        output.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Like [`Self::type_lines`], and checks that the block is safe to paste.
    fn paste(&mut self, code: &str) -> String {
        let start = Place::of(&self.lab, self.terminal);
        let mut output = Vec::new();
        for line in code.lines() {
            let problem = Place::of(&self.lab, self.terminal).problem_with(line, start);
            assert_eq!(problem, None, "{}", self.runbook.id);
            output.push(self.type_lines(line));
        }
        output.join(" ")
    }

    fn switch(&mut self, terminal: Terminal) {
        if terminal == Terminal::First {
            self.terminal = FIRST_TERMINAL;
            return;
        }
        let machine = match terminal {
            Terminal::Local => MachineId::Laptop,
            _ => MachineId::Instance,
        };
        let open = (self.lab.terminals().skip(1)).find(|id| self.lab.machine_of(*id) == machine);
        self.terminal = open.unwrap_or_else(|| self.lab.open_shell());
        if open.is_none() && machine == MachineId::Instance {
            self.apply(Input::Connect);
        }
        assert_eq!(self.lab.machine_of(self.terminal), machine);
    }

    pub fn do_step(&mut self, step: &RunbookStep) {
        let name = format!("{}/{}", self.runbook.id, step.id);
        let expected = step.expected.as_deref().unwrap_or_default();
        let mut output = String::new();
        for index in 0..self.prompts(step).len() {
            let prompt = self.prompts(step).swap_remove(index);
            let code = prompt.code.unwrap_or_default();
            match prompt.entry {
                Entry::Switch(terminal) => self.switch(terminal),
                Entry::Answers(answers) => {
                    let kind = self.lab.prompt(self.terminal).unwrap().kind;
                    assert_ne!(kind, PromptKind::Command, "{name}: {output}");
                    output += &self.type_lines(&answers.join("\n"));
                }
                Entry::Poll(_) => {
                    let mut outputs = (0..8).map(|_| self.paste(&code));
                    output += &outputs.find(|it| it.contains(expected)).unwrap_or_default();
                }
                Entry::Variables(_) => {
                    assert!(!code.contains('<'), "{name} lacks a value: {code}");
                    self.paste(&code);
                }
                Entry::Command(_) => output += &self.paste(&code),
            }
        }
        assert!(output.contains(expected), "{name}: {output}");
        let has_failed = self.lab.session(self.terminal).unwrap().has_failed();
        assert!(
            step.expected.is_some() || step.entries.is_empty() || !has_failed,
            "{name}: {output}"
        );
        assert!(!output.contains("error occurred"), "{name}: {output}");

        assert_eq!(
            self.step().as_ref(),
            Some(step),
            "only the learner completes a step"
        );
        self.apply(Input::Check);
    }

    pub fn finish(&mut self) {
        while let Some(step) = self.step() {
            self.do_step(&step);
            if step.number.is_multiple_of(10) {
                self.reload();
            }
        }
    }

    fn reload(&mut self) {
        self.open(&self.lab.save());
    }

    pub fn open(&mut self, saved: &str) {
        let lesson = self.lab.lesson().cloned().map(Rc::new);
        self.lab = SavedLab::read(saved).unwrap().open(lesson);
    }
}

#[test]
fn every_runbook_can_be_followed_to_its_end() {
    for runbook in all_runbooks() {
        let mut learner = Learner::new(&runbook.id);
        learner.finish();
        let done = learner.lab.progress().unwrap().done();
        assert_eq!(done.len(), runbook.steps().count(), "{}", runbook.id);
        if runbook.id == BUILD {
            assert!(Review::of(learner.lab.world()).is_ready());
            assert!(
                learner
                    .lab
                    .starting_world()
                    .account()
                    .unwrap()
                    .clusters
                    .is_empty()
            );
        }
    }
}

#[test]
fn the_learner_can_keep_their_own_password() {
    let mut learner = Learner::new("activate-linux");
    learner.own_passwords = vec![
        ("Kiyomizu7", "Own-Passw0rd"),
        ("<AdminPassword>", "Own-Passw0rd"),
    ];
    let runbook = learner.runbook.clone();
    let test = runbook
        .steps()
        .find(|step| step.id == "test-officer")
        .unwrap();
    let login = |learner: &Learner| learner.prompts(test).pop().unwrap();
    assert_eq!(login(&learner).code.unwrap(), "loginHSM CO admin Kiyomizu7");

    learner.finish();
    assert!(login(&learner).has_password);
    assert_eq!(
        login(&learner).code.unwrap(),
        "loginHSM CO admin <AdminPassword>"
    );
    assert_eq!(
        practice::turns(&runbook, test, &learner.lab)[0]
            .secrets
            .len(),
        1
    );
}

#[test]
fn practice_is_ungraded_and_unlisted() {
    let mut learner = Learner::new("tear-down");
    learner.lab.start_recording();
    learner.finish();
    assert!(learner.lab.attempts().is_empty() && learner.lab.damage().is_empty());
    assert_eq!(Exercise::find(&id("tear-down")), None);
    for runbook in [
        "users",
        "work-with-keys",
        "tear-down-unaided",
        "practice-tear-down",
    ] {
        assert_eq!(Exercise::find_practice(&id(runbook)), None, "{runbook}");
    }
}

#[test]
fn a_check_mark_can_be_undone_and_only_a_conditional_part_can_be_skipped() {
    let mut learner = Learner::new("tear-down");
    learner.apply(Input::Check);
    learner.apply(Input::Undo);
    for step in ["connect", "accept-lost-password"] {
        learner.apply(Input::Skip(step.into()));
    }
    for _ in 0..6 {
        learner.apply(Input::Check);
    }
    let steps = learner.lab.steps();
    assert_eq!(
        [steps[0].1, steps[6].1],
        [StepState::Done, StepState::Skipped]
    );
    assert_eq!(learner.step().unwrap().id, "write-inventory");
}

#[test]
fn a_step_without_commands_says_that_it_is_not_simulated() {
    let runbook = Runbook::find("tear-down").unwrap();
    let note = |id| practice::note(runbook.steps().find(|step| step.id == id).unwrap());
    assert_contains(note("reduce-permissions").unwrap(), "can't simulate");
    assert_eq!(note("delete-hsms"), None);
}
