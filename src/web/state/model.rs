//! The state of a lab page in one value, which one reducer changes.
//!
//! The reducer is pure: the time comes with each action. Saving, timers and the focus are hooks that look at the model
//! after it has been drawn.

use std::rc::Rc;

use dojo_base::clock::LabTime;
use yew::Reducible;

use super::{
    Action, Demonstration, Note, NoteKind, Notes, Terminal, TimedAction,
    dock::{DockState, DockTab},
    pending::Pending,
    snapshots::{ScreenHistory, Screens, SnapshotScreens},
};
use crate::{
    course,
    course::{HintLadder, Hints},
    lab::{Effect, FIRST_TERMINAL, Lab, TerminalId},
    view::{History, Pulses},
};

/// Shown where output of an earlier visit has masks in it.
const MASKED: &str = "Your terminal output has been restored. Passwords that you typed in an HSM tool appear as ********.";

/// The state of a lab page.
#[derive(Clone)]
pub struct Model {
    pub(super) lab: Rc<Lab>,
    pub(super) terminals: Vec<Terminal>,
    pub(super) shown: TerminalId,
    pub(super) snapshot_screens: SnapshotScreens,
    pub(super) notes: Notes,
    pub(super) hints: HintLadder,
    /// The learner has said that the current step is done.
    pub(super) asks: bool,
    pub(super) demonstration: Option<Demonstration>,
    /// A demonstration that waits for an entry of the learner.
    pub(super) paused: Option<Demonstration>,
    pub(super) terminal_requests: u64,
    pub(super) inputs: u64,
    pub(super) pending: Pending,
    /// Time of the last input, in microseconds since the page was opened.
    pub(super) micros: u64,
    pub(super) dock: DockState,
    pulses: Pulses,
    revision: u64,
    takeovers: u64,
}

impl PartialEq for Model {
    /// Models of one page are equal when no action lies between them.
    fn eq(&self, other: &Self) -> bool {
        self.revision == other.revision
    }
}

impl Model {
    /// Returns the model of a lab and its screens as they were left, with warnings about that.
    pub fn open(
        lab: Lab,
        screens: Screens,
        left: &ScreenHistory,
        warnings: Vec<String>,
        micros: u64,
    ) -> Self {
        let snapshot_screens = SnapshotScreens::restored(&lab, left);
        let mut model = Self {
            lab: Rc::new(lab),
            terminals: Vec::new(),
            shown: left.shown,
            snapshot_screens,
            notes: Notes::default(),
            hints: HintLadder::default(),
            asks: false,
            demonstration: None,
            paused: None,
            terminal_requests: 0,
            inputs: 0,
            pending: Pending::default(),
            micros,
            dock: DockState::default(),
            pulses: Pulses::default(),
            revision: 0,
            takeovers: 0,
        };
        if model
            .lab
            .lesson()
            .is_some_and(|lesson| lesson.shows.as_deref() == Some("audit"))
        {
            model.dock.tab = DockTab::Audit;
        }
        warnings
            .into_iter()
            .for_each(|warning| model.notes.add(NoteKind::Warning(warning)));
        if screens.iter().any(|(_, screen)| screen.has_secrets()) {
            model.notes.notify(MASKED);
        }
        model.sync_terminals(screens);
        model.restore_histories();
        model
    }

    /// Returns the lab.
    pub fn lab(&self) -> &Lab {
        &self.lab
    }

    /// Returns the terminals, in the order of their numbers.
    pub fn terminals(&self) -> &[Terminal] {
        &self.terminals
    }

    /// Returns the number of the terminal that is shown.
    pub fn shown(&self) -> TerminalId {
        self.shown
    }

    /// Returns what is saved beside the screens.
    pub fn left(&self) -> ScreenHistory {
        self.snapshot_screens.left(&self.lab, self.shown)
    }

    /// Returns the notes, oldest first.
    pub fn notes(&self) -> &[Note] {
        self.notes.list()
    }

    /// Returns the hint ladder of the current step.
    pub fn hints(&self) -> &HintLadder {
        &self.hints
    }

    /// Returns true if the last thing the learner has done is to say that the current step is done.
    pub fn asks(&self) -> bool {
        self.asks
    }

