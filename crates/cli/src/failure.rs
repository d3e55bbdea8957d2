//! Errors that end the program, with their messages and exit statuses.

use std::{fmt, io, net::SocketAddr};

use dojo_store::{FileError, StateError, StoreError};

/// Exit status for a command that isn't simulated. This is `EX_UNAVAILABLE` from `sysexits.h`. None
/// of the simulated tools use this status.
pub(crate) const NOT_SIMULATED: u8 = 69;
/// Exit status when the output pipe is closed, as a shell would report for `SIGPIPE`.
const BROKEN_PIPE: u8 = 141;

/// A fatal error. [`run`](crate::run) prints it and exits with its [`status`](Self::status).
#[derive(Debug)]
pub(crate) enum Failure {
    /// An argument or environment variable is invalid. Holds a message explaining what's expected.
    Usage(String),
    /// The state file can't be read, locked, or saved, or it doesn't match the options.
    State(FileError),
    /// A file or link managed by `hsm-dojo install` can't be read or written. Holds the
    /// error message.
    Installation(String),
    /// A command isn't simulated and `--strict` is set, or `hsm-dojo` was invoked through a link
    /// named after an unsupported tool. Holds the error message.
    NotSimulated(String),
    /// Input was rejected, for example because it's over a size limit. Holds a message that names
    /// the input and the cause.
    Input(String),
    /// Signal handling for the terminal couldn't be set up.
    Terminal(io::Error),
    /// The server couldn't start on this address.
    Listen(SocketAddr, io::Error),
    /// Writing to standard output failed.
    Output(io::Error),
}

impl From<FileError> for Failure {
    fn from(error: FileError) -> Self {
        StoreError::from(error).into()
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Setting(message) => Self::Usage(message),
            StoreError::State(error) => Self::State(error),
            StoreError::Installation { .. } => Self::Installation(error.to_string()),
        }
    }
}

impl Failure {
    /// Returns the exit status, as documented in `hsm-dojo help exit-status`.
    pub(crate) fn status(&self) -> u8 {
        match self {
            Self::Usage(_) => 2,
            Self::Output(error) if error.kind() == io::ErrorKind::BrokenPipe => BROKEN_PIPE,
            Self::State(FileError {
                error: StateError::OptionsMismatch(_),
                ..
            }) => 2,
            Self::NotSimulated(_) => NOT_SIMULATED,
            Self::State(_)
            | Self::Installation(_)
            | Self::Input(_)
            | Self::Terminal(_)
            | Self::Listen(..)
            | Self::Output(_) => 1,
        }
    }

    /// Returns the message without the suggestion to run `--help`, for use inside another message.
    pub(crate) fn message(&self) -> String {
        if let Self::Usage(message) = self {
            message.clone()
        } else {
            self.to_string()
        }
    }

    /// Returns `true` if the output pipe was closed, in which case the program exits silently.
    pub(crate) fn is_broken_pipe(&self) -> bool {
        self.status() == BROKEN_PIPE
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage(message) => {
                write!(f, "{message}\nFor more information, run 'hsm-dojo --help'.")
            }
            Self::State(error) => error.fmt(f),
            Self::Installation(message) | Self::NotSimulated(message) | Self::Input(message) => {
                f.write_str(message)
            }
            Self::Terminal(error) => write!(f, "can't use the terminal: {error}."),
            Self::Listen(address, error) => write!(
                f,
                "can't listen on {address}: {error}. Check --port and --listen, or use --port 0 to \
                 pick a free port."
            ),
            Self::Output(error) => write!(f, "can't write to standard output: {error}."),
        }
    }
}
