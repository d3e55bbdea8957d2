//! Recognizes a failure that comes from an assumption, an answered prompt, or a filled placeholder.

use dojo_base::{event::Rejection, reason::Reason};
use dojo_cluster::{hsm::is_valid_user_name, secret::Secret};
use dojo_lab::ReplayRunner;
use dojo_world::COPY_PASSWORD;

use super::{StepRun, coach, outside, tree::Tree};
use crate::{Status, contents, invocation::Invocation, placeholders, start::Guess};

/// The errors that no argument's value could cause or prevent.
const ABOUT_STATE: [Reason; 9] = [
    Reason::LimitedMode,
    Reason::LoggedIn,
    Reason::NoDaemon,
    Reason::NoHsm,
    Reason::NotActivated,
    Reason::NotLoggedIn,
    Reason::NotPermitted,
    Reason::UserTypeDenied,
    Reason::WrongState,
];

const ABOUT_QUORUM: [Reason; 7] = [
    Reason::ApprovalFile,
    Reason::ApprovalTooFew,
    Reason::ApproverUnknown,
    Reason::BadMValue,
    Reason::QuorumMissing,
    Reason::TokenMissing,
    Reason::TokenNotNeeded,
];

/// The errors that could mean that the lab picked the wrong subnet, zone, or key.
const ABOUT_PICKS: [Reason; 6] = [
    Reason::Ec2,
    Reason::KeyAccessDenied,
    Reason::KeyType,
    Reason::KeyUseDenied,
    Reason::NoSubnet,
    Reason::Subnets,
];

const UNKNOWN_PASSWORD: &str =
    "The runbook doesn't give this password, and the rehearsal doesn't know it.";

#[derive(Clone, Copy)]
struct Failure<'a> {
    call: &'a Invocation,
    rejection: Option<&'a Rejection>,
}

impl Failure<'_> {
    fn is_about(self, reasons: &[Reason]) -> bool {
        self.rejection
            .is_some_and(|it| reasons.contains(&it.reason))
    }
}

