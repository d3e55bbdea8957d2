//! Gives a program the text of the passwords that [stand-ins](dojo_base::passwords) have replaced.

use std::borrow::Cow;

use dojo_base::program::Event;

use super::{context::ProgramContext, program::Program};

/// The programs that work on the characters of their arguments.
const TEXT_PROGRAMS: [&str; 5] = ["awk", "expr", "grep", "jq", "sed"];

/// The programs that only pass their input on. A pager holds it for long enough to be saved.
const COPYING_PROGRAMS: [&str; 4] = ["cat", "less", "more", "tee"];

impl ProgramContext<'_> {
    /// Puts the passwords back in `event` if `program` needs their text.
    pub(super) fn reveal_to(&self, program: &Program, event: &mut Event) {
        match event {
            Event::Started(arguments) if TEXT_PROGRAMS.contains(&program.name()) => {
                self.reveal_all(arguments);
            }
            Event::Bytes(bytes)
                if program.as_shell().is_none() && !COPYING_PROGRAMS.contains(&program.name()) =>
            {
                if let Cow::Owned(revealed) = self.reveal_bytes(bytes) {
                    *bytes = revealed;
                }
            }
            _ => {}
        }
    }

    /// Replaces the stand-ins in `text` with their passwords.
    pub(crate) fn reveal<'a>(&self, text: &'a str) -> Cow<'a, str> {
        match self.world.passwords() {
            Some(passwords) => passwords.reveal(text),
            None => Cow::Borrowed(text),
        }
    }

    pub(crate) fn reveal_all(&self, words: &mut [String]) {
        for word in words {
            *word = self.reveal(word).into_owned();
        }
    }

    /// Undoes [`Self::reveal`] if `text` is exactly a password.
    pub(crate) fn conceal(&self, text: &str) -> String {
        let stand_in = self.world.passwords().and_then(|it| it.stand_in_of(text));
        stand_in.unwrap_or_else(|| text.to_owned())
    }

    pub(super) fn reveal_bytes<'a>(&self, bytes: &'a [u8]) -> Cow<'a, [u8]> {
        match str::from_utf8(bytes).map(|text| self.reveal(text)) {
            Ok(Cow::Owned(text)) => Cow::Owned(text.into_bytes()),
            _ => Cow::Borrowed(bytes),
        }
    }
}
