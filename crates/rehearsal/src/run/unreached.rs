//! Finds the CloudHSM commands that are written in a statement but aren't in its record.

use dojo_base::record::ROOT;
use dojo_lab::ReplayRunner;

use super::{StepRun, Unrun, gaps::GapKind, proofreading::is_meant_for_cloudhsm, tree::Tree};
use crate::{invocation::Invocation, syntax};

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

/// Returns `true` for a CloudHSM command, or for a program that's given one and might run it.
pub(super) fn runs_cloudhsm(call: &Invocation) -> bool {
    let could_wrap = !call.is_simulated() || call.is_launcher() || call.program() == "ssh";
    is_meant_for_cloudhsm(call) || (could_wrap && !syntax::wrapped(call).is_empty())
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// `earlier_gaps` is how many gaps there were before the statement.
    pub(super) fn judge_unreached(&mut self, tree: &Tree, earlier_gaps: usize, has_exited: bool) {
        if tree.rejection(ROOT).is_some() || self.trace.stopped.is_some() {
            return;
        }
        let mut recorded = Vec::new();
        for (index, call) in tree
            .calls
            .iter()
            .enumerate()
            .filter(|(_, it)| runs_cloudhsm(it))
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
        let mut own_gaps = self.state.ledger.gaps()[earlier_gaps..].iter();
        let reason = if own_gaps.any(|gap| gap.kind != GapKind::Tolerated) {
            Unrun::Doubt
        } else if has_exited {
            Unrun::AfterExit
        } else {
            Unrun::Branch
        };
        let mut is_tool_unrun = false;
        for call in &preview {
            if call.tool.is_some() && !call.is_cloudhsm() {
                let mut calls = tree.calls.iter();
                if !calls.any(|it| it.program() == call.program() && could_be(call, it)) {
                    self.check_unrun(call, if is_tool_unrun { reason } else { Unrun::Unread });
                }
            } else if runs_cloudhsm(call) && !call.is_launcher() && !call.program().starts_with('-')
            {
                let mut indexes = (next..recorded.len()).chain(0..next);
                let found = indexes.find(|at| could_be(call, &recorded[*at]));
                is_tool_unrun = found.is_none();
                match found {
                    Some(index) => next = index,
                    None => self.check_unrun(call, reason),
                }
            }
        }
        self.trace.preview = preview;
        self.check_uncalled_functions(&self.trace.text.clone());
    }
}
