//! Decides what happened to each command in the record of a statement.

use std::rc::Rc;

use dojo_base::{
    reason::Reason,
    record::{Check, Kind, ROOT},
};
use dojo_lab::ReplayRunner;

use super::{
    StepRun, coach, excerpt,
    needs::{self, Need},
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
    /// The line that makes the command's results unreliable.
    doubt: Option<usize>,
    /// The line that makes its arguments or input unreliable.
    input_doubt: Option<usize>,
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
    /// The line that makes the latest condition unreliable.
    condition_doubt: Option<usize>,
    /// Like `condition_doubt`, for any condition or list that decided what to run.
    flow_doubt: Option<usize>,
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
        let record = self.state.restart_record();
        let mut tree = Tree::new(&record, self.is_tested, self.state.function_effects.clone());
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
            condition_doubt: None,
            flow_doubt: None,
        };
        for index in judgment.tree.post_order() {
            self.judge_command(&mut judgment, index);
        }
        self.excuse_failures(&judgment.tree);
        self.state.function_effects = std::mem::take(&mut judgment.tree.functions);
        // An interrupted statement could have gone on to set any variable that it names.
        if self.trace.stopped.is_some() {
            let names = needs::names(&self.trace.text);
            self.state.ledger.set_gaps(Some(self.trace.line), names);
        }

        self.outcome.status = self.outcome.status.max(Status::Ran);
        self.finish_waiting(&judgment.tree);
        self.check_key_store(&judgment.tree);
        let Judgment { tree, effects, .. } = &judgment;
        let doubt = effects[ROOT].doubt;
        let is_unfinished = judgment.was_cut_short || self.trace.has_failed;
        self.judge_unreached(
            tree,
            judgment.flow_doubt.or(doubt.filter(|_| is_unfinished)),
            doubt,
            judgment.was_cut_short && !self.trace.has_failed && !self.trace.is_ending,
        );
        self.state
            .ledger
            .set_gaps(doubt, [Need::Variable("?".into())]);
        if judgment.was_cut_short && !self.trace.is_ending {
            self.note_exit(judgment.flow_doubt, earlier_problems);
        }
        if doubt.is_none()
            && let Some(warning) = tree.copy_mistake()
        {
            self.warn(self.trace.line, warning);
        }
    }

    fn judge_command(&mut self, judgment: &mut Judgment, index: usize) {
        let tree = &judgment.tree;
        let (kind, parent) = (tree[index].kind, tree[index].parent);
        let site = self.site(tree, index);
        let input_doubt = tree
            .lineage(index)
            .find_map(|at| judgment.effects[at].input_doubt)
            .or_else(|| {
                // A tool's line is written in the here-document of the command that started it.
                let written = if kind == Kind::ToolLine {
                    parent
                } else {
                    index
                };
                self.note_missing_input(tree, written, site.line)
            });
        let has_failed = if index == ROOT {
            self.trace.has_failed
        } else {
            tree.has_failed(index)
        };
        self.observe(tree, index, &site);
        self.follow_failures(tree, index);

        let problem = if let Some(notice) = self.why_not_simulated(tree, index) {
            Some(self.report_untested(tree, index, site.clone(), &notice))
        } else if let Some(explanation) = self.unknown_behind(tree, index, &site) {
            self.report_unless_caused(&site, Status::Inconclusive, &explanation, &[]);
            self.state.ledger.current.cannot_pass = true;
            Some(site.line)
        } else {
            self.judge_result(judgment, index, &site, has_failed, input_doubt)
        };
        let tree = &judgment.tree;
        let call = &tree.calls[index];
        let mut effects = judgment.effects[index];
        effects.is_settled |= problem.is_some();
        effects.doubt = problem.or(effects.doubt);
        if problem.is_none() && index != ROOT {
            let inputs = needs::inputs(call, &tree[index].source);
            let gap = self
                .state
                .ledger
                .find_gap(&inputs)
                .filter(|_| kind != Kind::ToolLine);
            let is_guess =
                call.program() == "read" && self.trace.guessed_passwords.contains(&index);
            effects.doubt = gap
                .map(|(_, line)| line)
                .or(input_doubt)
                .or(effects.doubt)
                .or(is_guess.then_some(site.line));
            if !effects.is_held {
                self.set_status(&site, Status::Ran);
            }
            self.report_success(call, effects.doubt);
        } else if problem.is_some() {
            // The problem might be reported on a command inside this one.
            self.state.ledger.set_gaps(problem, needs::assigned(call));
        }

        let is_condition = tree.checks[index] != Check::None || kind == Kind::Header;
        if is_condition {
            let doubt = effects
                .doubt
                .or(self.made_up_value_in(call).map(|_| site.line));
            judgment.condition_doubt = doubt
                .or_else(|| self.note_optional_input(tree, index, site.line))
                .or(judgment.condition_doubt.filter(|it| *it == site.line));
            judgment.flow_doubt = judgment.flow_doubt.or(doubt);
        } else if call.is_launcher() {
            judgment.flow_doubt = judgment.flow_doubt.or(input_doubt);
        }
        judgment.effects[index] = effects;
        if index == ROOT {
            return;
        }
        let culprit = has_failed.then(|| culprit(judgment, index));
        let outer = &mut judgment.effects[parent];
        outer.is_settled |= effects.is_settled;
        outer.doubt = outer.doubt.or(effects.doubt);
        if matches!(kind, Kind::Stage | Kind::Substitution) {
            outer.input_doubt = outer.input_doubt.or(effects.doubt);
        }
        if has_failed || kind != Kind::Stage {
            outer.culprit = culprit;
        }
    }

    /// Reports the failure of `index` if it counts, and returns the line that it's reported on.
    fn judge_result(
        &mut self,
        judgment: &mut Judgment,
        index: usize,
        site: &Site,
        has_failed: bool,
        input_doubt: Option<usize>,
    ) -> Option<usize> {
        let tree = &judgment.tree;
        let command = &tree[index];
        let rejection = tree.rejection(index);
        let has_error = rejection.is_some() || tree.silent_failure(index).is_some();
        if let Some(reason) = self.trace.stopped.filter(|_| !has_error) {
            if index == ROOT && self.outcome.status < Status::Failed {
                self.report(site, Status::Inconclusive, reason);
            }
            if index == ROOT
                || command.status.is_none_or(|it| it == INTERRUPTED)
                    && command.kind != Kind::ToolLine
            {
                return Some(site.line);
            }
        }
        if !has_error && (!has_failed || judgment.effects[index].is_settled) {
            judgment.last_handled = judgment.last_handled.filter(|_| !site.is_cloudhsm);
            return None;
        }
        if self.is_excused(tree, index) {
            judgment.effects[index].is_settled = true;
            return None;
        }

        let is_wrong = rejection.is_some_and(|it| {
            // A script can check that the HSM rejects a short password.
            (coach::is_always_wrong(it) && it.reason != Reason::BadPasswordLength)
                || (outside::is_launch_failure(it) && tree.expected.is_none())
        });
        let counts = if is_wrong {
            true
        } else if site.is_cloudhsm && index != ROOT {
            judgment.effects[index].is_held = self.hold(tree, index, site, input_doubt);
            !judgment.effects[index].is_held
        } else if has_error {
            // A tool can report an error and still exit with 0, which no script would notice.
            !has_failed
                || match tree.check(index) {
                    Check::And => !tree.exits_on_error(index),
                    check => check == Check::None,
                }
        } else {
            self.counts_without_error(judgment, index)
        };
        if !counts {
            if tree.children[index].is_empty() && !passes_on_failure(&tree.calls[index])
                || has_error
            {
                judgment.last_handled = Some(index);
            }
            return None;
        }

        let cause = if has_error {
            index
        } else {
            culprit(judgment, index)
        };
        self.release(&self.site(tree, cause));
        let follows_condition = cause != index || passes_on_failure(&tree.calls[index]);
        let mut site = self.site(tree, self.caller_of_helper(tree, cause));
        let doubt = input_doubt
            .or(judgment.condition_doubt.filter(|_| follows_condition))
            .or_else(|| self.note_optional_input(tree, cause, site.line));
        if site.output.is_empty() && passes_on_failure(&tree.calls[index]) {
            site.output = excerpt::ending(match &*self.trace.output {
                "" => &self.previous_output,
                own => own,
            });
        }
        if !self.report_if_in_doubt(tree, cause, &site, doubt) {
            self.report(&site, Status::Failed, &self.explain(tree, cause));
        }
        Some(site.line)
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
        judgment.effects[index].culprit.or(trapped).unwrap_or(index)
    }
}
