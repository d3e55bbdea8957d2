//! Tells the platform about the open lab: at once after a step or a mistake, otherwise a moment after an input, and
//! when the page is hidden or left. What it does not take is told again later.
//!
//! Reports are collected because some platforms stop the page for as long as they store something.

use std::{cell::RefCell, rc::Rc};

use gloo::{
    events::{EventListener, EventListenerOptions},
    timers::callback::Timeout,
};

use super::{
    cmi5,
    connection::{Connection, Launch, Launched, Receipt},
    records, scorm,
};
use crate::{
    course::drill::{DrillId, Level},
    platform::{Interaction, Record, Report, Standard},
    web::{
        addresses::LabAddress,
        browser,
        state::{Action, LabHandle, NoteKind},
        storage,
    },
};

/// Milliseconds until the platform is told what is no step. It may take each report over the network.
const DELAY: u32 = 15_000;

const NO_ANSWER: &str = "The learning platform isn't responding, but you can keep working. Your progress is saved in \
    this browser and will be reported the next time you open a lesson from the platform. If you share this browser and \
    another learner opens a lesson from the platform first, your progress won't be reported.";

const NOT_TAKEN: &str = "Couldn't send your latest progress to the learning platform. Your progress is saved in this \
    browser and will be sent as soon as the platform accepts updates again.";

const OTHER_LESSON: &str = "The learning platform isn't tracking this lesson. To get credit, open the lesson from the platform.";

const NOT_COUNTED: &str = "The learning platform opened this lesson in browse or review mode, so your work isn't \
    being reported. This can happen after you finish an attempt. To get credit, go back to the course and start a new \
    attempt. If you don't see that option, contact the course administrator.";

const TOO_LOW: &str = "Your score is below the passing score because \"Show me\" completed too many steps for you. To \
    pass, choose \"Try again\" and complete those steps yourself before you leave. If you leave now, this attempt is \
    recorded as failed.";

const READABLE: &str = "This lab is saved to the learning platform. The platform's administrators can read your lab \
    files and everything you type in a shell.";

/// What is known of the platform and the lesson that it has launched.
struct Reporter {
    standard: Standard,
    /// `None` while the platform is not told anything.
    connection: Option<Rc<dyn Connection>>,
    address: Option<LabAddress>,
    /// What the learner does counts.
    counts: bool,
    /// The platform can be told about it. Otherwise only this browser keeps it.
    may_tell: bool,
    record: Record,
    /// The share of the score that the platform asks for, until the learner was told that it is missed.
    mastery: Option<f64>,
    /// The mistakes and drills of this visit, as they were seen last.
    interactions: usize,
    /// Address to which the learner returns.
    return_to: Option<String>,
    /// What the learner is told in the next lab.
    warnings: Vec<String>,
    /// The lab of the lesson as it was last drawn.
    lab: Option<LabHandle>,
    /// Address of the lab that was last drawn.
    shown: Option<LabAddress>,
    /// A report is under way.
    is_busy: bool,
    /// The platform does not know the present state.
    is_due: bool,
    /// It has not taken the last report.
    has_failed: bool,
    has_timer: bool,
    /// The learner chose to go back to the course, so the session is ending.
    is_exiting: bool,
    /// Microseconds from the opening of the page to the launch.
    launched: u64,
}

thread_local! {
    static REPORTER: RefCell<Option<Reporter>> = const { RefCell::new(None) };
}

/// Connects with the platform of a standard, and opens the lesson that it has launched. Then it calls `then`.
pub fn connect(standard: &str, then: fn()) {
    let Some(standard) = Standard::find(standard) else {
        return then();
    };
    let begin = Box::new(move |launched| {
        let reporter = Reporter::new(standard, launched);
        if let Some(address) = reporter.address.filter(|_| browser::hash().is_empty()) {
            browser::go(&address.hash());
        }
        REPORTER.set(Some(reporter));
        storage::follow_saves(follow);
        listen();
        then();
    });
    match standard {
        Standard::Scorm(edition) => scorm::connect(edition, begin),
        Standard::Cmi5 => cmi5::connect(begin),
    }
}

/// Returns the id of the drill whose level the address names. Each learner has another number, and always the same.
fn drill_of(learner: Option<&str>) -> Option<String> {
    let level = Level::find(&browser::parameter("drill")?)?;
    Some(DrillId::random(level, records::number_of(learner)).to_string())
}

