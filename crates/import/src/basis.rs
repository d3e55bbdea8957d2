//! Decides, for each check in the readiness review, which of its results the files can support.
//!
//! The checks themselves run on the copy. Anything that the copy had to make up or guess must be
//! declared here as a doubt, or the review would report it as fact.

use std::collections::{BTreeMap, BTreeSet};

use dojo_cluster::{cloud::ClusterState, service::KMS_USER};
use dojo_lesson::{
    ReviewCheck,
    ReviewStatus::{self, MustFix, Passed, Warning},
};
use dojo_world::{Basis, probe::Component};
use strum::VariantArray;

use crate::{
    certificates::Issuer,
    cli::{Extent, ListedKey, QuorumValue, Role, User},
    facts::{Facts, Found},
};

const ADD_USERS: &str = "Add the output of `cloudhsm-cli user list`.";
const ADD_QUORUMS: &str = "Add the output of `cloudhsm-cli quorum token-sign list-quorum-values`.";
const ADD_KEYS: &str = "Add an admin's `key list`, and each crypto user's `key list --verbose \
    --max-items 20000`, all without `--filter`. Only a key's users can see its coverage and quorum, \
    so no list describes the keys of a custom key store.";
const FIX_DRIFT: &str = "Fix the differences between the HSMs, and then save the files again.";
const ADD_HSMS: &str = "Add the output of `cloudhsm-cli cluster hsm-info`.";
const NO_HSMS: &str = "The files don't show whether every `ACTIVE` HSM responds";
const NO_USERS: &str = "The user list is missing";
const NO_QUORUMS: &str = "The quorum values are missing";

/// One check's [`Basis`] while it's being worked out.
struct Draft(Basis);

impl Draft {
    /// Lists `files` as evidence.
    fn using<'a>(mut self, files: impl IntoIterator<Item = &'a str>) -> Self {
        self.0.evidence.extend(files.into_iter().map(str::to_owned));
        self
    }

    /// If `applies`, doubts `status` and every less urgent result. The widest doubt wins, and then
    /// the first.
    fn doubt(mut self, applies: bool, status: ReviewStatus, gap: &str, advice: &str) -> Self {
        if applies && self.0.doubts.is_none_or(|other| status < other) {
            self.0.doubts = Some(status);
            gap.clone_into(&mut self.0.gap);
            advice.clone_into(&mut self.0.advice);
        }
        self
    }

    /// Says what to do if the check is skipped for a reason of its own.
    fn advice(mut self, advice: &str) -> Self {
        if self.0.doubts.is_none() {
            advice.clone_into(&mut self.0.advice);
        }
        self
    }

    /// Skips a check that no file can ever decide.
    fn never(self, gap: &str, advice: &str) -> Self {
        self.doubt(true, MustFix, gap, advice)
    }

    /// Adds the doubts that apply to anything that CloudHSM CLI reported.
    fn via_cli(self, facts: &Facts) -> Self {
        let count = facts.cluster.active_hsms().count();
        // An HSM that wasn't reached can make the approvers' warning a must-fix finding.
        let status = if self.0.check == ReviewCheck::Approvers {
            Warning
        } else {
            Passed
        };
        let responding = facts.responding.map_or(count, |(_, hsms)| hsms.len());
        self.using(file(facts.responding)).doubt(
            facts.is_cli_ambiguous,
            MustFix,
            "The files describe several clusters, and don't show which one CloudHSM CLI used",
            "Add a `cloudhsm-cli.cfg` that lists only this cluster, or save `describe-clusters` \
             with `--filters clusterIds=ID`.",
        )
        .doubt(
            responding > count || (facts.has_drift() && count < 2),
            MustFix,
            "CloudHSM CLI's responses include an HSM that isn't `ACTIVE`",
            "Save the files again when every HSM is `ACTIVE`.",
        )
        .doubt(
            responding < count,
            status,
            "CloudHSM CLI didn't reach every HSM",
            "Save the files again when `cloudhsm-cli cluster hsm-info` lists every HSM.",
        )
        .doubt(facts.responding.is_none(), status, NO_HSMS, ADD_HSMS)
    }
}

fn file<'a, T>(found: Option<Found<'a, T>>) -> Option<&'a str> {
    found.map(|(file, _)| file)
}

