//! What every connection with a platform has in common.

use std::rc::Rc;

use crate::platform::Report;

/// What became of a report.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Receipt {
    /// The platform has taken all of it.
    pub is_taken: bool,
    /// What it has taken and must not be told twice.
    pub told: Vec<String>,
}

/// A connection with a platform.
pub trait Connection {
    /// Tells the platform how far the learner is. One report is under way at a time.
    fn tell(self: Rc<Self>, report: Report, then: Box<dyn FnOnce(Receipt)>);

    /// Tells it a last time, because the page is being left. Without a report, no lab was open.
    fn leave(&self, report: Option<Report>);

    /// Ends the session because the learner chose to exit, and calls `then` when the page may be left.
    /// [`leave`](Self::leave) still follows, and sends whatever remains.
    fn exit(self: Rc<Self>, _report: Option<Report>, then: Box<dyn FnOnce()>) {
        then();
    }
}

/// A lesson that a platform has launched. The error is the learner, if the platform has said that and not all else.
pub type Launch = Result<Launched, Option<String>>;

/// A lesson that a platform has launched.
pub struct Launched {
    /// The connection.
    pub connection: Rc<dyn Connection>,
    /// Who learns, as the platform says it.
    pub learner: String,
    /// What the platform has kept of the lesson.
    pub record: Option<String>,
    /// What the learner does counts.
    pub counts: bool,
    /// The share of the score that the platform asks for.
    pub mastery: Option<f64>,
    /// Address to which the learner returns.
    pub return_to: Option<String>,
}
