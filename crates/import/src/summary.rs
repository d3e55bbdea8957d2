//! Says which files an import read, which it skipped, and which it could have used.

use dojo_base::text::pluralize;
use dojo_cluster::cloud::ClusterState;
use dojo_world::probe::Component;

use crate::{Sourced, Summary, facts::Facts, recognize::Document};

pub(crate) fn of(skipped: &[(String, String)], facts: &Facts, stand_ins: Vec<String>) -> Summary {
    let selection = facts.selection;
    let mut summary = Summary {
        read: Vec::new(),
        skipped: [skipped, &selection.set_aside].concat(),
        missing: missing(facts),
        stand_ins,
    };
    for (file, run) in &selection.runs {
        let what = format!("the script's output from `{}`", run.collection.host);
        summary.read.push(((*file).to_owned(), what));
    }
    let documents = selection.documents.iter();
    for Sourced { file, value, .. } in
        documents.filter(|it| !selection.runs.contains_key(&*it.file))
    {
        match (describe(file, value, facts), summary.read.last_mut()) {
            (Ok(what), Some((last, contents))) if last == file => {
                *contents = format!("{contents}, {what}");
            }
            (Ok(what), _) => summary.read.push((file.clone(), what)),
            (Err(why), _) => summary.skipped.push((file.clone(), why.to_owned())),
        }
    }
    summary
}

/// Says what a document is, or else why it wasn't used.
fn describe(file: &str, document: &Document, facts: &Facts) -> Result<String, &'static str> {
    let what = match document {
        Document::Account(_) => "the account ID",
        Document::Clusters(_) => "the cluster's description",
        Document::Backups(_) => "backups",
        Document::Subnets(_) => "subnets",
        Document::Vpcs(_) => "the VPC",
        Document::RouteTables(_) => "route tables",
        Document::SecurityGroups(_) => "security groups",
        Document::Instances(page) if page.items.len() == 1 => "the client instance",
        Document::Instances(page) => return Ok(pluralize(page.items.len(), "instance")),
        Document::KeyStores(_) => "custom key stores",
        Document::Users(users) => return Ok(pluralize(users.len(), "user")),
        Document::HsmInfo(_) | Document::Outage | Document::Withdrawn(_) => "HSM information",
        Document::QuorumValues(_) => "quorum values",
        Document::Enforcement(_) => "mutual TLS enforcement",
        Document::TrustAnchors(_) => "mutual TLS trust anchors",
        Document::Keys(page) => {
            let total = pluralize(page.total, "key");
            return Ok(match page.keys.len() {
                count if count < page.total => format!("only {count} of {total}"),
                _ => total,
            });
        }
        Document::Config(_) if facts.clients.iter().any(|client| client.file == file) => {
            "a client's configuration"
        }
        Document::Config(_) => return Err("This client isn't configured for the cluster."),
        Document::Sdk3Config => return Err("It's for Client SDK 3, which isn't supported."),
        Document::Certificates(_)
            if facts.ca.as_ref().is_some_and(|ca| ca.files.contains(&file)) =>
        {
            "the CA certificate"
        }
        Document::Certificates(_) => {
            return Err("It isn't the CA certificate that signed the cluster's certificate.");
        }
    };
    Ok(what.to_owned())
}

fn missing(facts: &Facts) -> Vec<(String, String)> {
    let network = &facts.network;
    let aws = |command: &str| format!("aws {command} --region {} --output json", facts.region);
    let vpc = &network.placement.vpc;
    let in_vpc = |command: &str| aws(&format!("ec2 {command} --filters Name=vpc-id,Values={vpc}"));
    let showing =
        |command: &str| format!("command='{command}'; echo \"$command\"; eval \"$command\"");
    let cli = |command: &str| format!("/opt/cloudhsm/bin/cloudhsm-cli {command}");
    let copy = |name: &str| format!("cp /opt/cloudhsm/etc/{name} .");
    let has_cli_config = facts.simulated_client(Component::Cli).is_some();

    let mut inputs = vec![
        (
            facts.backups.is_complete || facts.backups.has("READY"),
            "backups",
            aws("cloudhsmv2 describe-backups"),
        ),
        (
            network.has_every_subnet(),
            "subnets",
            in_vpc("describe-subnets"),
        ),
        (
            network.primary_block().is_some(),
            "the VPC",
            in_vpc("describe-vpcs"),
        ),
        (
            network.has_every_route(),
            "route tables",
            showing(&in_vpc("describe-route-tables")),
        ),
        (
            network.cluster_group().is_some(),
            "security groups",
            in_vpc("describe-security-groups"),
        ),
        (
            network.has_every_instance(),
            "all of the VPC's instances",
            showing(&in_vpc("describe-instances")),
        ),
        (
            facts.key_stores.is_complete,
            "custom key stores",
            aws("kms describe-custom-key-stores"),
        ),
    ];
    if facts.state == ClusterState::Active {
        inputs.extend([
            (
                facts.ca.is_some(),
                "the CA certificate",
                copy("customerCA.crt"),
            ),
            (
                has_cli_config,
                "CloudHSM CLI's configuration",
                copy("cloudhsm-cli.cfg"),
            ),
            (
                !facts.reaches.answers.is_empty(),
                "HSM information",
                cli("cluster hsm-info"),
            ),
            (facts.users.is_some(), "users", cli("user list")),
            (
                facts.quorums.is_some(),
                "quorum values",
                cli("quorum token-sign list-quorum-values"),
            ),
            (
                facts.enforcement.is_some() || facts.cluster.is_hsm1(),
                "mutual TLS enforcement, which needs a login",
                cli("cluster mtls get-enforcement"),
            ),
            (
                facts.anchors.is_some() || facts.cluster.is_hsm1(),
                "mutual TLS trust anchors",
                cli("cluster mtls list-trust-anchors"),
            ),
            (
                facts.keys.is_complete,
                "each crypto user's full key list, with its login and command",
                cli("key list --verbose --max-items 20000"),
            ),
        ]);
    }
    (inputs.into_iter().filter(|(is_present, ..)| !is_present))
        .map(|(_, what, command)| (what.to_owned(), command))
        .collect()
}
