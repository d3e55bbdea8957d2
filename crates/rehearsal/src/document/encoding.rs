//! Finds what Windows editors add to a script, and Bash can't run.

use super::{normalize, script};

/// A reason that Bash can't run a file, although a rehearsal can read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EncodingProblem {
    /// The file is in UTF-16, or in UTF-8 with a byte order mark.
    ByteOrderMark,
    /// A command ends with a carriage return.
    LineEndings,
}

impl EncodingProblem {
    /// Looks for a problem in `source`, which must not be normalized. Only a script can have one.
    pub(crate) fn find(source: &str) -> Option<Self> {
        let is_comment = |line: &str| line.trim_start().starts_with('#') && !line.starts_with("#!");
        let mut lines = source.split('\n');
        let problem = if source.starts_with('\u{feff}') {
            Self::ByteOrderMark
        } else if lines.any(|line| line.ends_with('\r') && !is_comment(line)) {
            Self::LineEndings
        } else {
            return None;
        };
        script::is_script(&normalize(source)).then_some(problem)
    }

    /// Returns a version of the normalized `text` that has this problem.
    pub(crate) fn apply(self, text: &str) -> String {
        match self {
            Self::ByteOrderMark => format!("\u{feff}{text}"),
            Self::LineEndings => text.replace('\n', "\r\n"),
        }
    }

    pub(crate) const fn explanation(self) -> &'static str {
        match self {
            Self::ByteOrderMark => {
                "The file is in UTF-16 or starts with a byte order mark, which Bash can't read. \
                 Convert it with `dos2unix`. The rest of this report is about the converted script."
            }
            Self::LineEndings => {
                "The file has Windows line endings, which Bash reads as part of each command. \
                 Convert it with `dos2unix`. The rest of this report is about the converted script."
            }
        }
    }
}