/// Does something with the reporter; `None` where the page has none.
fn with<T>(act: impl FnOnce(&mut Reporter) -> Option<T>) -> Option<T> {
    REPORTER.with_borrow_mut(|reporter| act(reporter.as_mut()?))
}

/// Takes note of a lab after each input, and when it is opened.
fn follow(lab: &LabHandle) {
    let mut is_urgent = false;
    let news = with(|reporter| {
        is_urgent = reporter.address == Some(lab.address()) && reporter.observe(lab);
        Some(reporter.news(lab))
    });
    news.into_iter()
        .flatten()
        .for_each(|action| lab.act(action));
    if is_urgent {
        send();
    }
}

/// Tells the platform what it does not know yet. The reporter is free meanwhile, because a platform may answer at once.
fn send() {
    if let Some((connection, report)) = with(Reporter::next) {
        connection.tell(report, Box::new(settle));
    }
}

/// Notes what has become of a report. What has changed meanwhile follows at once.
fn settle(answer: Receipt) {
    let is_taken = answer.is_taken;
    if let Some(lab) = with(|reporter| reporter.settle(answer)) {
        lab.act(Action::Warn(NOT_TAKEN.to_owned()));
    }
    if is_taken {
        send();
    }
}

/// Ends the session with the platform, because the page is being left.
fn leave() {
    let Some(mut reporter) = REPORTER.take() else {
        return;
    };
    if let Some(connection) = reporter.connection.take() {
        connection.leave(reporter.last_report());
    }
    if let Some(window) = web_sys::window() {
        // The browser may bring the page back as it was, but its session has ended.
        EventListener::once(&window, "pageshow", |_| browser::reload()).forget();
    }
}

/// Adds the link that exits the lesson. If the platform is slow, a second click follows the link without waiting.
fn add_exit_link(return_url: String) {
    let Some(link) = browser::add_page_link("Back to course", &return_url) else {
        return;
    };
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::once_with_options(&link, "click", options, |click| {
        click.prevent_default();
        exit(return_url);
    })
    .forget();
}

/// Ends the session, and then redirects the current window or frame to the platform (cmi5 10.2.6).
fn exit(return_url: String) {
    let redirect = Box::new(move || browser::replace(&return_url));
    let session = with(|reporter| {
        reporter.is_exiting = true;
        Some((reporter.connection.clone()?, reporter.last_report()))
    });
    match session {
        Some((connection, report)) => connection.exit(report, redirect),
        None => redirect(),
    }
}

/// Listens for the page being hidden or left. A page on a telephone may be hidden and never come back.
fn listen() {
    let Some(window) = web_sys::window() else {
        return;
    };
    EventListener::new(&window, "pagehide", |_| leave()).forget();
    if let Some(document) = window.document() {
        EventListener::new(&document, "visibilitychange", |_| send()).forget();
    }
}

impl Reporter {
    fn new(standard: Standard, launch: Launch) -> Self {
        let learner = launch
            .as_ref()
            .map_or_else(Option::as_deref, |launched| Some(&launched.learner));
        let id = browser::parameter("lesson").or_else(|| drill_of(learner));
        let address = id.and_then(|id| LabAddress::lesson(&id));
        let mut reporter = Self {
            standard,
            connection: None,
            address,
            counts: true,
            may_tell: true,
            record: Record::new(browser::seed()),
            mastery: None,
            interactions: 0,
            return_to: None,
            warnings: Vec::new(),
            lab: None,
            shown: None,
            is_busy: false,
            is_due: false,
            has_failed: false,
            has_timer: false,
            is_exiting: false,
            launched: browser::micros(),
        };
        match launch {
            Ok(launched) => reporter.begin(launched),
            Err(learner) => {
                learner
                    .iter()
                    .for_each(|learner| records::separate_learners(learner));
                reporter.warnings.push(NO_ANSWER.to_owned());
                reporter.record = address.and_then(records::stored).unwrap_or(reporter.record);
            }
        }
        reporter
    }

