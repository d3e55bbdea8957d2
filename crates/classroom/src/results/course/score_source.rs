//! Says where a lesson's score came from.

/// The kind of work that decides a lesson's score.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScoreSource {
    /// The learner's best practice result.
    Practice,
    /// The learner's first exam, in a lesson that has no assigned exam.
    Exam,
    /// The exam that the instructor assigned.
    AssignedExam,
    /// The instructor assigned an exam, and the learner didn't submit it.
    MissingExam,
}

impl ScoreSource {
    /// Returns the value in the gradebook. Scripts depend on these, so don't change them.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Practice => "practice",
            Self::Exam => "exam",
            Self::AssignedExam => "assigned-exam",
            Self::MissingExam => "missing-exam",
        }
    }
}
