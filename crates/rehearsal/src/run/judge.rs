//! Decides whether a command succeeded, and whether the runbook is to blame if it didn't.

use dojo_base::{
    console::TIME_SKIPPED,
    event::{Rejection, ToolEvent},
};
use dojo_classroom::results::ReplayRunner;
use dojo_cluster::{cmu, kmu};
use dojo_lab::course::Scene;

use super::{StepRun, coach};
use crate::Status;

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
    let shorten = |line: &&str| match line.char_indices().nth(EXCERPT_COLUMNS) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => (*line).to_owned(),
    };
    lines[start..]
        .iter()
        .take(EXCERPT_LINES)
        .map(shorten)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Explains a rejection that only shows something to be missing from the lab.
fn outside_the_lab(rejection: &Rejection) -> Option<String> {
    let name = rejection.command.as_str();
    let is_hsm_tool =
        regex!(r"(?i)^/opt/cloudhsm/|amazon.cloudhsm|_mgmt_util|cloudhsm.cli|^configure|^quit$")
            .is_match(name);
    let is_script = name.contains('/') || ["bash", "source", "."].contains(&name);
    match (rejection.program, rejection.reason) {
        (_, "not-yet") => Some("HSM Dojo doesn't simulate this command.".into()),
        ("shell", "command-not-found") if !is_hsm_tool => {
            Some(format!("The lab has no program named `{name}`."))
        }
        ("shell", "no-such-file") if is_script && !is_hsm_tool => {
            Some("The lab doesn't have this script or program.".into())
        }
        ("ssh", "timed-out" | "no-such-host" | "permission-denied") => {
            Some("The lab doesn't have this host or SSH key.".into())
        }
        ("aws", "no-credentials" | "no-region") => Some(
            "In the lab, the AWS CLI is set up only for your user on the client instance.".into(),
        ),
        _ => None,
    }
}

/// Explains an error about an ID that the runbook spells out, which can only be a real account's.
fn foreign_id(source: &str, output: &str) -> Option<String> {
    let error = output
        .lines()
        .find(|line| line.starts_with("An error occurred"))?;
    let found = regex!(r"'(\w+-\w+)' (does not exist|was not found)").captures(error)?;
    source
        .contains(&found[1])
        .then(|| foreign_resource(&found[1]))
}

fn foreign_resource(name: &str) -> String {
    format!(
        "The lab doesn't have `{name}`. Use a placeholder, such as `<cluster ID>` or `<HSM IP>`."
    )
}

/// Returns `true` if `script` tests the rejected command's exit status, so it expects failures.
fn is_handled(rejection: &Rejection, script: &str) -> bool {
    // These tools exit with 0 after an error, so a script can't have noticed it.
    if [cmu::PROGRAM, kmu::PROGRAM].contains(&rejection.program)
        || coach::is_always_wrong(rejection)
    {
        return false;
    }
    let name = if rejection.program == "shell" {
        &rejection.command
    } else {
        rejection.program
    };
    let script = script.replace("\\\n", " ");
    let mut uses = script
        .split(['\n', ';'])
        .filter(|part| part.contains(name))
        .peekable();
    if uses.peek().is_none() {
        // The failure was inside another script, and this one may be checking that it fails.
        return regex!(r#"(?m)^\s*if "?\$\w+.*; then echo FAIL"#).is_match(&script);
    }
    uses.all(|part| regex!(r"^\s*(if|elif|while|until|!) |\|\| *(true|:)\s*$").is_match(part))
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Judges the command that just ran. `expected` is the step's pass condition.
    pub(super) fn judge(&mut self, expected: Option<&str>) {
        // A real HSM's address won't work in the lab, but nothing fails until a tool connects.
        if let Some(found) = regex!(r"configure.* -a (\d[\d.]+)").captures(&self.trace.text)
            && !self
                .state
                .lab
                .world()
                .effective_account()
                .has_hsm_at(&found[1])
        {
            return self.report(Status::NotSimulated, foreign_resource(&found[1]));
        }

        self.trace.has_failed |= self.session().is_some_and(|session| session.has_failed());
        let trace = &self.trace;
        let mut rejections = trace.events.iter().filter_map(|event| match event {
            ToolEvent::CommandRejected(rejection) => Some(rejection),
            _ => None,
        });
        if let Some(notice) = trace
            .unsimulated
            .clone()
            .or_else(|| rejections.clone().find_map(outside_the_lab))
            .or_else(|| foreign_id(&self.state.source, &trace.output))
        {
            return self.report(Status::NotSimulated, self.mask(&notice));
        }
        let rejection =
            rejections.find(|rejection| trace.has_failed || !is_handled(rejection, &trace.text));
        if let Some(reason) = trace.stopped
            && rejection.is_none()
        {
            return self.report(Status::Inconclusive, reason.to_owned());
        }
        let silent_failure = trace.events.iter().find_map(coach::silent_failure);
        let miscopied = trace.events.iter().find_map(coach::copy_mistake);
        // A pass condition replaces the exit status, and it can ask for a particular error.
        let is_expected_error = expected.is_some_and(|text| {
            trace
                .output
                .lines()
                .any(|line| line.contains(text) && line.to_lowercase().contains("error"))
        });
        // `[ -f old ] && rm old` may do nothing, but `[ -f new ] && echo ok` is a check.
        let is_guard = regex!(r"^(\[|test ).*&& ").is_match(&trace.text)
            && !regex!(r"\|\||&& (echo|printf) ").is_match(&trace.text);
        let ignores_status = (is_guard || expected.is_some()) && trace.output.is_empty();
        let is_clean = rejection.is_none() && silent_failure.is_none();
        if is_expected_error || (is_clean && (!trace.has_failed || ignores_status)) {
            self.outcome.status = self.outcome.status.max(Status::Ran);
            if let Some(warning) = miscopied {
                self.outcome.note(warning);
            }
            return;
        }
        let notice = trace
            .notices
            .iter()
            .rfind(|notice| !notice.starts_with(TIME_SKIPPED));
        let scene = Scene::new(self.state.lab.world(), self.session());
        let diagnosis = rejection.and_then(|it| coach::explain(it, &trace.events, &scene));
        // A notice can add details that the catalog doesn't have, such as a file's encoding.
        let details = notice
            .filter(|_| diagnosis.is_none() || !rejection.is_some_and(coach::is_always_wrong))
            .map(|notice| self.mask(notice));
        let explanation = match (miscopied.or(silent_failure), diagnosis, details) {
            (Some(mistake), ..) => mistake.to_owned(),
            (None, Some(diagnosis), Some(details)) => format!("{diagnosis} {details}"),
            (None, Some(text), None) | (None, None, Some(text)) => text,
            (None, None, None) => "The command ended with an error.".into(),
        };
        self.report_failure(
            explanation,
            miscopied.is_some()
                || rejection.is_some_and(coach::is_always_wrong) && !trace.text.contains('$'),
        );
    }

    /// Reports a failure, unless something earlier could be its cause. `is_always_wrong` means that
    /// the command would fail whatever state the cluster was in.
    pub(super) fn report_failure(&mut self, explanation: String, is_always_wrong: bool) {
        let doubt = match (self.state.unsimulated, self.state.undone) {
            (Some(line), _) => format!("Line {line} wasn't simulated"),
            (_, Some(line)) if !is_always_wrong => format!(
                "The rehearsal couldn't do everything that the step at line {line} asks for"
            ),
            _ => return self.report(Status::Failed, explanation),
        };
        self.report(
            Status::Inconclusive,
            format!("{explanation} {doubt}, which could be the cause."),
        );
    }
}
