//! Holds a failed CloudHSM command until it's clear whether the failure was harmless.
//!
//! What the script does about the failure is never interpreted.

use std::{mem, rc::Rc};

use dojo_base::{reason::Reason, record::Check};
use dojo_lab::ReplayRunner;

use super::{StepRun, blame::Diagnosis, coach, site::Site, tree::Tree};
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

const HANDLED: &str = "The document tests for this failure or captures the reply, and a rehearsal \
    doesn't judge what it does then.";

#[derive(Clone, Debug)]
pub(super) struct Pending {
    site: Site,
    diagnosis: Diagnosis,
    /// The user in `CLOUDHSM_PIN`.
    login: Option<String>,
    /// Whether the rejection says that there was nothing to do.
    is_done: bool,
    /// Whether a later step could run the same command.
    could_recur: bool,
}

impl Pending {
    fn is_for(&self, call: &Invocation, login: Option<&String>) -> bool {
        self.site.calls[0].words == call.words && self.login.as_ref() == login
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Holds the failure of `index`. Returns `false` if it has to be reported now.
    pub(super) fn hold(&mut self, tree: &Tree, index: usize, site: &Site) -> bool {
        let (call, rejection) = (&tree.calls[index], tree.rejection(index));
        let is_script = self.state.read_as != Source::Runbook;
        // A script can check that the HSM rejects a short password.
        let is_impossible = rejection
            .is_some_and(|it| coach::is_always_wrong(it) && it.reason != Reason::BadPasswordLength);
        let is_tested = tree.check(index) != Check::None && !is_impossible;
        let is_handled = is_tested || (is_script && tree.is_captured(index));
        let is_done = (is_script || is_tested)
            && rejection.is_some_and(|it| self.is_aim_met(call, it.reason));
        let is_repeated = (tree.calls[index + 1..].iter()).any(|it| it.words == call.words)
            || (is_script && self.state.source.matches(&site.written).nth(1).is_some());
        if !(is_handled || is_done || is_repeated) {
            return false;
        }

        let mut diagnosis = self.diagnose(tree, index, site);
        if !is_done && (diagnosis.gap.as_ref()).is_some_and(|it| it.line == site.line) {
            return false;
        }
        if is_handled && diagnosis.status == Status::Failed {
            diagnosis.status = Status::Inconclusive;
            diagnosis.explanation = format!("{} {HANDLED}", diagnosis.explanation);
        }
        if is_done {
            diagnosis.explanation = self.explain(tree, index);
        }
        let verb = call.operation().pop().unwrap_or_default();
        let has_second_use =
            tree[index].function.is_some() || self.state.source.matches(verb).nth(1).is_some();
        let login = self.login_of(tree, index);
        (self.state.pending).retain(|it| !it.is_for(call, login.as_ref()));
        self.state.pending.push(Pending {
            site: site.clone(),
            diagnosis,
            login,
            is_done,
            could_recur: is_script && has_second_use,
        });
        true
    }

    /// Deleting a name that the document never creates could be a typo, so that doesn't count.
    fn is_aim_met(&self, call: &Invocation, reason: Reason) -> bool {
        let is_gone = |name: &String| {
            self.state.overview.names.contains(name) && self.state.targets.get(name) != Some(&true)
        };
        let names = call.targets();
        PRESENT.contains(&reason)
            || (ABSENT.contains(&reason)
                && call.mentions("delete")
                && !names.is_empty()
                && names.iter().all(is_gone))
    }

    fn login_of(&self, tree: &Tree, index: usize) -> Option<String> {
        let own = tree.lineage(index).find_map(|at| tree.calls[at].login());
        own.map(str::to_owned).or(self.state.login.clone())
    }

    /// Takes note of a CloudHSM command that succeeded, which excuses its earlier failures.
    pub(super) fn note_success(&mut self, tree: &Tree, index: usize) {
        let call = &tree.calls[index];
        if call.is_change() {
            self.state.has_changed = true;
            let exists = !call.mentions("delete");
            let states = call.targets().into_iter().map(|it| (it, exists));
            Rc::make_mut(&mut self.state.targets).extend(states);
        }
        let login = self.login_of(tree, index);
        let pending = &mut self.state.pending;
        for failure in pending.extract_if(.., |it| it.is_for(call, login.as_ref())) {
            let line = failure.site.line;
            (self.outcome).note(&format!(
                "The command on line {line} failed, and a later attempt succeeded."
            ));
        }
    }

    /// Ends a statement that the script carries on from.
    pub(super) fn excuse_what_was_done(&mut self) {
        let pending = mem::take(&mut self.state.pending).into_iter();
        let (done, rest): (Vec<_>, _) = pending.partition(|it| it.is_done);
        self.state.pending = rest;
        for Pending {
            site, diagnosis, ..
        } in done
        {
            let cause = diagnosis.explanation;
            let text = format!("This command failed, but there was nothing for it to do. {cause}");
            self.state.has_changed = true;
            self.set_status(&site, Status::Ran);
            self.warn(site.line, &text);
        }
    }

    /// Lets go of the failure at `site`, because it's about to be reported.
    pub(super) fn release(&mut self, site: &Site) {
        (self.state.pending).retain(|it| it.site.line != site.line || it.site.calls != site.calls);
    }

    /// Ends a step, reporting the failures that no later one could excuse.
    pub(super) fn report_unexcused(&mut self, is_last: bool) {
        let pending = &mut self.state.pending;
        let due: Vec<_> = (pending.extract_if(.., |it| is_last || !it.could_recur)).collect();
        for Pending {
            site, diagnosis, ..
        } in due
        {
            self.report(&site, diagnosis);
        }
    }
}
