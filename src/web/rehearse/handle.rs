//! The page's state, and the operations that change, run, and save it.

use std::{
    cell::{Ref, RefCell},
    rc::{Rc, Weak},
};

use dojo_lab::{Lab, Start};
use dojo_lesson::ReviewCheck;
use dojo_machine::Flavour;
use dojo_rehearsal::{
    Action, Choices, Input, Interface, Launch, Rehearsal, Report, Source, Status, Stop,
};
use dojo_world::Preset;
use yew::{platform::spawn_local, prelude::*};

use super::{NEXT_ACTION, resume, start, values};
use crate::web::{
    browser,
    effects::after_render,
    storage::{RehearsalRecord, migrate},
    teaching::BrowserRunner,
    ui::{Feedback, Tone},
};

/// How often to show and save progress during a long run.
const PROGRESS_MICROS: u64 = 500_000;

const CHANGED_ELSEWHERE: &str =
    "Another tab or an import changed this rehearsal, so this page now shows that version.";
const CHANGE_SET_ASIDE: &str = "Another tab or an import changed this rehearsal, so this page now \
    shows that version. To use yours instead, restore it from \"Recovery copies\" in Settings.";
const NO_ROOM_FOR_COPY: &str = "Another tab or an import changed this rehearsal, and there's no \
    room to save both versions. Copy any text that you want to keep, and then reload the page.";
const STILL_MISSING: &str =
    "Something is still missing. Add it, or choose \"Resume without the rest.\"";
const WORKER_FAILED: &str = "Couldn't run the step because the cryptography module isn't \
    available. Check your connection and try again.";

#[derive(Clone)]
pub(super) struct Session {
    pub name: String,
    pub preset: Preset,
    pub flavour: Flavour,
    /// The name of the given world that the rehearsal starts from, if any.
    pub state: Option<String>,
    pub rehearsal: Rehearsal,
    /// The review checks whose new problems the user has accepted. These aren't saved.
    pub accepted: Vec<ReviewCheck>,
}

/// The seed is fixed so that the lab's IDs are the same after a reload.
const SEED: u64 = 1;

impl Session {
    fn open(record: RehearsalRecord) -> Result<Self, String> {
        let RehearsalRecord {
            name,
            preset,
            flavour,
            plan,
            choices,
            actions,
            launch,
            state,
        } = migrate::rehearsal(record);
        if state != start::given_name() {
            return Err("its starting point isn't available".to_owned());
        }
        let mut rehearsal = if let Some(given) = start::given() {
            Rehearsal::new(plan, given.world.clone())?
        } else if let Some(choices) = choices {
            Rehearsal::infer(plan, choices, SEED)?
        } else {
            let lab = Lab::new(Start::sandbox(preset, flavour, SEED), None);
            Rehearsal::new(plan, lab.world().clone())?
        };
        rehearsal.set_launch(Launch {
            name: name.clone(),
            interface: Interface::Page,
            ..launch.unwrap_or_default()
        })?;
        rehearsal.fill_in_copy_password();
        if let Some(actions) = &actions {
            rehearsal.restore_actions(actions);
        }
        Ok(Self {
            name,
            preset,
            flavour,
            state,
            rehearsal,
            accepted: Vec::new(),
        })
    }

    pub(super) fn report(&self) -> Report<'_> {
        Report::of(&self.rehearsal).accepting(self.accepted.clone())
    }

    pub(super) fn choices(&self) -> Choices {
        self.rehearsal.choices().cloned().unwrap_or_else(|| {
            let mut choices = Choices::default();
            choices.set_preset(Some(self.preset));
            choices.set_flavour(Some(self.flavour));
            choices
        })
    }

    /// Returns the last finished step if it failed, or else the next one.
    fn current_step(&self) -> usize {
        let position = self.rehearsal.position();
        let has_failed = |index: &usize| {
            self.rehearsal
                .outcome(*index)
                .is_some_and(|it| it.status >= Status::Inconclusive)
        };
        position
            .checked_sub(1)
            .filter(has_failed)
            .unwrap_or(position)
    }
}

/// Which steps to run after a change.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Run {
    Nothing,
    /// The steps that had been finished when the rehearsal was saved.
    Saved,
    /// Those, and then one more.
    One(Action),
    UntilFailure,
}

#[derive(Default)]
pub(super) struct Model {
    pub session: Option<Rc<Session>>,
    /// The index of the expanded step. It's past the end if none is, as when the rehearsal is finished.
    pub selected: usize,
    pub is_editing: bool,
    /// Whether the page is asking for the inputs that weren't saved.
    pub is_asking: bool,
    pub feedback: Option<Feedback>,
    /// Set while steps are running. Dropping it, as closing the runbook does, cancels the run.
    running: Option<Rc<()>>,
    /// The element to focus after the next render.
    focus: Option<String>,
    /// What this page last read or wrote, for noticing another tab's changes.
    stored: Option<RehearsalRecord>,
}

impl Model {
    pub(super) fn load() -> Self {
        let stored = RehearsalRecord::read();
        let session = stored
            .clone()
            .and_then(|record| Session::open(record).ok())
            .map(Rc::new);
        Self {
            session,
            stored,
            ..Self::default()
        }
    }

