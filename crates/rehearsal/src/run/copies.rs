//! Recognizes a command whose result depends on something that a real cluster's copy doesn't know.

use dojo_base::reason::Reason;
use dojo_cluster::cloudhsm_cli::Affects;
use dojo_lab::ReplayRunner;
use dojo_world::{Tool, probe::Component, review::evidence::Topic};

use super::{
    StepRun, coach,
    gaps::{Gap, GapKind},
    site::Site,
    tree::Tree,
};
use crate::invocation::Invocation;

/// The errors that could mean that the key lists left something out.
const ABOUT_MISSING_KEYS: [Reason; 2] = [Reason::NoKey, Reason::NoObject];

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Says what the files didn't show and which one to add, if the command at `index` needs it.
    pub(super) fn unknown_behind(&self, tree: &Tree, index: usize, site: &Site) -> Option<Gap> {
        let import = self.state.lab.world().import.as_ref()?;
        let (call, rejection) = (&tree.calls[index], tree.rejection(index));
        if !tree.is_cloudhsm(index) || rejection.is_some_and(coach::is_always_wrong) {
            return None;
        }
        let has_failed = rejection.is_some() || tree.has_failed(index);
        let mut topics = match (site.tool, call.program()) {
            (Some(Tool::Cli), _) | (_, "cloudhsm-cli") => of_cli(call, has_failed),
            (_, "aws") => of_aws(call),
            (_, "pkcs11-tool") => vec![Topic::Client(Component::Pkcs11), Topic::Users],
            _ => Vec::new(),
        };
        if rejection.is_some_and(|it| ABOUT_MISSING_KEYS.contains(&it.reason)) {
            topics.push(Topic::AllKeys);
        }
        let gap = topics.into_iter().find_map(|topic| import.gap(topic))?;
        let error = has_failed.then(|| self.explain(tree, index) + " ");
        let text = format!(
            "{}The result depends on something that this copy of a real cluster doesn't know. {}. {}",
            error.unwrap_or_default(),
            gap.reason,
            gap.advice
        );
        Some(Gap {
            has_remedy: !gap.advice.is_empty(),
            ..Gap::new(site.line, GapKind::Input, text)
        })
    }
}

fn of_cli(call: &Invocation, has_failed: bool) -> Vec<Topic<'_>> {
    let mut topics = Vec::new();
    if call.has_any(&["user", "login", "key", "crypto", "quorum", "mtls"]) {
        topics.push(Topic::Users);
    }
    let is_listing = call.has("list") || call.has_prefix(&["list-", "get-"]);
    if call.has("list-quorum-values")
        || (!is_listing
            && call.affects(&[
                Affects::Password,
                Affects::User,
                Affects::Quorum,
                Affects::Clients,
            ]))
    {
        topics.push(Topic::Quorums);
    }
    if call.has_pair("user", "delete") && call.option("--role") != Some("admin") && !has_failed {
        topics.extend(call.option("--username").map(Topic::KeysOf));
    }
    if call.has_pair("key", "list") {
        topics.push(Topic::ListedKeys);
    }
    if call.has("hsm-info") {
        topics.push(Topic::Responses);
    }
    if call.mentions("trust-anchor") {
        topics.push(Topic::Anchors);
    }
    if call.has("deregister-trust-anchor") {
        topics.extend([Topic::Enforcement, Topic::AnchorInUse]);
    }
    if call.mentions("-enforcement") {
        topics.push(Topic::Enforcement);
    }
    topics
}

fn of_aws(call: &Invocation) -> Vec<Topic<'_>> {
    let backup = call
        .option("--backup-id")
        .or(call.option("--source-backup-id"));
    [
        (call.mentions("custom-key-store"), Topic::KeyStores),
        (
            call.is_api("describe-backups"),
            Topic::Backups(call.option("--region")),
        ),
        (backup.is_some(), Topic::Backups(None)),
        (call.is_api("delete-hsm"), Topic::OddHsm),
        (call.mentions("security-group"), Topic::Rules(None)),
        (call.has("describe-security-groups"), Topic::AllRules),
        (call.has("describe-subnets"), Topic::Subnets),
        (call.has("describe-vpcs"), Topic::Vpc),
        (call.has("describe-instances"), Topic::Instance),
    ]
    .into_iter()
    .filter_map(|(applies, topic)| applies.then_some(topic))
    .collect()
}
