//! Decides whether a command succeeded, and explains why if it didn't.

use dojo_base::{console::TIME_SKIPPED, event::Rejection, reason::Reason};
use dojo_cluster::{cmu, kmu};
use dojo_lab::{course::Scene, lab::ReplayRunner};

use super::{StepRun, blame::has_file, coach, outside};
use crate::{
    Status,
    syntax::{self, Invocation},
};

const EXCERPT_LINES: usize = 8;
const EXCERPT_COLUMNS: usize = 400;

/// Returns the part of a command's output that's most likely to show its error.
pub(super) fn excerpt(output: &str) -> String {
    let lines: Vec<_> = output
        .lines()
        .filter(|line| !line.trim().is_empty())
        .collect();
    let error = lines.iter().position(|line| {
        ["error", "Error:", " : ", "failed:"]
            .iter()
            .any(|word| line.contains(word))
    });
    let start = error.unwrap_or(lines.len().saturating_sub(EXCERPT_LINES));
    abridge(lines[start..].iter().copied())
}

/// Joins the first few `lines`, with an ellipsis wherever something is left out.
pub(super) fn abridge<'a>(mut lines: impl Iterator<Item = &'a str>) -> String {
    let shorten = |line: &str| match line.char_indices().nth(EXCERPT_COLUMNS) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.to_owned(),
    };
    let mut kept: Vec<_> = lines.by_ref().take(EXCERPT_LINES).map(shorten).collect();
    kept.extend(lines.next().map(|_| "…".to_owned()));
    kept.join("\n")
}

/// Returns `true` if the script tests the rejected command's exit status, so it expects failures.
fn is_handled(rejection: &Rejection, calls: &[Invocation]) -> bool {
    // These tools exit with 0 after an error, so a script can't have noticed it.
    if [cmu::PROGRAM, kmu::PROGRAM].contains(&rejection.program)
        || coach::is_always_wrong(rejection)
    {
        return false;
    }
    let is_direct =
        |call: &&Invocation| [rejection.program, &rejection.command].contains(&call.program());
    let mut suspects: Vec<_> = calls
        .iter()
        .filter(|call| !call.words.is_empty())
        .filter(is_direct)
        .collect();
    if suspects.is_empty() {
        suspects.extend(calls.iter().filter(|call| call.is_script()));
    }
    !suspects.is_empty() && suspects.iter().all(|call| call.is_tested)
}

/// `[ -f old ] && rm old` may do nothing, but `[ -f new ] && echo ok` is a check.
fn is_guard(calls: &[Invocation]) -> bool {
    let is_test =
        |call: &Invocation| ["[", "[[", "test"].contains(&call.program()) && call.separator == "&&";
    let is_report =
        |call: &Invocation| ["echo", "printf"].contains(&call.program()) || call.separator == "||";
    calls.iter().any(is_test) && !calls.iter().any(is_report)
}