    /// Returns the saved rehearsal if it can't open until the user chooses a starting point.
    pub(super) fn waiting(&self) -> Option<&RehearsalRecord> {
        (self.stored.as_ref()).filter(|record| record.state != start::given_name())
    }

    /// Returns `true` while steps are running, or waiting for the certificates to download. Any
    /// control that calls [`Handle::change`] must be unavailable then.
    pub(crate) const fn is_busy(&self) -> bool {
        self.running.is_some()
    }

    pub(super) fn has_open_step(&self) -> bool {
        (self.session.as_ref()).is_some_and(|it| self.selected < it.rehearsal.steps().len())
    }
}

#[derive(Clone)]
pub(super) struct Handle {
    model: Rc<RefCell<Model>>,
    rerender: UseForceUpdateHandle,
}

impl Handle {
    pub(super) fn new(model: Rc<RefCell<Model>>, rerender: UseForceUpdateHandle) -> Self {
        Self { model, rerender }
    }

    pub(super) fn model(&self) -> Ref<'_, Model> {
        self.model.borrow()
    }

    fn update(&self, change: impl FnOnce(&mut Model)) {
        change(&mut self.model.borrow_mut());
        self.rerender.force_update();
    }

    pub(crate) fn move_focus(&self) {
        let id = self.model.borrow_mut().focus.take();
        if let Some(id) = id {
            // The element may belong to a child component that hasn't rendered yet.
            after_render(move || {
                browser::focus(&id);
                // Focusing doesn't scroll to a button that already had the focus.
                browser::reveal(".rehearse-step :focus");
            });
        }
    }

    pub(crate) fn show_error(&self, text: String) {
        self.update(|model| model.feedback = Some(Feedback::error(text)));
    }

    pub(super) fn select(&self, index: usize, is_editing: bool) {
        self.update(|model| {
            model.selected = index;
            model.is_editing = is_editing;
            model.focus = Some(NEXT_ACTION.into());
        });
    }

    pub(super) fn open(&self, record: RehearsalRecord) {
        let name = record.name.clone();
        match Session::open(record) {
            Ok(session) if session.rehearsal.steps().is_empty() => {
                self.show_error(format!("{name} has no commands or numbered steps."));
            }
            Ok(session) => {
                self.update(|model| model.feedback = None);
                self.publish(&session);
                self.select(0, false);
            }
            Err(reason) => self.show_error(format!("Couldn't open {name}: {reason}.")),
        }
    }

    /// Opens the saved rehearsal again, after the given world has changed.
    pub(super) fn reload(&self) {
        self.update(|model| {
            *model = Model {
                focus: Some("main".into()),
                ..Model::load()
            }
        });
        self.resume();
    }

    /// Starts the saved rehearsal over from the given world, or from an inferred one.
    pub(super) fn restart(&self) {
        let Some(mut record) = self.model().stored.clone() else {
            return;
        };
        record.plan.actions.clear();
        self.open(RehearsalRecord {
            state: start::given_name(),
            choices: Some(Choices::default()),
            actions: None,
            ..record
        });
    }

    pub(super) fn close(&self) {
        if self.is_up_to_date(None) {
            RehearsalRecord::remove();
            self.update(|model| {
                *model = Model {
                    focus: Some("main".into()),
                    ..Model::default()
                }
            });
        }
    }

    /// Returns `false`, and loads the stored rehearsal, if something else has changed it. In that
    /// case, this page's `unsaved` version becomes a recovery copy.
    fn is_up_to_date(&self, unsaved: Option<&RehearsalRecord>) -> bool {
        if self.model().stored == RehearsalRecord::read() {
            return true;
        }
        let message = match unsaved.map(RehearsalRecord::back_up) {
            None => CHANGED_ELSEWHERE,
            Some(Ok(())) => CHANGE_SET_ASIDE,
            Some(Err(_)) => {
                self.update(|model| model.running = None);
                self.show_error(NO_ROOM_FOR_COPY.to_owned());
                return false;
            }
        };
        self.update(|model| {
            *model = Model {
                feedback: Some(Feedback::new(Tone::Warning, message)),
                ..Model::load()
            }
        });
        false
    }

    /// Shows and saves `session`, unless that would overwrite another tab's work.
    fn publish(&self, session: &Session) -> bool {
        let saved = session.rehearsal.to_save();
        let mut record = RehearsalRecord {
            name: session.name.clone(),
            preset: session.preset,
            flavour: session.flavour,
            plan: saved.plan,
            choices: session.rehearsal.choices().cloned(),
            actions: None,
            launch: (session.rehearsal.source() == Source::BashScript).then_some(saved.launch),
            state: session.state.clone(),
        };
        // A record from an earlier release stays as it is until something else in it changes.
        if self.model().stored.as_ref() != Some(&record) {
            record.actions = Some(saved.actions);
        }
        let has_changed = self.model().stored.as_ref() != Some(&record);
        if !self.is_up_to_date(has_changed.then_some(&record)) {
            return false;
        }
        if has_changed {
            record.write();
        }
        self.update(|model| {
            model.stored = Some(record);
            model.session = Some(Rc::new(session.clone()));
        });
        true
    }

    /// Reruns the pending steps.
    pub(super) fn resume(&self) {
        self.change(Run::Saved, |_| Ok(()));
    }

    /// Starts over with another launch. A rehearsal that's waiting to resume keeps its place.
    pub(super) fn change_launch(&self, change: impl FnOnce(&mut Launch) -> Result<(), String>) {
        let is_asking = self.model().is_asking;
        self.change(Run::Nothing, |session| {
            let mut launch = session.rehearsal.launch().clone();
            change(&mut launch)?;
            if !is_asking {
                session.rehearsal.rewind(0);
            }
            session.rehearsal.set_launch(launch)
        });
    }

    /// Applies `change`, and then runs steps or asks for the inputs that they lack. Does nothing
    /// while steps are running.
    pub(super) fn change(&self, run: Run, change: impl FnOnce(&mut Session) -> Result<(), String>) {
        let session = self.model().session.as_deref().cloned();
        let Some(mut session) = session.filter(|_| !self.model().is_busy()) else {
            return;
        };
        if let Err(reason) = change(&mut session) {
            return self.show_error(format!("Nothing changed: {reason}."));
        }
        let missing = session.rehearsal.missing_inputs().pop_first();
        if run != Run::Nothing && missing.is_none() {
            session.rehearsal.drop_missing_inputs();
        }
        if !self.publish(&session) {
            return;
        }
        if run == Run::Nothing {
            self.update(|model| model.finish_change(&session));
        } else if let Some(input) = missing {
            self.update(|model| model.ask_for(&session, &input));
        } else {
            let running = Rc::new(());
            let token = Rc::downgrade(&running);
            self.update(|model| model.start_run(&session, running));
            spawn_local(self.clone().run(session, run, token));
        }
    }

    async fn run(self, mut session: Session, run: Run, token: Weak<()>) {
        // At any `await`, the user can close this runbook and start running another one.
        let is_canceled = || token.strong_count() == 0;
        let mut runner = BrowserRunner::new().await;
        if is_canceled() {
            return;
        }
        let mut shown_at = browser::micros();
        let stop = loop {
            let pending = session.rehearsal.pending_action();
            let Some(action) = pending.or(match run {
                Run::Nothing | Run::Saved => None,
                Run::One(action) => Some(action),
                Run::UntilFailure => session.rehearsal.default_action(),
            }) else {
                break None;
            };
            let result = session.rehearsal.advance(action, &mut runner).await;
            if is_canceled() {
                return;
            }
            let has_failed = session.current_step() < session.rehearsal.position();
            if result.is_err() || (pending.is_none() && (has_failed || run != Run::UntilFailure)) {
                break result.err();
            }
            if browser::micros() > shown_at + PROGRESS_MICROS {
                if !self.publish(&session) {
                    return;
                }
                self.update(|model| model.selected = session.rehearsal.position());
                shown_at = browser::micros();
            }
        };
        if self.publish(&session) {
            self.update(|model| model.finish_run(&session, stop));
        }
    }
}

