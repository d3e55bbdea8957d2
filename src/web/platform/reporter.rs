//! Decides when to report the learner's progress to the learning platform.
//!
//! A completed step, mistake, or answer is reported immediately. Other input is reported after a
//! delay, or when the page is hidden or unloaded. Batching matters because some platforms block the
//! page while they save. A report that fails is retried later.

use std::{cell::RefCell, rc::Rc};

use dojo_classroom::platform::{Interaction, Record, Report, Standard};
use dojo_lab::course::drill::{DrillId, Level};
use dojo_lesson::Question;
use gloo::{
    events::{EventListener, EventListenerOptions},
    timers::callback::Timeout,
};

use super::{
    cmi5,
    connection::{Connection, LaunchResult, LaunchedLesson, Receipt},
    records, scorm,
};
use crate::web::{
    addresses::LabAddress,
    browser, lesson,
    state::{Action, LabHandle, NoteKind},
    storage,
};

/// The delay before sending a non-urgent report, since each report may cost a network request.
const REPORT_DELAY_MS: u32 = 15_000;

const NOT_RESPONDING: &str = "The learning platform isn't responding, but you can keep working. \
    Your progress is saved in this browser and will be reported the next time you open a lesson \
    from the platform. If you share this browser and another learner opens a lesson from the \
    platform first, your progress won't be reported.";

const SEND_FAILED: &str = "Couldn't send your latest progress to the learning platform. Your \
    progress is saved in this browser and will be sent as soon as the platform accepts updates \
    again.";

const NOT_TRACKED: &str = "The learning platform isn't tracking this lesson. To get credit, open \
    the lesson from the platform.";

const NO_CREDIT: &str = "The learning platform opened this lesson in browse or review mode, so \
    your work isn't being reported. This can happen after you finish an attempt. To get credit, go \
    back to the course and start a new attempt. If you don't see that option, contact the course \
    administrator.";

const SCORE_TOO_LOW: &str = "Your score is below the passing score because \"Show me\" completed \
    too many steps for you. To pass, choose \"Try again\" and complete those steps yourself before \
    you leave. If you leave now, this attempt is recorded as failed.";

const UNAIDED_SCORE_TOO_LOW: &str = "Your score is below the passing score because you used a \
    hint or undid a command. To pass, choose \"Try again\" and finish without them before you \
    leave. If you leave now, this attempt is recorded as failed.";

const UNAIDED_COUNTS: &str = "When you finish an attempt here, your best result is reported to \
    the learning platform with the guided lesson. It can raise your score for completing that \
    lesson, but never lower it.";

const PRIVACY_WARNING: &str = "This lab is saved to the learning platform. The platform's \
    administrators can read your lab files and your shell commands, without their passwords.";

struct Reporter {
    standard: Standard,
    /// The open session with the learning platform, or `None` if the connection failed.
    connection: Option<Rc<dyn Connection>>,
    /// The launched lesson, or `None` if the URL doesn't name a valid one.
    address: Option<LabAddress>,
    /// Whether progress is tracked for this session. It's `false` in browse and review mode.
    is_for_credit: bool,
    /// Whether reports can be sent. It's `false` if the learning platform's saved progress couldn't
    /// be loaded and must not be overwritten. Progress is then saved only in the browser.
    can_report: bool,
    record: Record,
    /// The passing score, from 0 to 1. It's cleared after the learner is warned about a low score,
    /// so that the warning appears only once.
    mastery: Option<f64>,
    /// The number of interactions (mistakes and drill results) at the last call to `observe`.
    interaction_count: usize,
    /// The URL for the "Back to course" link. It's cleared once the link is added to the page.
    return_url: Option<String>,
    /// Warnings to show the next time a lab is opened or saved.
    warnings: Vec<String>,
    /// The most recent state of the launched lesson's lab.
    lab: Option<LabHandle>,
    /// The most recently opened lab, which isn't necessarily the launched lesson.
    open_lab: Option<LabHandle>,
    /// Whether the launched lesson's unaided version has been seen unfinished in this session. One
    /// that was already finished could be from an earlier enrollment.
    has_started_unaided: bool,
    is_sending: bool,
    has_unsent_changes: bool,
    last_send_failed: bool,
    has_timer: bool,
    /// Whether the session is ending because the learner chose to go back to the course.
    is_exiting: bool,
    /// The value of [`browser::micros`] at launch.
    launch_micros: u64,
}

thread_local! {
    static REPORTER: RefCell<Option<Reporter>> = const { RefCell::new(None) };
}

