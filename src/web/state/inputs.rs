//! Passes inputs to the lab and applies the resulting effects to the model.

use dojo_base::{
    clock::LabTime,
    console::{EditRequest, Effect},
    crypto::Job,
};
use dojo_lab::{FIRST_TERMINAL, Input, LineError, TerminalId, course::HintLadder};
use dojo_lesson::{Block, Document, Inline};
use dojo_view::PendingEntry;

use super::{
    Model, NoteKind, Terminal,
    panel::{PanelChange, PanelTab},
    snapshots::end_positions,
};

/// The maximum number of queued lines to submit per action, so that a long paste doesn't block
/// rendering or Ctrl-C.
const LINES_PER_ACTION: usize = 200;

impl Model {
    /// Submits up to [`LINES_PER_ACTION`] queued lines, stopping if the terminal isn't at a prompt.
    /// If any remain, [`Model::micros_to_wake`] requests another action to submit them.
    pub(super) fn submit_queued(&mut self, micros: u64, id: TerminalId) {
        for _ in 0..LINES_PER_ACTION {
            self.sync_history(id);
            let terminal = self.terminals.iter_mut().find(|terminal| terminal.id == id);
            let Some(line) = terminal.and_then(|terminal| terminal.take_line(&self.lab)) else {
                break;
            };
            if self.take_answer(id, &line) || self.run_simulator_command(id, &line) {
                continue;
            }
            self.notes.remove_transient();
            if let Some(error) = LineError::check(&line) {
                self.add_notice(id, &error.to_string());
            }
            self.apply_and_remember(micros, id, Input::Line(line));
        }
    }

    /// Like [`Model::apply`], and adds any command that the input ends to the terminal's history.
    pub(super) fn apply_and_remember(&mut self, micros: u64, id: TerminalId, input: Input) {
        let entry = match &input {
            Input::Line(line) | Input::Show(line) => PendingEntry::before(line, &self.lab, id),
            Input::Interrupt => PendingEntry::before_interrupt(&self.lab, id),
            _ => None,
        };
        self.request = None;
        self.apply(micros, id, input);
        let terminal = self.terminals.iter_mut().find(|terminal| terminal.id == id);
        if let Some((terminal, entry)) = terminal.zip(entry) {
            entry.record(terminal.history_mut(), &self.lab, id);
        }
    }

    /// Leaves a marked line in a terminal's scrollback.
    pub(super) fn add_notice(&mut self, id: TerminalId, message: &str) {
        self.with_terminal(id, |terminal| terminal.screen.add_notice(message));
    }

    fn interrupt(&mut self, micros: u64, id: TerminalId) {
        // Ctrl-C discards type-ahead, as in a real terminal. Bash still runs the rest of a paste.
        self.with_terminal(id, Terminal::discard_type_ahead);
        // A note about the interrupted program or its prompt would now be wrong.
        self.notes.remove_transient();
        self.apply_and_remember(micros, id, Input::Interrupt);
    }

    pub(super) fn discard_paste(&mut self, id: TerminalId) {
        self.with_terminal(id, |terminal| {
            if let Some(notice) = terminal.waiting_lines.abandon() {
                terminal.screen.add_notice(&notice);
            }
        });
        self.change_count += 1;
    }

    pub(super) fn input(&mut self, micros: u64, id: TerminalId, input: Input) {
        match input {
            Input::Undo => return self.undo_redo(micros, id, -1),
            Input::Redo => return self.undo_redo(micros, id, 1),
            Input::Reset => return self.reset(micros, id),
            // The learner saved or quit, so remove earlier notices about the editor.
            Input::File(_) | Input::PutFile { .. } => self.notes.remove_transient(),
            // Drop a stale result: the command was interrupted or undone while its job was running.
            Input::Job(ref job, _) if !self.waits_for(id, job) => return,
            Input::Interrupt => return self.interrupt(micros, id),
            Input::EndOfInput => self.notes.remove_transient(),
            _ => {}
        }
        self.apply(micros, id, input);
    }

    fn reset(&mut self, micros: u64, id: TerminalId) {
        for terminal in &mut self.terminals {
            terminal.discard_queued();
            terminal.clear_wait();
        }
        self.notes.remove_transient();
        self.apply(micros, id, Input::Reset);
        // The lab clears only the terminal that the input came from.
        for terminal in self.terminals.iter_mut().filter(|it| it.id != id) {
            terminal.screen.apply(&Effect::Clear);
        }
        self.active_terminal = FIRST_TERMINAL;
        self.sync_terminals(self.screens());
    }

