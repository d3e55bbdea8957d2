//! One rejection, with the evidence that came with it.

use dojo_base::{
    event::{Clue, Rejection, ToolEvent},
    reason::Reason,
};

use crate::{Cause, ErrorEntry};

/// Programs whose errors usually have nothing to do with CloudHSM.
const GENERAL_PURPOSE: [&str; 3] = ["shell", "ssh", "openssl"];

pub(super) struct Failure<'a> {
    pub rejection: &'a Rejection,
    /// The most specific reason that the tool knew.
    pub reason: Reason,
    /// Everything that happened during the input.
    pub events: &'a [ToolEvent],
    /// What happened after the rejection.
    pub later: &'a [ToolEvent],
}

impl<'a> Failure<'a> {
    /// Returns `None` unless the event at `index` is a rejection.
    pub(super) fn at(events: &'a [ToolEvent], index: usize) -> Option<Self> {
        let [ToolEvent::CommandRejected(rejection), later @ ..] = &events[index..] else {
            return None;
        };
        let underlying = rejection.clues.iter().find_map(|clue| match clue {
            Clue::Underlying(reason) => Some(*reason),
            _ => None,
        });
        let reason = underlying.unwrap_or(rejection.reason);
        Some(Self {
            rejection,
            reason,
            events,
            later,
        })
    }

    pub(super) fn has_clue(&self, clue: &Clue) -> bool {
        self.rejection.clues.contains(clue)
    }

    pub(super) fn command(&self) -> &'a str {
        match self.reason {
            _ if !self.is_from_module() => &self.rejection.command,
            Reason::KeyUseDenied => "crypto sign",
            _ => "",
        }
    }

    /// The OpenSSL engine and provider use CloudHSM CLI's client, so they share its causes.
    fn is_from_module(&self) -> bool {
        self.rejection.program == "openssl"
            && ["engine", "provider"].contains(&&*self.rejection.command)
    }

    /// Returns `true` if `cause` can explain this rejection, depending on the lab's state.
    pub(super) fn fits(&self, entry: &ErrorEntry, cause: &Cause) -> bool {
        let lists = |list: &[String], item: &str| list.iter().any(|it| it == item);
        let fits_program = if cause.programs.is_empty() {
            !GENERAL_PURPOSE.contains(&self.program())
        } else {
            lists(&cause.programs, self.program())
        };
        fits_program
            && lists(&cause.reasons, self.reason.id())
            && (cause.commands.is_empty() || lists(&cause.commands, self.command()))
            && (self.reason != Reason::CallFailed || self.fits_return_code(entry, cause))
    }

    fn fits_return_code(&self, entry: &ErrorEntry, cause: &Cause) -> bool {
        self.rejection.clues.iter().any(|clue| match clue {
            Clue::ReturnCode { code, logged } => {
                entry.id.eq_ignore_ascii_case(&code.replace('_', "-"))
                    && cause.logged.as_ref().is_none_or(|it| logged.contains(it))
            }
            _ => false,
        })
    }

    /// Names the program that failed. Some tools report their errors as the shell's.
    pub(super) fn program(&self) -> &'a str {
        match (self.rejection.program, self.command()) {
            _ if self.is_from_module() => "cloudhsm-cli",
            (program, _) if self.reason == Reason::CommandNotFound => program,
            ("shell", "configure-pkcs11" | "configure-dyn" | "configure-openssl-provider") => {
                "configure-cli"
            }
            ("shell", tool @ ("configure" | "configure-cli" | "pkcs11-tool")) => tool,
            (program, _) => program,
        }
    }
}
