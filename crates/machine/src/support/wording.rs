//! Standard Linux and Windows error messages and date formats, shared by shells and programs.

use dojo_base::clock::LabTime;

use crate::files::FileError;

/// The Windows message for a missing file.
pub(crate) const FILE_NOT_FOUND: &str = "The system cannot find the file specified.";

/// The Windows message for a missing directory.
pub(crate) const PATH_NOT_FOUND: &str = "The system cannot find the path specified.";

/// The Windows message for insufficient permissions.
pub(crate) const ACCESS_DENIED: &str = "Access is denied.";

/// The message that cmd prints when a command's arguments are invalid.
pub(crate) const INCORRECT_SYNTAX: &str = "The syntax of the command is incorrect.";

/// Returns the message that Linux's `strerror` gives for a file error.
pub fn linux_error(error: FileError) -> &'static str {
    match error {
        FileError::Missing => "No such file or directory",
        FileError::NotADirectory => "Not a directory",
        FileError::IsADirectory => "Is a directory",
        FileError::Denied => "Permission denied",
        FileError::Full => "No space left on device",
    }
}

/// Returns the message that programs such as `head` and `tail` print for an unreadable file.
pub(crate) fn read_error(file: &str, error: FileError) -> String {
    match error {
        FileError::IsADirectory => format!("error reading ‘{file}’: {}", linux_error(error)),
        _ => format!("cannot open ‘{file}’ for reading: {}", linux_error(error)),
    }
}

/// Returns the Windows message for a file error.
pub(crate) fn windows_error(error: FileError) -> &'static str {
    match error {
        FileError::Missing => FILE_NOT_FOUND,
        FileError::NotADirectory => PATH_NOT_FOUND,
        FileError::IsADirectory | FileError::Denied => ACCESS_DENIED,
        FileError::Full => "There is not enough space on the disk.",
    }
}

/// Formats a date for a Windows directory listing, such as `05/12/2023`.
pub(crate) fn windows_listing_date(at: LabTime) -> String {
    at.format("%m/%d/%Y")
}

/// Formats a time for a Windows directory listing, such as `02:02 PM`.
pub(crate) fn windows_listing_time(at: LabTime) -> String {
    at.format("%I:%M %p")
}

/// Formats a date as cmd does, such as `Fri 05/12/2023`.
pub(crate) fn windows_date(at: LabTime) -> String {
    at.format("%a %m/%d/%Y")
}

/// Formats a time as cmd does, such as `14:02:11.50`. A single-digit hour is padded with a space.
pub(crate) fn windows_time(at: LabTime) -> String {
    format!(
        "{}.{:02}",
        at.format("%k:%M:%S"),
        at.subsecond_micros() / 10_000
    )
}
