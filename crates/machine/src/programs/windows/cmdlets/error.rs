//! Cmdlet errors, and constructors for the PowerShell error messages that several commands share.

use crate::files::FileError;

/// Why a cmdlet didn't succeed.
pub(crate) enum CmdletError {
    /// The cmdlet failed as it would in the real PowerShell. Holds the error to print.
    Failed(ErrorRecord),
    /// The command uses a feature that isn't simulated. Contains the feature's name as shown to the
    /// user, such as "object properties".
    Unsupported(String),
}

impl From<ErrorRecord> for CmdletError {
    fn from(failure: ErrorRecord) -> Self {
        Self::Failed(failure)
    }
}

/// A PowerShell error message and the details printed below it.
pub(crate) struct ErrorRecord {
    pub message: String,
    /// The error category that starts the `CategoryInfo` line, such as `ObjectNotFound`.
    pub category: &'static str,
    /// The path or name that caused the error, or empty if there isn't one.
    pub target: String,
    /// The name of the .NET exception type, such as `IOException`.
    pub exception: &'static str,
    /// The first part of the `FullyQualifiedErrorId`, such as `PathNotFound`.
    pub id: &'static str,
}

impl ErrorRecord {
    pub(crate) fn new(
        message: String,
        category: &'static str,
        target: &str,
        exception: &'static str,
        id: &'static str,
    ) -> Self {
        Self {
            message,
            category,
            target: target.to_owned(),
            exception,
            id,
        }
    }

    pub(crate) fn path_not_found(path: &str) -> Self {
        Self::new(
            format!("Cannot find path '{path}' because it does not exist."),
            "ObjectNotFound",
            path,
            "ItemNotFoundException",
            "PathNotFound",
        )
    }

    pub(crate) fn command_not_found(command: &str) -> Self {
        let message = format!(
            "The term '{command}' is not recognized as the name of a cmdlet, function, script \
             file, or operable program. Check the spelling of the name, or if a path was included, \
             verify that the path is correct and try again."
        );
        Self::new(
            message,
            "ObjectNotFound",
            command,
            "CommandNotFoundException",
            "",
        )
    }

    /// Converts a file system error to a PowerShell error. Anything other than a missing path or a
    /// full disk is reported as access denied.
    pub(crate) fn from_file_error(path: &str, error: FileError) -> Self {
        match error {
            FileError::Missing => Self::new(
                format!("Could not find a part of the path '{path}'."),
                "ObjectNotFound",
                path,
                "DirectoryNotFoundException",
                "GetContentWriterDirectoryNotFoundError",
            ),
            FileError::Full => Self::new(
                "There is not enough space on the disk.".to_owned(),
                "WriteError",
                path,
                "IOException",
                "GetContentWriterIOError",
            ),
            _ => Self::new(
                format!("Access to the path '{path}' is denied."),
                "PermissionDenied",
                path,
                "UnauthorizedAccessException",
                "UnauthorizedAccessError",
            ),
        }
    }
}