    fn begin(&mut self, launched: Launched) {
        records::separate_learners(&launched.learner);
        (self.connection, self.return_to) = (Some(launched.connection), launched.return_to);
        (self.counts, self.mastery) = (launched.counts, launched.mastery);
        if !self.counts {
            return self.warnings.push(NOT_COUNTED.to_owned());
        }
        let Some(address) = self.address else { return };
        match records::resume(address, launched.record) {
            Ok((record, warning)) => {
                self.record = record;
                self.warnings.extend(warning);
            }
            Err(why) => {
                self.may_tell = false;
                self.warnings.push(why);
                self.record =
                    records::stored(address).unwrap_or_else(|| Record::new(browser::seed()));
            }
        }
    }

    /// Notes the state of the lesson. Returns true if the platform should be told at once.
    fn observe(&mut self, lab: &LabHandle) -> bool {
        if !self.counts {
            return false;
        }
        let is_first = self.lab.replace(lab.clone()).is_none();
        if !is_first {
            self.record.revise();
        }
        let is_new = self.record.observe(lab.model().lab());
        if let Some(address) = self.address {
            records::store(address, &self.record);
        }
        self.is_due = true;
        self.start_timer();
        let is_missed = |mastery: &mut f64| {
            self.record
                .score()
                .is_some_and(|score| f64::from(score) / 100.0 < *mastery)
        };
        if lab.model().lab().is_complete() && self.mastery.take_if(is_missed).is_some() {
            self.warnings.push(TOO_LOW.to_owned());
        }
        let interactions = Interaction::of(lab.model().lab()).len();
        std::mem::replace(&mut self.interactions, interactions) < interactions || is_new || is_first
    }

    /// Returns what to tell the learner in a lab.
    fn news(&mut self, lab: &LabHandle) -> Vec<Action> {
        if let Some(address) = self.return_to.take() {
            add_exit_link(address);
        }
        let is_opened = self.shown.replace(lab.address()) != Some(lab.address());
        if is_opened && self.address != Some(lab.address()) {
            self.warnings.push(OTHER_LESSON.to_owned());
        }
        let mut news: Vec<_> = self.warnings.drain(..).map(Action::Warn).collect();
        if is_opened && self.counts && self.address == Some(lab.address()) {
            news.push(Action::Warn(READABLE.to_owned()));
        }
        if !self.has_failed {
            let notes = lab.model().notes().iter();
            let past = notes
                .filter(|note| matches!(&note.kind, NoteKind::Warning(text) if text == NOT_TAKEN));
            news.extend(past.map(|note| Action::Dismiss(note.id)));
        }
        news
    }

    fn start_timer(&mut self) {
        if !std::mem::replace(&mut self.has_timer, true) {
            Timeout::new(DELAY, send).forget();
        }
    }

    fn report(&self) -> Option<Report> {
        let seconds = browser::micros().saturating_sub(self.launched) / 1_000_000;
        let lab = self.lab.as_ref().filter(|_| self.may_tell)?;
        Some(Report::new(
            self.standard,
            &self.record,
            lab.model().lab(),
            seconds,
        ))
    }

    /// Returns the report at the end of the session. No answer comes to it, so its record says already that a failure
    /// was told.
    fn last_report(&mut self) -> Option<Report> {
        let report = self.report()?;
        if report.score.is_none() {
            return Some(report);
        }
        self.record.note_told(&report.failure);
        records::store(self.address?, &self.record);
        Some(Report {
            told: report.told,
            ..self.report()?
        })
    }

    /// Returns the next report, if there is something to tell.
    fn next(&mut self) -> Option<(Rc<dyn Connection>, Report)> {
        self.has_timer = false;
        if self.is_busy || self.is_exiting || !self.is_due {
            return None;
        }
        let next = (self.connection.clone()?, self.report()?);
        (self.is_busy, self.is_due) = (true, false);
        Some(next)
    }

    /// Notes what has become of a report. Returns the lab if the learner should be told that it was not taken.
    fn settle(&mut self, answer: Receipt) -> Option<LabHandle> {
        self.is_busy = false;
        // What was told is part of the record that the platform keeps.
        self.is_due |= !answer.is_taken || !answer.told.is_empty();
        answer
            .told
            .into_iter()
            .for_each(|what| self.record.note_told(&what));
        if answer.is_taken {
            self.record.note_known();
        }
        if let Some(address) = self.address {
            records::store(address, &self.record);
        }
        if self.is_due {
            self.start_timer();
        }
        let is_news =
            !std::mem::replace(&mut self.has_failed, !answer.is_taken) && !answer.is_taken;
        self.lab.clone().filter(|_| is_news && !self.is_exiting)
    }
}
