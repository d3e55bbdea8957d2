//! Errors from finding and updating a simulated environment.

use std::{fmt, path::PathBuf};

use crate::{FileError, StateError};

/// A problem with the settings, the state file, or the installation.
#[derive(Debug)]
pub enum StoreError {
    /// An option or environment variable is invalid. Holds a message explaining what's expected.
    Setting(String),
    /// The state file can't be read, locked, or saved, or it doesn't match the options.
    State(FileError),
    /// A file or link managed by `hsm-dojo install` can't be read or written.
    Installation {
        /// The file or link.
        path: PathBuf,
        /// The explanation to print after the path, without a final period.
        reason: String,
    },
}

impl From<FileError> for StoreError {
    fn from(error: FileError) -> Self {
        match error.error {
            StateError::EmptyPath => Self::Setting(error.error.to_string()),
            _ => Self::State(error),
        }
    }
}

impl fmt::Display for StoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Setting(message) => f.write_str(message),
            Self::State(error) => error.fmt(f),
            Self::Installation { path, reason } => write!(f, "{}: {reason}.", path.display()),
        }
    }
}

impl std::error::Error for StoreError {}