impl Model {
    /// Leaves the open step and the focus alone, because the user may be filling in its fields.
    fn finish_change(&mut self, session: &Session) {
        self.feedback.take_if(|it| it.tone == Tone::Danger);
        if !self.has_open_step() && !self.is_asking {
            self.selected = session.rehearsal.position();
        }
    }

    fn ask_for(&mut self, session: &Session, input: &Input) {
        self.feedback = (self.is_asking).then(|| Feedback::new(Tone::Info, STILL_MISSING));
        self.is_asking = true;
        self.is_editing = false;
        self.selected = session.rehearsal.steps().len();
        self.focus = Some(resume::focus_id(&session.rehearsal, input));
    }

    fn start_run(&mut self, session: &Session, running: Rc<()>) {
        self.running = Some(running);
        self.is_asking = false;
        self.is_editing = false;
        self.feedback = None;
        if !self.has_open_step() {
            self.selected = session.rehearsal.position();
        }
    }

    fn finish_run(&mut self, session: &Session, stop: Option<Stop>) {
        let rehearsal = &session.rehearsal;
        let position = rehearsal.position();
        self.running = None;
        self.selected = if stop.is_some() {
            position
        } else {
            session.current_step()
        };
        let missing = rehearsal.missing_values([self.selected]);
        self.focus = Some(
            missing
                .first()
                .map_or(NEXT_ACTION.into(), |it| values::field_id("step", it)),
        );
        self.feedback = stop.map(|stop| match stop {
            Stop::Interrupted => Feedback::error(WORKER_FAILED),
            Stop::MissingValues => {
                Feedback::new(Tone::Info, "Fill in this step's values to continue.")
            }
        });
        if let Some(outcome) = position
            .checked_sub(1)
            .and_then(|last| rehearsal.outcome(last))
        {
            let cause = outcome
                .findings
                .first()
                .map_or("", |finding| &finding.explanation);
            let status = outcome.status.label();
            browser::announce(&format!("Step {position}: {status}. {cause}").replace('`', ""));
        }
    }
}