/// Connects to the learning platform using `standard` (a SCORM edition or cmi5), navigates to the
/// launched lesson, and then calls `render`.
pub(crate) fn connect(standard: &str, render: fn()) {
    let Some(standard) = Standard::from_name(standard) else {
        render();
        return;
    };

    let on_launch = Box::new(move |launch| {
        let reporter = Reporter::new(standard, launch);
        // Unaided work is reported with the launched lesson's lab, so that has to open first.
        let hash = browser::hash();
        if let Some(address) = reporter.address
            && (hash.is_empty()
                || reporter
                    .unaided_address()
                    .is_some_and(|it| it.hash() == hash))
        {
            browser::navigate(&address.hash());
        }
        REPORTER.set(Some(reporter));
        storage::set_save_observer(on_lab_saved);
        lesson::set_answer_observer(on_answer);
        add_page_listeners();
        render();
    });
    match standard {
        Standard::Scorm(edition) => scorm::connect(edition, on_launch),
        Standard::Cmi5 => cmi5::connect(on_launch),
    }
}

/// Returns the ID of a drill at the level given in the URL. The drill number is derived from the
/// learner's ID, so each learner gets their own drill and keeps it across sessions.
fn drill_for_learner(learner: Option<&str>) -> Option<String> {
    let level = Level::from_name(&browser::query_parameter("drill")?)?;
    Some(DrillId::random(level, records::learner_seed(learner)).to_string())
}

/// Calls `f` with the reporter, or returns `None` if there isn't one. The reporter stays borrowed
/// during the call, so `f` must not send reports or dispatch actions.
fn with_reporter<T>(f: impl FnOnce(&mut Reporter) -> Option<T>) -> Option<T> {
    REPORTER.with_borrow_mut(|reporter| f(reporter.as_mut()?))
}

/// Updates the progress record and the learner's warnings whenever a lab is opened or saved.
fn on_lab_saved(lab: &LabHandle) {
    let Some((is_urgent, actions)) = with_reporter(|reporter| {
        let is_urgent = if reporter.address == Some(lab.address()) {
            reporter.observe(lab)
        } else {
            reporter.tracks_unaided(lab) && reporter.observe_unaided(lab)
        };
        Some((is_urgent, reporter.update_notices(lab)))
    }) else {
        return;
    };

    for action in actions {
        lab.dispatch(action);
    }
    if is_urgent {
        flush();
    }
}

fn on_answer(lab: &LabHandle, question: &Question, answer: &str) {
    let is_new = with_reporter(|reporter| Some(reporter.observe_answer(lab, question, answer)));
    if is_new == Some(true) {
        flush();
    }
}

/// Sends any unsent changes to the platform.
fn flush() {
    // Release the borrow on `REPORTER` before calling `send`, which may call `on_receipt`
    // synchronously and borrow it again.
    if let Some((connection, report)) = with_reporter(Reporter::start_send) {
        connection.send(report, Box::new(on_receipt));
    }
}

/// Handles the outcome of a report. After a success, any newer changes are sent right away.
fn on_receipt(receipt: Receipt) {
    let is_accepted = receipt.is_accepted;
    if let Some(lab) = with_reporter(|reporter| reporter.finish_send(receipt)) {
        lab.dispatch(Action::Warn(SEND_FAILED.to_owned()));
    }
    if is_accepted {
        flush();
    }
}

fn leave() {
    let Some(mut reporter) = REPORTER.take() else {
        return;
    };
    if let Some(connection) = reporter.connection.take() {
        connection.leave(reporter.final_report());
    }
    if let Some(window) = web_sys::window() {
        // Reload if the browser restores this page from its back/forward cache, because the
        // restored page would no longer have a session.
        EventListener::once(&window, "pageshow", |_| browser::reload()).forget();
    }
}

/// Adds the "Back to course" link, which ends the session and then goes to `return_url`. If the
/// platform is slow to respond, a second click follows the link without waiting.
fn add_exit_link(return_url: String) {
    let Some(link) = browser::add_nav_link("Back to course", &return_url) else {
        return;
    };
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::once_with_options(&link, "click", options, |click| {
        click.prevent_default();
        exit(return_url);
    })
    .forget();
}

/// Ends the session, then redirects the current window or frame to `return_url`. See section 10.2.6
/// of the cmi5 specification.
fn exit(return_url: String) {
    let redirect = Box::new(move || browser::replace(&return_url));
    let session = with_reporter(|reporter| {
        reporter.is_exiting = true;
        Some((reporter.connection.clone()?, reporter.final_report()))
    });
    match session {
        Some((connection, report)) => connection.exit(report, redirect),
        None => redirect(),
    }
}

