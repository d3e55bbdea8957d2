//! The interface shared by the SCORM and cmi5 connections.

use std::rc::Rc;

use dojo_classroom::platform::Report;

/// The outcome of sending a progress [`Report`] to the learning platform.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Receipt {
    /// Whether the platform accepted the entire report.
    pub is_accepted: bool,
    /// The keys of the send-once items, such as interactions, that the platform received. Later
    /// reports must omit these items.
    pub delivered: Vec<String>,
}

/// An open session with a learning platform.
pub(super) trait Connection {
    /// Sends the learner's progress. The caller must wait for `on_done` before it sends another
    /// report, and `on_done` may run before this method returns.
    fn send(self: Rc<Self>, report: Report, on_done: Box<dyn FnOnce(Receipt)>);

    /// Sends a final report and ends the session because the page is unloading. `report` is `None`
    /// if there's nothing to report, such as when the lab was never opened.
    fn leave(&self, report: Option<Report>);

    /// Ends the session because the learner chose to exit, and calls `on_done` when it's safe to
    /// navigate away. [`leave`](Self::leave) is still called afterward, and sends whatever remains.
    fn exit(self: Rc<Self>, _report: Option<Report>, on_done: Box<dyn FnOnce()>) {
        on_done();
    }
}

/// The result of connecting to a learning platform. `Err` holds the learner's ID if the platform
/// provided it before the failure.
pub(super) type LaunchResult = Result<LaunchedLesson, Option<String>>;

/// The connection, learner details, and saved progress for a lesson that a learning platform
/// launched.
pub(super) struct LaunchedLesson {
    pub connection: Rc<dyn Connection>,
    /// The platform's ID for the learner.
    pub learner: String,
    /// The learner's encoded progress from an earlier session, if the platform has any.
    pub record: Option<String>,
    /// Whether the learner gets credit for this session. It's `false` in browse and review mode.
    pub is_for_credit: bool,
    /// The passing score, from 0 to 1, if the platform sets one.
    pub mastery: Option<f64>,
    /// The URL for the "Back to course" link. Only cmi5 platforms provide one.
    pub return_url: Option<String>,
}
