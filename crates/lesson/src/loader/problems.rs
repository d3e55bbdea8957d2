//! The errors and warnings that the loader reports.

use std::{collections::BTreeMap, fmt};

/// A problem in a lesson file. It displays as `file:line: message`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonError {
    /// The file name that was passed to the loader.
    pub file: String,
    /// The problem's 1-based line number.
    pub line: usize,
    /// A description of the problem, usually prefixed with the name of the field.
    pub message: String,
}

impl LessonError {
    /// Appends a note to the message saying that the error is in the `host` version of the lesson.
    #[must_use]
    pub(crate) fn on_host(mut self, host: &str) -> Self {
        self.message = format!("{} (in the {host} version of the lesson)", self.message);
        self
    }
}

impl fmt::Display for LessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl std::error::Error for LessonError {}

/// The problems in a lesson file, ordered by line. One that affects every host is listed once.
#[derive(Clone, Debug, Default)]
pub struct Problems(BTreeMap<(usize, String), LessonError>);

impl Problems {
    /// Adds a problem. `other_host` names the version of the lesson that has the problem, unless
    /// it's the default version.
    ///
    /// A problem at line 0 is ignored. That line number marks a stand-in for a value whose error
    /// has already been reported.
    pub fn add(&mut self, problem: LessonError, other_host: Option<&str>) {
        if problem.line == 0 {
            return;
        }
        let key = (problem.line, problem.message.clone());
        self.0.entry(key).or_insert_with(|| match other_host {
            Some(host) => problem.on_host(host),
            None => problem,
        });
    }

    /// Returns `true` if there are no problems.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the problems in the order that they appear in the file.
    pub fn into_vec(self) -> Vec<LessonError> {
        self.0.into_values().collect()
    }
}