/// Reports progress when the page is unloaded or hidden. On a phone, a hidden page may be discarded
/// without any further events.
fn add_page_listeners() {
    let Some(window) = web_sys::window() else {
        return;
    };
    EventListener::new(&window, "pagehide", |_| leave()).forget();
    if let Some(document) = window.document() {
        EventListener::new(&document, "visibilitychange", |_| flush()).forget();
    }
}

impl Reporter {
    fn new(standard: Standard, launch: LaunchResult) -> Self {
        let learner = match &launch {
            Ok(launched) => Some(launched.learner.as_str()),
            Err(learner) => learner.as_deref(),
        };
        let lesson_id = browser::query_parameter("lesson").or_else(|| drill_for_learner(learner));
        let address = lesson_id
            .and_then(|id| LabAddress::lesson(&id))
            .filter(|lab| lab.practiced_runbook().is_none());

        let mut reporter = Self {
            standard,
            connection: None,
            address,
            is_for_credit: true,
            can_report: true,
            record: Record::new(browser::seed()),
            mastery: None,
            interaction_count: 0,
            return_url: None,
            warnings: Vec::new(),
            lab: None,
            open_lab: None,
            has_started_unaided: false,
            is_sending: false,
            has_unsent_changes: false,
            last_send_failed: false,
            has_timer: false,
            is_exiting: false,
            launch_micros: browser::micros(),
        };
        match launch {
            Ok(launched) => reporter.start_connected(launched),
            Err(learner) => reporter.start_disconnected(learner.as_deref()),
        }
        reporter
    }

    fn start_connected(&mut self, launched: LaunchedLesson) {
        records::switch_learner(&launched.learner);
        self.connection = Some(launched.connection);
        self.return_url = launched.return_url;
        self.is_for_credit = launched.is_for_credit;
        self.mastery = launched.mastery;

        if !self.is_for_credit {
            self.warnings.push(NO_CREDIT.to_owned());
            return;
        }
        let Some(address) = self.address else { return };
        match records::resume(address, launched.record) {
            Ok((record, warning)) => {
                self.record = record;
                self.warnings.extend(warning);
            }
            Err(message) => {
                self.can_report = false;
                self.warnings.push(message);
                self.record =
                    records::load(address).unwrap_or_else(|| Record::new(browser::seed()));
            }
        }
    }

    /// Starts the lesson without a platform connection, using the record in browser storage. Any
    /// progress made while disconnected is reported in a later session.
    fn start_disconnected(&mut self, learner: Option<&str>) {
        if let Some(learner) = learner {
            records::switch_learner(learner);
        }
        self.warnings.push(NOT_RESPONDING.to_owned());
        if let Some(record) = self.address.and_then(records::load) {
            self.record = record;
        }
    }

    /// Updates the progress record from `lab`, which must be the launched lesson's lab, and
    /// schedules a report. Returns `true` if the report should be sent immediately.
    fn observe(&mut self, lab: &LabHandle) -> bool {
        if !self.is_for_credit {
            return false;
        }

        let is_first = self.lab.replace(lab.clone()).is_none();
        if !is_first {
            self.record.bump_revision();
        }
        let made_progress = self.record.observe(lab.model().lab());
        self.save_and_schedule();

        if lab.model().lab().is_complete()
            && let Some(mastery) = self.mastery
            && let Some(score) = self.record.score()
            && f64::from(score) / 100.0 < mastery
        {
            self.mastery = None;
            let warning = if lab.model().lab().is_unaided() {
                UNAIDED_SCORE_TOO_LOW
            } else {
                SCORE_TOO_LOW
            };
            self.warnings.push(warning.to_owned());
        }

        let interaction_count = Interaction::from_lab(lab.model().lab()).len();
        let has_new_interactions = interaction_count > self.interaction_count;
        self.interaction_count = interaction_count;

        is_first || made_progress || has_new_interactions
    }

    /// Returns `true` if `lab` is the launched lesson's unaided version, and can earn credit.
    fn tracks_unaided(&self, lab: &LabHandle) -> bool {
        self.is_for_credit && self.unaided_address() == Some(lab.address())
    }

    fn unaided_address(&self) -> Option<LabAddress> {
        let LabAddress::Lesson { exercise, .. } = self.address? else {
            return None;
        };
        LabAddress::lesson(exercise.entry.unaided?.id)
    }

    /// Credits the launched lesson's unaided version. Returns `true` if there's a result to send.
    fn observe_unaided(&mut self, lab: &LabHandle) -> bool {
        let lab = lab.model().lab();
        self.has_started_unaided |= !lab.is_complete();
        let is_best = self.has_started_unaided && self.record.observe_unaided(lab);
        if is_best {
            self.save_and_schedule();
        }
        is_best
    }

