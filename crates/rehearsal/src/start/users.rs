//! Infers the HSM users and passwords that a runbook takes for granted.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::{
    hsm::{UserType, is_valid_user_name},
    secret::Secret,
    service::KMS_USER,
};
use dojo_world::{Tool, World};

use super::{
    SUBJECTS_MAX,
    choices::{Decisions, Guess},
    script::{Call, Script},
};
use crate::{
    contents,
    placeholders::key,
    spelling::{is_near, is_series},
};

/// The password of an assumed user if the runbook doesn't give one. It's also `admin`'s.
pub(super) const LAB_PASSWORD: &str = "co12345";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Verb {
    LogIn,
    Create,
    ChangePassword,
    Delete,
    Other,
}

/// A command's reference to a user.
struct Mention {
    verb: Verb,
    name: String,
    role: Option<UserType>,
    /// The password as written, so that two placeholders differ even if their values don't.
    password: Option<String>,
    is_on_request: bool,
}

fn role(word: &str) -> Option<UserType> {
    match word {
        "CO" | "PCO" | "admin" => Some(UserType::Co),
        "CU" | "crypto-user" => Some(UserType::Cu),
        _ => None,
    }
}

/// Reads the user that a command's arguments name.
fn in_arguments(call: &Call) -> Option<Mention> {
    let word = |index: usize| call.words.get(index).map(String::as_str);
    let (verb, kind, name, password) = if call.has("loginHSM") && call.has("-s") {
        let name = call.option("-s")?;
        (Verb::LogIn, call.option("-u"), name, call.option("-p"))
    } else if call.is_api("create-custom-key-store") {
        let password = call.option("--key-store-password")?;
        (Verb::LogIn, Some("CU"), KMS_USER, Some(password))
    } else if let Some(name) = call.option("--username") {
        if call.tool.is_none() && !["login", "user"].contains(&call.program()) {
            return None;
        }
        let verb = match call.option("user") {
            _ if call.has("login") => Verb::LogIn,
            Some(verb) if is_near(verb, "create") => Verb::Create,
            Some(verb) if is_near(verb, "change-password") => Verb::ChangePassword,
            Some("delete") => Verb::Delete,
            _ => Verb::Other,
        };
        (verb, call.option("--role"), name, call.option("--password"))
    } else {
        let verb = match word(0)? {
            "loginHSM" => Verb::LogIn,
            "deleteUser" => Verb::Delete,
            "registerQuorumPubKey" => Verb::Other,
            verb if is_near(verb, "createUser") => Verb::Create,
            verb if is_near(verb, "changePswd") => Verb::ChangePassword,
            _ => return None,
        };
        let password = word(3).filter(|word| *word != "-hpswd");
        (verb, word(1), word(2)?, password)
    };
    Some(Mention {
        verb,
        name: name.to_owned(),
        role: kind.and_then(role),
        password: password.or(call.answer.as_deref()).map(str::to_owned),
        is_on_request: call.is_on_request,
    })
}

/// Reads a login of the form `NAME:PASSWORD`.
fn in_pin(call: &Call, script: &Script) -> Option<Mention> {
    let (pin, kind) = if call.program() == "pkcs11-tool" {
        let option = call.option("--pin").or(call.option("-p"));
        (option.or(call.answer.as_deref())?, Some("CU"))
    } else if call.openssl_module().is_some() {
        (call.pin.as_deref()?, Some("CU"))
    } else if call.tool == Some(Tool::Cli) && call.is_cloudhsm() && !call.has("interactive") {
        (call.pin.as_deref()?, call.role.as_deref())
    } else {
        return None;
    };
    let pin = match pin {
        "env:CLOUDHSM_PIN" => call.pin.as_deref()?,
        pin => pin,
    };
    let pin = if pin.contains(':') {
        pin.to_owned()
    } else {
        script.reveal(pin)?
    };
    let (name, password) = pin.split_once(':').filter(|(name, _)| *name != "env")?;
    Some(Mention {
        verb: Verb::LogIn,
        name: script.reveal(name)?,
        role: role(kind.unwrap_or(if name == "admin" { "CO" } else { "CU" })),
        password: Some(password.to_owned()),
        is_on_request: call.is_on_request,
    })
}

fn mentions(call: &Call, script: &Script) -> impl Iterator<Item = Mention> + use<> {
    in_pin(call, script).into_iter().chain(in_arguments(call))
}

/// Returns the user that `call` logs in as.
pub(super) fn login(call: &Call, script: &Script) -> Option<String> {
    let login = mentions(call, script).find(|it| it.verb == Verb::LogIn)?;
    Some(login.name)
}

