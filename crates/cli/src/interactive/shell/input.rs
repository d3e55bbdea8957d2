//! The input loop, which waits for a line, a signal, or a simulated delay and then acts on it.
//!
//! Shell prompts use the line editor. Prompts from programs such as CMU and `ssh` use the terminal
//! driver's basic line editing, as they do on a real machine.

use std::mem;

use dojo_base::{
    clock::LabTime,
    console::{Effect, Prompt, PromptKind},
    text::escape_control,
};
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_view::{PendingEntry, paste::WaitingLines};

use super::{Shell, storage::Storage};
use crate::{
    failure::Failure,
    terminal::{
        keyboard::KeyboardInput,
        screen::{self, Waiting},
    },
};

impl Shell<'_> {
    pub(super) fn run(&mut self) -> Result<i32, Failure> {
        let outcome = self.run_until_exit();
        self.save_unfinished_lesson();
        if let Storage::World(handle) = &mut self.storage {
            handle.close_sessions(&mut self.lab.borrow_mut())?;
        }
        outcome
    }

    fn run_until_exit(&mut self) -> Result<i32, Failure> {
        let effects = self.update_lab(|lab| {
            let notice = lab.take_mask_notice().map(Effect::Notice);
            notice
                .into_iter()
                .chain(lab.resume(FIRST_TERMINAL))
                .collect()
        })?;
        self.print_introduction();

        let mut waiting = self.print(&effects)?;
        loop {
            let input = match (self.pending_signal.take(), &waiting) {
                (_, Waiting::Exit(status)) => return Ok(*status),
                (Some(signal), _) => Some(signal),
                (None, Waiting::Prompt(prompt)) => Some(self.read_input(prompt)?),
                (None, Waiting::Time(due)) => self.sleep_until(*due),
            };
            let effects = match (input, &waiting) {
                (None, Waiting::Time(due)) => {
                    self.apply_at(self.clock.now().max(*due), Input::Tick)?
                }
                (None, _) => self.apply(Input::Tick)?,
                (Some(KeyboardInput::Terminated(status)), _) => return Ok(status),
                (Some(KeyboardInput::Line(line)), Waiting::Prompt(prompt)) => {
                    let entry = PendingEntry::before(&line, &self.lab(), self.terminal)
                        .filter(|_| self.is_at_shell(prompt));
                    let effects = self.handle_line(line, prompt)?;
                    self.remember(entry);
                    effects
                }
                (Some(KeyboardInput::Line(_) | KeyboardInput::EndOfInput), _) => {
                    self.apply(Input::EndOfInput)?
                }
                (Some(KeyboardInput::Interrupt), Waiting::Time(_)) => {
                    self.keyboard.echo_interrupt(&mut self.screen)?;
                    self.interrupt()?
                }
                (Some(KeyboardInput::Interrupt), _) => self.interrupt()?,
            };
            waiting = self.print(&effects)?;
        }
    }

    fn interrupt(&mut self) -> Result<Vec<Effect>, Failure> {
        if let Some(notice) = self.waiting_lines.interrupt() {
            screen::print_notice(&notice);
        }
        let entry = PendingEntry::before_interrupt(&self.lab(), self.terminal);
        let effects = self.apply(Input::Interrupt)?;
        self.remember(entry);
        Ok(effects)
    }

    fn remember(&mut self, entry: Option<PendingEntry>) {
        if let Some((editor, entry)) = self.editor.as_mut().zip(entry) {
            editor.remember(entry);
        }
    }

    /// Sleeps until the simulated time `due`. If a signal interrupts the sleep, returns the signal.
    fn sleep_until(&mut self, due: LabTime) -> Option<KeyboardInput> {
        let remaining = due.micros().saturating_sub(self.clock.now().micros());
        let duration = self.clock.pace().real_duration(remaining);
        if duration.is_zero() {
            self.keyboard.take_signal()
        } else {
            self.keyboard.sleep(duration)
        }
    }

    /// Returns `true` if `prompt` comes from the shell itself, not from a program it's running.
    fn is_at_shell(&self, prompt: &Prompt) -> bool {
        let lab = self.lab();
        prompt.kind == PromptKind::Command
            && lab
                .session(self.terminal)
                .is_some_and(|session| session.is_at_shell())
    }

    /// Prints a prompt and gets the answer from a pending paste, the line editor, or the keyboard.
    fn read_input(&mut self, prompt: &Prompt) -> Result<KeyboardInput, Failure> {
        let waiting_line = self.waiting_lines.take(&self.lab.borrow(), self.terminal);
        if let Some(line) = waiting_line.or_else(|| self.keyboard.next_pasted_line()) {
            self.announced_lines = 0;
            // The terminal driver didn't echo this line, so echo it here unless it's a secret.
            self.screen.print_prompt(&prompt.text)?;
            if prompt.echoes() {
                self.screen.print(&format!("{}\n", escape_control(&line)))?;
            }
            return Ok(KeyboardInput::Line(line));
        }

        let count = self.waiting_lines.count();
        if mem::replace(&mut self.announced_lines, count) != count
            && let Some(status) = self.waiting_lines.status()
        {
            screen::print_notice(&format!("{status} To discard the paste, press Ctrl-C."));
        }

        if self.editor.is_some() && self.is_at_shell(prompt) {
            return self.read_with_editor(prompt);
        }
        if prompt.kind == PromptKind::Key
            && let Some(editor) = &self.editor
        {
            return editor.read_key(&mut self.keyboard, &mut self.screen, &prompt.text);
        }

        let answer = self.keyboard.read_line(&mut self.screen, prompt)?;
        if answer == KeyboardInput::Interrupt && self.keyboard.is_terminal() {
            // The terminal driver echoed `^C` without a newline.
            self.screen.print("\n")?;
        }
        Ok(answer)
    }

    /// Reads a line with the line editor. If the user pastes several lines, returns the first and
    /// keeps the rest for later prompts.
    fn read_with_editor(&mut self, prompt: &Prompt) -> Result<KeyboardInput, Failure> {
        let Some(editor) = &mut self.editor else {
            return Ok(KeyboardInput::EndOfInput);
        };
        let answer = editor.read(
            &mut self.keyboard,
            &mut self.screen,
            &escape_control(&prompt.text),
        )?;
        let KeyboardInput::Line(text) = answer else {
            return Ok(answer);
        };

        let text = text.strip_suffix('\n').unwrap_or(&text);
        let lab = self.lab.borrow();
        let mut lines = (self.waiting_lines.receive(text, &lab, self.terminal)).into_iter();
        let first = lines.next().unwrap_or_default();
        self.keyboard.queue_pasted_lines(lines);
        Ok(KeyboardInput::Line(first))
    }

    /// Applies an input at the current time. The lab is saved before any of its output is printed.
    pub(super) fn apply(&mut self, input: Input) -> Result<Vec<Effect>, Failure> {
        self.apply_at(self.clock.now(), input)
    }

    fn apply_at(&mut self, now: LabTime, input: Input) -> Result<Vec<Effect>, Failure> {
        let terminal = self.terminal;
        if matches!(input, Input::Undo | Input::Redo | Input::Reset) {
            self.waiting_lines = WaitingLines::default();
        }
        let mut effects = self.update_lab(|lab| lab.apply(now, terminal, input))?;
        let lab = self.lab.borrow();
        if let Some(notice) = self.waiting_lines.discard_orphans(&lab, terminal, &effects) {
            // The last effect says what the terminal is waiting for.
            effects.insert(effects.len().saturating_sub(1), Effect::Notice(notice));
        }
        drop(lab);
        self.leave_closed_terminal(effects)
    }
}
