//! Maps the runbook's own Region, IDs, and HSM IP addresses to the lab's.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::Ipv4Addr,
};

use dojo_cluster::service::{
    Account, ClusterRecord,
    network::{DEFAULT_GROUP, INSTANCE, REGION, SUBNETS, VPC, ZONES, is_region},
};
use dojo_world::World;
use regex_lite::{Captures, Regex};

use super::{
    SUBJECTS_MAX,
    choices::Decisions,
    script::{Call, Script},
};
use crate::spelling::is_near;

/// Matches anything that's shaped like an ID, IP address, Region, or Availability Zone.
fn name_pattern() -> &'static Regex {
    regex!(
        r"\b(?:(?:cluster|hsm|backup|subnet|sg|vpc|i|cks)-[0-9a-zA-Z]+|\d+\.\d+\.\d+\.\d+|",
        r"[a-z]{2}(?:-gov)?-[a-z]+-\d[0-9a-z]*)",
    )
}

fn names(call: &Call) -> impl Iterator<Item = &str> {
    let is_aws = call.program() == "aws" || call.program().starts_with("configure");
    call.arguments()
        .iter()
        .filter(move |word| is_aws && !word.contains("://"))
        .flat_map(|word| name_pattern().find_iter(word))
        .map(|found| found.as_str())
}

fn is_valid_id(name: &str) -> bool {
    regex!(
        r"^((cluster|hsm|backup)-[2-7a-zA-Z]{11,16}|(subnet|sg|vpc|i|cks)-[0-9a-f]{8,17}|",
        r"\w+-[xX]{3,})$"
    )
    .is_match(name)
}

/// Returns the IP addresses that a call uses as an existing HSM's.
pub(super) fn addresses(call: &Call) -> impl Iterator<Item = &str> {
    let takes_address = call.program().starts_with("configure") || call.is_api("delete-hsm");
    names(call).filter(move |name| takes_address && name.parse::<Ipv4Addr>().is_ok())
}

/// Returns the ID and IP address of each HSM, including any that isn't initialized.
pub(super) fn hsms(record: &ClusterRecord) -> impl Iterator<Item = (&str, &str)> {
    let nodes = record
        .cluster
        .nodes()
        .iter()
        .map(|node| (node.hsm().id(), &*node.eni_ip));
    nodes.chain(
        record
            .pending_hsms
            .iter()
            .map(|hsm| (&*hsm.id, &*hsm.address)),
    )
}

/// Returns a noun for `name`, and the lab's resources of that kind, likeliest first.
fn candidates<'a>(name: &str, account: &'a Account) -> (&'static str, Vec<&'a str>) {
    let records = account.clusters.iter().rev();
    match name.split('-').next() {
        Some("cluster") => ("a cluster", records.map(|it| it.cluster.id()).collect()),
        Some("hsm") => ("an HSM", records.flat_map(hsms).map(|(id, _)| id).collect()),
        Some("backup") => (
            "a backup",
            account.backups.iter().rev().map(|it| &*it.id).collect(),
        ),
        Some("subnet") => ("a subnet", SUBNETS.iter().map(|it| it.id).collect()),
        Some("sg") => (
            "a security group",
            records
                .map(|it| &*it.security_group)
                .chain([DEFAULT_GROUP])
                .collect(),
        ),
        Some("cks") => (
            "a key store",
            account.key_stores.iter().map(|it| &*it.id).collect(),
        ),
        Some("vpc") => ("the VPC", vec![VPC]),
        Some("i") => ("the client instance", vec![INSTANCE]),
        _ => (
            "an HSM's IP address",
            records.flat_map(hsms).map(|(_, address)| address).collect(),
        ),
    }
}

/// The lab's name for each of the runbook's. An ID has none until it's first typed, because the
/// runbook may create the resource, and it never changes afterward.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Aliases(BTreeMap<String, Option<String>>);

