//! Parsed I/O redirections, shared by Bash, cmd, and PowerShell.

use serde::{Deserialize, Serialize};

use crate::kernel::streams::{Sink, Streams};

pub(crate) const STDIN: u8 = 0;
pub(crate) const STDOUT: u8 = 1;
pub(crate) const STDERR: u8 = 2;

/// A parsed I/O redirection. Streams are identified by file descriptor, and any variables in file
/// names or text haven't been expanded yet.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Redirection {
    /// Reads standard input from a file, as in `< file`.
    Read(String),
    /// Sends output to a file, as in `> file` or `>> file`. For `&> file`, `streams` has both
    /// standard output and standard error.
    Write {
        streams: Vec<u8>,
        file: String,
        appends: bool,
    },
    /// Sends `stream` wherever `target` currently goes, as in `2>&1`.
    #[serde(rename = "same")]
    Duplicate {
        stream: u8,
        #[serde(rename = "of")]
        target: u8,
    },
    /// Reads standard input from a here-document. `expands` is `false` if the delimiter was quoted.
    #[serde(rename = "document")]
    HereDocument { text: String, expands: bool },
    /// Supplies a word as standard input, as in `<<< word`.
    #[serde(rename = "word")]
    HereString(String),
}

impl Redirection {
    /// Returns `true` if this redirects `descriptor`.
    pub(crate) fn applies_to(&self, descriptor: u8) -> bool {
        match self {
            Self::Write { streams, .. } => streams.contains(&descriptor),
            Self::Duplicate { stream, .. } => *stream == descriptor,
            Self::Read(_) | Self::HereDocument { .. } | Self::HereString(_) => descriptor == STDIN,
        }
    }
}

/// Returns the destination of an output stream. Every descriptor except [`STDERR`] is treated as
/// standard output.
pub(crate) fn sink_mut(streams: &mut Streams, descriptor: u8) -> &mut Sink {
    if descriptor == STDERR {
        &mut streams.errors
    } else {
        &mut streams.output
    }
}
