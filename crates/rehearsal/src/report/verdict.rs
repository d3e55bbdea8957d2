//! Counts a rehearsal's CloudHSM commands and states its result.

use dojo_base::text::pluralize;
use dojo_lesson::ReviewStatus;
use dojo_world::review::Finding;
use serde::Serialize;

use super::{Report, Verdict};
use crate::{Status, run::Subject};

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

    /// Returns the must-fix review findings that the runbook has caused.
    pub fn new_harm(&self) -> &[Finding] {
        let findings = self.new_findings();
        &findings[..findings.partition_point(|it| it.status == ReviewStatus::MustFix)]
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
        let untested = count(Subject::OtherProgram, false);
        let has_run = tally.ran > 0 || (has(Status::Ran) && !self.is_cloudhsm_only);
        let has_doubt = tally.untested > 0
            || unread > 0
            || self.rehearsal.records().any(|it| it.cannot_pass)
            || (untested > 0 && !self.is_cloudhsm_only);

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
        let verdict = if has(Status::Failed) {
            Verdict::Failed
        } else if has(Status::ToDo) || has_doubt || !has_run {
            Verdict::Inconclusive
        } else {
            Verdict::Succeeded
        };
        let conclusion = match verdict {
            Verdict::Failed => {
                (count(Subject::File, true) > 0).then_some("Bash can't run this file.")
            }
            Verdict::Succeeded => (untested == 0).then_some("Every selected command succeeded."),
            _ if has(Status::ToDo) => Some("The rehearsal isn't finished."),
            _ if has_doubt => Some("The result is inconclusive."),
            _ => Some("Inconclusive: no CloudHSM commands were found to run."),
        };
        sentences.extend(conclusion.map(str::to_owned));
        if verdict == Verdict::Succeeded {
            let harm: Vec<_> = self.new_harm().iter().map(|it| &*it.title).collect();
            if !harm.is_empty() {
                let count = pluralize(harm.len(), "problem");
                let titles = self.rehearsal.mask(&harm.join(". "));
                sentences.push(format!(
                    "But the runbook causes {count} that must be fixed: {titles}."
                ));
            }
            if has(Status::Manual) || has(Status::Skipped) {
                sentences.push("Manual and skipped steps weren't tested.".to_owned());
            }
        } else if verdict == Verdict::Inconclusive && !has(Status::ToDo) {
            sentences.extend(self.way_to_settle());
        }
        if self.rehearsal.records().any(|it| it.needs_retired_type) {
            sentences.push(
                "The runbook works only with hsm1.medium, an HSM type that AWS has retired."
                    .to_owned(),
            );
        }
        (verdict, sentences.join(" "))
    }
}
