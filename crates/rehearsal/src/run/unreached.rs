//! Finds the CloudHSM commands that are written in a statement but aren't in its record.

use dojo_base::record::ROOT;
use dojo_lab::ReplayRunner;

use super::{StepRun, needs, site::Site, tree::Tree};
use crate::{
    invocation::Invocation,
    syntax::{self, Call},
};

const UNREACHED: &str =
    "A branch or loop didn't run, so its CloudHSM commands were only checked for spelling.";
const UNCALLED: &str = "The runbook never calls this function directly, so its CloudHSM commands \
    might not have run.";

/// Returns `true` if `recorded` could be what `written` expands to.
fn could_be(written: &Invocation, recorded: &Invocation) -> bool {
    let is_plain = |word: &&String| {
        word.chars()
            .all(|c| c.is_alphanumeric() || "_.:/=,@+-".contains(c))
    };
    let mut words = recorded.words.iter();
    let mut plain = written.arguments().iter().filter(is_plain);
    plain.all(|word| words.any(|other| other == word))
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// `flow_doubt` is a line that could have kept commands from running, and `doubt` is any line
    /// that wasn't tested.
    pub(super) fn judge_unreached(
        &mut self,
        tree: &Tree,
        flow_doubt: Option<usize>,
        doubt: Option<usize>,
    ) {
        if tree.rejection(ROOT).is_some() || self.trace.stopped.is_some() {
            return;
        }
        let is_relevant = |call: &Invocation| {
            let could_wrap = !call.is_simulated() || call.is_launcher() || call.program() == "ssh";
            call.is_cloudhsm() || (could_wrap && !syntax::wrapped(call).is_empty())
        };
        let mut recorded = Vec::new();
        for (index, call) in tree
            .calls
            .iter()
            .enumerate()
            .filter(|(_, it)| is_relevant(it))
        {
            recorded.extend((!call.is_launcher()).then(|| call.clone()));
            // A launcher that failed has already been reported with its command.
            if tree.children[index].is_empty() && tree.has_failed(index) {
                recorded.extend(syntax::wrapped(call));
            }
        }
        let preview = std::mem::take(&mut self.trace.preview);
        // The two lists are mostly in the same order.
        let mut next = 0;
        for call in &preview {
            // Another branch could have given a variable another value.
            if flow_doubt.is_some() && call.words.is_empty() {
                let mut assigned: Vec<_> = needs::assigned(call).collect();
                assigned.retain(|it| !self.has_sound_placeholder(it));
                self.state.ledger.set_gaps(flow_doubt, assigned);
            }
            if call.tool.is_some() && !call.is_cloudhsm() {
                let was_read = || {
                    tree.calls
                        .iter()
                        .any(|it| it.program() == call.program() && could_be(call, it))
                };
                if doubt.is_some() && !was_read() {
                    self.state
                        .ledger
                        .set_gaps(doubt, needs::of_cloudhsm_command(call));
                }
            } else if is_relevant(call) && !call.is_launcher() && !call.program().starts_with('-') {
                let mut indexes = (next..recorded.len()).chain(0..next);
                match indexes.find(|at| could_be(call, &recorded[*at])) {
                    Some(index) => next = index,
                    None => self.report_unreached(call, flow_doubt),
                }
            }
        }
        self.trace.preview = preview;
        self.proofread_unused_functions();
    }

    fn report_unreached(&mut self, call: &Call, doubt: Option<usize>) {
        let site = self.written_site(call);
        if let Some(line) = doubt {
            self.report_dependent(&site, "a result", line);
        } else if !self.report_misspelling(&site) {
            self.warn(site.line, UNREACHED);
        }
    }

    /// Checks the spelling in the functions that the runbook defines but never calls.
    fn proofread_unused_functions(&mut self) {
        let text = self.trace.text.clone();
        if syntax::functions(&text).any(|name| !self.state.overview.called.contains(&name)) {
            for invocation in syntax::invocations(&text)
                .into_iter()
                .filter(Invocation::is_cloudhsm)
            {
                let call = Call {
                    invocation,
                    is_literal: true,
                    ..Call::default()
                };
                if !self.report_misspelling(&self.written_site(&call)) {
                    self.warn(self.trace.line, UNCALLED);
                }
            }
        }
    }

    fn written_site(&self, call: &Call) -> Site {
        Site {
            line: self.trace.line,
            written: call.words.join(" "),
            calls: [call.invocation.clone()]
                .into_iter()
                .chain(syntax::wrapped(call))
                .collect(),
            is_cloudhsm: true,
            is_certain: call.is_literal && call.is_cloudhsm(),
            is_literal: true,
            ..Site::default()
        }
    }
}
