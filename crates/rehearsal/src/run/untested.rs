//! Reports the commands that the lab couldn't run, and the inputs that it doesn't have.

use std::rc::Rc;

use dojo_base::record::{Kind, ROOT};
use dojo_lab::lab::ReplayRunner;

use super::{StepRun, coach, needs, outside, site::Site, tree::Tree};
use crate::Status;

const ARGUMENTS: &str = "This depends on the script's arguments, and a rehearsal gives it none. To \
    test it, add `set -- ARGUMENTS` near the top.";
const ACCOUNT: &str = "This depends on which Linux user runs it, and a rehearsal isn't root.";

/// Returns `true` if `source` reads an argument that has no default, or counts the arguments.
fn reads_arguments(source: &str) -> bool {
    source.split('$').skip(1).any(|rest| {
        let name = rest.trim_start_matches('{');
        // `${1:-}` only keeps `set -u` from stopping the script.
        let default = name.get(1..).and_then(|it| it.strip_prefix(":-"));
        let has_default = rest.starts_with('{') && default.is_some_and(|it| !it.starts_with('}'));
        rest.starts_with('#') || (name.starts_with(|c| ('1'..='9').contains(&c)) && !has_default)
    })
}

impl<R: ReplayRunner> StepRun<'_, R> {
    pub(super) fn why_not_simulated(&self, tree: &Tree, index: usize) -> Option<String> {
        let (command, call) = (&tree[index], &tree.calls[index]);
        let outside = |rejection| {
            outside::missing_from_lab(rejection, call)
                .or_else(|| outside::foreign_id(rejection, self.state, &self.trace.output))
        };
        let ran_nothing = tree.has_failed(index) && tree.children[index].is_empty();
        let editing = self
            .trace
            .edits
            .contains(&index)
            .then(|| "A rehearsal can't edit a file by hand.".to_owned());
        editing
            .or_else(|| command.unsimulated.clone())
            .or_else(|| coach::rejections(&command.events).find_map(outside))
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
    ) -> usize {
        let mut explanation = self.mask(notice);
        // A notice about something like `set -x` doesn't keep the statement's commands from running.
        site.is_cloudhsm &= index != ROOT || tree.rejection(ROOT).is_some();
        let wrapped = tree.wrapped(index);
        if !site.is_cloudhsm
            && !wrapped.is_empty()
            && tree.children[index]
                .iter()
                .all(|at| tree[*at].kind == Kind::Substitution)
        {
            explanation += " The CloudHSM command that it's given didn't run.";
            // Any other program might take these words for something else, such as an image name.
            site.is_certain = tree.calls[index].program() == "ssh";
            site.is_cloudhsm = true;
            for call in &wrapped {
                self.note_irreversible(site.line, call, false);
            }
            site.calls.extend(wrapped);
        }
        let variables: Vec<_> = needs::variables(&tree[index].source)
            .filter(|_| site.is_cloudhsm)
            .collect();
        self.report_unless_caused(&site, Status::NotSimulated, explanation, &variables);
        site.line
    }

    /// Returns `line` if the command at `index` depends on the script's arguments or Linux user.
    pub(super) fn note_unknown_input(
        &mut self,
        tree: &Tree,
        index: usize,
        line: usize,
    ) -> Option<usize> {
        let (source, call) = (&tree[index].source, &tree.calls[index]);
        let mut callers = tree
            .lineage(index)
            .skip(1)
            .filter(|at| tree[*at].kind == Kind::Call);
        let loops_over_arguments =
            tree[index].kind == Kind::Header && (source.contains("$@") || source.contains("$*"));
        let lacks_arguments = self.state.is_script
            && (reads_arguments(source) || loops_over_arguments || call.program() == "getopts")
            && !call.has_any(&["awk", "sed"])
            && callers.all(|at| tree[at].source.contains("$@"))
            && !self.state.source.contains("set -- ");
        let explanation = if lacks_arguments {
            ARGUMENTS
        } else if source.contains("EUID") || call.words == ["id", "-u"] {
            ACCOUNT
        } else {
            return None;
        };
        Rc::make_mut(&mut self.state.unknown_inputs).insert(line, explanation);
        Some(line)
    }
}
