//! The reasons that a script step can stop early. See [`super::recovery`] for what happens next.

use super::parser::ParseError;

/// Why the interpreter couldn't finish a script step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Halt {
    /// The step needs a command substitution's output. Holds the command, which the interpreter
    /// runs before restarting the step.
    NeedsOutput(String),
    /// Like [`Self::NeedsOutput`], for the command in a `<(...)` process substitution.
    NeedsFile(String),
    /// The step needs a path to write to. Holds the command in a `>(...)` process substitution.
    NeedsReader(String),
    /// An array subscript is out of range or empty. This is like [`Self::Strict`], but a command
    /// that only reads the element keeps running.
    BadSubscript(String),
    /// A recoverable error. The shell prints this message and skips the rest of the top-level
    /// command, without triggering `set -e` or the `ERR` trap. In a built-in, it's an ordinary failure.
    Error(String),
    /// Like [`Self::Error`], but with `set -e` the shell exits immediately, even in a condition.
    Strict(String),
    /// Like [`Self::Error`], but built-ins such as `let` and `eval` don't catch it, and it ends
    /// `bash -c`. Bash treats bad arithmetic this way in an index or an integer variable's value.
    Uncaught(String),
    /// A fatal error. The shell prints this message and aborts the whole script.
    Fatal(String),
    /// The step uses a feature that isn't simulated. Contains the feature's user-facing name.
    Unsupported(String),
    /// Like [`Self::Unsupported`], for a feature that works in Bash 5.2 but has a bug in 4.2.
    Bug(String),
}

impl Halt {
    pub(super) fn unsupported(feature: &str) -> Self {
        Self::Unsupported(feature.to_owned())
    }

    /// Turns an [`Self::Error`] into [`Self::Uncaught`].
    pub(super) fn escalate(self) -> Self {
        match self {
            Self::Error(message) => Self::Uncaught(message),
            other => other,
        }
    }

    /// Turns a strict error into an ordinary one, for a built-in that detects the problem itself.
    pub(super) fn relax(self) -> Self {
        match self {
            Self::Strict(message) | Self::BadSubscript(message) => Self::Error(message),
            other => other,
        }
    }

    /// Returns `true` if the step runs again once a substitution is ready.
    pub(crate) fn restarts_step(&self) -> bool {
        matches!(
            self,
            Self::NeedsOutput(_) | Self::NeedsFile(_) | Self::NeedsReader(_)
        )
    }

    /// Returns the error for a value that exceeds a size limit. It imitates Bash's message for
    /// running out of memory.
    pub(crate) fn out_of_memory(bytes: usize) -> Self {
        Self::Strict(format!("xrealloc: cannot allocate {bytes} bytes"))
    }

    pub(crate) fn invalid_identifier(word: &str) -> Self {
        Self::Error(format!("`{word}': not a valid identifier"))
    }

    pub(super) fn argument_list_too_long() -> Self {
        Self::Strict("Argument list too long".to_owned())
    }

    pub(super) fn bad_substitution(word: &str) -> Self {
        Self::Strict(format!("{word}: bad substitution"))
    }
}

impl From<ParseError> for Halt {
    fn from(error: ParseError) -> Self {
        match error {
            ParseError::Unsupported(feature) => Self::unsupported(feature),
            _ => Self::unsupported("an unclosed quote or a malformed expansion"),
        }
    }
}