pub(crate) fn of_every_check(facts: &Facts) -> Vec<Basis> {
    let basis = |&check: &ReviewCheck| {
        let draft = Draft(Basis {
            check,
            evidence: Vec::new(),
            doubts: None,
            gap: String::new(),
            advice: "This check doesn't apply to the cluster as the files describe it. If that \
                     changes, save the files again."
                .to_owned(),
        });
        let Draft(mut basis) = decide(check, draft, facts);
        let mut seen = BTreeSet::new();
        basis.evidence.retain(|file| seen.insert(file.clone()));
        basis
    };
    <ReviewCheck as VariantArray>::VARIANTS
        .iter()
        .map(basis)
        .collect()
}

fn decide(check: ReviewCheck, draft: Draft, facts: &Facts) -> Draft {
    let cluster = [facts.cluster_file];
    match check {
        ReviewCheck::Activated => activated(draft.using(cluster), facts),
        ReviewCheck::PrivateSubnets => private_subnets(draft.using(cluster), facts),
        ReviewCheck::TwoZones => two_zones(draft.using(cluster), facts),
        ReviewCheck::SecurityGroups => security_groups(draft.using(cluster), facts),
        ReviewCheck::CaLifetime => ca_lifetime(draft, facts),
        ReviewCheck::CertificateLifetime => draft.using(cluster).doubt(
            facts.certificate.is_none(),
            MustFix,
            "The cluster's description has no readable cluster certificate",
            "Check the certificate's expiration date with `openssl x509 -noout -enddate`.",
        ),
        ReviewCheck::SecondAdmin => second_admin(with_users(draft, facts), facts),
        ReviewCheck::LockedUsers => with_users(draft, facts),
        ReviewCheck::AdminQuorum => admin_quorum(draft, facts),
        ReviewCheck::Approvers => approvers(with_users(draft, facts), facts),
        ReviewCheck::UsersInSync => users_in_sync(draft, facts),
        ReviewCheck::KeysInSync => with_keys(draft, facts, Passed).via_cli(facts),
        ReviewCheck::KeyAvailability => key_availability(draft, facts),
        ReviewCheck::SurvivesFailure => survives_failure(draft.using(cluster), facts),
        ReviewCheck::MutualTls => mutual_tls(draft.using(cluster), facts),
        ReviewCheck::Backups => backups(draft, facts),
        ReviewCheck::BackupRetention => draft.using(cluster).doubt(
            facts.cluster.retention_days().is_none(),
            MustFix,
            "The cluster's description has no backup retention policy",
            "Save `describe-clusters` again with a current version of the AWS CLI.",
        ),
        ReviewCheck::Passwords => draft.never(
            "The files don't show whether any password is a default or an example",
            "Ask each user to confirm that their password isn't a default, a placeholder, or an \
             example from a guide. Don't test guesses, because failed logins lock users out.",
        ),
        ReviewCheck::DistinctPasswords => draft.never(
            "The files don't show whether admins share a password",
            "Confirm that each admin set their own password, and that no one else knows it.",
        ),
        ReviewCheck::PasswordStrength => draft.never(
            "The files don't show how strong the passwords are",
            "Confirm that each password is long and was randomly generated.",
        ),
        ReviewCheck::CaKey => draft.never(
            "The files don't show where the CA's private key is kept",
            "Confirm that the key is encrypted, stored offline, and not on any client instance.",
        ),
        ReviewCheck::ClientsConnect => draft.never(
            "The files don't show whether every client can connect",
            "Run `cloudhsm-cli cluster hsm-info` on each client instance, and test each \
             application. For a custom key store, check its `ConnectionState`.",
        ),
        ReviewCheck::ClientKeys => draft.never(
            "The files don't show who can read any mutual TLS private keys",
            "If a client's configuration has `client_key_hsm_tls_path`, run `ls -l` on that file. \
             Only the account that runs the client should be able to read it.",
        ),
    }
}

fn activated(draft: Draft, facts: &Facts) -> Draft {
    let is_reported = matches!(
        facts.cluster.state.as_str(),
        "ACTIVE" | "UPDATE_IN_PROGRESS" | "MODIFY_IN_PROGRESS" | "ROLLBACK_IN_PROGRESS"
    );
    draft.doubt(
        facts.state == ClusterState::Active && !is_reported,
        Passed,
        &format!(
            "AWS reports the cluster as `{}`",
            crate::plain(&facts.cluster.state)
        ),
        "Read the `StateMessage` in `describe-clusters`, and save the files again when the cluster \
         is `ACTIVE`.",
    )
}