    pub(super) fn has_line_to_submit(&self) -> bool {
        let mut terminals = self.terminals.iter();
        terminals.any(|terminal| terminal.has_line_for(&self.lab))
    }

    fn waits_for(&self, id: TerminalId, job: &Job) -> bool {
        self.terminals.iter().any(|terminal| {
            terminal.id == id && terminal.job().is_some_and(|awaited| **awaited == *job)
        })
    }

    pub(super) fn hint(&mut self, micros: u64, id: TerminalId) {
        self.hints
            .reveal_next(&self.lab.hints(self.active_terminal));
        self.apply(micros, id, Input::Hint);
    }

    pub(super) fn check(&mut self, micros: u64, id: TerminalId) {
        self.apply(micros, id, Input::Check);
        self.is_check_requested = true;
    }

    /// Advances the lab's clock to the earliest timer and wakes the programs waiting for it. Does
    /// nothing if a terminal has a queued line to submit first.
    ///
    /// The clock jumps by the full delay, even if the learner's settings shortened the real wait.
    pub(super) fn wake(&mut self, micros: u64) {
        if self.has_line_to_submit() {
            return;
        }
        let Some(due) = self.due() else { return };
        let due_terminals: Vec<_> = self
            .terminals
            .iter()
            .filter(|terminal| terminal.due() == Some(due))
            .map(|terminal| terminal.id)
            .collect();
        for id in due_terminals {
            self.apply_at(due, micros, id, Input::Tick);
        }
    }

    /// Undoes commands if `steps` is negative or redoes them otherwise, and restores the screens to
    /// match. The terminal where the last of them was typed comes to the front.
    pub(super) fn undo_redo(&mut self, micros: u64, id: TerminalId, steps: i32) {
        // Discard queued lines, because they were typed for the state before this undo or redo.
        let mut notices = Vec::new();
        for terminal in &mut self.terminals {
            notices.extend(terminal.waiting_lines.abandon().map(|it| (terminal.id, it)));
            terminal.discard_queued();
        }

        let is_undo = steps < 0;
        let summary = self.undo_redo_summary(steps);
        for _ in 0..steps.unsigned_abs() {
            let (input, snapshot) = if is_undo {
                (Input::Undo, self.lab.next_undo_snapshot())
            } else {
                (Input::Redo, self.lab.next_redo_snapshot())
            };
            // The notes so far describe a state that's about to be replaced.
            self.notes.remove_transient();
            let current = self.screens();
            for terminal in &mut self.terminals {
                terminal.clear_wait();
            }
            self.apply(micros, id, input);

            if let Some(snapshot) = snapshot {
                let screens = if is_undo {
                    self.snapshot_screens.undo(snapshot, current)
                } else {
                    self.snapshot_screens.redo(snapshot, current)
                };
                if let Some(typed_in) = self.lab.snapshot_terminal(snapshot) {
                    self.active_terminal = typed_in;
                }
                self.sync_terminals(screens);
            }
        }
        for (id, notice) in notices {
            self.add_notice(id, &notice);
        }
        if let Some(summary) = summary {
            self.notes
                .remove(|kind| matches!(kind, NoteKind::Notice(_)));
            self.notes.notify(summary);
        }
    }

    /// Names the commands that a jump would undo or redo, if there are several.
    fn undo_redo_summary(&self, steps: i32) -> Option<String> {
        let (verb, mut labels): (_, Vec<_>) = if steps < 0 {
            ("Undone", self.lab.undo_labels().collect())
        } else {
            ("Redone", self.lab.redo_labels().collect())
        };
        labels.truncate(steps.unsigned_abs() as usize);
        (labels.len() > 1).then(|| format!("{verb}: {}", labels.join(" · ")))
    }

    /// Applies an input after advancing the lab's clock by the real time since the last input.
    pub(super) fn apply(&mut self, micros: u64, id: TerminalId, input: Input) {
        let elapsed = micros.saturating_sub(self.last_input_micros);
        let at = self.lab.world().clock.plus_micros(elapsed);
        self.apply_at(at, micros, id, input);
    }

