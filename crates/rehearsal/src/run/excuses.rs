//! Holds each failed CloudHSM command until it's clear whether the failure was harmless.

use std::{mem, rc::Rc};

use dojo_base::{
    reason::Reason,
    record::{Check, Kind, ROOT},
};
use dojo_lab::ReplayRunner;

use super::{
    Need, StepRun, needs,
    reactions::{Branch, Reaction},
    site::Site,
    tree::Tree,
};
use crate::{Source, Status, invocation::Invocation};

const PRESENT: [Reason; 6] = [
    Reason::AlreadyActivated,
    Reason::AnchorExists,
    Reason::NameInUse,
    Reason::NoChange,
    Reason::ObjectExists,
    Reason::UserExists,
];

const ABSENT: [Reason; 5] = [
    Reason::BadObjectHandle,
    Reason::NoKey,
    Reason::NoObject,
    Reason::NotFound,
    Reason::UserMissing,
];

#[derive(Clone, Debug)]
pub(super) struct Pending {
    site: Site,
    explanation: String,
    needs: Vec<Need>,
    /// The user in `CLOUDHSM_PIN`.
    login: Option<String>,
    reason: Reason,
    attempts: usize,
    /// Whether a later step could try the same thing.
    could_recur: bool,
    /// Whether everything that the command names existed when it ran.
    had_targets: bool,
    reaction: Reaction,
}

impl Pending {
    fn call(&self) -> &Invocation {
        &self.site.calls[0]
    }

    fn deletes_nothing(&self) -> bool {
        ABSENT.contains(&self.reason) && self.call().mentions("delete")
    }

    /// Returns `true` if the script seems to treat the failure as the answer to a question.
    fn is_answer(&self) -> bool {
        let is_acted_on = self.reaction.acts_on_error
            || (self.reaction.acts_on_reply && ABSENT.contains(&self.reason))
            || (self.reaction.is_retry && self.attempts == 1);
        is_acted_on && !self.call().is_change()
    }

    fn is_redone_by(&self, call: &Invocation, login: Option<&String>) -> bool {
        let own = self.call();
        let is_fallback = self.reaction.is_retry || self.reaction.acts_on_error;
        (own.words == call.words && self.login.as_ref() == login)
            || (is_fallback
                && own.operation() == call.operation()
                && own.targets() == call.targets())
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Holds the failure of `index` if the script has noticed it or still could. Returns `false` if
    /// it has to be reported now.
    pub(super) fn hold(
        &mut self,
        tree: &Tree,
        index: usize,
        site: &Site,
        doubt: Option<usize>,
    ) -> bool {
        let mut reaction = Reaction::default();
        let is_hidden =
            |at: usize| tree[at].kind == Kind::Stage && !tree.has_failed(tree[at].parent);
        reaction.is_noticed = self.state.tolerates_errors
            && tree.has_failed(index)
            && !tree.lineage(index).any(is_hidden);
        reaction.trace(tree, index, tree.has_failed(index));
        let is_repeated = tree.calls[index + 1..]
            .iter()
            .any(|it| it.words == site.calls[0].words)
            || (self.state.read_as != Source::Runbook
                && self.state.source.matches(&site.written).nth(1).is_some());
        let is_read = !reaction.carriers.is_empty() || tree.check(index) == Check::Condition;
        if !(reaction.is_noticed || is_read || is_repeated) {
            return false;
        }

        let call = &tree.calls[index];
        let verb = call.operation().pop().unwrap_or_default();
        let mut failure = Pending {
            site: site.clone(),
            explanation: self.explain(tree, index),
            needs: self.needs(tree, index, site),
            login: self.login_of(tree, index),
            reason: tree.rejection(index).map_or_default(|it| it.reason),
            could_recur: tree[index].function.is_some()
                || self.state.source.matches(verb).nth(1).is_some(),
            attempts: 1,
            had_targets: self.targets_are(call, true),
            reaction,
        };
        let is_in_doubt = doubt.is_some()
            || !failure.deletes_nothing()
            || self.state.ledger.find_gap(&failure.needs).is_some();
        if is_in_doubt && self.report_if_in_doubt(tree, index, site, doubt) {
            return false;
        }
        let pending = &mut self.state.pending;
        let is_same = |it: &mut Pending| it.call().words == call.words && it.login == failure.login;
        if let Some(earlier) = pending.extract_if(.., is_same).next() {
            failure.attempts += earlier.attempts;
        }
        pending.push(failure);
        true
    }

    fn targets_are(&self, call: &Invocation, exists: bool) -> bool {
        (call.targets().iter()).all(|it| self.state.targets.get(it) == Some(&exists))
    }

    fn login_of(&self, tree: &Tree, index: usize) -> Option<String> {
        let own = tree.lineage(index).find_map(|at| tree.calls[at].login());
        own.map(str::to_owned).or(self.state.login.clone())
    }

    /// Shows the held failures a command that ran after them.
    pub(super) fn follow_failures(&mut self, tree: &Tree, index: usize) {
        let call = &tree.calls[index];
        if tree.is_cloudhsm(index) && !tree.has_failed(index) && tree.rejection(index).is_none() {
            if call.is_change() {
                self.state.has_changed = true;
                let exists = !call.mentions("delete");
                let states = call.targets().into_iter().map(|it| (it, exists));
                Rc::make_mut(&mut self.state.targets).extend(states);
            }
            let login = self.login_of(tree, index);
            let pending = &mut self.state.pending;
            for failure in pending.extract_if(.., |it| it.is_redone_by(call, login.as_ref())) {
                let line = failure.site.line;
                (self.outcome).note(&format!(
                    "The command on line {line} failed, and a later attempt succeeded."
                ));
            }
        }
        if index != ROOT && !self.state.pending.is_empty() {
            let source = &tree[index].source;
            let mut inputs = needs::inputs(call, source);
            // Arithmetic reads a variable without `$`.
            inputs.extend(needs::names(source).filter(|_| tree[index].kind == Kind::Header));
            for failure in &mut self.state.pending {
                failure.reaction.follow(tree, index, &inputs);
            }
        }
    }

    /// Returns why a failure is harmless, if that's already certain.
    fn excuse(&self, failure: &Pending) -> Option<&'static str> {
        let (reaction, call) = (&failure.reaction, failure.call());
        // Signing is work in itself, and only "it isn't there" is a sure reason to skip other work.
        let leaves_work = call.has_any(&["sign"])
            || (reaction.after_success == Some(Branch::Acts) && !ABSENT.contains(&failure.reason));
        let is_gone = failure.deletes_nothing()
            && (call.targets().iter()).all(|it| self.state.targets.contains_key(it))
            && (!failure.had_targets || self.targets_are(call, false));
        if reaction.after_success == Some(Branch::Fails) {
            Some("the script requires that")
        } else if failure.is_answer() && !leaves_work {
            Some("the script acts on that answer")
        } else if reaction.is_noticed && (is_gone || PRESENT.contains(&failure.reason)) {
            Some("there was nothing for it to do")
        } else {
            None
        }
    }