fn private_subnets(draft: Draft, facts: &Facts) -> Draft {
    let network = &facts.network;
    let routed = network.routed_subnets();
    let is_unnoticed = |id: &&str| {
        network
            .subnets
            .get(id)
            .is_some_and(|it| !it.map_public_ip_on_launch)
    };
    let unnoticed = routed.iter().flatten().copied().find(is_unnoticed);
    draft
        .using(network.subnets.files.iter().chain(&network.route_tables.files).copied())
        .doubt(
            !network.has_every_subnet(),
            MustFix,
            "The files don't describe all of the cluster's subnets",
            "Add the output of `aws ec2 describe-subnets` for the cluster's VPC.",
        )
        .doubt(
            unnoticed.is_some(),
            Warning,
            &format!(
                "`{}` doesn't assign public IP addresses, but it has a route to an internet gateway",
                unnoticed.unwrap_or_default()
            ),
            "Treat the subnet as public. To make it private, give it a separate route table with \
             no route to an internet gateway.",
        )
        .doubt(
            routed.is_none(),
            Passed,
            "The files don't show whether the subnets have a route to the internet",
            "Add the output of `aws ec2 describe-route-tables` for the cluster's VPC, or check that \
             no subnet's route table has a route to an internet gateway.",
        )
}

fn two_zones(draft: Draft, facts: &Facts) -> Draft {
    let mut zones = BTreeMap::<_, usize>::new();
    for hsm in facts.cluster.active_hsms() {
        *zones.entry(&hsm.availability_zone).or_default() += 1;
    }
    let most_in_a_zone = zones.values().copied().max().unwrap_or(0);
    draft
        .using(file(facts.responding))
        .doubt(
            zones.len() > 1
                && facts
                    .responding
                    .is_some_and(|(_, hsms)| hsms.len() <= most_in_a_zone),
            Passed,
            "CloudHSM CLI didn't reach every HSM, so the working ones might all be in one zone",
            "Find out why `cloudhsm-cli cluster hsm-info` doesn't list every HSM.",
        )
        .doubt(
            zones.len() > 1 && facts.responding.is_none(),
            Passed,
            NO_HSMS,
            ADD_HSMS,
        )
}

fn security_groups(draft: Draft, facts: &Facts) -> Draft {
    const ADD_GROUPS: &str = "Add the output of `aws ec2 describe-security-groups` for the \
        cluster's VPC and the client instance's.";
    let network = &facts.network;
    let files = [
        &network.groups.files,
        &network.vpcs.files,
        &network.instances.files,
    ];
    let mut attached = network.instance().into_iter().flat_map(|it| it.group_ids());
    let mut sources = network.hsm_rules().map(|rule| rule.source);
    draft
        .using(files.into_iter().flatten().copied())
        .doubt(
            network.cluster_group().is_none(),
            MustFix,
            "The files don't describe the cluster's security group",
            ADD_GROUPS,
        )
        .doubt(
            network.has_unplaced_rule(),
            MustFix,
            "The HSM ports are open to a range of IP addresses that the review can't place inside \
             or outside the VPC",
            "Add the output of `aws ec2 describe-vpcs`. If the range is in a secondary CIDR block, \
             check that only clients use it.",
        )
        .doubt(
            network.has_uncopied_rule(),
            Warning,
            "A rule for the HSM ports or for logins has an IPv6 range or a prefix list, which the \
             review can't judge",
            "Check that those rules allow only your clients and your own network.",
        )
        .doubt(
            network.instance().is_none(),
            Warning,
            "The files don't show who can log in to the client instance",
            "Add the output of `aws ec2 describe-instances --instance-ids ID` for one client \
             instance.",
        )
        .doubt(
            attached.any(|id| network.group(id).is_none()),
            Warning,
            "The files don't describe all of the client instance's security groups",
            ADD_GROUPS,
        )
        .doubt(
            sources.any(|it| it.starts_with("sg-") && network.group(&it).is_none()),
            Passed,
            "The HSM ports are open to a security group that the files don't describe",
            ADD_GROUPS,
        )
        .advice("Check that only your clients can reach ports 2223 to 2225 in the cluster's security group.")
}

fn ca_lifetime(draft: Draft, facts: &Facts) -> Draft {
    draft
        .using(facts.ca.map(|((file, _), _)| file))
        .doubt(
            facts.ca.is_none(),
            MustFix,
            "No file has the CA certificate that signed the cluster's certificate",
            "Add `customerCA.crt` from a client instance.",
        )
        .doubt(
            facts
                .ca
                .is_some_and(|(_, issuer)| issuer != Issuer::Verified),
            Warning,
            "The CA certificate couldn't be verified up to a root",
            "Add a file that has the whole chain, or check each CA's expiration date with `openssl \
             x509 -noout -enddate`.",
        )
}

