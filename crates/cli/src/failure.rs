//! Errors that end the program, with their messages and exit statuses.

use std::{fmt, io, path::PathBuf};

use dojo_store::{FileError, StateError};

/// Exit status for what is not simulated: `EX_UNAVAILABLE` of `sysexits.h`, which no simulated tool has.
pub(crate) const NOT_SIMULATED: u8 = 69;
/// Exit status after the reader of the output has gone: that of a program killed by SIGPIPE.
const BROKEN_PIPE: u8 = 141;

/// Error that ends the program.
#[derive(Debug)]
pub(crate) enum Failure {
    /// Invalid arguments or environment; the text says what is wrong and what is valid.
    Usage(String),
    /// A state file cannot be used.
    State(FileError),
    /// The file or a link of an installation cannot be used.
    Installation {
        /// Its path.
        path: PathBuf,
        /// What is wrong with it.
        why: String,
    },
    /// Strict mode: something of the real tools is not simulated. The text says what.
    NotSimulated(String),
    /// Input was rejected, for example because it's over a size limit. The text names the input and the cause.
    Input(String),
    /// Standard input or signals cannot be used.
    Terminal(io::Error),
    /// Standard output cannot be written.
    Output(io::Error),
}

impl From<FileError> for Failure {
    fn from(error: FileError) -> Self {
        match error.error {
            StateError::NoName => Self::Usage(error.error.to_string()),
            _ => Self::State(error),
        }
    }
}

impl Failure {
    /// Returns the exit status of the program.
    pub fn status(&self) -> u8 {
        match self {
            Self::Usage(_) => 2,
            Self::Output(error) if error.kind() == io::ErrorKind::BrokenPipe => BROKEN_PIPE,
            Self::State(FileError {
                error: StateError::OtherLab(_),
                ..
            }) => 2,
            Self::NotSimulated(_) => NOT_SIMULATED,
            Self::State(_)
            | Self::Installation { .. }
            | Self::Input(_)
            | Self::Terminal(_)
            | Self::Output(_) => 1,
        }
    }

    /// Returns the message without the advice to read the help.
    pub fn message(&self) -> String {
        if let Self::Usage(words) = self {
            words.clone()
        } else {
            self.to_string()
        }
    }

    /// True if the reader of the output has gone, so that no message is needed.
    pub fn is_broken_pipe(&self) -> bool {
        self.status() == BROKEN_PIPE
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Usage(words) => {
                write!(f, "{words}\nFor more information, run 'hsm-dojo --help'.")
            }
            Self::State(error) => error.fmt(f),
            Self::Installation { path, why } => write!(f, "{}: {why}.", path.display()),
            Self::NotSimulated(words) | Self::Input(words) => f.write_str(words),
            Self::Terminal(error) => write!(f, "can't use the terminal: {error}."),
            Self::Output(error) => write!(f, "can't write to standard output: {error}."),
        }
    }
}
