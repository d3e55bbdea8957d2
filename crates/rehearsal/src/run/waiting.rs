//! Notices a missing wait for AWS. Between a runbook's blocks, that's a warning, since its reader
//! would wait. A script or a pasted block has to wait for itself, so it gets an explanation when it
//! fails.

use dojo_base::record::Operator;
use dojo_cluster::cloudhsm_cli::Affects;
use dojo_lab::ReplayRunner;

use super::{
    State, StepRun,
    gaps::{Gap, GapKind},
    site::Site,
    tree::Tree,
};
use crate::{Step, document::Command, invocation::Invocation, syntax};

const SLOW_OPERATIONS: [&str; 6] = [
    "create-cluster",
    "create-hsm",
    "initialize-cluster",
    "delete-hsm",
    "copy-backup-to-region",
    "connect-custom-key-store",
];

pub(super) fn mentions_wait(texts: &[&str]) -> bool {
    (texts.iter()).any(|text| regex!(r"(?i)\b(wait\w*|until|once|minutes)\b").is_match(text))
}

fn is_wait(call: &Invocation) -> bool {
    call.program() == "sleep" || call.has_prefix(&["describe-"])
}

impl State {
    /// Counts an instruction such as "Wait until the HSM is active" as a wait.
    pub(crate) fn read_wait(&mut self, step: &Step) {
        if self.read_as.operator() == Operator::Person && mentions_wait(&[&step.title, &step.text])
        {
            self.unawaited = None;
        }
    }

    /// Returns `true` if AWS hasn't finished something that the runbook started.
    pub(super) fn is_aws_busy(&self) -> bool {
        let world = self.lab.world();
        let due = world
            .account()
            .and_then(|it| it.last_due_time().max(it.activation_due_time()));
        self.operator() == Operator::Script && due.is_some_and(|it| it > world.clock)
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Stops waiting after a slow `command`, unless the step or its `next` command says to.
    pub(super) fn plan_wait(&mut self, command: &Command, next: Option<&Command>) {
        let waits = |next: &Command| {
            syntax::functions(&next.text).next().is_none() && next.invocations().iter().any(is_wait)
        };
        self.is_pasted = !(self.mentions_wait || next.is_none_or(waits));
        self.state.is_rushed |=
            self.is_pasted && SLOW_OPERATIONS.iter().any(|it| command.text.contains(it));
    }

    pub(super) fn expect_wait(&mut self, site: &Site, call: &Invocation, has_failed: bool) {
        let operation = SLOW_OPERATIONS.into_iter().find(|name| call.is_api(name));
        let unawaited = self.state.unawaited;
        let is_same_paste = unawaited.is_some_and(|(line, _)| line >= self.step.line);
        if self.state.read_as.operator() == Operator::Script
            || (self.state.is_rushed && is_same_paste)
        {
            let activates =
                call.affects(&[Affects::Activation]) || call.has_pair("changePswd", "PRECO");
            if let Some(name) = operation
                .or(activates.then_some("activate"))
                .filter(|_| !has_failed)
            {
                self.state.unawaited = Some((site.line, name));
            } else if asks_to_continue(call) && self.state.is_aws_busy() {
                let text = "A person might wait for AWS at this prompt, but the rehearsal didn't.";
                (self.state.ledger).add_gap(Gap::new(site.line, GapKind::Tolerated, text));
            }
        } else if is_wait(call) {
            self.state.unawaited = None;
        } else if call.is_cloudhsm() {
            // Several HSMs can be created or deleted at once.
            if let Some((line, earlier)) = unawaited.filter(|(_, it)| Some(*it) != operation) {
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

    /// Ends a statement. If a person typed it, this waits for AWS.
    pub(super) fn finish_waiting(&mut self, tree: &Tree) {
        self.state.is_rushed &= self.is_pasted;
        self.state.lab.finish_command(self.state.operator());
        let Some(wait) = self.missing_wait() else {
            return;
        };
        for (index, call) in tree.calls.iter().enumerate() {
            let is_csr =
                |path: &&String| call.mentions("clustercsr") || path.to_lowercase().contains("csr");
            for path in call.outputs.iter().filter(is_csr) {
                let site = self.site(tree, index);
                (self.state.early_csrs).insert(path.clone(), (site, wait.clone()));
            }
        }
    }

    /// Reports a CSR file that a script saved before AWS had one, and never replaced. Nothing else
    /// fails if the script only hands the file on.
    pub(super) fn check_saved_csrs(&mut self) {
        for (path, (site, wait)) in std::mem::take(&mut self.state.early_csrs) {
            let text = self.state.read(&path).map(<[u8]>::trim_ascii);
            if matches!(text, Ok(b"None" | b"null")) {
                let explanation = format!("`{path}` has no CSR in it. {wait}");
                self.report(&site, self.unless_gap(explanation));
            }
        }
    }

    /// Names the operation that a failed script should have waited for, if there is one.
    pub(super) fn missing_wait(&self) -> Option<String> {
        let (line, name) = self.state.unawaited.filter(|_| self.state.is_aws_busy())?;
        Some(format!(
            "AWS was still working on `{name}` from line {line}, which takes minutes. Poll \
             until that's finished."
        ))
    }
}

/// Returns `true` for a command that pauses until someone presses Enter.
fn asks_to_continue(call: &Invocation) -> bool {
    let has_option =
        |letter| (call.arguments().iter()).any(|it| it.starts_with('-') && it.contains(letter));
    let has_name = call.arguments().iter().any(|it| !it.starts_with('-'));
    call.program() == "read"
        && call.inputs.is_empty()
        && (!has_name || (has_option('p') && !has_option('s')))
}
