//! Decides whether the runbook is to blame for a failure, and records the result.

use dojo_base::{
    event::{Clue, Rejection, ToolEvent},
    reason::Reason,
};
use dojo_lab::lab::{Lab, ReplayRunner, TerminalId};
use dojo_machine::files::FileError;

use super::{
    StepRun, coach,
    indirect::function_name,
    judge,
    ledger::{Problem, Subject},
    needs::{self, Need},
    proofreading,
};
use crate::{
    Finding, Status, secrets,
    syntax::{self, Invocation},
};

/// Returns `true` if `path` is a file with something in it.
pub(super) fn has_file(lab: &Lab, terminal: TerminalId, path: &str) -> bool {
    matches!(size(lab, terminal, path), Ok(1..) | Err(FileError::Denied))
}

pub(super) fn has_directory(lab: &Lab, terminal: TerminalId, path: &str) -> bool {
    matches!(
        size(lab, terminal, path),
        Err(FileError::IsADirectory | FileError::Denied)
    )
}

fn size(lab: &Lab, terminal: TerminalId, path: &str) -> Result<usize, FileError> {
    let machine = lab.world().machine(lab.machine_of(terminal));
    let directory = lab
        .session(terminal)
        .and_then(|session| session.directory(lab.world()));
    let style = machine.files.style();
    let path = match (path.strip_prefix("~/"), directory) {
        (None, Some(directory)) => style.resolve(&style.resolve(&machine.home, &directory), path),
        (in_home, _) => style.resolve(&machine.home, in_home.unwrap_or(path)),
    };
    Ok(machine.files.read(&path, &machine.user)?.len())
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Lists what could explain the current command's failure, most specific first.
    pub(super) fn needs(&self, calls: &[Invocation], rejection: Option<&Rejection>) -> Vec<Need> {
        if rejection.is_some_and(coach::is_misspelled) {
            return Vec::new();
        }
        let mut found: Vec<_> = needs::variables(&self.trace.text).collect();
        let is_general = |it: &Rejection| ["shell", "openssl"].contains(&it.program);
        if rejection.is_some_and(|it| coach::is_always_wrong(it) && it.program != "openssl") {
            return found;
        }
        let reason = rejection.and_then(|it| Reason::from_id(it.reason));
        let in_clues = self.trace.events.iter().filter_map(|event| match event {
            ToolEvent::Clue(Clue::Login { user, .. }) => Some(user.as_str()),
            _ => None,
        });
        let users = calls
            .iter()
            .filter_map(needs::username)
            .chain(in_clues)
            .chain(
                calls
                    .iter()
                    .filter(|call| call.program() == "grep")
                    .flat_map(needs::paths),
            )
            .chain(rejection.and_then(|it| it.user.as_deref()));
        found.extend(users.map(|name| Need::User(name.to_lowercase())));

        // OpenSSL's missing key or certificate is a file, not something on an HSM.
        if let Some(state) = reason.and_then(needs::of_rejection)
            && !rejection.is_some_and(is_general)
        {
            found.extend(state);
            return found;
        }
        let paths: Vec<_> = calls.iter().flat_map(needs::paths).collect();
        found.extend(paths.iter().map(|path| needs::file(path)));
        let outputs = calls
            .iter()
            .flat_map(|call| &call.outputs)
            .map(String::as_str);
        let directories = paths
            .iter()
            .copied()
            .chain(outputs)
            .flat_map(|path| path.rsplit('/').skip(1).take(1));
        found.extend(directories.filter(|name| name.len() > 1).map(needs::file));

        let words = || calls.iter().flat_map(|call| &call.words);
        if rejection.is_none_or(is_general)
            && (self.is_cloudhsm
                || words().any(|word| word.contains("/opt/cloudhsm") || word == "cloudhsm-client"))
        {
            found.push(Need::Client);
        }
        let is_missing = |path: &&str| {
            (!self.is_cloudhsm || path.contains(['.', '/']))
                && !has_file(&self.state.lab, self.state.terminal, path)
        };
        if paths.iter().any(is_missing) {
            found.extend([Need::WorkingDirectory, Need::DescribedFiles]);
            found.extend((!self.is_cloudhsm).then_some(Need::ProjectFiles));
        }
        found
    }

    /// Reports a failure, unless an earlier step should have supplied one of `needs`.
    pub(super) fn report_failure(&mut self, explanation: String, needs: &[Need]) {
        self.report_unless_caused(Status::Failed, explanation, needs);
    }

    /// Like [`Self::report_failure`], with the `status` to use if no earlier step is involved.
    pub(super) fn report_unless_caused(
        &mut self,
        status: Status,
        explanation: String,
        needs: &[Need],
    ) {
        let gap = self.state.ledger.find_gap(needs);
        if self.is_cloudhsm
            && (gap.is_some() || status != Status::Failed)
            && let Some(mistake) = proofreading::mistake_in(&self.trace.text, self.tool, self.state)
        {
            self.trace.output.clear();
            return self.report(Status::Failed, mistake);
        }
        let Some((need, line)) = gap else {
            return self.report(status, explanation);
        };
        let need = self.mask(&need.describe());
        let explanation =
            format!("This needs {need} from line {line}, which the rehearsal couldn't complete.");
        self.record(Status::Inconclusive, explanation, Some(line));
    }

    pub(super) fn report(&mut self, status: Status, explanation: String) {
        self.record(status, explanation, None);
    }

    fn record(&mut self, status: Status, explanation: String, cause: Option<usize>) {
        let line = self.trace.line;
        let calls = syntax::invocations(&self.trace.text);
        let state = &mut *self.state;
        if self.is_cloudhsm
            && let Some((_, input)) = self.trace.text.split_once("<<")
        {
            let typed = syntax::invocations(input);
            state.ledger.set_gaps(
                Some(line),
                typed.iter().flat_map(needs::of_cloudhsm_command),
            );
        }
        let indirect = state.indirect.cloudhsm_calls(&self.trace.text);
        state.ledger.set_gaps(
            Some(line),
            indirect.iter().flat_map(needs::of_cloudhsm_command),
        );
        state
            .ledger
            .leave_undone(line, &calls, self.tool.is_some(), |path| {
                has_file(&state.lab, state.terminal, path)
            });

        self.set_status(status);
        let output = if status == Status::NotSimulated {
            String::new()
        } else {
            judge::excerpt(&self.mask(&self.trace.output))
        };
        let finding = Finding {
            line,
            status,
            explanation,
            output,
        };
        let command = self.mask(&secrets::redact(&self.trace.written));
        self.state.ledger.current.problems.push(Problem {
            finding,
            command: judge::abridge(command.lines()),
            subject: if self.is_cloudhsm {
                Subject::CloudHsm
            } else {
                Subject::OtherProgram
            },
            cause,
        });
    }

    /// Records a success. What the command wrote is only as reliable as what it read.
    pub(super) fn report_success(&mut self, calls: &[Invocation]) {
        // A function's commands haven't run yet, and may never.
        if function_name(&self.trace.text).is_some() {
            if let Some(mistake) = proofreading::mistake_in(&self.trace.text, None, self.state) {
                return self.report(Status::Failed, mistake);
            }
            self.is_cloudhsm = false;
        }
        self.set_status(Status::Ran);
        let replaced: Vec<_> = calls.iter().flat_map(needs::replaced_by).collect();
        let mut inputs: Vec<_> = needs::variables(&self.trace.text).collect();
        let files = calls.iter().flat_map(needs::paths).map(needs::file);
        inputs.extend(files.filter(|file| !replaced.contains(file)));
        if calls
            .iter()
            .any(|call| call.has("describe-clusters") || call.has("describe-backups"))
        {
            inputs.push(Need::Cluster);
        }
        let ledger = &mut self.state.ledger;
        let doubt = ledger.find_gap(&inputs).filter(|_| self.tool.is_none());
        let is_guess =
            self.trace.has_guessed_password && calls.iter().any(|call| call.program() == "read");
        let line = doubt
            .map(|(_, line)| line)
            .or(is_guess.then_some(self.trace.line));
        ledger.set_gaps(line, replaced);
    }

    fn set_status(&mut self, status: Status) {
        self.outcome.status = self.outcome.status.max(status);
        if self.is_cloudhsm {
            let worst = self
                .state
                .ledger
                .current
                .cloudhsm
                .entry(self.trace.line)
                .or_default();
            *worst = status.max(*worst);
        }
    }

    /// Points out something that the rehearsal did for the reader.
    pub(super) fn warn(&mut self, line: usize, text: &str) {
        self.outcome.note(text);
        self.state
            .ledger
            .current
            .warnings
            .insert(line, text.to_owned());
    }
}
