//! Something wrong that a check has proven, with its risk and its fix.

use dojo_lesson::ReviewStatus;

use super::problems::Problem;

/// One kind of trouble. A finding combines all of its check's issues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Issue {
    pub status: ReviewStatus,
    /// What's wrong, with no final period.
    pub title: String,
    pub risk: String,
    pub fix: String,
    pub commands: Vec<String>,
    /// What has to happen before the commands are safe to run, as a sentence. It can be empty.
    pub caution: &'static str,
    pub needs_new_cluster: bool,
    /// Whether a copy of a real cluster has what it takes to try the fix.
    pub can_be_tried: bool,
    /// One for each user, key, or other subject.
    pub problems: Vec<Problem>,
    /// The references of the keys that it's about, if it's about their attributes.
    pub keys: Vec<u64>,
}

impl Issue {
    /// Creates an issue that's as urgent as the worst of `problems`.
    pub(super) fn of(problems: Vec<Problem>, title: impl Into<String>) -> Self {
        let worst = problems.iter().map(|problem| problem.status).min();
        Self {
            status: worst.unwrap_or(ReviewStatus::Warning),
            title: title.into(),
            risk: String::new(),
            fix: String::new(),
            commands: Vec::new(),
            caution: "",
            needs_new_cluster: false,
            can_be_tried: true,
            problems,
            keys: Vec::new(),
        }
    }

    /// Creates an issue whose title is either `one`, or the number of `problems` and then `many`.
    pub(super) fn counting(problems: Vec<Problem>, one: &str, many: &str) -> Self {
        match problems.len() {
            1 => Self::of(problems, one),
            count => Self::of(problems, format!("{count} {many}")),
        }
    }

    /// Creates an issue with one problem, which has no subject.
    pub(super) fn new(status: ReviewStatus, title: impl Into<String>) -> Self {
        let title = title.into();
        let problem = Problem::new(status, "", title.clone());
        Self::of(vec![problem], &title).kind(&title)
    }

    pub(super) fn must_fix(title: impl Into<String>) -> Self {
        Self::new(ReviewStatus::MustFix, title)
    }

    pub(super) fn warning(title: impl Into<String>) -> Self {
        Self::new(ReviewStatus::Warning, title)
    }

    /// Identifies a problem whose title can change while the problem stays the same.
    pub(super) fn kind(mut self, kind: &str) -> Self {
        for problem in &mut self.problems {
            kind.clone_into(&mut problem.kind);
        }
        self
    }

    pub(super) fn risk(mut self, risk: impl Into<String>) -> Self {
        self.risk = risk.into();
        self
    }

    pub(super) fn fix(mut self, fix: impl Into<String>) -> Self {
        self.fix = fix.into();
        self
    }

    pub(super) fn fix_with_new_cluster(mut self, fix: impl Into<String>) -> Self {
        self.needs_new_cluster = true;
        for problem in &mut self.problems {
            problem.needs_new_cluster = true;
        }
        self.fix(fix).can_be_tried(false)
    }

    pub(super) fn commands(mut self, commands: impl IntoIterator<Item = String>) -> Self {
        self.commands.extend(commands);
        self
    }

    pub(super) const fn caution(mut self, caution: &'static str) -> Self {
        self.caution = caution;
        self
    }

    pub(super) fn can_be_tried(mut self, can_be_tried: bool) -> Self {
        self.can_be_tried = can_be_tried;
        self
    }
}
