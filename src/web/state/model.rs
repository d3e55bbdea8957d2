//! The lab page's model and its reducer.
//!
//! The reducer is pure and can't read the clock, so each action carries its own timestamp. Saving,
//! timers, and focus are handled by hooks that inspect the model after each render.

use std::rc::Rc;

use dojo_base::{clock::LabTime, console::Effect};
use dojo_lab::{
    FIRST_TERMINAL, Input, Lab, TerminalId,
    course::{HintLadder, Hints},
};
use dojo_view::{History, Pulses};
use yew::Reducible;

use super::{
    Action, Demonstration, Note, NoteKind, Notes, Terminal, TimedAction,
    panel::{PanelState, PanelTab},
    pending::Pending,
    questions::OpenQuestion,
    simulator_commands::Request,
    snapshots::{ScreenHistory, Screens, SnapshotScreens},
};

/// The complete state of a lab page: the lab itself and the UI around it.
///
/// The reducer clones the model for every action, so the lab is shared and copied only on write.
#[derive(Clone)]
pub struct Model {
    pub(super) lab: Rc<Lab>,
    pub(super) terminals: Vec<Terminal>,
    pub(super) active_terminal: TerminalId,
    pub(super) snapshot_screens: SnapshotScreens,
    pub(super) notes: Notes,
    pub(super) hints: HintLadder,
    pub(super) is_check_requested: bool,
    /// The `:hint` or `:why` that the learner typed last, unless they've entered a line since.
    pub(super) request: Option<Request>,
    pub(super) question: Option<OpenQuestion>,
    pub(super) unseen_step: Option<String>,
    /// Whether the learner has opened the optional step that a completed lesson offers.
    pub(super) has_accepted_offer: bool,
    pub(super) demonstration: Option<Demonstration>,
    /// A demonstration that's waiting for the learner to answer a password prompt.
    pub(super) paused_demonstration: Option<Demonstration>,
    pub(super) reveal_requests: u64,
    pub(super) change_count: u64,
    pub(super) pending: Pending,
    /// The time of the last input, in microseconds since the page was opened.
    pub(super) last_input_micros: u64,
    pub(super) panel: PanelState,
    pulses: Pulses,
    /// The number of actions dispatched so far. Models are compared by this value alone.
    revision: u64,
    takeover_count: u64,
}

impl PartialEq for Model {
    /// Compares only the revision counters, so the result is meaningful only for two versions of
    /// the same lab page's model.
    fn eq(&self, other: &Self) -> bool {
        self.revision == other.revision
    }
}

impl Model {
    /// Creates the model for a new or restored lab, and shows each of `warnings` as a note.
    ///
    /// `micros` is the current time in microseconds since the page was opened.
    pub fn open(
        lab: Lab,
        screens: Screens,
        history: &ScreenHistory,
        warnings: Vec<String>,
        micros: u64,
    ) -> Self {
        let snapshot_screens = SnapshotScreens::from_history(&lab, history);
        let mut model = Self {
            lab: Rc::new(lab),
            terminals: Vec::new(),
            active_terminal: history.active_terminal,
            snapshot_screens,
            notes: Notes::default(),
            hints: HintLadder::default(),
            is_check_requested: false,
            request: None,
            question: None,
            unseen_step: None,
            has_accepted_offer: false,
            demonstration: None,
            paused_demonstration: None,
            reveal_requests: 0,
            change_count: 0,
            pending: Pending::default(),
            last_input_micros: micros,
            panel: PanelState::default(),
            pulses: Pulses::default(),
            revision: 0,
            takeover_count: 0,
        };

        model.panel.tab = PanelTab::initial(&model.lab);
        for warning in warnings {
            model.notes.add(NoteKind::Warning(warning));
        }

        model.sync_terminals(screens);
        model.restore_histories();
        model
    }

    /// Returns the simulator's state. To change it, dispatch an [`Action`].
    pub fn lab(&self) -> &Lab {
        &self.lab
    }

    /// Returns the open terminals, ordered by ID. There's always at least one.
    pub fn terminals(&self) -> &[Terminal] {
        &self.terminals
    }

    /// Returns the ID of the terminal that's currently displayed.
    pub(crate) fn active_terminal(&self) -> TerminalId {
        self.active_terminal
    }

    /// Returns the screen positions to save so that undo and redo can restore the terminal output
    /// after a reload.
    pub(crate) fn screen_history(&self) -> ScreenHistory {
        self.snapshot_screens
            .to_history(&self.lab, self.active_terminal)
    }

    /// Returns the messages shown next to the terminal, oldest first.
    pub fn notes(&self) -> &[Note] {
        self.notes.list()
    }

