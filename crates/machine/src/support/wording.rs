//! The messages of both systems about files, which shells and programs share.

use dojo_base::clock::LabTime;

use crate::files::FileError;

/// Windows: a file is missing.
pub const NO_FILE: &str = "The system cannot find the file specified.";
/// Windows: a folder is missing.
pub const NO_PATH: &str = "The system cannot find the path specified.";
/// Windows: the user has no right to it.
pub const DENIED: &str = "Access is denied.";
/// cmd: the arguments are not those that a command takes.
pub const SYNTAX: &str = "The syntax of the command is incorrect.";

/// Returns the message of Linux for an error.
pub fn linux(error: FileError) -> &'static str {
    match error {
        FileError::Missing => "No such file or directory",
        FileError::NotAFolder => "Not a directory",
        FileError::IsAFolder => "Is a directory",
        FileError::Denied => "Permission denied",
        FileError::Full => "No space left on device",
    }
}

/// Returns what `head`, `tail` and the like say of a file that cannot be read.
pub fn unreadable(file: &str, error: FileError) -> String {
    match error {
        FileError::IsAFolder => format!("error reading ‘{file}’: {}", linux(error)),
        _ => format!("cannot open ‘{file}’ for reading: {}", linux(error)),
    }
}
/// Returns the message of Windows for an error.
pub fn windows(error: FileError) -> &'static str {
    match error {
        FileError::Missing => NO_FILE,
        FileError::NotAFolder => NO_PATH,
        FileError::IsAFolder | FileError::Denied => DENIED,
        FileError::Full => "There is not enough space on the disk.",
    }
}

/// Returns a day as lists of files show it: `05/12/2023`.
pub fn windows_day(at: LabTime) -> String {
    at.format("%m/%d/%Y")
}

/// Returns a time of day as lists of files show it: `02:02 PM`.
pub fn windows_minute(at: LabTime) -> String {
    at.format("%I:%M %p")
}

/// Returns a date as cmd shows it: `Fri 05/12/2023`.
pub fn windows_date(at: LabTime) -> String {
    at.format("%a %m/%d/%Y")
}

/// Returns a time of day as cmd shows it, with hundredths of a second: `14:02:11.50`, ` 9:02:11.50`.
pub fn windows_time(at: LabTime) -> String {
    format!(
        "{}.{:02}",
        at.format("%k:%M:%S"),
        at.subsecond_micros() / 10_000
    )
}
