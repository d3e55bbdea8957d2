//! The assumptions about a starting point, and the user's changes to them.

use std::collections::BTreeMap;

use dojo_cluster::{hsm::is_valid_user_name, service::network::is_region};
use dojo_machine::Flavour;
use dojo_world::Preset;
use serde::{Deserialize, Serialize};

use crate::spelling::{is_near, is_series};

const YES_OR_NO: &[&str] = &["yes", "no"];

/// Each assumption's allowed values. A name that ends in a colon is followed by its subject.
const OPTIONS: [(&str, &[&str]); 23] = [
    ("host", &["linux", "windows"]),
    (
        "cluster",
        &["none", "no-hsm", "uninitialized", "initialized", "active"],
    ),
    ("hsms", &["1", "2", "3"]),
    ("era", &["2023", "2026"]),
    ("backup", YES_OR_NO),
    ("client", &["sdk-3", "sdk-5", "both", "none"]),
    ("configured", YES_OR_NO),
    ("certificate", YES_OR_NO),
    ("roots", YES_OR_NO),
    ("pkcs11", YES_OR_NO),
    ("openssl-provider", YES_OR_NO),
    ("openssl-engine", YES_OR_NO),
    ("daemon", &["running", "stopped"]),
    ("path", YES_OR_NO),
    ("ubuntu", YES_OR_NO),
    ("quorum", YES_OR_NO),
    ("key-store", &["connected", "disconnected", "none"]),
    ("region", &[]),
    ("profile:", YES_OR_NO),
    ("id:", YES_OR_NO),
    ("user:", &["admin", "crypto-user", "absent"]),
    ("password:", &["runbook", "lab"]),
    ("key:", &["aes", "rsa", "ec", "absent"]),
];

fn options(name: &str) -> Option<&'static [&'static str]> {
    let kind = name.split_inclusive(':').next()?;
    let (_, options) = OPTIONS.iter().find(|(known, _)| *known == kind)?;
    (!name.ends_with(':')).then_some(options)
}

/// The parts of the starting point that the user has fixed. The rest is inferred. No assumption
/// takes a password as its value, so a rehearsal's choices are safe to save.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Choices {
    preset: Option<Preset>,
    flavour: Option<Flavour>,
    overrides: BTreeMap<String, String>,
}

impl Choices {
    /// Returns the preset that fixes the starting cluster, if any.
    pub const fn preset(&self) -> Option<Preset> {
        self.preset
    }

    /// Fixes the starting cluster. A preset replaces the choices for `cluster`, `hsms`, and `era`.
    pub fn set_preset(&mut self, preset: Option<Preset>) {
        self.preset = preset;
        self.overrides
            .retain(|name, _| preset.is_none() || !is_fixed_by_preset(name));
    }

    /// Returns the client instance's operating system, if the user chose one.
    pub const fn flavour(&self) -> Option<Flavour> {
        self.flavour
    }

    /// Chooses the client instance's operating system. With `None`, it's inferred.
    pub const fn set_flavour(&mut self, flavour: Option<Flavour>) {
        self.flavour = flavour;
    }

    /// Overrides an [`Assumption`], or restores it if `value` is empty. The name and value are
    /// checked when a rehearsal starts.
    pub fn set(&mut self, name: &str, value: &str) {
        self.overrides.remove(name);
        if name == "host" && (value.is_empty() || Flavour::find(value).is_some()) {
            self.flavour = Flavour::find(value);
        } else if !value.is_empty() {
            self.overrides.insert(name.to_owned(), value.to_owned());
        }
    }