impl Aliases {
    pub(super) fn assume(world: &World, script: &Script, decisions: &mut Decisions) -> Self {
        let mut aliases = Self::default();
        let account = world.effective_account();
        let region = decisions
            .chosen("region")
            .unwrap_or_else(|| infer_region(script));
        let used = || script.calls.iter().flat_map(names);
        if region != REGION {
            let text = format!("The cluster is in {region}, which the lab shows as {REGION}.");
            decisions.record("region", region, text);
            aliases.bind(region, REGION);
            if used().any(|name| name == REGION) {
                aliases.bind(REGION, region);
            }
        } else if script.any(|call| call.program() == "aws") {
            decisions.record("region", region, format!("The cluster is in {region}."));
        }
        aliases.add_ids(&account, region, script, decisions);

        // Nothing says which zones the runbook's subnets are in, so both are mapped in order.
        let is_foreign_subnet =
            |(name, own): (&String, &Option<_>)| name.starts_with("subnet-") && own.is_none();
        if region != REGION || aliases.0.iter().any(is_foreign_subnet) {
            let mut valid = account.network.zones(region);
            for (zone, own) in used().filter(|name| valid.remove(*name)).zip(ZONES) {
                aliases.bind(zone, own);
            }
        }
        aliases
    }

    fn bind(&mut self, name: &str, own: &str) {
        self.0.insert(name.to_owned(), Some(own.to_owned()));
    }

    fn add_ids(
        &mut self,
        account: &Account,
        region: &str,
        script: &Script,
        decisions: &mut Decisions,
    ) {
        let mut seen = BTreeSet::new();
        for call in &script.calls {
            let is_elsewhere = call
                .option("--region")
                .is_some_and(|it| is_region(it) && it != region);
            let ids = names(call)
                .filter(|name| is_valid_id(name) && !(is_elsewhere && name.starts_with("subnet-")));
            for name in ids.chain(addresses(call)) {
                if seen.len() == SUBJECTS_MAX || !seen.insert(name) {
                    continue;
                }
                let (noun, own) = candidates(name, account);
                let is_literal = own.contains(&name)
                    || script.any(|call| call.option("--ip-address") == Some(name));
                // Similar names are deliberate in one list, or as addresses in different subnets.
                let subnet =
                    |name: &str| name.rsplit_once('.').map(|(prefix, _)| prefix.to_owned());
                let is_typo = self.0.keys().any(|other| {
                    is_near(name, other) && subnet(name) == subnet(other) && !call.has(other)
                });
                let texts: [&str; 2] = [
                    &format!("`{name}` stands for {noun} in the lab."),
                    &format!("`{name}` doesn't exist."),
                ];
                if !is_literal && decisions.either(&format!("id:{name}"), Some(!is_typo), texts) {
                    self.0.insert(name.to_owned(), None);
                } else {
                    self.bind(name, name);
                }
            }
        }
    }

    /// Returns `true` if `name` is meant as written, so that it's an error if the lab doesn't have it.
    pub(crate) fn is_literal(&self, name: &str) -> bool {
        self.own(name) == Some(name)
    }

    fn own(&self, name: &str) -> Option<&str> {
        self.0.get(name)?.as_deref()
    }

    /// Replaces the runbook's names in `text`. One whose resource doesn't exist yet is left as is.
    pub(crate) fn translate(&mut self, text: &str, world: &World) -> String {
        if self.0.is_empty() {
            return text.to_owned();
        }
        name_pattern()
            .replace_all(text, |found: &Captures| {
                let name = &found[0];
                if self.0.get(name) == Some(&None) {
                    let account = world.effective_account();
                    let (_, mut free) = candidates(name, &account);
                    free.retain(|own| !self.0.values().flatten().any(|taken| taken == own));
                    if let Some(own) = free.iter().find(|own| **own == name).or(free.first()) {
                        self.bind(name, own);
                    }
                }
                self.own(name).unwrap_or(name).to_owned()
            })
            .into_owned()
    }
}

/// Returns the first Region that the runbook works in, apart from any that it copies a backup to.
fn infer_region(script: &Script) -> &str {
    let calls = || script.calls.iter();
    let destinations: BTreeSet<_> = calls()
        .filter_map(|call| call.option("--destination-region"))
        .collect();
    let regions: Vec<_> = calls()
        .flat_map(|call| {
            let variables = call
                .assignments
                .iter()
                .filter(|(name, _)| ["AWS_REGION", "AWS_DEFAULT_REGION"].contains(&&**name));
            let is_relevant = call.is_cloudhsm() || call.has_any(&["configure", "ec2", "logs"]);
            variables
                .map(|(_, value)| value.as_str())
                .chain(names(call).filter(move |_| is_relevant))
        })
        .map(|name| name.trim_end_matches(char::is_alphabetic))
        .filter(|name| is_region(name) && !destinations.contains(name))
        .collect();
    match regions.first() {
        Some(first) if !regions.contains(&REGION) => first,
        _ => REGION,
    }
}