fn with_users(draft: Draft, facts: &Facts) -> Draft {
    let draft = draft.using(file(facts.users));
    draft
        .doubt(facts.users.is_none(), MustFix, NO_USERS, ADD_USERS)
        .via_cli(facts)
}

/// Doubts `status` unless the lists describe every key.
fn with_keys(draft: Draft, facts: &Facts, status: ReviewStatus) -> Draft {
    let keys = &facts.keys;
    let gap = match keys.undescribed() {
        _ if keys.files.is_empty() => "The key lists are missing".to_owned(),
        0 => "The key lists might not include every key".to_owned(),
        missing => format!(
            "The key lists describe only {} of at least {} keys",
            keys.total - missing,
            keys.total
        ),
    };
    draft
        .using(keys.files.iter().copied())
        .doubt(!keys.is_complete, status, &gap, ADD_KEYS)
}

/// Returns `true` if the worst HSM's count of `users` might be either `limit` or less, or more than
/// that. The copy assumes the worst, which is that all of the `is_uneven` ones are lost on one HSM.
fn straddles<'a>(
    users: impl Iterator<Item = &'a User>,
    is_uneven: fn(&User) -> bool,
    limit: usize,
    facts: &Facts,
) -> bool {
    let (uneven, even): (Vec<_>, Vec<_>) = users.partition(|user| is_uneven(user));
    let fewest_lost = uneven
        .len()
        .div_ceil(facts.cluster.active_hsms().count().max(1));
    even.len() <= limit && even.len() + uneven.len() - fewest_lost > limit
}

fn usable_admins<'a>(facts: &Facts<'a>) -> impl Iterator<Item = &'a User> + Clone {
    (facts.users().iter()).filter(|it| it.may_be(Role::Admin) && it.locked != Extent::Everywhere)
}

fn second_admin(draft: Draft, facts: &Facts) -> Draft {
    draft.doubt(
        straddles(usable_admins(facts), User::has_uneven_access, 1, facts),
        MustFix,
        "Several admins can't log in to every HSM, and the user list doesn't say which HSMs",
        FIX_DRIFT,
    )
}

fn admin_quorum(draft: Draft, facts: &Facts) -> Draft {
    draft
        .using(file(facts.quorums))
        .doubt(facts.quorums.is_none(), MustFix, NO_QUORUMS, ADD_QUORUMS)
        .doubt(
            facts
                .quorums
                .is_some_and(|(_, [users, ..])| *users == QuorumValue::Inconsistent),
            MustFix,
            "The HSMs disagree on how many approvals it takes to manage users",
            FIX_DRIFT,
        )
        .via_cli(facts)
}

fn approvers(draft: Draft, facts: &Facts) -> Draft {
    let service_count = if facts.cluster.is_hsm1() { 2 } else { 3 };
    let values = facts
        .quorums
        .map_or([QuorumValue::Unlisted; 3], |(_, values)| *values);
    let values = &values[..service_count];
    let is_uneven = |user: &User| user.has_uneven_access() || user.quorum_key == Extent::Somewhere;
    let admins = usable_admins(facts).filter(|it| it.quorum_key != Extent::Nowhere);
    let is_admin_quorum_unclear = values.iter().any(|value| match *value {
        QuorumValue::Known(required @ 2..) => {
            straddles(admins.clone(), is_uneven, required as usize, facts)
        }
        other => other == QuorumValue::Inconsistent,
    });

    let uneven: BTreeSet<_> = (facts.users().iter())
        .filter(|user| user.quorum_key != Extent::Nowhere && is_uneven(user))
        .map(|user| user.name.to_ascii_lowercase())
        .collect();
    let is_key_quorum_unclear = |key: &ListedKey| {
        let users = key
            .shared_with
            .iter()
            .map(|(name, is_full)| (name, *is_full));
        let doubtful = (users.chain([(&key.owner, key.is_on_every_hsm)]))
            .filter(|(name, is_full)| !is_full || uneven.contains(&name.to_ascii_lowercase()));
        key.quorum.is_some_and(|it| it.usage.max(it.management) > 1) && doubtful.count() > 1
    };

    let draft = draft
        .using(file(facts.quorums))
        .doubt(
            is_admin_quorum_unclear || facts.keys.tokens().any(is_key_quorum_unclear),
            MustFix,
            "The HSMs disagree on a quorum or its approvers, and the files don't say how",
            FIX_DRIFT,
        )
        .doubt(
            values.contains(&QuorumValue::Unlisted),
            Warning,
            NO_QUORUMS,
            ADD_QUORUMS,
        );
    with_keys(draft, facts, Warning).doubt(
        facts.keys.tokens().any(|key| key.quorum.is_none()),
        Warning,
        "The key lists don't have every key's quorum values",
        "Save the key lists again with a current version of CloudHSM CLI.",
    )
}