    /// The messages don't quote a value, in case someone tries to pass a password this way.
    fn check(&self) -> Result<(), String> {
        for (name, value) in &self.overrides {
            let shown = name.escape_debug();
            let Some(options) = options(name) else {
                let names = OPTIONS
                    .map(|(name, _)| name.replace(':', ":NAME"))
                    .join(", ");
                return Err(format!(
                    "there's no assumption named '{shown}' (use one of {names})"
                ));
            };
            let problem = if name == "region" && !is_region(value) {
                "must be an AWS Region, such as us-east-1".to_owned()
            } else if !options.is_empty() && !options.contains(&value.as_str()) {
                format!("must be one of {}", options.join(", "))
            } else if name
                .strip_prefix("user:")
                .is_some_and(|user| !is_valid_user_name(user))
            {
                "needs a username of up to 31 letters, digits, and underscores".to_owned()
            } else if self.preset.is_some() && is_fixed_by_preset(name) {
                "can't be changed, because the preset determines it".to_owned()
            } else {
                continue;
            };
            return Err(format!("the assumption '{shown}' {problem}"));
        }
        Ok(())
    }
}

fn is_fixed_by_preset(name: &str) -> bool {
    ["cluster", "hsms", "era"].contains(&name)
}

/// Something that's taken to be true before the runbook's first step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Assumption {
    /// The name for [`Choices::set`], such as `cluster` or `user:payments`.
    pub name: String,
    /// The value in effect, whether it was inferred or chosen.
    pub value: String,
    /// The allowed values, or none for free text.
    pub options: Vec<String>,
    /// A sentence that states the assumption. It never includes a password.
    pub text: String,
}

/// How sure the starting point is about a user, key, or other resource that a runbook mentions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Guess {
    /// The runbook, the preset, or the user specified it.
    Certain,
    /// It exists, but its details are made up.
    Invented,
    /// It's missing or in the wrong state, but a real cluster might differ.
    Doubtful,
    /// It's missing, because the name or the order of the steps looks like a mistake.
    Mistake,
}

impl Guess {
    /// Judges a missing `name` against the names that the runbook creates or the cluster has.
    pub(super) fn by_spelling<'a>(name: &str, known: impl Iterator<Item = &'a str>) -> Self {
        let near: Vec<_> = known.filter(|other| is_near(name, other)).collect();
        if near.is_empty() {
            Self::Invented
        } else if near.iter().all(|other| is_series(name, other)) {
            Self::Doubtful
        } else {
            Self::Mistake
        }
    }
}

/// Collects assumptions, giving the user's choices priority over what's inferred.
pub(super) struct Decisions<'a> {
    pub choices: &'a Choices,
    pub assumptions: Vec<Assumption>,
    /// The guesses, by the name of the assumption that would settle each.
    pub guesses: BTreeMap<String, Guess>,
}

impl<'a> Decisions<'a> {
    pub(super) fn new(choices: &'a Choices) -> Result<Self, String> {
        choices.check()?;
        Ok(Self {
            choices,
            assumptions: Vec::new(),
            guesses: BTreeMap::new(),
        })
    }

    pub(super) fn chosen(&self, name: &str) -> Option<&'a str> {
        self.choices.overrides.get(name).map(String::as_str)
    }

    /// Returns what follows `prefix` in the names that the user has overridden.
    pub(super) fn subjects(&self, prefix: &str) -> Vec<&'a str> {
        self.choices
            .overrides
            .keys()
            .filter_map(|name| name.strip_prefix(prefix))
            .collect()
    }

    pub(super) fn record(&mut self, name: &str, value: &str, text: impl Into<String>) {
        let options = options(name).unwrap_or_default();
        self.assumptions.push(Assumption {
            name: name.to_owned(),
            value: value.to_owned(),
            options: options.iter().map(|&it| it.to_owned()).collect(),
            text: text.into(),
        });
    }

    /// Decides an assumption that has two options, and returns `true` for the first. `inferred` is
    /// `None` if it doesn't matter to the runbook. `texts` has a sentence for each option.
    pub(super) fn either(&mut self, name: &str, inferred: Option<bool>, texts: [&str; 2]) -> bool {
        let options = options(name).unwrap_or(YES_OR_NO);
        let decision = self
            .chosen(name)
            .map(|value| value == options[0])
            .or(inferred);
        if let Some(is_first) = decision {
            let index = usize::from(!is_first);
            self.record(name, options[index], texts[index]);
        }
        decision == Some(true)
    }
}
