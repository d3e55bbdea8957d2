//! Follows a runbook in its practice lab, using only what the page shows.

use std::rc::Rc;

use dojo_base::console::{Effect, PromptKind};
use dojo_lab::{
    Driver, FIRST_TERMINAL, Input, Lab, Start, TerminalId,
    course::{self, Exercise, practice::id},
    save::SavedLab,
};
use dojo_machine::MachineId;
use dojo_runbook::{
    Entry, Runbook, RunbookStep, Terminal,
    practice::{self, Prompt},
};

use crate::support::paste::Place;

/// January 2027, which is later than the presets' own start.
const TODAY: u64 = 1_799_000_000;

/// What AWS, CloudHSM CLI, and CMU print after a failure that leaves no exit status to check.
const ERRORS: [&str; 3] = ["error occurred", "\"error_code\": 1", "HSM Error"];

#[derive(Clone)]
pub(super) struct Learner {
    pub runbook: Runbook,
    pub lab: Lab,
    pub terminal: TerminalId,
    /// Text that the page shows, and what the learner types instead.
    pub replacements: Vec<(String, String)>,
    /// The terminal that stands for [`Terminal::First`].
    first: TerminalId,
    /// What to run in each terminal that the learner opens.
    resume_block: Option<String>,
}

impl Learner {
    pub(super) fn new(runbook: &str) -> Self {
        Self::in_lab(&id(runbook))
    }

    pub(super) fn in_lab(id: &str) -> Self {
        let exercise = Exercise::find_practice(id).unwrap();
        let template = course::built_in(exercise.entry.id).unwrap();
        let lesson = practice::lesson(exercise, template).unwrap();
        let start = Start::lesson(exercise, 7).unwrap().with_real_date(TODAY);
        Self {
            runbook: practice::runbook(exercise).unwrap(),
            lab: Lab::new(start, Some(Rc::new(lesson))),
            terminal: FIRST_TERMINAL,
            replacements: Vec::new(),
            first: FIRST_TERMINAL,
            resume_block: None,
        }
    }

    pub(super) fn step(&self) -> Option<RunbookStep> {
        let id = &self.lab.current_step()?.id;
        self.runbook.steps().find(|step| step.id == *id).cloned()
    }

    /// The page updates after every command, so this is called again each time.
    pub(super) fn prompts(&self, step: &RunbookStep) -> Vec<Prompt> {
        let turns = practice::turns(&self.runbook, step, &self.lab);
        turns.into_iter().flat_map(|turn| turn.prompts).collect()
    }

    pub(super) fn apply(&mut self, input: Input) {
        self.lab.apply(self.lab.world().clock, self.terminal, input);
    }

    pub(super) fn type_lines(&mut self, text: &str) -> String {
        let text = (self.replacements.iter()).fold(text.to_owned(), |text, (shown, own)| {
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

    pub(super) fn switch(&mut self, terminal: Terminal) {
        let machine = match terminal {
            Terminal::First => return self.terminal = self.first,
            Terminal::Local => MachineId::Laptop,
            Terminal::New | Terminal::Second => MachineId::Instance,
        };
        let open = (self.lab.terminals()).find(|id| {
            ![FIRST_TERMINAL, self.first].contains(id) && self.lab.machine_of(*id) == machine
        });
        match open {
            Some(id) => self.terminal = id,
            None => self.open_terminal(machine),
        }
    }

    fn open_terminal(&mut self, machine: MachineId) {
        self.terminal = self.lab.open_shell();
        if machine == MachineId::Instance {
            self.apply(Input::Connect);
        }
        assert_eq!(self.lab.machine_of(self.terminal), machine);
        if let Some(block) = self.resume_block.clone() {
            self.paste(&block);
        }
    }

    /// Closes every terminal, and runs only the resume block in the ones that replace them.
    pub(super) fn reconnect(&mut self) {
        self.resume_block = practice::resume_code(&self.runbook, &self.lab);
        let old: Vec<_> = self.lab.terminals().collect();
        self.open_terminal(MachineId::Instance);
        self.first = self.terminal;
        for id in old {
            self.lab.close_shell(id);
        }
        // The lab's own first terminal can't be closed, so end its sessions instead.
        let client = self.lab.session(FIRST_TERMINAL).unwrap().client();
        self.lab.drop_lost_clients(|other| other != client);
    }

    /// Does `step` without checking it off. Returns its output, as `Err` if the step failed.
    pub(super) fn attempt(&mut self, step: &RunbookStep) -> Result<String, String> {
        let expected = step.expected.as_deref().unwrap_or_default();
        let mut output = String::new();
        for index in 0..self.prompts(step).len() {
            let prompt = self.prompts(step).swap_remove(index);
            let code = prompt.code.unwrap_or_default();
            match prompt.entry {
                Entry::Switch(terminal) => self.switch(terminal),
                Entry::Answers(_) if !self.is_asking() => return Err(output),
                Entry::Answers(answers) => output += &self.type_lines(&answers.join("\n")),
                Entry::Poll(_) => {
                    for _ in 0..8 {
                        output += &self.paste(&code);
                        if output.contains(expected) {
                            break;
                        }
                    }
                }
                Entry::Variables(_) if code.contains('<') => {
                    return Err(format!("a value is missing: {code}"));
                }
                Entry::Variables(_) => _ = self.paste(&code),
                Entry::Command(_) => output += &self.paste(&code),
            }
        }

        let has_error = || {
            self.lab.session(self.terminal).unwrap().has_failed()
                || ERRORS.iter().any(|error| output.contains(error))
        };
        let has_passed = match step.expected {
            Some(_) => output.contains(expected) && !output.contains(ERRORS[0]),
            None => step.entries.is_empty() || !(has_error() || self.is_asking()),
        };
        if has_passed { Ok(output) } else { Err(output) }
    }

    pub(super) fn is_asking(&self) -> bool {
        self.lab.prompt(self.terminal).unwrap().kind != PromptKind::Command
    }

    /// Does `step`, which has to pass, without checking it off.
    pub(super) fn pass(&mut self, step: &RunbookStep) {
        if let Err(output) = self.attempt(step) {
            panic!("{}/{}: {output}", self.runbook.id, step.id);
        }
    }

    pub(super) fn do_step(&mut self, step: &RunbookStep) {
        self.pass(step);
        assert_eq!(
            self.step().as_ref(),
            Some(step),
            "only the learner completes a step"
        );
        self.apply(Input::CheckOff);
    }

    pub(super) fn find(&self, id: &str) -> RunbookStep {
        let step = self.runbook.steps().find(|step| step.id == id);
        step.unwrap_or_else(|| panic!("{} has no step {id}", self.runbook.id))
            .clone()
    }

    pub(super) fn finish(&mut self) {
        while let Some(step) = self.step() {
            self.do_step(&step);
            if step.number.is_multiple_of(10) {
                self.reload();
            }
        }
    }

    pub(super) fn reload(&mut self) {
        self.open(&self.lab.save());
    }

    pub(super) fn open(&mut self, saved: &str) {
        let lesson = self.lab.lesson().cloned().map(Rc::new);
        self.lab = SavedLab::read(saved).unwrap().open(lesson);
    }
}
