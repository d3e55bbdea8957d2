//! Defers actions until the emulated programs they need have been downloaded.
//!
//! Each action is tried on a copy of the model. If it needs a missing program, the copy is
//! discarded and the action waits, along with every later one. As a result, download timing never
//! affects the lab, its goals, its recording, or its saved state.

use std::{collections::VecDeque, sync::OnceLock};

use dojo_lab::{Input, TerminalId};
use dojo_world::registry;

use super::{Action, Model, Terminal, TimedAction};

type RunAction = fn(&mut Model, TimedAction);

static RUN_ACTION: OnceLock<RunAction> = OnceLock::new();

/// Makes the code that applies inputs to a lab available. It loads with the shell, because a lab's
/// first screen doesn't need it and every command waits for the shell anyway.
pub(crate) fn register_actions() {
    _ = RUN_ACTION.set(Model::run);
}

/// The actions that are waiting for an emulated program to load, oldest first.
#[derive(Clone, Default)]
pub(super) struct Pending {
    actions: VecDeque<TimedAction>,
    /// How many program groups had loaded (`registry::loaded_groups`) when the oldest action was
    /// last tried. The action can't succeed until that count changes.
    groups_at_last_try: usize,
}

impl Pending {
    fn push(&mut self, timed: TimedAction) {
        match timed.action {
            // While actions are queued, `Wake` is dispatched only to retry them, which the caller
            // is about to do. There's no need to queue it too.
            Action::Wake if !self.actions.is_empty() => return,
            // Ctrl-C discards type-ahead, as it does in a real terminal. It also discards any
            // queued `Wake` or job result that would resume the interrupted command.
            Action::Interrupt(_) | Action::Input(Input::Interrupt) => {
                self.discard_input(|terminal| terminal == timed.terminal);
            }
            // Discard queued input, because it was meant for the state before this undo, redo, or
            // reset.
            Action::UndoRedo(_) | Action::Input(Input::Undo | Input::Redo | Input::Reset) => {
                self.discard_input(|_| true);
            }
            _ => {}
        }
        self.actions.push_back(timed);
    }

    /// Discards every queued `Wake` action. For terminals that match `is_affected`, this also
    /// discards queued lines, Ctrl-D presses, and job results.
    fn discard_input(&mut self, is_affected: impl Fn(TerminalId) -> bool) {
        self.actions.retain(|timed| match timed.action {
            Action::Wake => false,
            Action::Submit(_) | Action::Input(Input::Job(..) | Input::EndOfInput) => {
                !is_affected(timed.terminal)
            }
            _ => true,
        });
    }

    /// Discards any queued action that would start a demonstration or submit its next line.
    pub(crate) fn discard_demonstration(&mut self) {
        self.actions.retain(|timed| {
            !matches!(
                timed.action,
                Action::StartDemonstration | Action::SubmitDemonstratedLine(_)
            )
        });
    }

    /// Returns `true` if more programs have loaded since the oldest queued action was last tried.
    pub(crate) fn can_retry(&self) -> bool {
        self.groups_at_last_try != registry::loaded_groups()
    }
}

impl Model {
    /// Runs an action that involves the lab, or queues it until the programs it needs have loaded.
    pub(super) fn run_when_loaded(&mut self, timed: TimedAction) {
        let mut pending = std::mem::take(&mut self.pending);
        pending.push(timed);

        if cfg!(not(in_parts)) {
            register_actions();
        }
        while let Some((first, run)) = pending.actions.front().zip(RUN_ACTION.get()) {
            let attempt = registry::if_loaded(|| {
                let mut copy = self.clone();
                run(&mut copy, first.clone());
                copy
            });
            let Some(next) = attempt else { break };
            *self = next;
            pending.actions.pop_front();
        }

        pending.groups_at_last_try = registry::loaded_groups();
        self.pending = pending;
    }

    /// Returns `true` while an action is waiting for an emulated program's code to load.
    pub(crate) fn is_waiting_for_chunk(&self) -> bool {
        !self.pending.actions.is_empty()
    }

    /// Returns the number of lines typed in terminal `id` that haven't reached its program yet.
    pub(crate) fn queued_lines(&self, id: TerminalId) -> usize {
        let terminal = self.terminals.iter().find(|terminal| terminal.id == id);
        let queued_in_terminal = terminal.map_or(0, Terminal::queued_lines);
        let waiting_for_chunk = self.pending_text(id).map(|text| text.split('\n').count());
        queued_in_terminal + waiting_for_chunk.sum::<usize>()
    }

    /// Returns what was submitted in terminal `id` and is waiting for a program to load.
    pub(super) fn pending_text(&self, id: TerminalId) -> impl Iterator<Item = &String> {
        let actions = self.pending.actions.iter();
        actions.flat_map(move |timed| match &timed.action {
            Action::Submit(lines) if timed.terminal == id => lines.as_slice(),
            _ => &[],
        })
    }
}
