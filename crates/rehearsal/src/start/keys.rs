//! Infers the keys that a runbook takes for granted, from the labels that it selects.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_cluster::{
    cloudhsm_cli::table,
    hsm::{Class, UserType},
};
use dojo_world::{World, keys};

use super::{
    SUBJECTS_MAX,
    choices::{Decisions, Guess},
    script::{Call, Script},
    users,
};
use crate::contents;

/// A command that selects a key.
struct Use<'a> {
    call: &'a Call,
    /// The option that has the label, such as `--wrapping-filter`.
    option: &'a str,
    /// Who's logged in.
    user: Option<String>,
    /// Whether an earlier command creates a key with this label.
    follows_creation: bool,
}

impl Use<'_> {
    /// Returns the type of key that the command needs, if it says.
    fn key_type(&self) -> Option<&'static str> {
        if self.option == "--payload-filter" {
            return None;
        }
        self.call
            .keywords()
            .map(str::to_lowercase)
            .find_map(|word| match word.trim_start_matches("attr.key-type=") {
                "ec" | "ecdsa" => Some("ec"),
                name if name.starts_with("rsa") || name == "generate-file" => Some("rsa"),
                _ => None,
            })
    }

    fn needs_public_key(&self) -> bool {
        self.call
            .has_any(&["attr.class=public-key", "pem", "pubkey"])
            || self.call.is_cli(&table::VERIFY)
            || self.option == "--wrapping-filter"
    }

    fn renames_key(&self) -> bool {
        self.call.option("--name") == Some("label")
    }
}

/// Returns the labels that `call` gives to keys.
fn new_labels(call: &Call) -> impl Iterator<Item = &str> {
    let options: &[&str] = if call.creates_key() {
        &["--label", "--public-label", "--private-label", "-l"]
    } else if call.option("--name") == Some("label") {
        &["--value"]
    } else {
        &[]
    };
    options.iter().filter_map(|option| call.option(option))
}

pub(super) fn assume(world: &mut World, script: &Script, decisions: &mut Decisions) {
    let mut uses: BTreeMap<&str, Vec<Use>> = BTreeMap::new();
    let mut created = BTreeSet::new();
    let mut user = None;
    for call in &script.calls {
        user = users::login(call, script).or(user);
        for (option, label) in call
            .selected_labels()
            .filter(|(_, it)| !it.contains(['$', '{']))
        {
            uses.entry(label).or_default().push(Use {
                call,
                option,
                user: user.clone(),
                follows_creation: created.contains(label),
            });
        }
        created.extend(new_labels(call));
    }
    for label in decisions.subjects("key:") {
        uses.entry(label).or_default();
    }

    let existing: BTreeSet<_> = contents::keys(world.cluster.current())
        .map(|key| key.label.clone())
        .collect();
    for (label, uses) in uses.into_iter().take(SUBJECTS_MAX) {
        let name = format!("key:{label}");
        let first = uses.iter().find(|it| !it.call.has("list"));
        let is_own = created.contains(label) && first.is_none_or(|it| it.follows_creation);
        // Rotation can move a key aside to free its label.
        let is_moved = first.is_some_and(Use::renames_key);
        let known = created
            .iter()
            .copied()
            .filter(|other| !(is_moved && *other == label));
        let mut guess = match decisions.chosen(&name) {
            _ if existing.contains(label) => Guess::Certain,
            Some("absent") => Guess::Certain,
            Some(_) => Guess::Invented,
            None if is_own => Guess::Certain,
            // A label that's computed as the runbook runs could be any label.
            None if created.iter().any(|it| it.contains('$')) => Guess::Doubtful,
            None => Guess::by_spelling(label, known.chain(existing.iter().map(String::as_str))),
        };
        let inferred = uses.iter().filter_map(Use::key_type).min().unwrap_or("aes");
        let key_type = decisions.chosen(&name).unwrap_or(inferred);
        if guess != Guess::Invented {
            if !is_own && !existing.contains(label) {
                let text = format!("There's no key labeled `{label}` at the start.");
                decisions.record(&name, "absent", text);
            }
        } else if let Some(owner) = add(world, label, key_type, &uses) {
            let text = format!(
                "`{owner}` owns an {} key labeled `{label}`.",
                key_type.to_uppercase()
            );
            decisions.record(&name, key_type, text);
        } else {
            guess = Guess::Doubtful;
        }
        decisions.guesses.insert(name, guess);
    }
}

/// Adds a key that permits every operation, and returns its owner. That's the first crypto user who
/// selects it.
fn add(world: &mut World, label: &str, key_type: &str, uses: &[Use]) -> Option<String> {
    let hsm = world.cluster.current().nodes().first()?.hsm();
    let users: Vec<_> = uses
        .iter()
        .filter_map(|it| hsm.user(UserType::Cu, it.user.as_ref()?))
        .collect();
    let any_user = hsm.users().iter().find(|it| it.user_type() == UserType::Cu);
    let owner = users
        .first()
        .copied()
        .or(any_user.map(Rc::as_ref))?
        .name()
        .to_owned();
    let mut others: BTreeSet<_> = users.iter().map(|user| user.name().to_owned()).collect();
    let is_shared_later = uses.iter().any(|it| it.call.has("share"));
    others.retain(|name| *name != owner && !is_shared_later);

    let permissions = match key_type {
        "aes" => "encrypt=true decrypt=true wrap=true unwrap=true sign=true verify=true",
        "rsa" => "sign=true decrypt=true unwrap=true",
        _ => "sign=true",
    };
    let has_public = uses.iter().any(Use::needs_public_key);
    let is_private = |it: &Use| it.call.has_any(&["sign", "--sign", "unwrap"]);
    let has_private = !has_public || uses.iter().any(is_private);
    for mut key in
        keys::from_description(&format!("{key_type}-1 new {owner} {permissions}"), world)?
    {
        let is_needed = match key.class {
            Class::Secret => true,
            Class::Public => has_public,
            Class::Private => has_private,
        };
        let own = Rc::make_mut(&mut key);
        label.clone_into(&mut own.label);
        own.shared_with.extend(others.iter().cloned());
        for hsm in world.hsms_mut().filter(|_| is_needed) {
            hsm.put_key(&key);
        }
    }
    Some(owner)
}
