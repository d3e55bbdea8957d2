//! Says why a command failed, and whether that's certainly the document's fault.

use dojo_base::{console::TIME_SKIPPED, reason::Reason, record::Kind};
use dojo_cluster::{hsm::is_valid_user_name, service::KeyStore};
use dojo_lab::{ReplayRunner, course::Scene};

use super::{
    StepRun,
    blame::Diagnosis,
    coach,
    gaps::{Gap, GapKind},
    site::Site,
    tree::Tree,
};
use crate::{Source, Status, document::STRAY_OPTION};

const POWERSHELL: &str = "The lab simulates only a little of PowerShell, so this may work on a real \
    machine. To test the script there, use `hsm-dojo install`.";

const ZERO: &str = "`(( ))` has status 1 when its result is 0, and that ends a script that uses \
    `set -e`. Use an assignment such as `n=$((n + 1))` instead.";

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Decides what the failure of `index` shows.
    pub(super) fn diagnose(&self, tree: &Tree, index: usize, site: &Site) -> Diagnosis {
        let rejection = tree.rejection(index);
        let is_powershell = self.state.read_as != Source::Runbook
            && self.is_at_powershell()
            && rejection.is_none_or(|it| it.program == "shell");
        let guessed = |status, text: &str| {
            let gap = Gap {
                has_remedy: status == Status::Inconclusive,
                ..Gap::new(site.line, GapKind::Failure, self.mask(text))
            };
            Diagnosis::of_gap(status, gap)
        };
        let lack = || {
            (self.missing_file(tree, index, site.line))
                .or_else(|| self.missing_from_caller(tree, index, site.line))
        };
        if self.is_wrong_as_written(tree, index, site) {
            Diagnosis::certain(self.explain(tree, index))
        } else if is_powershell {
            guessed(Status::Inconclusive, POWERSHELL)
        } else if let Some((status, text)) = self.guess_behind(tree, index) {
            guessed(status, &text)
        } else if let Some(gap) = lack() {
            Diagnosis::of_gap(Status::Inconclusive, gap)
        } else {
            self.unless_gap(self.explain(tree, index))
        }
    }

    /// Returns `true` if the command's own text would fail on every cluster.
    fn is_wrong_as_written(&self, tree: &Tree, index: usize, site: &Site) -> bool {
        let is_wrong = tree.rejection(index).is_some_and(|it| {
            let has_own_values =
                site.is_cloudhsm && self.made_up_value_in(&tree.calls[index]).is_none();
            it.command.starts_with('-')
                || (site.is_literal && coach::is_misspelled(it))
                || (site.is_literal && has_own_values && coach::is_always_wrong(it))
        });
        !self.step.is_guess
            && (is_wrong || tree.copy_mistake().is_some() || self.has_impossible_user(tree, index))
    }

    fn has_impossible_user(&self, tree: &Tree, index: usize) -> bool {
        coach::users(&tree.calls[index], &tree[index].events).any(|name| {
            regex!(r"^\w[\w.-]*$").is_match(name)
                && !is_valid_user_name(name)
                && self.state.source.contains(name)
        })
    }

    pub(super) fn explain(&self, tree: &Tree, index: usize) -> String {
        let (command, rejection) = (&tree[index], tree.rejection(index));
        if command.kind == Kind::Header && command.exits_on_error && rejection.is_none() {
            return ZERO.to_owned();
        }
        if let Some(mistake) = tree.copy_mistake() {
            return mistake.to_owned();
        }
        if rejection
            .is_some_and(|it| it.reason == Reason::CommandNotFound && it.command.starts_with('-'))
        {
            return STRAY_OPTION.to_owned();
        }
        if self.has_impossible_user(tree, index)
            && rejection.is_some_and(|it| it.reason != Reason::BadUserName)
        {
            return "A username can have only letters, digits, and underscores, up to 31 characters.".to_owned();
        }
        let scene = Scene::new(self.state.lab.world(), self.session());
        let diagnosis = rejection
            .and_then(|it| coach::explain(it, &command.events, &scene))
            .or_else(|| tree.silent_failure(index).map(str::to_owned));
        // A notice can add details that the catalog doesn't have, such as a file's encoding.
        let mut notices = command.notices.iter();
        let details = notices
            .rfind(|notice| !notice.starts_with(TIME_SKIPPED))
            .filter(|_| diagnosis.is_none() || !rejection.is_some_and(coach::is_always_wrong))
            .map(|notice| self.mask(notice));
        let hint = self.hint(tree, index).map(|text| self.mask(&text));
        let wait = (self.missing_wait()).filter(|_| !rejection.is_some_and(coach::is_always_wrong));
        let parts = [diagnosis, details, hint, wait];
        let parts: Vec<_> = parts.into_iter().flatten().collect();
        match tree.calls[index].program() {
            _ if !parts.is_empty() => parts.join(" "),
            _ if rejection.is_some_and(|it| it.reason == Reason::Syntax) => {
                "The shell can't parse this command.".into()
            }
            "exit" => "The script exits here with an error.".into(),
            "" => "The command exited with an error.".into(),
            program => self.mask(&format!("`{program}` exited with an error.")),
        }
    }

    /// Connecting a key store always succeeds at first, so this checks how it turned out.
    pub(super) fn check_key_store(&mut self, tree: &Tree) {
        let connects = tree
            .calls
            .iter()
            .rposition(|it| it.is_api("connect-custom-key-store"));
        let Some(index) = connects.filter(|at| !tree.has_failed(*at)) else {
            return;
        };
        // A script might not wait to find out.
        let mut later = self.state.lab.clone();
        later.wait_for_aws();
        let account = later.world().account();
        if !account.is_some_and(|it| it.key_stores.iter().any(KeyStore::has_failed)) {
            return;
        }
        let is_guess =
            self.state.guesses.contains_key("key-store") || self.state.has_stand_in_password;
        let text = "The key store failed to connect. Check that AWS KMS has the current password \
            for `kmsuser`, and that `kmsuser` is logged out.";
        let site = self.site(tree, index);
        if is_guess {
            let gap = Gap::new(site.line, GapKind::Failure, text);
            self.report_gap(&site, Status::Inconclusive, gap);
        } else {
            self.report(&site, self.unless_gap(text.to_owned()));
        }
    }
}
