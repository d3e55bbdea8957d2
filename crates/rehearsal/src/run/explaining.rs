//! Says why a command failed.

use dojo_base::{console::TIME_SKIPPED, event::Rejection, reason::Reason};
use dojo_cluster::{
    hsm::is_valid_user_name,
    service::{KMS_USER, KeyStore},
};
use dojo_lab::{ReplayRunner, course::Scene};

use super::{Need, StepRun, coach, needs, site::Site, tree::Tree};
use crate::{Source, Status, document::STRAY_OPTION};

const POWERSHELL: &str = "The lab simulates only a little of PowerShell, so this may work on a real \
    machine. To test the script there, use `hsm-dojo install`.";

const GUESSED: &str =
    "The rehearsal guessed that this block has commands. Label it `shell` or `output`.";

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Reports a failure that might not be the runbook's fault. Returns `false` if it is.
    pub(super) fn report_if_in_doubt(
        &mut self,
        tree: &Tree,
        index: usize,
        site: &Site,
        doubt: Option<usize>,
    ) -> bool {
        let rejection = tree.rejection(index);
        let is_miscopied = tree.copy_mistake().is_some();
        if self.step.is_guess && !site.is_cloudhsm && rejection.is_some() && !is_miscopied {
            self.report(site, Status::Inconclusive, GUESSED);
            return true;
        } else if is_miscopied
            || self.has_impossible_user(tree, index)
            || rejection.is_some_and(|it| coach::is_misspelled(it) || it.command.starts_with('-'))
        {
            return false;
        }
        let needs = self.needs(tree, index, site);
        self.report_sources(&needs);
        if self.state.ledger.find_gap(&needs).is_some() {
            self.report_unless_caused(site, Status::Inconclusive, "", &needs);
        } else if let Some(line) = doubt {
            self.report_dependent(site, "a result", line);
        } else if let Some(text) = self.missing_from_caller(tree, index) {
            let line = self.note_input(site.line, text);
            self.report_dependent(site, "a result", line);
        } else if self.state.read_as != Source::Runbook
            && self.is_at_powershell()
            && rejection.is_none_or(|it| it.program == "shell")
        {
            self.report(site, Status::Inconclusive, POWERSHELL);
        } else if let Some((status, explanation)) = self.guess_behind(tree, index) {
            self.report_unless_caused(site, status, &self.mask(&explanation), &[]);
        } else {
            return false;
        }
        true
    }

    fn has_impossible_user(&self, tree: &Tree, index: usize) -> bool {
        needs::users(&tree.calls[index], &tree[index].events).any(|name| {
            regex!(r"^\w[\w.-]*$").is_match(name)
                && !is_valid_user_name(name)
                && self.state.source.contains(name)
        })
    }

    /// Names the operation that a script didn't wait for, if that could be why `index` failed.
    fn wait_behind(&self, tree: &Tree, index: usize) -> Option<String> {
        let could_be = |it: &Rejection| {
            needs::of_rejection(it.reason).is_none_or(|needs| needs.contains(&Need::Wait))
                && !coach::is_misspelled(it)
        };
        self.missing_wait()
            .filter(|_| tree.rejection(index).is_none_or(could_be))
    }

    pub(super) fn explain(&self, tree: &Tree, index: usize) -> String {
        let (command, rejection) = (&tree[index], tree.rejection(index));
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
        let parts = [diagnosis, details, hint, self.wait_behind(tree, index)];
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
        let status = if is_guess {
            Status::Inconclusive
        } else {
            Status::Failed
        };
        let explanation = "The key store failed to connect. Check that AWS KMS has the current \
            password for `kmsuser`, and that `kmsuser` is logged out.";
        let needs = [Need::User(KMS_USER.to_owned()), Need::Cluster];
        self.report_unless_caused(&self.site(tree, index), status, explanation, &needs);
    }
}