/// Adds the assumed users to an active cluster, and returns the passwords that it gave them.
pub(super) fn assume(
    world: &mut World,
    script: &Script,
    decisions: &mut Decisions,
) -> BTreeMap<String, String> {
    let mut passwords = BTreeMap::new();
    let mut mentions: Vec<_> = script
        .calls
        .iter()
        .flat_map(|call| mentions(call, script))
        .collect();
    mentions.extend(decisions.subjects("user:").into_iter().map(|name| Mention {
        verb: Verb::Other,
        name: name.to_owned(),
        role: None,
        password: None,
        is_on_request: true,
    }));
    let mut seen = BTreeSet::new();
    let firsts = mentions
        .iter()
        .enumerate()
        .filter(|(_, it)| is_valid_user_name(&it.name) && seen.insert(&it.name));
    let existing: BTreeSet<_> = contents::users(world.cluster.current())
        .filter(|user| user.user_type() != UserType::Au)
        .map(|user| user.name().to_lowercase())
        .collect();
    let mut has_password = BTreeSet::new();
    for (index, mention) in firsts.take(SUBJECTS_MAX) {
        let name = &mention.name;
        let assumption = format!("user:{name}");
        let mut guess = Guess::Certain;
        if !world.cluster.current().has_user(name) {
            if mention.verb != Verb::Create && decisions.chosen(&assumption).is_none() {
                // Deleting a user that was invented for the purpose says nothing about a preset.
                let mut own = mentions.iter().filter(|it| it.name == *name);
                let is_only_deleted = own.all(|it| it.verb == Verb::Delete);
                guess = if is_only_deleted && decisions.choices.preset().is_some() {
                    Guess::Mistake
                } else {
                    guess_at(&mentions, index, &existing)
                };
            }
            let inferred = mention.role.filter(|_| guess == Guess::Invented);
            decide_user(world, mention, inferred, decisions);
        }
        decisions.guesses.insert(assumption, guess);
        if world.cluster.current().has_user(name)
            && has_password.insert(name.to_lowercase())
            && let Some(written) = first_password(&mentions, name)
            && let Some(password) = script
                .reveal(written)
                .filter(|it| (7..=32).contains(&it.len()))
        {
            // Only a placeholder can override a preset's password.
            let is_fixed = decisions.choices.preset().is_some()
                && existing.contains(&name.to_lowercase())
                && password == written;
            decide_password(world, name, &password, is_fixed, decisions);
            passwords.insert(name.clone(), password);
        }
    }
    passwords
}

/// Judges whether the missing user at `index` could be a typo, or one that the runbook creates.
fn guess_at(mentions: &[Mention], index: usize, existing: &BTreeSet<String>) -> Guess {
    let user = &mentions[index];
    let is_distinct = |other: &Mention| {
        is_series(&user.name, &other.name)
            || (user.role != other.role && key(&user.name) != key(&other.name))
    };
    let (earlier, later) = mentions.split_at(index);
    let is_computed = |it: &Mention| it.verb == Verb::Create && it.name.contains('$');
    let earlier_rivals = earlier
        .iter()
        .filter(|it| it.verb == Verb::Create || !is_distinct(it));
    // A rollback can recreate a user that the runbook deleted.
    let later_rivals = later.iter().filter(|it| {
        it.verb == Verb::Create && it.is_on_request == user.is_on_request && !is_distinct(it)
    });
    let rivals = earlier_rivals
        .chain(later_rivals)
        .map(|it| it.name.as_str());
    let originals = existing
        .iter()
        .map(String::as_str)
        .filter(|it| *it != "admin" || !is_series(&user.name, it));
    match Guess::by_spelling(&user.name, rivals.chain(originals)) {
        Guess::Invented if user.role.is_none() || earlier.iter().any(is_computed) => {
            Guess::Doubtful
        }
        guess => guess,
    }
}

fn decide_user(
    world: &mut World,
    mention: &Mention,
    inferred: Option<UserType>,
    decisions: &mut Decisions,
) {
    let name = &mention.name;
    let assumption = format!("user:{name}");
    let chosen = decisions.chosen(&assumption);
    if mention.verb == Verb::Create && chosen.is_none() {
        return;
    }
    let role = chosen.map_or(inferred, role);
    let (value, text) = match role {
        Some(UserType::Cu) => ("crypto-user", format!("The crypto user `{name}` exists.")),
        Some(_) => ("admin", format!("The admin `{name}` exists.")),
        None => (
            "absent",
            format!("There's no user named `{name}` at the start."),
        ),
    };
    decisions.record(&assumption, value, text);
    if let Some(role) = role {
        let secret = Secret::new(&world.salt, LAB_PASSWORD);
        for hsm in world.hsms_mut() {
            hsm.set_user_password(role, name, secret.clone());
        }
    }
}

/// Returns the first password that `name` logs in with, if the user could have it at the start.
fn first_password<'a>(mentions: &'a [Mention], name: &str) -> Option<&'a str> {
    let is_own = |it: &&Mention| it.name.eq_ignore_ascii_case(name);
    let own = || mentions.iter().filter(is_own);
    let sets = |it: &&Mention| matches!(it.verb, Verb::Create | Verb::ChangePassword);
    let login = own()
        .take_while(|it| !sets(it))
        .find(|it| it.verb == Verb::LogIn && it.password.is_some())?;
    let written = login.password.as_deref()?;
    // Only the first change counts, because a later one can restore the original password.
    let is_set_later = own()
        .find(sets)
        .is_some_and(|it| it.is_on_request == login.is_on_request && it.password == login.password);
    let is_preco_default = name.eq_ignore_ascii_case("admin") && written == "password";
    (!is_set_later && !is_preco_default).then_some(written)
}

fn decide_password(
    world: &mut World,
    name: &str,
    password: &str,
    is_fixed: bool,
    decisions: &mut Decisions,
) {
    let secret = Secret::new(&world.salt, password);
    let cluster = world.cluster.current();
    let copies = || contents::users(cluster).filter(|it| it.name().eq_ignore_ascii_case(name));
    let first = copies().next().cloned();
    let Some(original) = first.filter(|user| user.user_type() != UserType::Au) else {
        return;
    };
    let texts: [&str; 2] = [
        &format!("The first password that `{name}` logs in with is correct."),
        &format!("`{name}` has the lab's usual password."),
    ];
    // The assumption is listed either way, so that the list doesn't reveal a preset's password.
    if decisions.either(&format!("password:{name}"), Some(!is_fixed), texts)
        && !copies().any(|user| user.has_password(&secret))
    {
        let (role, name) = (original.user_type(), original.name());
        for hsm in world.hsms_mut() {
            // HSMs that are out of sync stay that way.
            if hsm
                .user(role, name)
                .is_some_and(|user| user.shares_password(&original))
            {
                hsm.set_user_password(role, name, secret.clone());
            }
        }
    }
}
