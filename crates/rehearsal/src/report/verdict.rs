//! Counts a rehearsal's CloudHSM commands and states its result.

use dojo_base::text::pluralize;
use serde::Serialize;

use super::{Report, Verdict};
use crate::{Interface, Status, run::Subject};

const USE_RUN: &str = "To test it on your own machine instead, use `hsm-dojo run`.";

/// How many of the CloudHSM commands that the rehearsal reached had each result. The field names
/// are JSON keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Tally {
    /// The commands that succeeded.
    pub ran: usize,
    /// The commands that are wrong.
    pub failed: usize,
    /// The commands that weren't simulated or were inconclusive.
    pub untested: usize,
}

impl Tally {
    fn sentence(self) -> Option<String> {
        let Self {
            ran,
            failed,
            untested,
        } = self;
        let total = ran + failed + untested;
        let start = format!("{ran} of {} ran", pluralize(total, "CloudHSM command"));
        (total > 0).then(|| match (failed, untested) {
            (0, 0) => format!("{start}."),
            (_, 0) => format!("{start}, and {failed} failed."),
            (0, _) => format!("{start}, and {untested} couldn't be tested."),
            _ => format!("{start}, {failed} failed, and {untested} couldn't be tested."),
        })
    }
}

impl Report<'_> {
    /// Returns the line and status of each CloudHSM command so far. A loop that repeats the same
    /// command counts it once.
    pub fn cloudhsm_commands(&self) -> impl Iterator<Item = (usize, Status)> {
        let commands = self.rehearsal.records().flat_map(|record| &record.cloudhsm);
        commands.map(|((_, line, _), status)| (*line, *status))
    }

    /// Counts the [CloudHSM commands](Self::cloudhsm_commands).
    pub fn tally(&self) -> Tally {
        let mut tally = Tally::default();
        for (_, status) in self.cloudhsm_commands() {
            match status {
                Status::Ran => tally.ran += 1,
                Status::Failed => tally.failed += 1,
                _ => tally.untested += 1,
            }
        }
        tally
    }

    /// Returns the overall result, and a few sentences that state it.
    pub fn verdict(&self) -> (Verdict, String) {
        let has = |status| self.totals.contains_key(&status);
        let tally = self.tally();
        let count = |subject, has_failed| {
            let problems = self.problems().filter(|it| it.subject == subject);
            problems
                .filter(|it| (it.finding.status == Status::Failed) == has_failed)
                .count()
        };
        let unread = count(Subject::UnreadLine, false);
        let untested = count(Subject::OtherProgram, false) + count(Subject::MissingProgram, false);
        let has_run = tally.ran > 0 || (has(Status::Ran) && !self.is_cloudhsm_only);

        let mut sentences: Vec<_> = tally.sentence().into_iter().collect();
        let others = if sentences.is_empty() {
            "command"
        } else {
            "other command"
        };
        let warnings = self.warnings().len();
        for (count, noun, ending) in [
            (count(Subject::OtherProgram, true), others, " failed"),
            (untested, others, " couldn't be tested"),
            (unread, "line", " couldn't be read"),
            (
                self.unrun_commands().len(),
                "more CloudHSM command",
                " didn't run",
            ),
            (warnings, "warning", ""),
        ] {
            sentences.extend((count > 0).then(|| format!("{}{ending}.", pluralize(count, noun))));
        }
        let (verdict, conclusion) = if has(Status::Failed) {
            let is_unreadable = count(Subject::File, true) > 0;
            (
                Verdict::Failed,
                is_unreadable.then(|| "Bash can't run this file.".to_owned()),
            )
        } else if has(Status::ToDo) {
            (
                Verdict::Inconclusive,
                Some("The rehearsal isn't finished.".to_owned()),
            )
        } else if self.has_doubt() {
            let text = format!("The result is inconclusive. {}", self.first_obstacle());
            (Verdict::Inconclusive, Some(text))
        } else if has_run {
            sentences
                .extend((untested == 0).then(|| "Every selected command succeeded.".to_owned()));
            self.judge_harm()
        } else {
            let text = "Inconclusive: no CloudHSM commands were found to run.";
            (Verdict::Inconclusive, Some(text.to_owned()))
        };
        sentences.extend(conclusion);
        if verdict == Verdict::Succeeded && (has(Status::Manual) || has(Status::Skipped)) {
            sentences.push("Manual and skipped steps weren't tested.".to_owned());
        }
        if self.rehearsal.records().any(|it| it.needs_retired_type) {
            sentences.push(
                "The runbook works only with hsm1.medium, an HSM type that AWS has retired."
                    .to_owned(),
            );
        }
        (verdict, sentences.join(" "))
    }

    /// Returns `true` if there's a problem that the user hasn't asked to overlook.
    pub(super) fn has_doubt(&self) -> bool {
        (self.problems()).any(|it| it.subject != Subject::MissingProgram || !self.is_cloudhsm_only)
    }

    /// Judges a document whose commands all succeeded.
    fn judge_harm(&self) -> (Verdict, Option<String>) {
        let titles: Vec<_> = self.new_harm().into_iter().map(|it| it.1).collect();
        if titles.is_empty() {
            return (Verdict::Succeeded, None);
        }
        let text = format!(
            "But the runbook causes {} that must be fixed: {}.",
            pluralize(titles.len(), "problem"),
            self.rehearsal.mask(&titles.join(". "))
        );
        let checks = self.unaccepted_checks();
        if checks.is_empty() {
            return (Verdict::Succeeded, Some(text));
        }
        let advice = self.rehearsal.launch().interface.accept(&checks);
        let text = format!("{text} The result is inconclusive. If you intend that, {advice}.");
        (Verdict::Inconclusive, Some(text))
    }

    /// Names the first gap that stands in the way of a pass, and what can be done about it.
    fn first_obstacle(&self) -> String {
        let obstacle = (self.problems()).min_by_key(|it| it.subject == Subject::MissingProgram);
        let Some(problem) = obstacle else {
            return String::new();
        };
        let Some(gap) = &problem.gap else {
            return format!("See line {} in the report. {USE_RUN}", problem.finding.line);
        };
        let is_command = self.rehearsal.launch().interface == Interface::Command;
        let advice = match problem.subject {
            Subject::MissingProgram if is_command && self.tally().ran > 0 => {
                " To judge only the CloudHSM commands, add `--cloudhsm-only`.".to_owned()
            }
            _ if gap.has_remedy => String::new(),
            _ => format!(" {USE_RUN}"),
        };
        let text = self.rehearsal.mask(&gap.text);
        format!("The first gap is on line {}: {text}{advice}", gap.line)
    }
}
