//! Notices when a command needs the text behind a [stand-in](dojo_base::passwords).
//!
//! Only a reopened lab and a replay have stand-ins. Any use of one counts as examining it, except
//! for the few here that can't depend on its characters.

use std::borrow::Cow;

use dojo_base::passwords::has_stand_in;

use super::{context::ProgramContext, streams::Sink};

/// The programs that show some or all of their input's lines.
const VIEWERS: [&str; 7] = ["cat", "grep", "head", "less", "more", "sort", "tail"];

pub(super) fn is_viewer(program: &str) -> bool {
    VIEWERS.contains(&program)
}

/// Returns `true` for a viewer's argument that counts characters or matches a pattern.
fn is_picky(program: &str, argument: &str) -> bool {
    match argument.strip_prefix('-') {
        Some(option) if program == "grep" => option.contains(['b', 'o', 'w', 'x']),
        Some(option) => option.contains(['b', 'c']),
        None => argument.contains(['[', '{', '*', '+', '$', '\\']),
    }
}

impl ProgramContext<'_> {
    /// Notes that the result can depend on the characters of `text`.
    pub(crate) fn examine(&self, text: &str) {
        if let Some(passwords) = self.world.passwords() {
            passwords.examine(text);
        }
    }

    /// Like [`Self::examine`], for a use whose result is recorded for a replay.
    pub(crate) fn need(&self, text: &str) {
        if let Some(passwords) = self.world.passwords() {
            passwords.need(text);
        }
    }

    pub(crate) fn writes_to_screen(&self) -> bool {
        self.streams.output == Sink::Terminal
    }

    /// Examines a command's words, unless it only displays them or takes them as passwords.
    pub(crate) fn examine_command(&self, name: &str, arguments: &[String]) {
        self.examine(name);
        if let Some(passwords) = self.world.passwords()
            && is_viewer(name)
            && arguments.iter().any(|argument| is_picky(name, argument))
        {
            passwords.set_picky_viewer(true);
        }
        if !arguments.iter().any(|argument| has_stand_in(argument)) {
            return;
        }
        let first = arguments[0].as_str();
        let is_harmless = match name.rsplit('/').next().unwrap_or_default() {
            ":" => true,
            "[" | "test" => matches!(first, "-n" | "-z") && arguments.len() <= 3,
            "echo" | "Write-Host" | "Write-Output" => self.writes_to_screen(),
            "printf" => self.writes_to_screen() && !first.replace("%s", "").contains(['%', '-']),
            _ => self.world.takes_as_passwords(name, arguments),
        };
        if !is_harmless {
            self.examine(&arguments.join(" "));
        }
    }

    /// Puts any known passwords back in a program's input, and examines the others.
    pub(super) fn receive(&self, bytes: &mut Vec<u8>) {
        if let Cow::Owned(recalled) = self.recall(bytes) {
            *bytes = recalled;
        }
        let passes_on = match self.streams.output {
            Sink::Pipe(pipe) => self.pipes.is_pipeline(pipe),
            _ => self.writes_to_screen(),
        };
        let is_picky = (self.world.passwords()).is_some_and(|it| it.has_picky_viewer());
        if is_picky || !(passes_on && is_viewer(self.program)) {
            self.examine_bytes(bytes);
        }
    }

    pub(super) fn examine_bytes(&self, bytes: &[u8]) {
        self.examine(str::from_utf8(bytes).unwrap_or_default());
    }

    /// The AWS CLI's credentials file has stand-ins even while their passwords are known.
    pub(super) fn recall<'a>(&self, bytes: &'a [u8]) -> Cow<'a, [u8]> {
        let text = str::from_utf8(bytes).ok().zip(self.world.passwords());
        match text.map(|(text, passwords)| passwords.recall(text)) {
            Some(Cow::Owned(text)) => Cow::Owned(text.into_bytes()),
            _ => Cow::Borrowed(bytes),
        }
    }
}
