//! Decides what happened to each command in the record of a statement.

use std::rc::Rc;

use dojo_base::record::{Check, Kind, ROOT};
use dojo_lab::ReplayRunner;

use super::{
    StepRun, coach, excerpt,
    gaps::{Gap, GapKind},
    outside,
    site::Site,
    tree::Tree,
};
use crate::{Source, Status, invocation::Invocation, syntax};

/// The status of a command that was stopped with Ctrl-C.
const INTERRUPTED: i32 = 130;

/// What a command passes on to the one that ran it.
#[derive(Clone, Copy, Default)]
struct Effects {
    /// Whether the command's failure, or a descendant's, is already accounted for.
    is_settled: bool,
    /// Whether it's a CloudHSM command whose failure could still turn out to be harmless.
    is_held: bool,
    /// Whether its inputs have been checked for gaps.
    has_started: bool,
    /// The descendant whose failure became the command's exit status.
    culprit: Option<usize>,
}

/// The working state for judging one statement's record.
struct Judgment<'r> {
    tree: Tree<'r>,
    effects: Vec<Effects>,
    was_cut_short: bool,
    /// The latest failure that the script tested for, which explains an `exit 1` after it.
    last_handled: Option<usize>,
}

/// Returns `true` if a pass condition asks for an error, instead of just sharing a word with one.
fn names_an_error(condition: &str, call: &Invocation) -> bool {
    let values = || call.arguments().iter().flat_map(|it| it.split(['=', ',']));
    let is_value = |word: &str| values().any(|it| it.contains(word.trim_matches(['\'', '"'])));
    let words = condition.split_whitespace();
    let rest: Vec<_> = words.filter(|it| !is_value(it)).collect();
    syntax::names_an_error(&rest.join(" "))
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Judges the statement that just ran.
    pub(super) fn judge(&mut self) {
        let has_failed = self.session().is_some_and(|session| session.has_failed());
        self.trace.has_failed |= has_failed && !self.trace.is_ending;
        let earlier_problems = self.state.ledger.current.problems.len();
        let earlier_gaps = self.state.ledger.gaps().len();
        let record = self.state.restart_record();
        let mut tree = Tree::new(&record, self.is_tested);
        tree.expected = self.step.expected.as_deref();
        let secrets = Rc::make_mut(&mut self.state.secrets);
        for secret in record.secrets() {
            secrets.add(secret);
        }
        for call in &tree.calls {
            secrets.add_used(call);
        }
        if record.is_full() {
            self.trace.stopped = Some("This runs too many commands for a rehearsal to check.");
        }

        let mut judgment = Judgment {
            effects: vec![Effects::default(); tree.calls.len()],
            tree,
            was_cut_short: record.was_cut_short() || self.trace.has_exited,
            last_handled: None,
        };
        for index in judgment.tree.post_order() {
            self.judge_command(&mut judgment, index);
        }
        let Judgment {
            tree,
            was_cut_short,
            ..
        } = &judgment;
        if !was_cut_short || self.trace.is_ending {
            self.excuse_what_was_done();
        }

        self.outcome.status = self.outcome.status.max(Status::Ran);
        self.finish_waiting(tree);
        self.check_key_store(tree);
        let has_exited = *was_cut_short && !self.trace.is_ending;
        self.judge_unreached(tree, earlier_gaps, has_exited && !self.trace.has_failed);
        if has_exited {
            self.note_exit(earlier_problems);
        }
        if let Some(warning) = tree.copy_mistake()
            && self.state.ledger.current.problems.len() == earlier_problems
        {
            self.warn(self.trace.line, warning);
        }
    }

    fn judge_command(&mut self, judgment: &mut Judgment, index: usize) {
        let tree = &judgment.tree;
        // A command expands its words before anything inside it runs.
        let lineage = tree.lineage(index).chain([ROOT]);
        let new: Vec<_> = lineage
            .take_while(|at| !judgment.effects[*at].has_started)
            .collect();
        for at in new.into_iter().rev() {
            judgment.effects[at].has_started = true;
            self.note_inputs(tree, at, &self.site(tree, at));
        }
        let site = self.site(tree, index);
        let has_failed = if index == ROOT {
            self.trace.has_failed
        } else {
            tree.has_failed(index)
        };
        self.observe(tree, index, &site);
        self.note_empty_lookup(tree, index, site.line);
        if site.is_cloudhsm && index != ROOT && !has_failed && tree.rejection(index).is_none() {
            self.note_success(tree, index);
        }

        let is_reported = if let Some(notice) = self.why_not_simulated(tree, index) {
            self.report_untested(tree, index, site.clone(), &notice);
            judgment.last_handled = Some(index);
            true
        } else if let Some(gap) = self.unknown_behind(tree, index, &site) {
            self.report_gap(&site, Status::Inconclusive, gap);
            true
        } else {
            self.judge_result(judgment, index, &site, has_failed)
        };
        let effects = &mut judgment.effects[index];
        effects.is_settled |= is_reported;
        if index == ROOT {
            return;
        }
        if !is_reported && !effects.is_held {
            self.set_status(&site, Status::Ran);
        }

        let is_settled = effects.is_settled;
        let culprit = has_failed.then(|| culprit(judgment, index));
        let command = &judgment.tree[index];
        let outer = &mut judgment.effects[command.parent];
        outer.is_settled |= is_settled;
        if has_failed || command.kind != Kind::Stage {
            outer.culprit = culprit;
        }
    }

    /// Reports the failure of `index` if it counts, and returns whether it's accounted for.
    fn judge_result(
        &mut self,
        judgment: &mut Judgment,
        index: usize,
        site: &Site,
        has_failed: bool,
    ) -> bool {
        let tree = &judgment.tree;
        let command = &tree[index];
        let rejection = tree.rejection(index);
        let has_error = rejection.is_some() || tree.silent_failure(index).is_some();
        if let Some(reason) = self.trace.stopped.filter(|_| !has_error) {
            if index == ROOT && self.outcome.status < Status::Failed {
                let gap = Gap::new(site.line, GapKind::Input, reason);
                self.report_gap(site, Status::Inconclusive, gap);
            }
            if index == ROOT
                || command.status.is_none_or(|it| it == INTERRUPTED)
                    && command.kind != Kind::ToolLine
            {
                return true;
            }
        }
        if !has_error && (!has_failed || judgment.effects[index].is_settled) {
            judgment.last_handled = judgment.last_handled.filter(|_| !site.is_cloudhsm);
            return false;
        }
        if self.is_excused(tree, index) {
            judgment.effects[index].is_settled = true;
            return false;
        }

        let has_started = !rejection.is_some_and(outside::is_launch_failure);
        let counts = if site.is_cloudhsm && index != ROOT && has_started {
            judgment.effects[index].is_held = self.hold(tree, index, site);
            !judgment.effects[index].is_held
        } else if let Some(rejection) = rejection {
            // A tool can report an error and still exit with 0, which no script would notice.
            !has_failed
                || coach::is_always_wrong(rejection)
                || (!has_started && tree.expected.is_none())
                || match tree.check(index) {
                    Check::And => !tree.exits_on_error(index),
                    check => check == Check::None,
                }
        } else {
            has_error
                || self.counts_without_error(judgment, index)
                || (tree.is_inner(index) && self.missing_file(tree, index, site.line).is_some())
        };
        if !counts {
            if tree.children[index].is_empty() && !passes_on_failure(&tree.calls[index])
                || has_error
            {
                judgment.last_handled = Some(index);
            }
            return false;
        }

        let cause = if has_error {
            index
        } else {
            culprit(judgment, index)
        };
        // A script that exits for lack of a program has already been reported for that.
        if cause != index && judgment.effects[cause].is_settled {
            return true;
        }
        self.release(&self.site(tree, cause));
        let mut site = self.site(tree, self.caller_of_helper(tree, cause));
        if site.output.is_empty() && passes_on_failure(&tree.calls[index]) {
            site.output = excerpt::ending(match &*self.trace.output {
                "" => &self.previous_output,
                own => own,
            });
        }
        self.report(&site, self.diagnose(tree, cause, &site));
        true
    }

    /// Decides about a nonzero exit status that came with no error, such as the status of `grep`.
    fn counts_without_error(&self, judgment: &Judgment, index: usize) -> bool {
        let tree = &judgment.tree;
        if tree.check(index) != Check::None || tree.is_inner(index) {
            return false;
        }
        if index == ROOT && judgment.was_cut_short {
            return true;
        }
        // `(( count++ ))` has a nonzero status when the count was 0.
        let is_header = |at: &usize| tree[*at].kind == Kind::Header;
        if index == ROOT && tree.children[ROOT].last().is_some_and(is_header) {
            return false;
        }
        // A pass condition replaces the exit status.
        if tree.expected.is_some() && self.trace.output.is_empty() {
            return false;
        }
        if index != ROOT && !self.state.is_linux() {
            return false;
        }
        if tree.exits_on_error(index) {
            // This failure didn't trigger `set -e`, so it only counts as the script's exit status.
            return index != ROOT || self.is_last_in_script;
        }
        if index == ROOT && self.is_tested {
            return false;
        }
        // These matter only as the exit status of a script, or of the check that ends a block.
        let cause = culprit(judgment, index);
        let is_held = judgment.effects[cause].is_held;
        let is_answer = tree.calls[cause].is_comparison() && tree[cause].status == Some(1);
        let is_check = self.state.read_as == Source::Runbook
            && self.is_last_in_step
            && is_answer
            && !tree.calls[cause].has("-c");
        if (is_held || is_answer)
            && !passes_on_failure(&tree.calls[index])
            && !(index == ROOT && (self.is_last_in_script || is_check))
        {
            return false;
        }
        // `[ -f old ] && rm old` may do nothing, but a person reads `[ -f new ] && echo ok` as a check.
        let is_test = ["[", "[[", "test"].contains(&tree.calls[cause].program());
        let is_report = ["echo", "printf"].contains(&&*tree[cause].guarded);
        let is_guard = tree[cause].check == Check::And
            && tree.rejection(cause).is_none()
            && (self.state.read_as != Source::Runbook || (is_test && !is_report));
        !is_guard
    }

    /// Returns `true` for a failure that the runbook asks for, or that has no effect.
    fn is_excused(&self, tree: &Tree, index: usize) -> bool {
        let call = &tree.calls[index];
        let output = match &*tree[index].output {
            "" => &self.trace.output,
            own => own,
        };
        let is_expected = |text: &str| output.contains(text) && names_an_error(text, call);
        // A tool that fails before it asks for confirmation reads the answer as a command.
        let is_leftover = tree.tool(index).is_some()
            && tree[index].parent != ROOT
            && call.words == ["y"]
            && tree.rejection(index - 1).is_some();
        tree.expected.is_some_and(is_expected)
            || is_leftover
            || (tree.rejection(index).is_none() && outside::is_reinstall(call, self.state))
    }
}

/// Returns `true` for a command whose status only passes on an earlier failure.
fn passes_on_failure(call: &Invocation) -> bool {
    ["exit", "false", "return"].contains(&call.program())
}

/// Returns the command that best explains why `index` failed.
fn culprit(judgment: &Judgment, index: usize) -> usize {
    let tree = &judgment.tree;
    if tree.rejection(index).is_some() {
        index
    } else if passes_on_failure(&tree.calls[index]) {
        judgment.last_handled.unwrap_or(index)
    } else {
        // An `ERR` trap runs after the command that failed.
        let trapped = judgment
            .last_handled
            .filter(|it| index == ROOT && judgment.effects[*it].is_held);
        // An arithmetic command records no status, but `set -e` stops right after it.
        let last = (tree.children[index].last().copied())
            .filter(|it| judgment.was_cut_short && tree[*it].kind == Kind::Header);
        (judgment.effects[index].culprit.or(trapped).or(last)).unwrap_or(index)
    }
}