    /// Records an answer to a closing question. Returns `true` if it should be sent now.
    fn observe_answer(&mut self, lab: &LabHandle, question: &Question, answer: &str) -> bool {
        if !self.is_for_credit {
            return false;
        }
        let address = lab.address();
        if self.address != Some(address) {
            records::keep_answer(address, question, answer);
            return false;
        }

        let lesson_id = address.id().unwrap_or_default();
        let is_first = self.record.observe_answer(&lesson_id, question, answer);
        if is_first {
            self.save_and_schedule();
        }
        is_first
    }

    fn save_and_schedule(&mut self) {
        if let Some(address) = self.address {
            records::save(address, &self.record);
        }
        self.has_unsent_changes = true;
        self.start_timer();
    }

    /// Returns the actions that show new warnings in `lab` and dismiss outdated ones. The first
    /// call also adds the exit link.
    fn update_notices(&mut self, lab: &LabHandle) -> Vec<Action> {
        if let Some(return_url) = self.return_url.take() {
            add_exit_link(return_url);
        }

        let previous = self.open_lab.replace(lab.clone());
        if previous.is_none_or(|previous| previous.address() != lab.address()) {
            if self.tracks_unaided(lab) {
                self.warnings.push(UNAIDED_COUNTS.to_owned());
            } else if self.address != Some(lab.address()) {
                self.warnings.push(NOT_TRACKED.to_owned());
            } else if self.is_for_credit {
                self.warnings.push(PRIVACY_WARNING.to_owned());
            }
        }

        let mut actions: Vec<_> = self.warnings.drain(..).map(Action::Warn).collect();
        if !self.last_send_failed {
            for note in lab.model().notes() {
                if matches!(&note.kind, NoteKind::Warning(text) if text == SEND_FAILED) {
                    actions.push(Action::Dismiss(note.id));
                }
            }
        }
        actions
    }

    fn start_timer(&mut self) {
        if !self.has_timer {
            self.has_timer = true;
            Timeout::new(REPORT_DELAY_MS, flush).forget();
        }
    }

    /// Builds a report, or returns `None` if reporting is off or the lab hasn't been opened.
    fn report(&self) -> Option<Report> {
        if !self.can_report {
            return None;
        }
        let lab = self.lab.as_ref()?;
        let seconds = browser::micros().saturating_sub(self.launch_micros) / 1_000_000;
        Some(Report::new(
            self.standard,
            &self.record,
            lab.model().lab(),
            seconds,
        ))
    }

    /// Builds the report that ends the session.
    ///
    /// The final report gets no `Receipt`, so a failing result is marked as sent in advance to keep
    /// the next session from repeating it. Both the browser's record and the outgoing record are
    /// marked, but the report's own `sent` set isn't, so this report still includes the result.
    fn final_report(&mut self) -> Option<Report> {
        let report = self.report()?;
        if report.score.is_none() {
            return Some(report);
        }

        self.record.mark_sent(&report.failure_key);
        records::save(self.address?, &self.record);
        Some(Report {
            sent: report.sent,
            ..self.report()?
        })
    }

    /// Returns the next report and marks it as in flight. Returns `None` if nothing has changed,
    /// another report is in flight, the session is ending, or reporting isn't possible.
    fn start_send(&mut self) -> Option<(Rc<dyn Connection>, Report)> {
        self.has_timer = false;
        if self.is_sending || self.is_exiting || !self.has_unsent_changes {
            return None;
        }

        let connection = self.connection.clone()?;
        let report = self.report()?;
        self.is_sending = true;
        self.has_unsent_changes = false;
        Some((connection, report))
    }

    /// Records the outcome of sending a report. If this report failed but the previous one didn't,
    /// returns the lab so that the caller can show a warning there.
    fn finish_send(&mut self, receipt: Receipt) -> Option<LabHandle> {
        self.is_sending = false;

        // Send again after a failure. Also send again if any items were delivered, because the
        // record lists them and the platform's copy of the record is now outdated.
        if !receipt.is_accepted || !receipt.delivered.is_empty() {
            self.has_unsent_changes = true;
        }
        for name in receipt.delivered {
            self.record.mark_sent(&name);
        }
        if receipt.is_accepted {
            self.record.mark_stored();
        }
        if let Some(address) = self.address {
            records::save(address, &self.record);
        }
        if self.has_unsent_changes {
            self.start_timer();
        }

        let is_new_failure = !receipt.is_accepted && !self.last_send_failed;
        self.last_send_failed = !receipt.is_accepted;
        if is_new_failure && !self.is_exiting {
            self.open_lab.clone()
        } else {
            None
        }
    }
}
