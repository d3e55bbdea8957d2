//! Warns if a runbook doesn't wait for AWS. The rehearsal itself waits after every command.

use dojo_lab::ReplayRunner;

use super::{State, StepRun, site::Site};
use crate::{Step, invocation::Invocation};

const SLOW_OPERATIONS: [&str; 6] = [
    "create-cluster",
    "create-hsm",
    "initialize-cluster",
    "delete-hsm",
    "copy-backup-to-region",
    "connect-custom-key-store",
];

impl State {
    /// Counts an instruction such as "Wait until the HSM is active" as a wait.
    pub(crate) fn read_wait(&mut self, step: &Step) {
        let cue = regex!(r"(?i)\b(wait\w*|until|once|minutes)\b");
        if cue.is_match(&step.title) || cue.is_match(&step.text) {
            self.unawaited = None;
        }
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    pub(super) fn expect_wait(&mut self, site: &Site, call: &Invocation, has_failed: bool) {
        let operation = SLOW_OPERATIONS.into_iter().find(|name| call.is_api(name));
        if call.program() == "sleep" || call.keywords().any(|word| word.starts_with("describe-")) {
            self.state.unawaited = None;
        } else if call.is_cloudhsm() {
            // Several HSMs can be created or deleted at once.
            if let Some((line, earlier)) = self
                .state
                .unawaited
                .filter(|(_, it)| Some(*it) != operation)
            {
                let text = format!(
                    "`{earlier}` takes minutes, and the runbook doesn't wait for it before line {}. \
                     The rehearsal did.",
                    site.line
                );
                self.warn(line, &text);
            }
            self.state.unawaited = operation
                .filter(|_| !has_failed)
                .map(|name| (site.line, name));
        }
    }
}