/// Returns `true` if a pass condition asks for an error, instead of just sharing a word with one.
fn names_an_error(condition: &str) -> bool {
    regex!(
        r#"(?i)\berror\b|error_code": 1|exception|fail|denied|invalid|incorrect|disconnected|"#,
        r"\b(not|no|cannot|already|must)\b|n't|\b(RET|CKR)_",
    )
    .is_match(condition)
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Judges the command that just ran. `expected` is the step's pass condition.
    pub(super) fn judge(&mut self, expected: Option<&str>) {
        self.trace.has_failed |= self.session().is_some_and(|session| session.has_failed());
        let calls = syntax::invocations(&self.trace.text);
        let trace = &self.trace;
        let rejections = || coach::rejections(&trace.events);
        // One misspelled program fails the line, even if the lab lacks another one in the pipeline.
        let misspelled = rejections().find(|it| {
            let is_wrong = coach::is_misspelled(it)
                || (coach::is_always_wrong(it) && !trace.text.contains('$'));
            is_wrong && self.is_cloudhsm && it.program != "shell"
        });
        let is_simulated = |it: &&Rejection| {
            trace.unsimulated.is_none()
                || rejections().any(|other| {
                    other.reason == Reason::NotSimulated.id() && other.program != it.program
                })
        };
        let misspelled = misspelled.filter(is_simulated);
        if misspelled.is_none()
            && let Some(notice) = self.why_not_simulated(&calls)
        {
            return self.report_unless_caused(Status::NotSimulated, self.mask(&notice), &[]);
        }
        let rejection = misspelled
            .or_else(|| rejections().find(|it| trace.has_failed || !is_handled(it, &calls)));
        if let Some(reason) = trace.stopped
            && rejection.is_none()
        {
            return self.report(Status::Inconclusive, reason.to_owned());
        }

        let silent_failure = trace.events.iter().find_map(coach::silent_failure);
        let miscopied = trace.events.iter().find_map(coach::copy_mistake);
        let is_expected_error =
            expected.is_some_and(|text| names_an_error(text) && trace.output.contains(text));
        // A pass condition replaces the exit status.
        let ignores_status = (is_guard(&calls) || expected.is_some()) && trace.output.is_empty();
        let is_clean = rejection.is_none() && silent_failure.is_none();
        if is_expected_error
            || (is_clean && (!trace.has_failed || ignores_status || self.is_reinstall(&calls)))
        {
            if let Some(warning) = miscopied {
                self.warn(self.trace.line, warning);
            }
            return self.report_success(&calls);
        }

        if let Some(mistake) = miscopied {
            return self.report(Status::Failed, mistake.to_owned());
        }
        let needs = self.needs(&calls, rejection);
        let wrong_password = [Reason::LoginFailure, Reason::WrongPassphrase].map(Reason::id);
        if trace.has_guessed_password
            && rejection.is_some_and(|it| wrong_password.contains(&it.reason))
        {
            let explanation =
                "The runbook doesn't give this password, and the rehearsal doesn't know it.";
            return self.report_unless_caused(Status::Inconclusive, explanation.into(), &needs);
        }
        if let Some(explanation) = outside::taken_for_granted(self.state, rejection, &calls) {
            return self.report_unless_caused(
                Status::NotSimulated,
                self.mask(&explanation),
                &needs,
            );
        }
        let explanation =
            silent_failure.map_or_else(|| self.explain(rejection, &calls), str::to_owned);
        self.report_failure(explanation, &needs);
    }

    fn why_not_simulated(&self, calls: &[Invocation]) -> Option<String> {
        let trace = &self.trace;
        let outside = |rejection| {
            outside::missing_from_lab(rejection, calls)
                .or_else(|| outside::foreign_id(rejection, self.state, &trace.output))
        };
        trace
            .unsimulated
            .clone()
            .or_else(|| coach::rejections(&trace.events).find_map(outside))
            .or_else(|| {
                calls
                    .iter()
                    .find_map(|call| outside::foreign_address(call, self.state.lab.world()))
            })
    }

    /// Returns `true` if yum had nothing to do because the lab started with the package.
    fn is_reinstall(&self, calls: &[Invocation]) -> bool {
        let lab = &self.state.lab;
        calls
            .last()
            .and_then(|call| outside::reinstalled_package(call, lab.world()))
            .is_some_and(|path| {
                path.starts_with("https://") || has_file(lab, self.state.terminal, path)
            })
    }

    fn explain(&self, rejection: Option<&Rejection>, calls: &[Invocation]) -> String {
        let scene = Scene::new(self.state.lab.world(), self.session());
        let diagnosis = rejection.and_then(|it| coach::explain(it, &self.trace.events, &scene));
        // A notice can add details that the catalog doesn't have, such as a file's encoding.
        let mut notices = self.trace.notices.iter();
        let details = notices
            .rfind(|notice| !notice.starts_with(TIME_SKIPPED) && !notice.contains("set +e"))
            .filter(|_| diagnosis.is_none() || !rejection.is_some_and(coach::is_always_wrong))
            .map(|notice| self.mask(notice));
        match (diagnosis, details, calls) {
            (Some(diagnosis), Some(details), _) => format!("{diagnosis} {details}"),
            (Some(text), None, _) | (None, Some(text), _) => text,
            _ if rejection.is_some_and(|it| it.reason == Reason::Syntax.id()) => {
                "The shell can't parse this command.".into()
            }
            (None, None, [call]) => {
                self.mask(&format!("`{}` exited with an error.", call.program()))
            }
            (None, None, _) => "The command exited with an error.".into(),
        }
    }
}
