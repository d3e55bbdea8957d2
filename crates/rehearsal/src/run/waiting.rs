//! Waits for AWS after each command, and warns if the runbook doesn't tell its reader to.

use dojo_cluster::service::Account;
use dojo_lab::lab::{Input, ReplayRunner};

use super::{State, StepRun};
use crate::{Step, syntax};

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
    pub fn read_wait(&mut self, step: &Step) {
        let cue = regex!(r"(?i)\b(wait\w*|until|once|minutes)\b");
        if cue.is_match(&step.title) || cue.is_match(&step.text) {
            self.unawaited = None;
        }
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    pub(super) fn wait_for_aws(&mut self) {
        for call in syntax::invocations(&self.trace.text) {
            let operation = SLOW_OPERATIONS.into_iter().find(|name| call.has(name));
            let is_poll = call.program() == "sleep"
                || call.words.iter().any(|word| word.starts_with("describe-"));
            if is_poll {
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
                        self.trace.line
                    );
                    self.warn(line, &text);
                }
                self.state.unawaited = operation
                    .filter(|_| !self.trace.has_failed)
                    .map(|name| (self.trace.line, name));
            }
        }

        let lab = &mut self.state.lab;
        // Finishing one change can start another, such as the backup of a deleted HSM.
        for _ in 0..3 {
            let Some(due) = lab.world().account().and_then(Account::last_due_time) else {
                break;
            };
            lab.apply(
                lab.world().clock,
                self.state.terminal,
                Input::WaitUntil(due),
            );
        }
    }
}
