//! Errors from finding, opening, reading, and saving a state file.

use std::{fmt, io, path::PathBuf};

use dojo_base::saved;
use dojo_lab::save::LoadError;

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

/// A [`StateError`] together with the file it applies to, displayed as `PATH: message`.
#[derive(Debug)]
pub struct FileError {
    /// The state file's path. For [`StateError::EmptyPath`], the path is empty.
    pub path: PathBuf,
    /// Why the file can't be used.
    pub error: StateError,
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path.display(), self.error)
    }
}

impl std::error::Error for FileError {}

/// Why a state file can't be used. Its `Display` output is a message for the user.
#[derive(Debug)]
pub enum StateError {
    /// The path is an empty string.
    EmptyPath,
    /// The file isn't valid JSON, or it's nested too deeply to parse.
    Unreadable(saved::Error),
    /// The file is valid JSON, but it isn't an HSM Dojo state file.
    NotAStateFile,
    /// The file holds a lab copied from browser storage, but the lab's separately stored parts
    /// (chunks) are missing.
    MissingChunks,
    /// The file was saved by a newer release. The value is the file's format version.
    NewerFormat(u32),
    /// The file is a state file, but its contents are invalid. The string describes the problem.
    Corrupted(String),
    /// The file is already over the size limit.
    TooLarge,
    /// Saving the change would take the file over its size limit.
    WouldBeTooLarge,
    /// Saving the change would nest the JSON too deeply to be read back.
    WouldBeTooDeep,
    /// The path refers to a directory or a special file.
    NotAFile,
    /// The path is a symbolic link whose target doesn't exist. The value is the target.
    DanglingLink(PathBuf),
    /// The command needs existing state, but the file is empty or doesn't exist.
    Missing,
    /// The file is marked read-only, or the current user doesn't have write permission.
    ReadOnly,
    /// The file belongs to another user, and its directory's sticky bit prevents replacing it.
    StickyDirectory,
    /// The file is empty, but its lock file shows that it used to contain state.
    Emptied,
    /// The file was deleted while this process was using it.
    Removed,
    /// Another process holds the file's lock, such as a shell that has the lab open.
    Busy,
    /// Initializing the file would overwrite existing state. The string describes that state.
    AlreadyInitialized(String),
    /// The saved state doesn't match the command-line options. The string describes what's saved.
    OptionsMismatch(String),
    /// An I/O operation failed. Holds `(message prefix describing the operation, cause)`.
    Io(&'static str, io::Error),
}

impl fmt::Display for StateError {
    #[expect(clippy::too_many_lines, reason = "one match arm per error message")]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const STATE_UNCHANGED: &str = "The previously saved state is unchanged.";
        const FILE_UNCHANGED: &str =
            "The file wasn't changed. Move it, or specify a different file.";

        match self {
            Self::EmptyPath => f.write_str("the state file name can't be empty."),
            Self::Unreadable(saved::Error::NotJson(reason)) => write!(
                f,
                "this file isn't valid JSON ({reason}), so it's either corrupted or not an HSM \
                 Dojo state file. {FILE_UNCHANGED}"
            ),
            Self::Unreadable(error) => write!(
                f,
                "this isn't an HSM Dojo state file: {error}. {FILE_UNCHANGED}"
            ),
            Self::NotAStateFile => write!(f, "this isn't an HSM Dojo state file. {FILE_UNCHANGED}"),
            Self::MissingChunks => {
                write!(f, "{}. The file wasn't changed.", LoadError::MissingChunks)
            }
            Self::NewerFormat(format) => write!(
                f,
                "this file was saved by a newer version of HSM Dojo (format {format}). \
                 {FILE_UNCHANGED}"
            ),
            Self::Corrupted(reason) => write!(
                f,
                "this state file is corrupted ({reason}). {FILE_UNCHANGED}"
            ),
            Self::TooLarge => write!(
                f,
                "this file is too large to be an HSM Dojo state file. {FILE_UNCHANGED}"
            ),
            Self::WouldBeTooLarge => write!(
                f,
                "the change was rejected because it would make this file larger than {} GB. \
                 {STATE_UNCHANGED} You can delete cluster backups to free up space, but the space \
                 is released only after seven days of simulated time. To start over, run \
                 'hsm-dojo init --force'.",
                crate::state_file::BYTES_MAX >> 30
            ),
            Self::WouldBeTooDeep => write!(
                f,
                "the change was rejected because the resulting data is nested too deeply to be \
                 saved. {STATE_UNCHANGED}"
            ),
            Self::NotAFile => write!(
                f,
                "this isn't a regular file. Specify the path to a state file."
            ),
            Self::DanglingLink(target) => {
                let target = target.display();
                write!(
                    f,
                    "this is a symbolic link to {target}, which doesn't exist. Create that file or \
                     remove the link."
                )
            }
            Self::Missing => write!(
                f,
                "this file doesn't exist or is empty. To create a state file, run \
                 'hsm-dojo init FILE'."
            ),
            Self::ReadOnly => write!(
                f,
                "this file is read-only, or you don't have permission to write to it. Make it \
                 writable, or specify a different file."
            ),
            Self::StickyDirectory => write!(
                f,
                "only this file's owner can update it, because it's in a directory that has the \
                 sticky bit set (as /tmp does). To share a state file, put it in a directory \
                 without the sticky bit."
            ),
            Self::Emptied => write!(
                f,
                "this file used to contain saved state but is now empty. Restore it from a backup, \
                 or delete it to start over."
            ),
            Self::Removed => write!(
                f,
                "this file was deleted while hsm-dojo was using it, so nothing was saved. Run the \
                 command again to create a new state file."
            ),
            Self::AlreadyInitialized(contents) => write!(
                f,
                "this file already contains {contents}. Use --force to overwrite it."
            ),
            Self::Busy => write!(
                f,
                "another hsm-dojo process is using this file. Exit that process, or specify a \
                 different file."
            ),
            Self::OptionsMismatch(contents) => write!(
                f,
                "this state file contains {contents}, which doesn't match the options you \
                 specified. To keep using the file, omit --lesson, --preset, --seed, and --host, \
                 and unset HSM_DOJO_PRESET and HSM_DOJO_SEED. Otherwise, specify a different file."
            ),
            Self::Io(context, error) => match error.kind() {
                io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => write!(
                    f,
                    "{context}: {error}. {STATE_UNCHANGED} Free up disk space, or use a file on \
                     another disk."
                ),
                io::ErrorKind::ResourceBusy => write!(
                    f,
                    "{context}: {error}. {STATE_UNCHANGED} Saving replaces the file, so if it's \
                     mounted in a container, mount its directory instead."
                ),
                io::ErrorKind::FileTooLarge => write!(
                    f,
                    "{context}: {error}. {STATE_UNCHANGED} Raise the file size limit (ulimit -f)."
                ),
                _ => write!(
                    f,
                    "{context}: {error}. Specify a file that you can read and write."
                ),
            },
        }
    }
}
