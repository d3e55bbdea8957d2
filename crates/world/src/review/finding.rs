//! Turns what a check read and reported into its result. Nothing else can make a check pass.

use std::collections::BTreeSet;

use dojo_lesson::{ReviewCheck, ReviewStatus};
use serde::Serialize;

use super::{
    checks::{self, Otherwise},
    evidence::{Evidence, Gap, Notes, Source},
    issue::Issue,
};

const CANNOT_BE_TRIED: &str = "You can't try this on HSM Dojo's simulated copy.";

/// Follows the risk of a finding that [could be worse](Finding::could_be_worse).
pub const COULD_BE_WORSE: &str = "There could be more to find.";

/// Shell commands that fix a problem, or start to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandGroup {
    /// What has to happen before they're safe to run, as a sentence. It can be empty.
    pub caution: &'static str,
    /// The commands, one on each line.
    pub commands: String,
}

/// What it would take to decide a check that was skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Need {
    /// More files from the real cluster.
    Data,
    /// A person, because no file can show the answer.
    ManualCheck,
}

impl Need {
    /// Returns the label that stands in for a check's status.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Data => "Needs data",
            Self::ManualCheck => "By hand",
        }
    }
}

/// The result of one check. Its text marks code with backticks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Whether the check passed, and if not, how urgent the worst problem is.
    pub status: ReviewStatus,
    /// What the check found, with no final period.
    pub title: String,
    /// What can go wrong. Empty unless there's a problem. See also [`Self::full_risk`].
    pub risk: String,
    /// How to fix the problems. In a copy of a real cluster, a skipped finding says how to make the
    /// check instead. Otherwise, this is empty.
    pub fix: String,
    /// Shell commands, one on each line, that fix the problems or start to.
    pub command: Option<String>,
    /// Whether this cluster can't be fixed, so it has to be replaced.
    pub needs_new_cluster: bool,
    /// The references of the keys that a check of key attributes found.
    pub keys: Vec<u64>,
    /// Set if the check was skipped in a copy of a real cluster, and there's something to check.
    pub need: Option<Need>,
    /// The files that the finding is based on, in a copy of a real cluster.
    pub evidence: Vec<Source>,
    /// Whether it's also based on changes that have been made to that copy.
    pub is_changed: bool,
    /// Whether the files showed a problem, and changes to the copy have fixed it.
    pub is_fixed: bool,
    /// Whether a problem's gaps could be hiding more problems.
    could_be_worse: bool,
    /// What the check needed and didn't know.
    pub(super) gaps: Vec<Gap>,
    pub(super) issues: Vec<Issue>,
}

impl Finding {
    /// Returns `true` for a must-fix finding or a warning.
    pub fn is_problem(&self) -> bool {
        matches!(self.status, ReviewStatus::MustFix | ReviewStatus::Warning)
    }

