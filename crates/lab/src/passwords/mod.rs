//! Finds the passwords in a lab's input, and keeps them out of its recording and its saved screens.
//!
//! An HSM tool hashes the passwords that it reads, so this covers the lines that other programs
//! get, at the positions that `crates/world/src/passwords/` lists. Programs always get the text.
//! [`asking`] gets it back after the lab is reopened. A [`published`] password is ordinary text,
//! and so is everything in a rehearsal.

mod asking;
mod masks;
mod published;
mod unsaved;

use std::rc::Rc;

use dojo_base::{
    console::Effect,
    passwords::{self, PasswordMemory, TypedPassword},
    text::{Meaning, Text},
};

pub(super) use self::asking::{Asking, Prepared};
use super::{
    Input, Lab, TerminalId,
    terminals::{first_line, visible},
};

impl Lab {
    /// Makes the lab remember passwords in `memory`, so that it still has them if it's saved and
    /// then reopened with the same one. Each lab needs its own.
    pub fn set_password_memory(&mut self, memory: PasswordMemory) {
        self.passwords = memory;
        self.share_passwords();
        self.share_passwords_with_history();
    }

    /// Returns `true` if a replayed command has depended on the characters of a password, which a
    /// recording doesn't have.
    pub fn has_examined_password(&self) -> bool {
        self.passwords.has_examined()
    }

    /// Returns saved text, such as a command from a shell's history, with its passwords put back. A
    /// forgotten password is masked.
    pub fn recall(&self, text: &str) -> String {
        passwords::mask(&self.passwords.recall(text)).into_owned()
    }

    /// Connects the current state to the lab's passwords, which undo and saving don't affect.
    pub(super) fn share_passwords(&mut self) {
        self.publish_lesson_passwords();
        let world = &mut self.state.world;
        world.salt.memory = self.record.is_none().then(|| self.passwords.clone());
        for (id, session) in &mut self.state.sessions {
            session.use_passwords(&self.passwords);
            session.set_password_prompt(self.asking.prompt(*id));
        }
    }

    /// Remembers the passwords that an HSM has accepted, however they reached the tool.
    pub(super) fn remember_accepted_passwords(&self) {
        let world = self.world();
        for password in self
            .passwords
            .take_offered(&|it| world.is_user_password(it))
        {
            world.salt.remember(&password);
        }
    }

    /// Makes undo snapshots that were loaded leave out the passwords that the lab learns later.
    pub(super) fn share_passwords_with_history(&mut self) {
        for snapshot in self.history.snapshots_mut() {
            for session in Rc::make_mut(&mut snapshot.state).sessions.values_mut() {
                session.use_passwords(&self.passwords);
            }
        }
    }

    /// Remembers the passwords in `input`, and returns its line as it's recorded.
    pub(super) fn remember_passwords(&self, terminal: TerminalId, input: &Input) -> String {
        let (line, session) = match (input, self.session(terminal)) {
            (Input::Line(line), Some(session)) if self.record.is_none() => {
                (first_line(line), session)
            }
            (Input::Show(line), Some(session)) => {
                let line = first_line(line);
                self.publish_demonstrated(&session.typed_passwords(line, self.world()));
                return line.to_owned();
            }
            (Input::Line(line) | Input::Show(line), _) => return first_line(line).to_owned(),
            _ => return String::new(),
        };
        self.passwords.set_picky_viewer(false);
        if self.prompt(terminal).is_some_and(|it| !it.echoes()) {
            self.passwords.insert_answer(line);
        }

        let typed = session.typed_passwords(line, self.world());
        self.remember_quoted_pieces(line, &typed);
        let (mut recorded, mut saved) = (line.to_owned(), line.to_owned());
        for TypedPassword { range, text } in typed.into_iter().rev() {
            let stand_in = self.world().salt.conceal(&text);
            let spelling = &line[range.clone()];
            let concealed = if spelling == text {
                stand_in.clone()
            } else {
                self.conceal_spelling(spelling)
            };
            if stand_in != text {
                recorded.replace_range(range.clone(), &stand_in);
                saved.replace_range(range, &concealed);
            }
        }
        if saved != line {
            self.passwords.insert_line(line, saved);
        }
        recorded
    }

    /// Remembers a password such as `'it'\''s'` as a whole, which is how a variable holds it.
    fn remember_quoted_pieces(&self, line: &str, pieces: &[TypedPassword]) {
        let are_adjacent = |first: &TypedPassword, second: &TypedPassword| {
            let between = &line[first.range.end..second.range.start];
            between.chars().all(|it| matches!(it, '\'' | '"'))
        };
        for pieces in pieces.chunk_by(are_adjacent).filter(|it| it.len() > 1) {
            let whole: String = pieces.iter().map(|piece| piece.text.as_str()).collect();
            self.world().salt.conceal(&whole);
        }
    }

    /// Conceals the text between a password's escape characters, so that the shell's history can
    /// be put back exactly as it was typed.
    fn conceal_spelling(&self, spelling: &str) -> String {
        let escapes = ['\\', '^', '`'];
        let mut concealed = String::new();
        for part in spelling.split_inclusive(escapes) {
            let text = part.trim_end_matches(escapes);
            concealed += &self.world().salt.conceal(text);
            concealed += &part[text.len()..];
        }
        self.passwords.insert_spelling(spelling, &concealed);
        concealed
    }

    /// Tags the passwords in what an input displays.
    pub(super) fn display_passwords(&self, effects: &mut [Effect]) {
        for effect in effects {
            match effect {
                Effect::Print(text) | Effect::PrintError(text) => {
                    *text = self.passwords.display(std::mem::take(text));
                }
                Effect::Notice(text) => *text = passwords::mask(text).into_owned(),
                _ => {}
            }
        }
    }

    /// Returns the text to echo for a command that the learner abandons, which can have several
    /// lines. Any of the later ones could have been meant for a hidden prompt.
    pub fn echo_abandoned(&self, terminal: TerminalId, text: &str) -> Text {
        let Some(session) = self.session(terminal).filter(|_| text.contains('\n')) else {
            return self.echo(terminal, text);
        };
        let typed = session.typed_passwords(text, self.world());
        let mut echo = Text::default();
        let mut start = 0;
        for (line, is_answer) in text.split('\n').zip(self.possible_answers(text)) {
            let end = start + line.len();
            let within = typed.iter().map(|password| &password.range);
            let within = within.filter(|range| range.start >= start && range.end <= end);
            let within: Vec<_> = within.map(|it| it.start - start..it.end - start).collect();
            if start > 0 {
                echo.push(Meaning::Typed, "\n");
            }
            echo.0
                .extend(match (is_answer && start > 0, within.is_empty()) {
                    (true, _) => visible(Text::of(Meaning::Secret, line)).0,
                    (false, true) => self.echo(terminal, line).0,
                    (false, false) => visible(Text::typed(line, within)).0,
                });
            start = end + 1;
        }
        echo
    }
}
