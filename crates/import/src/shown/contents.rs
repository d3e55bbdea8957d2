//! What CloudHSM CLI's responses show about the HSMs and what they hold.

use std::collections::BTreeMap;

use dojo_cluster::hsm::Service;
use dojo_world::review::evidence::{
    AdminQuorum, Anchor, Certificate, Difference, Extent, Gap, Member, Part, Required, Silence,
    User,
};

use super::{from_files, gap_if, sources, unknown};
use crate::{
    cli::{self, QuorumValue, Role},
    facts::Facts,
    plain,
    reach::{Reach, Since},
    recognize::Kind,
};

fn no_responses() -> Gap {
    Gap::new(
        "The files don't show whether every `ACTIVE` HSM responds",
        "Add the output of `cloudhsm-cli cluster hsm-info`.",
    )
}

fn ambiguous<T>() -> Part<T> {
    unknown(
        "The files describe several clusters, and don't show which one CloudHSM CLI used",
        "Add a `cloudhsm-cli.cfg` that lists only this cluster, or save `describe-clusters` with \
         `--filters clusterIds=ID`.",
    )
}

/// Says why `reach` can't be compared with the cluster's current HSMs, if it can't.
fn out_of_date(reach: &Reach) -> Option<Gap> {
    let file = reach.file;
    match (reach.expected, reach.since) {
        (_, Since::Unchanged) => None,
        (None, _) => Some(Gap::new(
            format!("No description of the cluster is from the same day as `{file}`"),
            "Run the script on that client and on a computer that can reach AWS, on the same day.",
        )),
        (Some(_), _) => Some(Gap::new(
            format!("The cluster's HSMs have changed since `{file}` was saved"),
            "Run the script again on a client instance, with the same logins.",
        )),
    }
}

/// Says why what CloudHSM CLI reported might not be true of every HSM, if it might not.
fn shortfall(reach: Option<Reach>) -> Option<Gap> {
    let Some(reach) = reach else {
        return Some(no_responses());
    };
    out_of_date(&reach).or_else(|| match reach.expected {
        Some(active) if reach.responding < active => Some(Gap::new(
            "CloudHSM CLI didn't reach every HSM",
            "Save the files again when `cloudhsm-cli cluster hsm-info` lists every HSM.",
        )),
        active => gap_if(
            Some(reach.responding) > active,
            "CloudHSM CLI's responses include an HSM that isn't `ACTIVE`",
            "Save the files again when every HSM is `ACTIVE`.",
        ),
    })
}

/// Returns a part that CloudHSM CLI reported, which covers only the HSMs that it reached.
pub(super) fn from_cli<'a, T>(
    facts: &Facts<'a>,
    kind: Kind,
    files: impl IntoIterator<Item = &'a str>,
    items: impl IntoIterator<Item = T>,
) -> Part<T> {
    if facts.is_cli_ambiguous {
        return ambiguous();
    }
    let files: Vec<_> = files.into_iter().collect();
    let reaches = files.iter().map(|file| facts.reaches.behind(file));
    let gap = reaches.clone().find_map(shortfall);
    let loose = reaches.flatten().filter(|it| it.time.is_none());
    let more = sources(facts, Kind::HsmInfo, loose.map(|it| it.file));
    (from_files(facts, kind, files, items).with_gaps(gap)).with_sources(more)
}

pub(super) fn silence(facts: &Facts) -> Part<Silence> {
    let answers = &facts.reaches.answers;
    let current = || answers.iter().filter(|it| it.since == Since::Unchanged);
    // One client's outage could be its own fault, so a later answer from another client stands.
    let is_latest = |outage: &&Reach| current().all(|it| it.time <= outage.time);
    let outage = facts.reaches.outages.iter().find(is_latest).map(|_| {
        Gap::new(
            "CloudHSM CLI reached no HSM, which could be the client's fault or theirs",
            "Get the client to connect, and then run the script again.",
        )
    });
    if answers.is_empty() {
        return Part::unknown(outage.unwrap_or_else(no_responses));
    }
    if facts.is_cli_ambiguous {
        return ambiguous();
    }
    let silence = Silence {
        count: facts.silent_count(),
        addresses: Vec::new(),
    };
    let has_current = current().next().is_some();
    let doubtful = answers
        .iter()
        .filter(|it| !has_current || it.expected.is_none());
    from_files(
        facts,
        Kind::HsmInfo,
        answers.iter().map(|it| it.file),
        [silence],
    )
    .with_gaps(outage.into_iter().chain(doubtful.filter_map(out_of_date)))
}

pub(super) fn cut_off_hosts(facts: &Facts) -> Part<String> {
    let outages = facts.reaches.outages.iter();
    let (proven, undated): (Vec<&Reach>, Vec<_>) = outages.partition(|it| it.expected.is_some());
    let hosts = (proven.iter()).map(|it| facts.selection.runs[it.file].collection.host.clone());
    from_files(facts, Kind::HsmInfo, proven.iter().map(|it| it.file), hosts)
        .with_gaps(undated.into_iter().filter_map(out_of_date))
}

pub(super) const fn everywhere_if(is_everywhere: bool) -> Extent {
    if is_everywhere {
        Extent::Everywhere
    } else {
        Extent::Somewhere
    }
}

