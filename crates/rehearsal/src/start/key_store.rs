//! Infers the AWS KMS key store that a runbook takes for granted.

use std::collections::BTreeMap;

use dojo_cluster::{hsm::UserType, secret::Secret, service::KMS_USER};
use dojo_lesson::Stage;
use dojo_world::{
    World,
    account::{complete_stage, create_key_store},
};

use super::{
    choices::{Decisions, Guess},
    script::{Call, Script},
    users::LAB_PASSWORD,
};

const NAME: &str = "key-store";

fn infer(script: &Script) -> Option<&'static str> {
    let is_named = |call: &Call| call.is_cloudhsm() && call.mentions("--custom-key-store-");
    if !script.calls.iter().any(is_named) || script.any(|it| it.is_api("create-custom-key-store")) {
        return None;
    }
    let connects_first = script
        .before(|call| call.is_api("disconnect-custom-key-store"))
        .find(|call| changes_store(call))
        .is_some_and(|call| call.is_api("connect-custom-key-store"));
    Some(if connects_first {
        "disconnected"
    } else {
        "connected"
    })
}

fn changes_store(call: &Call) -> bool {
    call.is_api("connect-custom-key-store")
        || call.is_api("delete-custom-key-store")
        || call.has("--key-store-password")
}

/// `passwords` has the ones that the assumed users were given, by username.
pub(super) fn assume(
    world: &mut World,
    script: &Script,
    passwords: &BTreeMap<String, String>,
    decisions: &mut Decisions,
) {
    let chosen = decisions.chosen(NAME);
    let Some(state) = chosen.or_else(|| infer(script)) else {
        return;
    };
    let name = script
        .calls
        .iter()
        .find_map(|call| call.option("--custom-key-store-name"))
        .filter(|name| !name.contains('$'))
        .unwrap_or("production");
    let password = passwords.get(KMS_USER).map_or(LAB_PASSWORD, String::as_str);
    let exists = state != "none" && add(world, name, password, state == "connected").is_some();
    if exists {
        let text = format!("The cluster has a {state} AWS KMS key store.");
        decisions.record(NAME, state, text);
    } else {
        decisions.record(NAME, "none", "The cluster has no AWS KMS key store.");
    }
    // The runbook might leave out the disconnection, or start after it.
    let is_unclear = chosen.is_none() && !script.any(|it| it.is_api("disconnect-custom-key-store"));
    let guess = match state {
        "none" => Guess::Certain,
        "connected" if is_unclear => Guess::Doubtful,
        _ if exists => Guess::Invented,
        _ => Guess::Doubtful,
    };
    decisions.guesses.insert(NAME.into(), guess);
}

fn add(world: &mut World, name: &str, password: &str, is_connected: bool) -> Option<()> {
    world.ensure_account();
    create_key_store(world, name, password)?;
    let secret = Secret::new(&world.salt, password);
    for hsm in world.hsms_mut() {
        hsm.set_user_password(UserType::Cu, KMS_USER, secret.clone());
    }
    if is_connected {
        complete_stage(world, Stage::KeyStoreConnected)?;
    }
    Some(())
}
