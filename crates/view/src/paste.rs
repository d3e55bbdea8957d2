//! Holds back the later lines of a paste until the shell that received it prompts again.
//!
//! Bash 5.1 and later read a whole paste before they run any of it, so its lines never reach a
//! program that an earlier line starts. Everywhere else, a paste is the same as typing ahead.
//!
//! Pastes and the Up arrow key's history belong to the front ends, which share this module and
//! `PendingEntry`. The lab gets one line at a time, so piped input and replay don't depend on how a
//! line was entered.

use std::collections::VecDeque;

use dojo_base::{console::Effect, text::pluralize};
use dojo_lab::{Lab, TerminalId};
use serde::{Deserialize, Serialize};

/// The pasted lines that shells have received but haven't run yet.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct WaitingLines {
    /// There can be several, because a paste can start another shell. None is empty.
    pastes: Vec<Paste>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Paste {
    recipient: Recipient,
    lines: VecDeque<String>,
}

/// A terminal and the process ID of a shell in it.
type Recipient = (TerminalId, u32);

fn recipient(lab: &Lab, terminal: TerminalId) -> Option<Recipient> {
    let shell = lab.session(terminal)?.paste_recipient(lab.world())?;
    Some((terminal, shell))
}

/// Returns `true` if a paste into `terminal` would now belong to the shell that's prompting there.
pub fn reads_whole_paste(lab: &Lab, terminal: TerminalId) -> bool {
    recipient(lab, terminal).is_some()
}

impl WaitingLines {
    /// Accepts `text`, which was entered all at once, and returns the lines for whichever program
    /// prompts next. That's always at least the first line.
    pub fn receive(&mut self, text: &str, lab: &Lab, terminal: TerminalId) -> Vec<String> {
        let mut lines: Vec<_> = text.split('\n').map(str::to_owned).collect();
        if lines.len() > 1
            && let Some(recipient) = recipient(lab, terminal)
        {
            let lines = lines.split_off(1).into();
            self.pastes.push(Paste { recipient, lines });
        }
        lines
    }

    /// Takes the next line for the shell that's prompting in `terminal`.
    pub fn take(&mut self, lab: &Lab, terminal: TerminalId) -> Option<String> {
        let index = self.due_paste(lab, terminal)?;
        let line = self.pastes[index].lines.pop_front();
        self.pastes.retain(|paste| !paste.lines.is_empty());
        line
    }

    /// Returns `true` if [`WaitingLines::take`] would return a line.
    pub fn is_due(&self, lab: &Lab, terminal: TerminalId) -> bool {
        self.due_paste(lab, terminal).is_some()
    }

    fn due_paste(&self, lab: &Lab, terminal: TerminalId) -> Option<usize> {
        self.pastes
            .iter()
            .position(|paste| recipient(lab, terminal) == Some(paste.recipient))
    }

    /// Returns the number of lines that are waiting.
    pub fn count(&self) -> usize {
        self.pastes.iter().map(|paste| paste.lines.len()).sum()
    }

    /// Keeps only the pastes whose lines `keep` accepts.
    pub fn retain(&mut self, keep: impl Fn(&VecDeque<String>) -> bool) {
        self.pastes.retain(|paste| keep(&paste.lines));
    }

    /// Says how many lines are waiting, if there are any.
    pub fn status(&self) -> Option<String> {
        match self.count() {
            0 => None,
            1 => Some("1 line is waiting for the shell where you pasted it.".to_owned()),
            count => Some(format!(
                "{count} lines are waiting for the shell where you pasted them."
            )),
        }
    }

    /// Discards every line because of Ctrl-C, for a front end that has no other way to. Returns a
    /// notice if there were any.
    pub fn interrupt(&mut self) -> Option<String> {
        let lines = self.discard(|_| true)?;
        Some(format!(
            "Discarded {lines}. Real Bash runs the rest of a paste even after Ctrl-C."
        ))
    }

    /// Discards every line on request, or because the lab has gone back or forward. Returns a
    /// notice if there were any.
    pub fn abandon(&mut self) -> Option<String> {
        let lines = self.discard(|_| true)?;
        Some(format!("Discarded {lines} that hadn't run yet."))
    }

    /// Discards the lines whose shell has exited, and returns a notice if there were any. Call this
    /// with the `effects` of every input to `terminal`, because process IDs are reused.
    pub fn discard_orphans(
        &mut self,
        lab: &Lab,
        terminal: TerminalId,
        effects: &[Effect],
    ) -> Option<String> {
        // A terminal's first shell is replaced as soon as it exits.
        let was_replaced = || effects.iter().any(|it| matches!(it, Effect::Exit(_)));
        let lines = self.discard(|(id, shell)| {
            let is_running = lab.session(id).is_some_and(|it| it.has_bash(shell));
            !is_running || (id == terminal && was_replaced())
        })?;
        Some(format!(
            "The shell exited with {lines} left to run. As in real Bash, the rest of the paste \
             was discarded."
        ))
    }

    /// Returns how many lines were discarded, in words, unless there were none.
    fn discard(&mut self, is_affected: impl Fn(Recipient) -> bool) -> Option<String> {
        let before = self.count();
        self.pastes.retain(|paste| !is_affected(paste.recipient));
        let count = before - self.count();
        (count > 0).then(|| pluralize(count, "pasted line"))
    }
}