    /// Returns the label for the finding's status, which for a skipped one says what it needs.
    pub const fn label(&self) -> &'static str {
        match self.need {
            Some(need) => need.label(),
            None if self.is_fixed => "Fixed",
            None => super::status_label(self.status),
        }
    }

    /// Returns what the check needed and didn't know.
    pub fn gaps(&self) -> &[Gap] {
        &self.gaps
    }

    /// Returns `true` for a problem whose [`Self::gaps`] could be hiding more.
    pub const fn could_be_worse(&self) -> bool {
        self.could_be_worse
    }

    /// Returns the risk and why there could be more, for a reader who sees only this finding.
    pub fn full_risk(&self) -> String {
        match self.gaps.first().filter(|_| self.could_be_worse) {
            Some(gap) => format!("{} {COULD_BE_WORSE} {}.", self.risk, gap.reason),
            None => self.risk.clone(),
        }
    }

    /// Returns the lines of [`Self::command`], in groups that have the same caution.
    pub fn command_groups(&self) -> Vec<CommandGroup> {
        let issues: Vec<_> = (self.issues.iter().filter(|it| !it.commands.is_empty())).collect();
        let group = |issues: &[&Issue]| CommandGroup {
            caution: issues[0].caution,
            commands: join(issues.iter().flat_map(|it| &it.commands), "\n"),
        };
        issues
            .chunk_by(|a, b| a.caution == b.caution)
            .map(group)
            .collect()
    }

    /// Names what [`Self::fix`] has to say.
    pub fn advice_label(&self) -> &'static str {
        match (self.is_problem(), self.needs_new_cluster) {
            (true, true) => "Fix (needs a new cluster)",
            (true, false) => "Fix",
            (false, _) => "To check",
        }
    }

    pub(super) fn of(check: ReviewCheck, evidence: &Evidence) -> Self {
        let (otherwise, mut notes) = evidence.inquire(|inquiry| checks::run(check, inquiry));
        if let Some(import) = evidence.import() {
            import.restrict_older(check, &mut notes);
            for issue in notes.issues.iter_mut().filter(|it| !it.can_be_tried) {
                issue.fix = format!("{} {CANNOT_BE_TRIED}", issue.fix);
            }
        }
        let Notes {
            mut issues,
            mut gaps,
            mut sources,
            outdated,
            is_changed,
        } = notes;
        issues.sort_by_key(|issue| issue.status);
        sources.retain(|source| outdated.iter().all(|it| it.file != source.file));
        let mut seen = BTreeSet::new();
        gaps.retain(|gap| seen.insert(gap.reason.clone()));
        gaps.sort_by_key(|gap| gap.is_manual);

        let mut finding = Self::from_issues(issues);
        if finding.is_problem() {
            debug_assert!(!check.only_warns() || finding.status != ReviewStatus::MustFix);
            let could_grow = !check.only_warns() || !finding.keys.is_empty();
            finding.could_be_worse = could_grow && !gaps.is_empty();
        } else if let Some(gap) = gaps.first() {
            finding.title.clone_from(&gap.reason);
            let alike = gaps.iter().filter(|it| it.is_manual == gap.is_manual);
            finding.fix = join(alike.map(|gap| &gap.advice), " ");
            finding.need = evidence.import().map(|_| {
                if gap.is_manual {
                    Need::ManualCheck
                } else {
                    Need::Data
                }
            });
        } else {
            (finding.status, finding.title) = match otherwise {
                Some(Otherwise::Pass(title)) => (ReviewStatus::Passed, title),
                Some(Otherwise::NothingToCheck(title)) => (finding.status, title.to_owned()),
                None => (finding.status, "There's nothing to check".to_owned()),
            };
        }
        if is_changed {
            finding.title += " (after changes on the copy)";
        }
        Self {
            evidence: one_for_each_file(sources),
            is_changed,
            gaps,
            ..finding
        }
    }

    /// Combines `issues`, which are sorted by urgency. With none, the finding is skipped.
    pub(super) fn from_issues(issues: Vec<Issue>) -> Self {
        let commands = join(issues.iter().flat_map(|issue| &issue.commands), "\n");
        Self {
            status: (issues.first()).map_or(ReviewStatus::NotApplicable, |issue| issue.status),
            title: join(issues.iter().map(|issue| &issue.title), ". "),
            risk: join_sentences(issues.iter().map(|issue| &issue.risk)),
            fix: join(issues.iter().map(|issue| &issue.fix), " "),
            command: (!commands.is_empty()).then_some(commands),
            needs_new_cluster: issues.iter().any(|issue| issue.needs_new_cluster),
            keys: issues.iter().flat_map(|it| &it.keys).copied().collect(),
            need: None,
            evidence: Vec::new(),
            is_changed: false,
            is_fixed: false,
            could_be_worse: false,
            gaps: Vec::new(),
            issues,
        }
    }
}

fn one_for_each_file(sources: Vec<Source>) -> Vec<Source> {
    let mut files = Vec::<Source>::new();
    for source in sources {
        match files.iter_mut().find(|it| it.file == source.file) {
            None => files.push(source),
            Some(file) => {
                let mut commands = source.commands;
                commands.retain(|command| !file.commands.contains(command));
                file.commands.append(&mut commands);
            }
        }
    }
    files
}

/// Joins the distinct `texts` that aren't empty.
fn join<T: AsRef<str>>(texts: impl Iterator<Item = T>, separator: &str) -> String {
    let texts: Vec<_> = texts.collect();
    let mut seen = BTreeSet::from([""]);
    let distinct = texts.iter().map(T::as_ref).filter(|it| seen.insert(it));
    distinct.collect::<Vec<_>>().join(separator)
}

/// Related issues often have a sentence in common, which only needs saying once.
fn join_sentences<'a>(texts: impl Iterator<Item = &'a String>) -> String {
    let sentences = texts.flat_map(|text| text.split_inclusive(". "));
    join(sentences.map(str::trim_end), " ")
}