fn user(listed: &cli::User) -> User {
    let can_log_in = everywhere_if(listed.is_on_every_hsm).and(match listed.locked {
        Extent::Nowhere => Extent::Everywhere,
        Extent::Everywhere => Extent::Nowhere,
        _ => Extent::Somewhere,
    });
    let differences = [
        (Difference::Role, listed.role == Role::Inconsistent),
        (Difference::Coverage, !listed.is_on_every_hsm),
        (Difference::Mfa, listed.mfa_key == Extent::Somewhere),
        (
            Difference::QuorumKey,
            listed.quorum_key == Extent::Somewhere,
        ),
    ];
    User {
        name: listed.name.clone(),
        administers: can_log_in.and(match listed.role {
            Role::Admin => Extent::Everywhere,
            Role::Inconsistent => Extent::Somewhere,
            _ => Extent::Nowhere,
        }),
        approves: can_log_in.and(listed.quorum_key),
        is_locked: listed.locked != Extent::Nowhere,
        differences: (differences.iter().filter(|it| it.1).map(|it| it.0)).collect(),
    }
}

fn no_users<T>() -> Part<T> {
    unknown(
        "The user list is missing",
        "Add the output of `cloudhsm-cli user list`.",
    )
}

pub(super) fn members(facts: &Facts) -> Part<Member> {
    let Some((file, listed)) = facts.users else {
        return no_users();
    };
    let mut members: Vec<_> = (listed.iter())
        .map(|user| Member {
            name: user.name.clone(),
            role: user.role,
            is_on_every_hsm: user.is_on_every_hsm,
            locked: user.locked,
            mfa_key: user.mfa_key,
            quorum_key: user.quorum_key,
        })
        .collect();
    members.sort_by_cached_key(|it| (it.role, it.name.to_ascii_lowercase()));
    from_cli(facts, Kind::Users, [file], members)
}

pub(super) fn users(facts: &Facts) -> Part<User> {
    let Some((file, listed)) = facts.users else {
        return no_users();
    };
    // An admin and a crypto user can have the same name.
    let mut users = BTreeMap::<_, User>::new();
    for user in listed.iter().map(user) {
        let known = (users.entry(user.name.to_ascii_lowercase())).or_insert_with(|| user.clone());
        if user.administers != Extent::Nowhere {
            known.administers = user.administers;
        }
        if user.approves != known.approves {
            known.approves = Extent::Somewhere;
        }
        known.is_locked |= user.is_locked;
        known.differences.extend(user.differences);
    }
    from_cli(facts, Kind::Users, [file], users.into_values())
}

pub(super) fn admin_quorums(facts: &Facts) -> Part<AdminQuorum> {
    let missing = Gap::new(
        "The quorum values are missing",
        "Add the output of `cloudhsm-cli quorum token-sign list-quorum-values`.",
    );
    let Some((file, values)) = facts.quorums else {
        return Part::unknown(missing);
    };
    let values = &values[..if facts.cluster.is_hsm1() { 2 } else { 3 }];
    let services = [Service::Users, Service::Quorum, Service::Cluster];
    let quorums = (services.into_iter().zip(values)).filter_map(|(service, value)| {
        let required = match *value {
            QuorumValue::Unlisted => return None,
            QuorumValue::Inconsistent => Required::Inconsistent,
            QuorumValue::Known(count) => Required::Same(count),
        };
        Some(AdminQuorum { service, required })
    });
    from_cli(facts, Kind::QuorumValues, [file], quorums)
        .incomplete(values.contains(&QuorumValue::Unlisted).then_some(missing))
}

pub(super) fn enforcement(facts: &Facts) -> Part<Extent> {
    match facts.enforcement {
        _ if facts.cluster.is_hsm1() => Part::known([Extent::Nowhere]),
        Some((file, extent)) => from_cli(facts, Kind::Enforcement, [file], [*extent]),
        None => unknown(
            "The files don't show whether mutual TLS is enforced",
            "Have any user log in when they run the script, or add the output of `cluster mtls \
             get-enforcement`.",
        ),
    }
}

pub(super) fn anchors(facts: &Facts) -> Part<Anchor> {
    let anchors = facts.anchors().iter().map(|anchor| {
        let links = Certificate::read_all(anchor.pem.as_deref().unwrap_or_default());
        let longest = links.max_by_key(|it| it.expires);
        Anchor {
            reference: anchor.reference,
            certificate: Certificate {
                expires: longest.as_ref().and_then(|it| it.expires),
                name: longest.map_or(format!("{:#04x}", anchor.reference), |it| plain(&it.name)),
                path: None,
            },
            is_everywhere: anchor.is_on_every_hsm,
        }
    });
    match facts.anchors {
        _ if facts.cluster.is_hsm1() => Part::known([]),
        Some((file, listed)) => {
            from_cli(facts, Kind::TrustAnchors, [file], anchors).with_gaps(gap_if(
                listed.iter().any(|anchor| anchor.pem.is_none()),
                "A trust anchor's certificate can't be read",
                "Save `cloudhsm-cli cluster mtls list-trust-anchors` again, with no edits.",
            ))
        }
        None => unknown(
            "The files don't list the mutual TLS trust anchors",
            "Add the output of `cloudhsm-cli cluster mtls list-trust-anchors`.",
        ),
    }
}
