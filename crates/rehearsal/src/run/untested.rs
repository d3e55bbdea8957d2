//! Reports the commands that the lab couldn't run.

use dojo_base::record::{Kind, ROOT};
use dojo_lab::ReplayRunner;

use super::{
    StepRun, coach,
    gaps::{Gap, GapKind},
    outside,
    site::Site,
    tree::Tree,
};
use crate::Status;

impl<R: ReplayRunner> StepRun<'_, R> {
    pub(super) fn why_not_simulated(&self, tree: &Tree, index: usize) -> Option<String> {
        let (command, call) = (&tree[index], &tree.calls[index]);
        let outside = |rejection| {
            outside::missing_from_lab(rejection, call)
                .or_else(|| outside::foreign_id(rejection, self.state, &self.trace.output))
        };
        let ran_nothing = tree.has_failed(index) && tree.children[index].is_empty();
        if self.trace.edits.contains(&index) {
            return Some("A rehearsal can't edit a file by hand.".to_owned());
        }
        command
            .unsimulated
            .clone()
            .or_else(|| coach::rejections(&command.events).find_map(outside))
            .or_else(|| {
                let is_unrelated = tree.has_failed(index) && !call.mentions("cloudhsm");
                let mut notices = command.notices.iter();
                notices
                    .find(|it| is_unrelated && it.contains("fully simulate /"))
                    .cloned()
            })
            .or_else(|| outside::foreign_address(call, self.state.lab.world()))
            .or_else(|| {
                outside::missing_prerequisite(call, self.state.is_linux()).filter(|_| ran_nothing)
            })
    }

    /// Reports a command that the lab couldn't run, along with any that it would have run in turn.
    pub(super) fn report_untested(
        &mut self,
        tree: &Tree,
        index: usize,
        mut site: Site,
        notice: &str,
    ) {
        let mut explanation = self.mask(notice);
        // A notice about something like `set -x` doesn't keep the statement's commands from running.
        site.is_cloudhsm &= index != ROOT || tree.rejection(ROOT).is_some();
        let wrapped = tree.wrapped(index);
        let is_substitution = |at: &usize| tree[*at].kind == Kind::Substitution;
        let ran_nothing = tree.children[index].iter().all(is_substitution);
        if !site.is_cloudhsm && !wrapped.is_empty() && ran_nothing {
            explanation += " The CloudHSM command that it's given didn't run.";
            // Any other program might take these words for something else, such as an image name.
            site.is_certain = tree.calls[index].program() == "ssh";
            site.is_cloudhsm = true;
            site.calls.extend(wrapped);
        }
        let gap = Gap::new(site.line, GapKind::Program, explanation);
        self.report_gap(&site, Status::NotSimulated, gap);
    }
}
