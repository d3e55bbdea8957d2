//! Responds to commands such as `:hint`, which the lab never sees.

use dojo_base::{
    console::{Effect, PromptKind},
    program::InputKind,
};
use dojo_lab::TerminalId;
use dojo_view::simulator_lines::COMMANDS;

use super::Model;

/// What a learner can ask for by typing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Help {
    Hint,
    Why,
}

#[derive(Clone, Copy)]
pub(super) struct Request {
    help: Help,
    /// Distinguishes a repeated request from the one before it.
    number: u64,
}

impl Model {
    /// Returns a number that identifies the learner's latest request, if it was for `help`. The
    /// component that gives that help responds to it.
    pub(crate) fn request_for(&self, help: Help) -> Option<u64> {
        let request = self.request.filter(|request| request.help == help)?;
        Some(request.number)
    }

    /// Shows a line that the page handled itself, followed by the same prompt.
    pub(super) fn echo_line(&mut self, id: TerminalId, line: &str) {
        let Some(prompt) = self.lab.prompt(id) else {
            return;
        };
        let text = self.lab.echo(id, line);
        self.with_terminal(id, |terminal| {
            terminal.history_mut().submit(line);
            let newline = true;
            terminal.screen.apply(&Effect::Typed { text, newline });
            terminal.screen.apply(&Effect::Prompt(prompt));
        });
        self.change_count += 1;
    }

    /// Handles `line` and returns `true` if it's one of the simulator's own commands.
    pub(super) fn run_simulator_command(&mut self, id: TerminalId, line: &str) -> bool {
        let name = line.split_whitespace().next().unwrap_or_default();
        let Some((session, prompt)) = self.lab.session(id).zip(self.lab.prompt(id)) else {
            return false;
        };
        let is_accepted = match prompt.kind {
            PromptKind::Command => !session.continues_command(self.lab.world()),
            PromptKind::Answer => {
                // These prompts offer a few fixed choices, so the line can't be meant as an answer.
                let is_choice = matches!(
                    session.input_kind(),
                    Some(
                        InputKind::Confirm
                            | InputKind::Retry
                            | InputKind::Rollback
                            | InputKind::HostKey
                    )
                );
                is_choice || (name == ":why" && self.lab.has_just_failed())
            }
            PromptKind::Hidden | PromptKind::Key => false,
        };
        if !is_accepted || !COMMANDS.contains(&name) {
            return false;
        }

        self.echo_line(id, line);
        let help = match name {
            ":hint" => Some(Help::Hint),
            ":why" => Some(Help::Why),
            _ => None,
        };
        let number = self.change_count;
        self.request = help.map(|help| Request { help, number });
        if help.is_none() {
            let message = format!(
                "{name} is only for the hsm-dojo command. Here, use the buttons and tabs around \
                 the terminal, or enter :hint or :why."
            );
            self.add_notice(id, &message);
        }
        true
    }
}