/// A user or key that a command failed to find.
struct Missing<'a> {
    name: &'a str,
    /// How the user can add it to the starting point.
    advice: String,
    guess: Guess,
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Returns a status and an explanation if a guess could be why `index` failed.
    pub(super) fn guess_behind(&self, tree: &Tree, index: usize) -> Option<(Status, String)> {
        let failure = Failure {
            call: &tree.calls[index],
            rejection: tree.rejection(index),
        };
        let missing = self.missing(tree, index);
        let has_made_up_password = self.trace.guessed_passwords.contains(&index)
            || (missing.is_none()
                && self.state.has_stand_in_password
                && failure.is_about(&[Reason::LoginFailure]));
        let explanation = if has_made_up_password
            && failure.is_about(&[Reason::LoginFailure, Reason::WrongPassphrase])
        {
            Some(UNKNOWN_PASSWORD.to_owned())
        } else if let Some(missing) = missing.filter(|it| it.guess == Guess::Doubtful) {
            Some(format!(
                "The rehearsal can't tell whether `{}` exists or is a typo. If it exists, {}.",
                missing.name, missing.advice
            ))
        } else {
            self.copied_password_behind(tree, index)
                .or_else(|| self.value_behind(failure))
                .or_else(|| self.key_behind(failure))
                .or_else(|| self.policy_behind(failure))
        };
        match explanation {
            Some(explanation) => Some((Status::Inconclusive, explanation)),
            None => outside::taken_for_granted(self.state, failure.rejection, failure.call)
                .map(|text| (Status::NotSimulated, text)),
        }
    }

    /// Explains a failed login by a user who still has the made-up password from an import.
    fn copied_password_behind(&self, tree: &Tree, index: usize) -> Option<String> {
        let world = self.state.lab.world();
        let rejection = tree.rejection(index)?;
        if world.import.is_none() || rejection.reason != Reason::LoginFailure {
            return None;
        }
        let made_up = Secret::new(&world.salt, COPY_PASSWORD);
        let mut names = coach::users(&tree.calls[index], &tree[index].events);
        let name = names.find(|name| {
            contents::users(world.cluster.current())
                .any(|user| user.name() == *name && user.has_password(&made_up))
        })?;
        Some(format!(
            "This is a copy of a real cluster, so `{name}` has the made-up password \
             `{COPY_PASSWORD}`."
        ))
    }

    fn value_behind(&self, failure: Failure) -> Option<String> {
        let is_suspect = |part: &&str| {
            failure.is_about(&ABOUT_PICKS)
                || (failure.is_about(&[Reason::NotFound])
                    && part.starts_with("subnet-")
                    && self.trace.output.contains(part))
        };
        let picked = || {
            let parts = failure.call.arguments().iter().flat_map(|it| it.split('='));
            parts
                .filter(is_suspect)
                .find_map(|part| self.state.picked.get(part).cloned())
        };
        let made_up = self
            .made_up_value_in(failure.call)
            .filter(|_| !failure.is_about(&ABOUT_STATE));
        let name = made_up.or_else(picked)?;
        Some(format!(
            "This failed with the value that the rehearsal made up for `{name}`, so {}.",
            self.state.launch.interface.fill_in_value()
        ))
    }

    fn key_behind(&self, failure: Failure) -> Option<String> {
        let is_invented = |label: &str| {
            self.guess(&format!("key:{label}")) == Guess::Invented && self.has_key(label)
        };
        if failure.is_about(&[Reason::UserOwnsKeys]) {
            let mut labels = self
                .state
                .guesses
                .keys()
                .filter_map(|it| it.strip_prefix("key:"));
            let text = "The rehearsal guessed who owns the existing keys. To test this, start from a state file.";
            return labels.any(is_invented).then(|| text.to_owned());
        }
        let is_unrelated = failure.is_about(&ABOUT_STATE)
            || failure.is_about(&[Reason::FileRead, Reason::FileWrite, Reason::UserMissing])
            || failure.rejection.is_some_and(coach::is_always_wrong);
        let (_, label) = failure
            .call
            .selected_labels()
            .find(|(_, label)| !is_unrelated && is_invented(label))?;
        Some(format!(
            "The rehearsal made up the attributes of `{label}`. To test this, start from a state \
             file that has the key."
        ))
    }

    /// Checks for a failure that comes from an assumed quorum policy or key store.
    fn policy_behind(&self, failure: Failure) -> Option<String> {
        let call = failure.call;
        let mut signing_keys = ["-inkey", "-sign"].iter().filter_map(|it| call.option(it));
        let needs_approvers = failure.is_about(&ABOUT_QUORUM)
            || call.has_any(&["--approval", "approveToken"])
            || (call.program() == "openssl" && signing_keys.any(|path| !self.state.has_file(path)));
        let account = self.state.lab.world().account();
        let has_store = account.is_some_and(|it| !it.key_stores.is_empty());
        let store = self.guess("key-store");
        let lacks_store = store == Guess::Doubtful || (store == Guess::Invented && has_store);
        // Looking up a store under a name that the rehearsal didn't guess gives no ID.
        let is_not_found = failure.is_about(&[Reason::NotFound])
            || matches!(call.option("--custom-key-store-id"), Some("" | "None"));
        let text = if needs_approvers && self.guess("quorum") != Guess::Certain {
            "The rehearsal doesn't have your quorum policy or the approvers' keys. To test this, \
             start from a state file."
        } else if store == Guess::Doubtful
            && call.has("kms")
            && failure.is_about(&[Reason::WrongState])
        {
            &format!(
                "The runbook doesn't disconnect the key store. If it starts that way, {}.",
                self.state.launch.interface.assume("key-store=disconnected")
            )
        } else if lacks_store && call.has("kms") && is_not_found {
            "The rehearsal assumes at most one key store, with no KMS keys in it."
        } else {
            return None;
        };
        Some(text.to_owned())
    }

    /// Explains why the step's check could fail through no fault of the runbook's.
    pub(super) fn guess_behind_check(&self) -> Option<String> {
        if let Some(name) = &self.made_up_value {
            return Some(format!(
                "The rehearsal made up a value for `{name}`, so {}.",
                self.state.launch.interface.fill_in_value()
            ));
        }
        let commands = self.step.commands.iter().filter(|_| self.state.is_inferred);
        let names: Vec<_> = commands
            .flat_map(|it| placeholders::variables(&it.text))
            .collect();
        let supplied = self
            .values
            .keys()
            .filter_map(|key| self.placeholders.by_key.get(key));
        let mut compared =
            supplied.filter(|it| !it.is_secret && names.iter().any(|name| it.is_named(name)));
        Some(format!(
            "Your value for `{}` might not describe the cluster and client that the rehearsal assumed.",
            compared.next()?.name
        ))
    }

    fn guess(&self, assumption: &str) -> Guess {
        self.state
            .guesses
            .get(assumption)
            .copied()
            .unwrap_or(Guess::Certain)
    }

    /// Says how to overrule a guess that the runbook made a mistake.
    pub(super) fn hint(&self, tree: &Tree, index: usize) -> Option<String> {
        let missing = self.missing(tree, index)?;
        (missing.guess == Guess::Mistake)
            .then(|| format!("If `{}` already exists, {}.", missing.name, missing.advice))
    }

    fn missing<'t>(&self, tree: &'t Tree, index: usize) -> Option<Missing<'t>> {
        let call = &tree.calls[index];
        let (kind, name, value) = match tree.rejection(index)?.reason {
            Reason::UserMissing | Reason::LoginFailure => {
                let name = coach::users(call, &tree[index].events)
                    .find(|it| !self.state.cluster().has_user(it) && is_valid_user_name(it))?;
                let is_admin = call.option("--role") == Some("admin") || call.has("CO");
                ("user", name, if is_admin { "admin" } else { "crypto-user" })
            }
            Reason::NoKey | Reason::NoObject => {
                let (_, label) = call.selected_labels().find(|(_, it)| !self.has_key(it))?;
                ("key", label, "aes")
            }
            _ => return None,
        };
        // The starting point has no guess about a name that's computed as the runbook runs.
        let is_open = self.state.is_inferred && self.state.starts_active;
        let unseen = if is_open {
            Guess::Doubtful
        } else {
            Guess::Certain
        };
        let guess = self.state.guesses.get(&format!("{kind}:{name}"));
        let assumption = format!("{kind}:{name}={value}");
        Some(Missing {
            name,
            advice: self.state.launch.interface.assume(&assumption),
            guess: guess.copied().unwrap_or(unseen),
        })
    }

    fn has_key(&self, label: &str) -> bool {
        contents::keys(self.state.cluster()).any(|key| key.label == label)
    }

    /// Returns the name of a placeholder whose made-up value `call` reads. A file that the runbook
    /// has created is as good as a real one.
    pub(super) fn made_up_value_in(&self, call: &Invocation) -> Option<String> {
        if self.state.made_up.is_empty() {
            return None;
        }
        let written = ["-out", "-keyout"].map(|option| call.option(option));
        let words = call.words.iter().chain(&call.inputs);
        let words = words.filter(|word| !written.contains(&Some(word.as_str())));
        let words = words.filter_map(|word| match word.strip_prefix('-') {
            Some(option) => Some(option.split_once('=')?.1),
            None => Some(word.as_str()),
        });
        let parts = words.flat_map(|word| {
            word.split(['=', ',', ':', '/', ' '])
                .chain(word.split(|c: char| !c.is_alphanumeric()))
        });
        let mut found = parts.filter_map(|part| self.state.made_up.get_key_value(part));
        let (_, name) = found
            .find(|(value, _)| !self.state.has_file(value) && !self.state.has_directory(value))?;
        Some(name.clone())
    }
}
