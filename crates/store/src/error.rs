//! Why a state file can't be used.

use std::{fmt, io, path::PathBuf};

use dojo_base::saved;
use dojo_lab::lab::LoadError;

/// A problem with a particular state file.
#[derive(Debug)]
pub struct FileError {
    /// The file's path.
    pub path: PathBuf,
    /// What's wrong with it.
    pub error: StateError,
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path.display(), self.error)
    }
}

impl std::error::Error for FileError {}

/// What is wrong with a state file.
#[derive(Debug)]
pub enum StateError {
    /// The path is an empty string.
    NoName,
    /// Its text is nested too deep or not JSON.
    Unreadable(saved::Error),
    /// JSON, and not a state file of this program.
    Foreign,
    /// A part of a lab as a browser keeps it.
    InParts,
    /// Written by a later version, in this format.
    Newer(u32),
    /// A damaged state file of this program.
    Damaged(String),
    /// More bytes than a state file may have.
    TooLarge,
    /// Saving the change would take the file over its size limit.
    WouldBeTooLarge,
    /// Saving the change would nest the JSON more deeply than it can be read back.
    WouldBeTooDeep,
    /// A folder or a device.
    NotAFile,
    /// A symbolic link to a file that is not there.
    DanglingLink(PathBuf),
    /// Empty, or no such file.
    Missing,
    /// Marked read-only, or this user may not write it.
    ReadOnly,
    /// In a folder where only its owner can replace it.
    OwnersOnly,
    /// Empty, although a state was saved in it.
    Emptied,
    /// Gone, although this process has worked on it.
    Removed,
    /// Locked by another process.
    Busy,
    /// Holds this already.
    Taken(String),
    /// Holds this lab, but the arguments ask for another one.
    OtherLab(String),
    /// An operation of the system failed.
    System(&'static str, io::Error),
}

impl fmt::Display for StateError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const UNCHANGED: &str = "The previously saved state is unchanged.";
        const KEPT: &str = "The file wasn't changed. Move it, or specify a different file.";
        match self {
            Self::NoName => f.write_str("the state file name can't be empty."),
            Self::Unreadable(saved::Error::NotJson(why)) => {
                write!(
                    f,
                    "this file isn't valid JSON ({why}), so it's either corrupted or not an HSM Dojo state \
                    file. {KEPT}"
                )
            }
            Self::Unreadable(error) => {
                write!(f, "this isn't an HSM Dojo state file: {error}. {KEPT}")
            }
            Self::Foreign => write!(f, "this isn't an HSM Dojo state file. {KEPT}"),
            Self::InParts => write!(f, "{}. The file wasn't changed.", LoadError::InParts),
            Self::Newer(format) => write!(
                f,
                "this file was saved by a newer version of HSM Dojo (format \
                {format}). {KEPT}"
            ),
            Self::Damaged(what) => write!(f, "this state file is corrupted ({what}). {KEPT}"),
            Self::TooLarge => write!(
                f,
                "this file is too large to be an HSM Dojo state file. {KEPT}"
            ),
            Self::WouldBeTooLarge => write!(
                f,
                "the change was rejected because it would make this file larger than {} GB. {UNCHANGED} You can delete \
                 cluster backups to free up space, but the space is released only after seven days of simulated time. \
                 To start over, run 'hsm-dojo init --force'.",
                crate::state_file::BYTES_MAX >> 30
            ),
            Self::WouldBeTooDeep => {
                write!(
                    f,
                    "the change was rejected because the resulting data is nested too deeply to be saved. \
                    {UNCHANGED}"
                )
            }
            Self::NotAFile => write!(
                f,
                "this isn't a regular file. Specify the path to a state file."
            ),
            Self::DanglingLink(target) => {
                let target = target.display();
                write!(
                    f,
                    "this is a symbolic link to {target}, which doesn't exist. Create that file or remove \
                    the link."
                )
            }
            Self::Missing => {
                write!(
                    f,
                    "this file doesn't exist or is empty. To create a state file, run 'hsm-dojo init FILE'."
                )
            }
            Self::ReadOnly => write!(
                f,
                "this file is read-only, or you don't have permission to write to it. \
                Make it writable, or specify a different file."
            ),
            Self::OwnersOnly => write!(
                f,
                "only this file's owner can update it, because it's in a directory that has the sticky bit set (as \
                 /tmp does). To share a state file, put it in a directory without the sticky bit."
            ),
            Self::Emptied => write!(
                f,
                "this file used to contain saved state but is now empty. Restore it from a backup, or delete it \
                 to start over."
            ),
            Self::Removed => {
                write!(
                    f,
                    "this file was deleted while hsm-dojo was using it, so nothing was saved. Run the command \
                     again to create a new state file."
                )
            }
            Self::Taken(what) => {
                write!(
                    f,
                    "this file already contains {what}. Use --force to overwrite it."
                )
            }
            Self::Busy => write!(
                f,
                "another hsm-dojo process is using this file. Exit that process, or specify \
                a different file."
            ),
            Self::OtherLab(what) => {
                write!(
                    f,
                    "this state file contains {what}, which doesn't match the options you specified. To keep using \
                     the file, omit --lesson, --preset, --seed, and --host, and unset HSM_DOJO_PRESET and \
                     HSM_DOJO_SEED. Otherwise, specify a different file."
                )
            }
            Self::System(doing, error) => match error.kind() {
                io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => {
                    write!(
                        f,
                        "{doing}: {error}. {UNCHANGED} Free up disk space, or use a file on another disk."
                    )
                }
                io::ErrorKind::FileTooLarge => {
                    write!(
                        f,
                        "{doing}: {error}. {UNCHANGED} Raise the file size limit (ulimit -f)."
                    )
                }
                _ => write!(
                    f,
                    "{doing}: {error}. Specify a file that you can read and write."
                ),
            },
        }
    }
}
