//! Things that an instructor should look at before accepting a grade.

use dojo_base::text::escape_control;
use strum::VariantArray;

/// A reason to take a closer look at a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// The category, which has a short label and a stable name.
    pub kind: WarningKind,
    /// A full sentence for the instructor, with control characters escaped.
    pub message: String,
}

/// The kinds of [`Warning`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub enum WarningKind {
    /// The file was edited, failed verification, or couldn't be replayed.
    NotVerified,
    /// Another learner submitted attempts from the same browser.
    Copy,
    /// Another result for the exercise has the same name.
    SameName,
    /// The learner deleted something that the exercise required them to keep.
    Deleted,
    /// The learner broke a safeguard, or did damage that rules out a full score.
    Safeguard,
    /// The learner did harm that cost no points.
    SideEffect,
    /// The learner's exam had a longer time limit than most of the class's.
    ExtraTime,
    /// The learner only practiced an exercise that others took as an exam, in any of its versions,
    /// or didn't submit the exam that was assigned.
    NotAnExam,
    /// The learner practiced the exercise before taking it as an exam.
    PracticedBefore,
    /// The learner practiced the exercise while the exam was running.
    PracticedDuring,
    /// The learner took the exam again, in the same version of the lesson or another one.
    Retake,
    /// The learner continued the exam in two places.
    SecondTab,
    /// The exam has input from after its time limit.
    OverTime,
    /// An attempt that isn't graded couldn't be verified.
    UnverifiedAttempt,
    /// The file was saved by another version of HSM Dojo.
    OtherVersion,
}

impl Warning {
    pub(super) fn new(kind: WarningKind, message: &str) -> Self {
        Self {
            kind,
            message: escape_control(message).into_owned(),
        }
    }
}

impl WarningKind {
    /// Returns the name in JSON and CSV output. Scripts depend on these, so don't change them.
    pub const fn name(self) -> &'static str {
        match self {
            Self::NotVerified => "not-verified",
            Self::Copy => "copy",
            Self::SameName => "same-name",
            Self::Deleted => "deleted",
            Self::Safeguard => "safeguard",
            Self::SideEffect => "side-effect",
            Self::ExtraTime => "extra-time",
            Self::NotAnExam => "not-an-exam",
            Self::PracticedBefore => "practiced-before",
            Self::PracticedDuring => "practiced-during",
            Self::Retake => "retake",
            Self::SecondTab => "second-tab",
            Self::OverTime => "over-time",
            Self::UnverifiedAttempt => "unverified-attempt",
            Self::OtherVersion => "other-version",
        }
    }

    /// Returns a few words for a badge.
    pub const fn label(self) -> &'static str {
        match self {
            Self::NotVerified => "Not verified",
            Self::Copy => "Possible copy",
            Self::SameName => "Name used twice",
            Self::Deleted => "Deleted a resource",
            Self::Safeguard => "Broke a safeguard",
            Self::SideEffect => "Ungraded damage",
            Self::ExtraTime => "Longer time limit",
            Self::NotAnExam => "Not taken as an exam",
            Self::PracticedBefore => "Practiced before the exam",
            Self::PracticedDuring => "Practiced during the exam",
            Self::Retake => "Retook the exam",
            Self::SecondTab => "Used a second tab",
            Self::OverTime => "Over the time limit",
            Self::UnverifiedAttempt => "Another attempt wasn't verified",
            Self::OtherVersion => "Saved by another version",
        }
    }
}