    /// Returns `true` if any of the notes takes up room below the terminal.
    pub(crate) fn has_callouts(&self) -> bool {
        let mut notes = self.notes().iter();
        notes.any(|note| note.kind.skipped_time().is_none())
    }

    /// Returns the hint state, which tracks the hints revealed so far for the current step.
    pub fn hints(&self) -> &HintLadder {
        &self.hints
    }

    /// Returns `true` if the learner asked to check the current step and hasn't done anything since
    /// except request hints.
    pub(crate) fn is_check_requested(&self) -> bool {
        self.is_check_requested
    }

    /// Returns the hints that currently apply to the active terminal.
    pub fn applicable_hints(&self) -> Hints<'_> {
        self.lab.hints(self.active_terminal)
    }

    /// Returns the running demonstration, or `None` if there isn't one or it's paused.
    pub fn demonstration(&self) -> Option<&Demonstration> {
        self.demonstration.as_ref()
    }

    /// Returns `true` while a demonstration is waiting for the learner to answer a password prompt.
    pub(crate) fn is_demonstration_paused(&self) -> bool {
        self.paused_demonstration.is_some()
    }

    /// Returns a counter that increases whenever the terminal should be brought into view.
    pub(crate) fn reveal_requests(&self) -> u64 {
        self.reveal_requests
    }

    /// Returns the latest cluster events, which the diagram animates.
    pub fn pulses(&self) -> &Pulses {
        &self.pulses
    }

    /// Returns the cluster panel's UI state.
    pub fn panel(&self) -> &PanelState {
        &self.panel
    }

    /// Returns the simulated time, in microseconds, until the next [`Action::Wake`] is needed.
    ///
    /// This is 0 if queued work can run now, and `None` if nothing is waiting on a timer.
    pub fn micros_to_wake(&self) -> Option<u64> {
        if self.is_waiting_for_chunk() {
            return self.pending.can_retry().then_some(0);
        }
        if self.has_line_to_submit() {
            return Some(0);
        }
        let due = self.due()?;
        Some(due.micros().saturating_sub(self.lab.world().clock.micros()))
    }

    /// Returns `true` while a program is waiting for a cryptographic job that the web worker
    /// couldn't run.
    pub(crate) fn is_stuck(&self) -> bool {
        self.terminals.iter().any(Terminal::is_stuck)
    }

    /// Returns a counter that increases with every lab input and any other change that needs to be
    /// saved.
    pub(crate) fn change_count(&self) -> u64 {
        self.change_count
    }

    /// Returns how many times the learner has chosen to keep this browser tab's version of the lab
    /// over another tab's.
    pub(crate) fn takeover_count(&self) -> u64 {
        self.takeover_count
    }

    /// Returns the lesson step that the learner should complete next, if any.
    pub fn current_step(&self) -> Option<&dojo_lesson::Step> {
        self.lab.current_step()
    }

    /// Returns the optional step that a completed lesson offers, until the learner opens it.
    pub(crate) fn offered_step(&self) -> Option<&dojo_lesson::Step> {
        dojo_view::offered_step(&self.lab).filter(|_| !self.has_accepted_offer)
    }

    /// Returns the current step if the lesson pane is showing its instructions.
    pub(crate) fn shown_step(&self) -> Option<&dojo_lesson::Step> {
        (self.current_step()).filter(|_| !self.hides_step() && self.offered_step().is_none())
    }

    /// Returns `true` if the first terminal is connected to the client instance.
    pub fn is_connected(&self) -> bool {
        self.lab
            .session(FIRST_TERMINAL)
            .is_some_and(|session| session.is_connected())
    }

    /// Returns the earliest time at which any program needs to be woken.
    pub(super) fn due(&self) -> Option<LabTime> {
        self.terminals.iter().filter_map(Terminal::due).min()
    }

    /// Returns a mutable reference to the lab, first cloning it if an earlier model shares it.
    pub(super) fn lab_mut(&mut self) -> &mut Lab {
        Rc::make_mut(&mut self.lab)
    }

    /// Handles an action. UI-only actions take effect immediately. Actions that involve the lab are
    /// queued until the emulated programs they need have loaded.
    fn handle(&mut self, timed: TimedAction) {
        if timed.action.is_learner_action() {
            let is_stale = self
                .notes()
                .iter()
                .any(|note| note.kind == NoteKind::OtherTab);
            if is_stale && self.lab.is_exam() {
                return;
            }
            self.stop_demonstration();
            self.pending.discard_demonstration();
            // A paused demonstration resumes once the learner submits their password.
            if !matches!(timed.action, Action::Submit(_)) {
                self.paused_demonstration = None;
            }
        }

        let id = timed.terminal;
        match timed.action {
            Action::Fill(text) => self.insert(id, vec![text]),
            Action::Insert(lines) => self.insert(id, lines),
            Action::RecallOlder(current_line) => {
                self.with_terminal(id, |terminal| {
                    terminal.recall(|history| history.older(&current_line));
                });
            }
            Action::RecallNewer => {
                self.with_terminal(id, |terminal| terminal.recall(History::newer));
            }
            Action::Notify(text) => self.notes.notify(text),
            Action::NotifyOwned(text) => self.notes.notify(text),
            Action::Warn(text) => self.notes.add(NoteKind::Warning(text)),
            Action::Withdraw(text) => {
                let warning = NoteKind::Warning(text);
                self.notes.remove(|kind| *kind == warning);
            }
            Action::OtherTabTookOver => self.notes.add(NoteKind::OtherTab),
            Action::TakeOver => {
                self.notes.remove(|kind| *kind == NoteKind::OtherTab);
                self.takeover_count += 1;
            }
            Action::Dismiss(note_id) => self.notes.dismiss(note_id),
            Action::Panel(change) => {
                let had_draft = self.panel.files_draft.is_some();
                self.panel.apply(change);
                if had_draft || self.panel.files_draft.is_some() {
                    self.change_count += 1;
                }
            }
            Action::OpenQuestion(question) => self.open_question(question),
            Action::CloseQuestion(question) => self.close_question(&question),
            Action::AcceptOffer => self.has_accepted_offer = true,
            Action::DiscardPaste => self.discard_paste(id),
            Action::ShowTerminal => {
                self.active_terminal = id;
                // The active terminal is part of the saved state, so trigger a save.
                self.change_count += 1;
            }
            Action::StopDemonstration => {}
            _ => self.run_when_loaded(timed),
        }
    }

    /// Runs an action that involves the lab, and records the cluster events that it causes.
    pub(super) fn run(&mut self, timed: TimedAction) {
        let before = Rc::clone(&self.lab);
        self.apply_action(timed.micros, timed.terminal, timed.action);
        self.has_accepted_offer &= self.lab.is_complete();
        self.pulses.update(
            before.world().cluster.current(),
            self.lab.world().cluster.current(),
        );
    }

    fn apply_action(&mut self, micros: u64, id: TerminalId, action: Action) {
        match action {
            Action::Submit(lines) => {
                self.with_terminal(id, |terminal| terminal.submit(lines));
                self.resume_demonstration(id);
            }
            Action::Interrupt(line) => {
                let echo = self.lab.echo_abandoned(id, &line);
                self.with_terminal(id, |terminal| terminal.abandon_line(echo));
                self.input(micros, id, Input::Interrupt);
            }
            Action::Input(input @ Input::Answered(_)) => {
                let now = self.lab.world().clock;
                self.lab_mut().apply(now, id, input);
                self.change_count += 1;
            }
            Action::Input(input) => self.input(micros, id, input),
            Action::Wake => self.wake(micros),
            Action::JobsFailed => {
                for terminal in &mut self.terminals {
                    terminal.mark_job_failed();
                }
            }
            Action::UndoRedo(steps) => self.undo_redo(micros, id, steps),
            Action::ClearScreen => {
                self.back_up_screens();
                self.with_terminal(id, |terminal| terminal.screen.apply(&Effect::Clear));
                self.change_count += 1;
            }
            Action::Draft(text) => {
                self.lab_mut().store_draft(id, text);
                self.change_count += 1;
            }
            Action::OpenTerminal => self.open_terminal(),
            Action::CloseTerminal => self.close_terminal(id),
            Action::Hint => self.hint(micros, id),
            Action::Check => self.check(micros, id),
            Action::StartDemonstration => self.start_demonstration(id),
            Action::SubmitDemonstratedLine(number) => self.submit_demonstrated_line(micros, number),
            Action::SetCertificates(certificates) => self.lab_mut().set_certificates(certificates),
            _ => {}
        }

        for id in self.lab.terminals().collect::<Vec<_>>() {
            self.submit_queued(micros, id);
            self.with_terminal(id, Terminal::insert_next_line);
        }
        self.continue_demonstration();
    }
}

impl Reducible for Model {
    type Action = TimedAction;

    fn reduce(self: Rc<Self>, timed: TimedAction) -> Rc<Self> {
        let mut next = Self::clone(&self);
        next.handle(timed);
        next.revision += 1;
        Rc::new(next)
    }
}