    /// Ends a statement, letting go of the failures that have turned out to be harmless.
    pub(super) fn excuse_failures(&mut self, tree: &Tree) {
        for mut failure in mem::take(&mut self.state.pending) {
            if let Some(excuse) = self.excuse(&failure) {
                let text = format!("This command failed, but {excuse}. {}", failure.explanation);
                self.set_status(&failure.site, Status::Ran);
                self.warn(failure.site.line, &text);
            } else {
                failure.reaction.end_statement(tree);
                self.state.pending.push(failure);
            }
        }
    }

    /// Lets go of the failure at `site`, because it's about to be reported.
    pub(super) fn release(&mut self, site: &Site) {
        (self.state.pending).retain(|it| it.site.line != site.line || it.site.calls != site.calls);
    }

    /// Reports the held failures whose output a failed command read, as one of its `needs`.
    pub(super) fn report_sources(&mut self, needs: &[Need]) {
        self.report_held(|it| needs.iter().any(|need| it.reaction.carriers.contains(need)));
    }

    /// Ends a step, reporting the failures that no later one could excuse.
    pub(super) fn report_unexcused(&mut self, is_last: bool) {
        let is_script = self.state.read_as != Source::Runbook;
        self.report_held(|it| {
            let could_change = it.could_recur || !it.reaction.carriers.is_empty();
            let could_be_created = it.deletes_nothing() && it.reaction.is_noticed;
            is_last || !(could_be_created || (is_script && could_change))
        });
    }

    fn report_held(&mut self, is_due: impl Fn(&Pending) -> bool) {
        let due: Vec<_> = self.state.pending.extract_if(.., |it| is_due(it)).collect();
        let mut has_failed = false;
        for failure in due {
            let sets_flag = failure.reaction.after_success == Some(Branch::Assigns);
            let (status, start) = if failure.deletes_nothing() && failure.reaction.is_noticed {
                let text = "Nothing creates what this deletes, so the name could be a typo. To find \
                            out, start from a state file that has it. ";
                (Status::Inconclusive, text)
            } else if failure.is_answer() || (sets_flag && failure.attempts == 1) {
                let text = "The rehearsal can't tell whether this is meant to fail. If it is, \
                            follow it with `&& exit 1`. ";
                (Status::Inconclusive, text)
            } else if failure.attempts > 1 {
                (Status::Failed, "Every attempt failed. ")
            } else {
                (Status::Failed, "")
            };
            // Any other cause was ruled out when the command ran.
            let needs = if has_failed { &*failure.needs } else { &[] };
            let explanation = format!("{start}{}", failure.explanation);
            self.report_unless_caused(&failure.site, status, &explanation, needs);
            has_failed |= status == Status::Failed;
        }
    }
}