fn users_in_sync(draft: Draft, facts: &Facts) -> Draft {
    draft
        .using(file(facts.users).into_iter().chain(file(facts.quorums)))
        .doubt(facts.users.is_none(), Passed, NO_USERS, ADD_USERS)
        .via_cli(facts)
        .doubt(
            facts.cluster.active_hsms().count() > 1,
            Passed,
            "The user list can't show whether a password differs between HSMs",
            "Have each user log in with CloudHSM CLI while every HSM is reachable. If a login fails \
             with the right password, reset it with `user change-password`.",
        )
        // A second HSM might be added to the copy, but that says nothing about the real users.
        .doubt(
            true,
            Passed,
            "The files describe fewer than two working HSMs, so there are no users to compare",
            "Save the files again after you add a second HSM.",
        )
}

fn key_availability(draft: Draft, facts: &Facts) -> Draft {
    let mut clients = facts.clients.iter();
    let uncopied = clients.find(|it| it.component.is_none() && it.entry.skips_availability_check);
    draft
        .using(facts.clients.iter().map(|client| client.file))
        .doubt(
            uncopied.is_some(),
            Passed,
            &format!(
                "`{}` turns the key availability check off, for a client that isn't simulated",
                uncopied.map_or("", |client| client.file)
            ),
            "Treat this as a problem that you must fix. Run that client's configure tool with \
             `--enable-key-availability-check`.",
        )
        .doubt(
            true,
            Passed,
            "The key availability check is set on each client, and the files might not cover them all",
            "On every client instance, confirm that no `.cfg` file in `/opt/cloudhsm/etc` sets \
             `disable_key_availability_check` to `true`.",
        )
}

fn survives_failure(draft: Draft, facts: &Facts) -> Draft {
    const ADVICE: &str = "On every client instance, confirm that each `.cfg` file in \
        `/opt/cloudhsm/etc` lists HSMs in at least two Availability Zones.";
    let has_cli = (facts.clients.iter()).any(|it| it.component == Some(Component::Cli));
    draft
        .using(facts.clients.iter().map(|client| client.file))
        .doubt(
            !has_cli,
            Warning,
            "CloudHSM CLI's configuration is missing",
            &format!("Add `cloudhsm-cli.cfg`. {ADVICE}"),
        )
        .doubt(
            true,
            Passed,
            "Surviving a failure depends on each client's configuration, and the files might not \
             cover them all",
            ADVICE,
        )
}

fn mutual_tls(draft: Draft, facts: &Facts) -> Draft {
    let draft = draft.using(facts.key_stores.files.iter().copied());
    if facts.cluster.is_hsm1() || facts.key_stores().next().is_some() {
        return draft;
    }
    let may_have_key_store = !facts.key_stores.is_complete
        && facts
            .users
            .is_none_or(|(_, users)| users.iter().any(|it| it.name == KMS_USER));
    draft
        .using(file(facts.enforcement).into_iter().chain(file(facts.anchors)))
        .doubt(
            facts.enforcement.is_none(),
            MustFix,
            "The files don't show whether mutual TLS is enforced",
            "Add the output of `cluster mtls get-enforcement`, which needs an admin's login.",
        )
        .via_cli(facts)
        .doubt(
            may_have_key_store && facts.enforcement() != Some(Extent::Everywhere),
            Warning,
            "The cluster might have a custom key store, which rules out mutual TLS",
            "Add the output of `aws kms describe-custom-key-stores`.",
        )
        .doubt(
            true,
            Passed,
            "Enforcing mutual TLS isn't enough to pass, because the files don't show when the \
             clients' certificates expire",
            "Run `openssl x509 -noout -enddate` on each client's certificate and each trust anchor. \
             Replace any that expires within 90 days.",
        )
}

fn backups(draft: Draft, facts: &Facts) -> Draft {
    let backups = &facts.backups;
    let has_ready = backups.has("READY");
    draft
        .using(backups.files.iter().copied())
        .doubt(
            !has_ready && !backups.is_complete,
            MustFix,
            "The files don't list all of the cluster's backups",
            "Add the full output of `aws cloudhsmv2 describe-backups` for the cluster's Region, and \
             for any Region that has copies.",
        )
        .doubt(
            !has_ready && backups.has("CREATE_IN_PROGRESS"),
            Passed,
            "The cluster's backup wasn't ready when the files were saved",
            "Save `describe-backups` again in a few minutes.",
        )
}
