//! The e-learning standards that lessons can be packaged for.

/// The protocol that a lesson package uses to communicate with its learning platform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standard {
    /// SCORM, in which the lesson calls a JavaScript API that the LMS provides. Holds the version.
    Scorm(Edition),
    /// The cmi5 standard, where the lesson sends xAPI statements over HTTP.
    Cmi5,
}

/// A version of SCORM. The versions use different names for their functions and data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edition {
    /// SCORM 1.2, which has one status for both completion and success.
    Scorm12,
    /// SCORM 2004, which reports completion, success, and progress separately.
    Scorm2004,
}

impl Standard {
    /// Parses a standard's name as it appears in a package's launch page: `scorm-1.2`,
    /// `scorm-2004`, or `cmi5`.
    pub fn from_name(name: &str) -> Option<Self> {
        Some(match name {
            "scorm-1.2" => Self::Scorm(Edition::Scorm12),
            "scorm-2004" => Self::Scorm(Edition::Scorm2004),
            "cmi5" => Self::Cmi5,
            _ => return None,
        })
    }

    /// Returns the maximum length of an encoded [`Record`](super::Record), in characters.
    pub const fn max_record_len(self) -> usize {
        match self {
            Self::Scorm(Edition::Scorm12) => 4_096,
            Self::Scorm(Edition::Scorm2004) => 64_000,
            // Browsers send at most 64 KiB while a page closes. Leave room for the xAPI statements.
            Self::Cmi5 => 48_000,
        }
    }
}
