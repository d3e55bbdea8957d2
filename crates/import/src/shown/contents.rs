//! What CloudHSM CLI's responses show about the HSMs and what they hold.

use std::collections::BTreeMap;

use dojo_cluster::hsm::Service;
use dojo_world::review::evidence::{
    AdminQuorum, Anchor, Certificate, Difference, Extent, Gap, Member, Part, Required, Silence,
    User,
};

use super::{from_files, gap_if, unknown};
use crate::{
    cli::{self, QuorumValue, Role},
    facts::Facts,
    plain,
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

/// Returns a part that CloudHSM CLI reported, which covers only the HSMs that it reached.
pub(super) fn from_cli<'a, T>(
    facts: &Facts<'a>,
    files: impl IntoIterator<Item = &'a str>,
    items: impl IntoIterator<Item = T>,
) -> Part<T> {
    if facts.is_cli_ambiguous {
        return ambiguous();
    }
    let active = facts.cluster.active_hsms().count();
    let gap = match facts.responding.map(|(_, hsms)| hsms.len()) {
        None => Some(no_responses()),
        Some(count) if count < active => Some(Gap::new(
            "CloudHSM CLI didn't reach every HSM",
            "Save the files again when `cloudhsm-cli cluster hsm-info` lists every HSM.",
        )),
        Some(count) => gap_if(
            count > active,
            "CloudHSM CLI's responses include an HSM that isn't `ACTIVE`",
            "Save the files again when every HSM is `ACTIVE`.",
        ),
    };
    let responding = facts.responding.map(|(file, _)| file);
    from_files(facts, files.into_iter().chain(responding), items).with_gaps(gap)
}

pub(super) fn silence(facts: &Facts) -> Part<Silence> {
    let silence = Silence {
        count: facts.silent_count(),
        addresses: Vec::new(),
    };
    match facts.responding {
        None => Part::unknown(no_responses()),
        Some(_) if facts.is_cli_ambiguous => ambiguous(),
        Some((file, _)) => from_files(facts, [file], [silence]),
    }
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
    from_cli(facts, [file], members)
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
    from_cli(facts, [file], users.into_values())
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
    from_cli(facts, [file], quorums)
        .incomplete(values.contains(&QuorumValue::Unlisted).then_some(missing))
}

pub(super) fn enforcement(facts: &Facts) -> Part<Extent> {
    match facts.enforcement {
        _ if facts.cluster.is_hsm1() => Part::known([Extent::Nowhere]),
        Some((file, extent)) => from_cli(facts, [file], [*extent]),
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
        Some((file, listed)) => from_cli(facts, [file], anchors).with_gaps(gap_if(
            listed.iter().any(|anchor| anchor.pem.is_none()),
            "A trust anchor's certificate can't be read",
            "Save `cloudhsm-cli cluster mtls list-trust-anchors` again, with no edits.",
        )),
        None => unknown(
            "The files don't list the mutual TLS trust anchors",
            "Add the output of `cloudhsm-cli cluster mtls list-trust-anchors`.",
        ),
    }
}
