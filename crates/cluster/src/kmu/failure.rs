//! Describes why a KMU command failed and what to print as a result.

use dojo_base::{console::Console, event::Clue, reason::Reason, replay::Stop};

use super::{
    table::Request,
    wording::{self, Wording},
};
use crate::{
    client::{ClientError, DaemonError},
    hsm::HsmError,
    inferred::{self, fill},
};

#[derive(Debug)]
pub struct Failure {
    /// The error ID to report in events, such as `no-daemon`.
    pub reason: Reason,
    pub clue: Option<Box<Clue>>,
    output: Output,
    notice: Option<Notice>,
}

/// A message from the simulator that follows KMU's own output.
#[derive(Debug)]
enum Notice {
    Explanation(String),
    NotSimulated(String),
}

#[derive(Debug)]
enum Output {
    Text(String),
    /// A failed library call, whose message depends on the [`Wording`].
    Call(&'static str, DaemonError),
}

impl From<Failure> for Stop<Failure> {
    fn from(failure: Failure) -> Self {
        Self::Ended(failure)
    }
}

impl Failure {
    pub fn new(reason: Reason, text: String) -> Self {
        Self {
            reason,
            clue: None,
            output: Output::Text(text),
            notice: None,
        }
    }

    /// Reports `error` as the result of the library call `function`, such as `ListUsers`.
    pub(crate) fn from_error(function: &'static str, error: DaemonError) -> Self {
        let reason = match error {
            DaemonError::NotConnected => Reason::NoDaemon,
            DaemonError::Rejected(error) | DaemonError::Failed(error, _) => error.reason(),
        };
        Self {
            reason,
            clue: None,
            output: Output::Call(function, error),
            notice: None,
        }
    }

    /// Reports an error from a cryptographic operation as the result of `function`. A request for a
    /// job passes through unchanged.
    pub(crate) fn from_stop(function: &'static str, stop: Stop<ClientError>) -> Stop<Self> {
        match stop {
            Stop::Waiting(need) => Stop::Waiting(need),
            Stop::Ended(error) => Self::from_error(function, error.into()).into(),
        }
    }

    /// Reports `error` as the result of `function`, without any per-HSM results.
    pub fn rejected(function: &'static str, error: HsmError) -> Self {
        Self::from_error(function, DaemonError::Rejected(error))
    }

    /// Reports that `feature`, a noun phrase, isn't simulated.
    pub fn not_simulated(feature: &str) -> Self {
        let notice =
            format!("HSM Dojo doesn't simulate {feature} in key_mgmt_util. Nothing was changed.");
        Self {
            notice: Some(Notice::NotSimulated(notice)),
            ..Self::new(Reason::NotSimulated, String::new())
        }
    }

    /// Adds a notice that explains the failure.
    pub fn explained(self, cause: impl Into<String>) -> Self {
        Self {
            notice: Some(Notice::Explanation(cause.into())),
            ..self
        }
    }

    pub(super) fn usage(message: &str, request: &Request) -> Self {
        Self::new(Reason::Usage, wording::error(message) + &request.help())
    }

    pub(super) fn help(request: &Request) -> Self {
        Self::new(Reason::Usage, request.help())
    }

    /// Reports that the file at `path` couldn't be opened.
    pub fn file(reason: Reason, path: &str) -> Self {
        let message = fill(inferred::FILE_NOT_OPENED, &[("path", path)]);
        Self::new(reason, format!("\n{message}\n"))
    }

    /// Returns the failed command's full terminal output.
    pub fn text(&self, form: Wording) -> String {
        match &self.output {
            Output::Text(text) => text.clone(),
            Output::Call(function, error) => wording::failed(form, function, error),
        }
    }

    /// Prints the failed command's output and any notice.
    pub fn print(&self, form: Wording, console: &mut Console) {
        console.print(&self.text(form));
        match &self.notice {
            Some(Notice::Explanation(text)) => console.notice(text),
            Some(Notice::NotSimulated(text)) => console.not_simulated(text),
            None => {}
        }
    }

    /// Applies the style of `loginHSM` and `logoutHSM`, which the page form doesn't indent.
    pub(crate) fn in_session_style(self, form: Wording) -> Self {
        match form {
            Wording::Page => Self::new(self.reason, wording::unindented(&self.text(form))),
            Wording::Late => self,
        }
    }
}