    /// Returns the hints that hold now, for the shown terminal.
    pub fn holding_hints(&self) -> Hints<'_> {
        self.lab.hints(self.shown)
    }

    /// Returns the demonstration that is under way.
    pub fn demonstration(&self) -> Option<&Demonstration> {
        self.demonstration.as_ref()
    }

    /// Returns true while a demonstration waits for an entry of the learner.
    pub fn is_paused(&self) -> bool {
        self.paused.is_some()
    }

    /// Returns a number that rises when the learner should look at the terminal.
    pub fn terminal_requests(&self) -> u64 {
        self.terminal_requests
    }

    /// Returns the last events in the cluster.
    pub fn pulses(&self) -> &Pulses {
        &self.pulses
    }

    /// Returns what the cluster pane shows.
    pub fn dock(&self) -> &DockState {
        &self.dock
    }

    /// Returns the lab time in microseconds until a program has to be woken: 0 when something waits that can be carried
    /// out now, `None` when all programs wait for a line.
    pub fn micros_to_wake(&self) -> Option<u64> {
        if self.is_waiting_for_chunk() {
            return self.pending.can_retry().then_some(0);
        }
        if self.terminals.iter().any(Terminal::is_ready) {
            return Some(0);
        }
        Some(
            self.due()?
                .micros()
                .saturating_sub(self.lab.world().clock.micros()),
        )
    }

    /// Returns true while a program waits for a cryptographic job that could not be run so far.
    pub fn is_stuck(&self) -> bool {
        self.terminals.iter().any(Terminal::is_stuck)
    }

    /// Returns a number that rises with every input that the lab has handled, and with whatever else is saved.
    pub fn inputs(&self) -> u64 {
        self.inputs
    }

    /// Returns a number that rises each time this tab takes the lab over from another one.
    pub fn takeovers(&self) -> u64 {
        self.takeovers
    }

    /// Returns the step to do next.
    pub fn current_step(&self) -> Option<&course::Step> {
        self.lab.current_step()
    }

    /// Returns true when the first terminal has reached the client instance.
    pub fn is_connected(&self) -> bool {
        self.lab
            .session(FIRST_TERMINAL)
            .is_some_and(|session| session.is_connected())
    }

    pub(super) fn due(&self) -> Option<LabTime> {
        self.terminals.iter().filter_map(Terminal::due).min()
    }

    /// Returns the lab, to be changed.
    pub(super) fn lab_mut(&mut self) -> &mut Lab {
        Rc::make_mut(&mut self.lab)
    }

    /// Handles an action. One that changes nothing but the input line, the notes or the cluster pane needs no lab.
    fn handle(
        &mut self,
        TimedAction {
            micros,
            terminal: id,
            action,
        }: TimedAction,
    ) {
        if action.is_learner_move() {
            self.stop_demonstration();
            self.pending.discard_demonstration();
            self.paused
                .take_if(|_| !matches!(action, Action::Submit(_)));
        }
        match action {
            Action::Fill(text) => self.fill(id, text),
            Action::Older(written) => {
                self.with_terminal(id, |terminal| {
                    terminal.recall(|history| history.older(&written))
                });
            }
            Action::Newer => self.with_terminal(id, |terminal| terminal.recall(History::newer)),
            Action::Notify(text) => self.notes.notify(text),
            Action::Tell(text) => self.notes.notify(text),
            Action::Warn(text) => self.notes.add(NoteKind::Warning(text)),
            Action::OtherTabTookOver => self.notes.add(NoteKind::OtherTab),
            Action::TakeOver => {
                self.notes.remove(|kind| *kind == NoteKind::OtherTab);
                self.takeovers += 1;
            }
            Action::Dismiss(id) => self.notes.dismiss(id),
            Action::Dock(change) => self.dock.apply(change),
            Action::ShowTerminal => {
                self.shown = id;
                // It is saved.
                self.inputs += 1;
            }
            Action::StopDemonstration => {}
            action => self.carry_out_when_loaded(TimedAction {
                micros,
                terminal: id,
                action,
            }),
        }
    }

    /// Carries out an action in the lab.
    pub(super) fn carry_out(&mut self, timed: TimedAction) {
        let before = Rc::clone(&self.lab);
        self.act(timed);
        self.pulses
            .update(&before.world().cluster, &self.lab.world().cluster);
    }

    fn act(
        &mut self,
        TimedAction {
            micros,
            terminal: id,
            action,
        }: TimedAction,
    ) {
        match action {
            Action::Submit(lines) => {
                self.with_terminal(id, |terminal| terminal.submit(lines));
                self.resume_demonstration(id);
            }
            Action::Input(input) => self.input(micros, id, input),
            Action::Wake => self.wake(micros),
            Action::JobsFailed => self.terminals.iter_mut().for_each(Terminal::note_stuck),
            Action::UndoRedo(steps) => self.undo_redo(micros, id, steps),
            Action::ClearScreen => {
                self.keep_cleared();
                self.with_terminal(id, |terminal| terminal.screen.apply(&Effect::Clear));
            }
            Action::Draft(text) => {
                self.lab_mut().keep_draft(id, text);
                self.inputs += 1;
            }
            Action::OpenTerminal => self.open_terminal(),
            Action::CloseTerminal => self.close_terminal(id),
            Action::Hint => self.hint(micros, id),
            Action::Check => self.check(micros, id),
            Action::StartDemonstration => self.start_demonstration(id),
            Action::EnterDemonstrated(number) => self.enter_demonstrated(micros, number),
            Action::SetCertificates(certificates) => self.lab_mut().set_certificates(certificates),
            _ => {}
        }
        for id in self.lab.terminals().collect::<Vec<_>>() {
            self.submit_waiting(micros, id);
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
