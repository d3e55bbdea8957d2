//! Keeps known passwords out of a saved session, and puts them back in a restored one.
//!
//! A shell's [text](ShellText) is saved with stand-ins, and so is the text that it passes to other
//! processes. Those programs are saved [whole or not at all](crate::kernel::unsaved).

use std::borrow::Cow;

use dojo_base::{
    passwords::{PasswordMemory, has_stand_in, mask, stand_ins},
    program::Waiting,
    saved,
};

use super::Session;
use crate::{
    Extension, World,
    kernel::{
        passwords::is_viewer,
        process::{PendingEvent, Process, ProcessId},
        program::Program,
    },
    shell::text::{Edit, ShellText},
};

/// A session's link to its lab's passwords. It isn't saved, and doesn't affect equality.
#[derive(Clone, Debug, Default)]
pub(super) struct Passwords {
    memory: Option<PasswordMemory>,
    /// The lab's prompt for a password, which takes the place of the session's own prompt.
    pub prompt: Option<String>,
    /// Set while a restored session may have stand-ins.
    has_forgotten: bool,
}

impl PartialEq for Passwords {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Passwords {
    pub(super) fn restored() -> Self {
        Self {
            has_forgotten: true,
            ..Self::default()
        }
    }
}

/// Where a session has a forgotten password.
pub enum PasswordPlace {
    /// In the variable with this name.
    Variable(String),
    /// In this command from the history, which has masks for its passwords.
    Command(String),
}

impl Session {
    /// Makes the session leave the passwords in `memory` out whenever it's saved, and gives it the
    /// text of any that it was saved without.
    pub fn use_passwords(&mut self, memory: &PasswordMemory, extension: &Extension) {
        self.passwords.memory = Some(memory.clone());
        if !self.passwords.has_forgotten {
            return;
        }
        let mut has_forgotten = false;
        self.edit_text(&mut |text| {
            let recalled = memory.recall(text);
            has_forgotten |= has_stand_in(&recalled);
            changed(recalled)
        });
        for process in &mut self.processes.0 {
            has_forgotten |= process.program.recall_state(memory, extension);
        }
        self.passwords.has_forgotten = has_forgotten;
    }

    /// Returns the session as it's saved.
    pub(super) fn without_passwords(&self) -> Cow<'_, Self> {
        let Some(memory) = self.passwords.memory.as_ref().filter(|it| !it.is_empty()) else {
            return Cow::Borrowed(self);
        };
        let mut session = self.clone();
        session.edit_text(&mut |text| changed(memory.conceal(text)));
        for process in &mut session.processes.0 {
            process.program.withhold_state(memory);
        }
        Cow::Owned(session)
    }

    fn edit_text(&mut self, edit: Edit) {
        self.pipes.edit_text(edit);
        for process in &mut self.processes.0 {
            process.variables.edit_text(edit);
            process.output.edit_text(edit);
            if let Some(PendingEvent::Started(arguments)) = &mut process.pending_event {
                arguments.edit_text(edit);
            }
            if let Program::Shell(shell) = &mut process.program {
                shell.edit_text(edit);
            }
        }
    }

    /// Returns the ID and name of each program that was saved without its state. Until
    /// [`Session::interrupt`] ends them, the session only asks to be woken.
    pub fn unsaved_programs(&self) -> impl Iterator<Item = (ProcessId, &'static str)> {
        let unsaved = self.processes.iter().filter(|it| it.program.is_unsaved());
        unsaved.map(|process| (process.id, process.program.name()))
    }

    /// Discards the state of the processes in `ids`, so that a replay loses what a reload did.
    pub fn forget_programs(&mut self, ids: &[ProcessId]) {
        for process in &mut self.processes.0 {
            if ids.contains(&process.id) {
                process.program.forget_state();
            }
        }
    }

    /// Returns `true` if [`Self::use_passwords`] has left any stand-ins.
    pub fn has_forgotten_passwords(&self) -> bool {
        self.passwords.has_forgotten
    }

    /// Returns the place that best tells the learner which password `stand_in` is for.
    pub fn find_password(&self, stand_in: &str) -> Option<PasswordPlace> {
        let variable = (self.processes.shells()).find_map(|shell| shell.variable_with(stand_in));
        if let Some(name) = variable {
            return Some(PasswordPlace::Variable(name.to_owned()));
        }
        let (_, line) = self.history().find(|(_, line)| line.contains(stand_in))?;
        Some(PasswordPlace::Command(mask(line).into_owned()))
    }

    /// Notes the passwords that a program had already been given when the session was saved. OpenSSL
    /// notes its own, because it has often finished with them.
    pub fn note_passwords_in_use(&self, memory: &PasswordMemory) {
        for process in self.processes.leaves() {
            if let Program::Other(_, Some(state)) = &process.program
                && !is_viewer(process.program.name())
                && process.program.name() != "openssl"
            {
                memory.need(&saved::write(&state.save()));
            }
        }
    }

    /// Examines the stand-ins in a line from a pipe, unless `reader` takes them as passwords. A
    /// shell only assigns them to variables.
    pub(super) fn examine_piped_line(&self, reader: &Process, line: &str, world: &dyn World) {
        let (Some(memory), Program::Other(_, Some(program))) = (world.passwords(), &reader.program)
        else {
            return;
        };
        let view = self.view(reader, world);
        for (start, stand_in) in stand_ins(line) {
            let is_password = program.reads_password()
                || matches!(program.waiting(view), Waiting::Line(prompt) if !prompt.echoes())
                || (program.password_ranges(line, view).iter()).any(|it| it.contains(&start));
            if !is_password {
                memory.examine(stand_in.word);
            }
        }
    }

    /// Shows or removes the lab's own prompt for a forgotten password.
    pub fn set_password_prompt(&mut self, prompt: Option<String>) {
        self.passwords.prompt = prompt;
    }
}

fn changed(text: Cow<str>) -> Option<String> {
    match text {
        Cow::Owned(text) => Some(text),
        Cow::Borrowed(_) => None,
    }
}