    fn apply_at(&mut self, at: LabTime, micros: u64, id: TerminalId, input: Input) {
        let previous_step = self.current_step().map(|step| step.id.clone());
        let previous_snapshot = self.lab.next_undo_snapshot();
        self.last_input_micros = micros;
        if !matches!(input, Input::Hint) {
            self.is_check_requested = false;
        }
        self.with_terminal(id, Terminal::clear_wait);

        let earlier_damage = dojo_view::damage_report(&self.lab);
        let is_undo_or_redo = matches!(input, Input::Undo | Input::Redo);
        let effects = self.lab_mut().apply(at, id, input);
        self.change_count += 1;
        self.record_new_snapshot(previous_snapshot);
        if effects.contains(&Effect::Clear) {
            self.back_up_screens();
        }
        for effect in &effects {
            self.show_effect(id, effect);
            if matches!(effect, Effect::Exit(_)) && id != FIRST_TERMINAL {
                self.lab_mut().close_shell(id);
            }
        }
        if let Some(terminal) = self.terminals.iter_mut().find(|terminal| terminal.id == id)
            && let Some(notice) = (terminal.waiting_lines).discard_orphans(&self.lab, id, &effects)
        {
            terminal.screen.add_notice(&notice);
        }
        let has_explanation = effects
            .iter()
            .any(|effect| matches!(effect, Effect::Coach(_)))
            && self.lab.is_dead_end(id);
        if !has_explanation && !is_undo_or_redo {
            self.point_out_damage(earlier_damage.as_ref());
        }

        if self.terminals.len() != self.lab.terminals().count() {
            self.sync_terminals(self.screens());
        }
        if self.current_step().map(|step| &step.id) != previous_step.as_ref() {
            self.hints = HintLadder::default();
        }
    }

    fn point_out_damage(&mut self, earlier: Option<&dojo_view::DamageReport>) {
        let Some(report) = dojo_view::damage_report(&self.lab) else {
            return;
        };
        if report.adds_to(earlier) && !self.lab.is_complete() {
            let mut sentences = report.items;
            sentences.push(vec![Inline::Text(report.consequence.to_owned())]);
            let text = sentences.join(&Inline::Text(" ".to_owned()));
            self.notes.add(NoteKind::Coach {
                text: Document(vec![Block::Paragraph(text)]),
                mistake: true,
                dead_end: true,
            });
        }
    }

    /// If the lab has an undo snapshot newer than `previous`, records the end position of each
    /// screen. Undo truncates the screens to those positions.
    ///
    /// Call this before applying the input's effects, while the screens still match the snapshot.
    fn record_new_snapshot(&mut self, previous: Option<u64>) {
        if let Some(number) = self.lab.next_undo_snapshot()
            && previous.is_none_or(|previous| number > previous)
        {
            self.snapshot_screens
                .record(&self.lab, number, end_positions(&self.screens()));
        }
    }

    /// Copies the screens before one of them is cleared, so that undo can restore the cleared
    /// output.
    pub(super) fn back_up_screens(&mut self) {
        if let Some(number) = self.lab.next_undo_snapshot() {
            self.snapshot_screens.back_up(number, &self.screens());
        }
    }

    pub(super) fn show_effect(&mut self, id: TerminalId, effect: &Effect) {
        match effect {
            Effect::Notice(text) => self.notes.notify(text),
            Effect::Coach(note) => {
                if let Some(note) = self.lab.lesson().and_then(|lesson| lesson.note(note)) {
                    let text = self.lab.fill_placeholders(&note.text, id);
                    let mistake = note.takeaway.is_some();
                    self.notes.add(NoteKind::Coach {
                        text,
                        mistake,
                        dead_end: self.lab.is_dead_end(id),
                    });
                }
            }
            Effect::Edit(EditRequest { path, .. }) => {
                self.panel.apply(PanelChange::Tab(PanelTab::Files));
                self.notes.notify(format!(
                    "{path} is open in the Files tab. Save or discard your changes there to return \
                     to the terminal."
                ));
            }
            Effect::Exit(_) if id == FIRST_TERMINAL => {
                self.notes
                    .notify("You closed the terminal, so HSM Dojo opened a new one.");
            }
            _ => {}
        }
        self.with_terminal(id, |terminal| terminal.apply(effect));
    }
}
