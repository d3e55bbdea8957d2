//! Replaces the passwords in a lab's input with [stand-ins](dojo_base::passwords), and puts them back
//! where the learner or a cryptographic job needs them.
//!
//! An HSM tool hashes the passwords that it reads, so this covers the lines that other programs
//! get, at the positions that `crates/world/src/passwords/` lists. A lesson's setup and a rehearsal
//! use no stand-ins.

use dojo_base::{
    console::Effect,
    crypto::Job,
    passwords::{self, PasswordMemory, TypedPassword},
    text::MASK,
};

use super::{Input, Lab, TerminalId, terminals::first_line};

const FORGOTTEN: &str = "This command needed a password from before the lab was reloaded. Passwords \
    aren't saved, so it used a placeholder. Enter the password again, and then repeat the command.";

impl Lab {
    /// Makes the lab remember passwords in `memory`, so that it still has them if it's saved and
    /// then reopened with the same one.
    pub fn set_password_memory(&mut self, memory: PasswordMemory) {
        self.passwords = memory;
    }

    /// Returns `input` as programs and the recording get it.
    pub(super) fn conceal(&mut self, terminal: TerminalId, input: Input) -> Input {
        // A rehearsal has to behave exactly like Bash, and its lab is never saved.
        self.state.world.salt.memory = self.record.is_none().then(|| self.passwords.clone());
        match input {
            Input::Line(line) => Input::Line(self.conceal_line(terminal, first_line(&line))),
            Input::Show(line) => Input::Show(self.conceal_line(terminal, first_line(&line))),
            // The program knows its job by the stand-in.
            Input::Job(job, output) => match self.waiting_job(terminal) {
                Some(waiting) if self.reveal_job(waiting.clone()) == job => {
                    Input::Job(waiting, output)
                }
                _ => Input::Job(job, output),
            },
            input => input,
        }
    }

    fn conceal_line(&self, terminal: TerminalId, line: &str) -> String {
        let Some(session) = self.session(terminal) else {
            return line.to_owned();
        };
        if session.is_at_shell() {
            self.passwords.start_command();
            // After a reload, the Up arrow key recalls a command with its passwords masked.
            let is_recalled = |earlier: &&str| self.recall(earlier) == line;
            if line.contains(MASK)
                && let Some(earlier) = session.history().map(|it| it.1).filter(is_recalled).last()
            {
                return earlier.to_owned();
            }
        }

        let mut concealed = line.to_owned();
        let typed = session.typed_passwords(line, self.world());
        for TypedPassword { range, text } in typed.into_iter().rev() {
            let stand_in = self.world().salt.conceal(&text);
            if stand_in != text {
                concealed.replace_range(range, &stand_in);
            }
        }
        concealed
    }

    /// Returns a command from a shell's history as the learner typed it. A password from before the
    /// lab was reloaded is masked, and works again if the command is entered unchanged.
    pub fn recall(&self, command: &str) -> String {
        passwords::mask(&self.passwords.recall(command)).into_owned()
    }

    /// Puts the passphrase in `job`, if it has a stand-in for one.
    pub(super) fn reveal_job(&self, mut job: Job) -> Job {
        if let Some(passphrase) = job.passphrase_mut() {
            *passphrase = self.passwords.recall(passphrase).into_owned();
        }
        job
    }

    /// Replaces the stand-ins in what an input displays.
    pub(super) fn display_passwords(&self, effects: &mut Vec<Effect>) {
        for effect in effects.iter_mut() {
            match effect {
                Effect::Print(text) | Effect::PrintError(text) => {
                    *text = self.passwords.display(std::mem::take(text));
                }
                Effect::Notice(text) | Effect::NotSimulated(text) => {
                    *text = passwords::mask(text).into_owned();
                }
                _ => {}
            }
        }
        let is_replay = self.world().salt.accepts_stand_ins;
        if self.passwords.take_miss() && !is_replay {
            effects.insert(0, Effect::Notice(FORGOTTEN.to_owned()));
        }
    }
}
