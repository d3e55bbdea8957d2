//! The standards for which there are packages.

/// What a package is made for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standard {
    /// One of the editions of SCORM.
    Scorm(Edition),
    /// cmi5.
    Cmi5,
}

/// An edition of SCORM.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edition {
    /// SCORM 1.2.
    Scorm12,
    /// SCORM 2004.
    Scorm2004,
}

impl Standard {
    /// Finds a standard by the word in the page of its package.
    pub fn find(word: &str) -> Option<Self> {
        Some(match word {
            "scorm-1.2" => Self::Scorm(Edition::Scorm12),
            "scorm-2004" => Self::Scorm(Edition::Scorm2004),
            "cmi5" => Self::Cmi5,
            _ => return None,
        })
    }

    /// Returns how many characters a record may have.
    pub const fn record_max(self) -> usize {
        match self {
            Self::Scorm(Edition::Scorm12) => 4_096,
            Self::Scorm(Edition::Scorm2004) => 64_000,
            // A browser sends no more than 64 KiB for a page that is being closed, statements included.
            Self::Cmi5 => 48_000,
        }
    }
}
