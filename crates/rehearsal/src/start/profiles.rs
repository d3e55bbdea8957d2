//! Infers the AWS CLI profiles that the reader already has.

use std::collections::BTreeSet;

use dojo_cluster::service::network::REGION;
use dojo_world::World;

use super::{
    SUBJECTS_MAX,
    choices::Decisions,
    client::add_file,
    script::{Call, Script},
};
use crate::spelling::{is_near, is_series};

/// Returns `true` if the call changes the AWS CLI's settings.
pub(super) fn configures(call: &Call) -> bool {
    call.program() == "aws"
        && call.has("configure")
        && !call.has_any(&["list", "get", "list-profiles", "sso"])
}

fn profile(call: &Call) -> Option<&str> {
    call.option("--profile")
        .filter(|_| call.program() == "aws")
        .or(call.assigned("AWS_PROFILE"))
        .filter(|name| regex!(r"^\w[\w.@+-]*$").is_match(name))
}

pub(super) fn assume(world: &mut World, script: &Script, decisions: &mut Decisions) {
    let mut known = BTreeSet::from(["default"]);
    known.extend(script.filter(configures).filter_map(profile));
    let mut config = String::new();
    let mut seen = known.clone();
    let names = script
        .calls
        .iter()
        .filter_map(profile)
        .chain(decisions.subjects("profile:"));
    for name in names.filter(|name| seen.insert(name)).take(SUBJECTS_MAX) {
        let is_typo = known
            .iter()
            .any(|other| is_near(name, other) && !is_series(name, other));
        let texts: [&str; 2] = [
            &format!("The AWS CLI has the `{name}` profile."),
            &format!("The AWS CLI has no `{name}` profile."),
        ];
        if decisions.either(&format!("profile:{name}"), Some(!is_typo), texts) {
            config += &format!("[profile {name}]\nregion = {REGION}\n");
            known.insert(name);
        }
    }
    if !config.is_empty() {
        add_file(world, ".aws/config", &config);
    }
}
