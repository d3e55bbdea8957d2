//! What CloudHSM CLI's responses show about the HSMs and what they hold.

use std::collections::BTreeMap;

use dojo_cluster::hsm::Service;
use dojo_world::review::evidence::{
    AdminQuorum, Anchor, Certificate, Difference, Extent, Gap, KeyQuorum, Part, Required, Silence,
    UnevenKey, User,
};

use super::{from_files, gap_if, unknown};
use crate::{
    cli::{self, QuorumValue, Role},
    facts::Facts,
    plain,
};

const ADD_KEYS: &str = "Add a transcript of each crypto user's `login` and `key list --verbose \
    --max-items 20000` that shows the commands. No one can list the keys of a custom key store.";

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
fn from_cli<'a, T>(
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

const fn everywhere_if(is_everywhere: bool) -> Extent {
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

pub(super) fn users(facts: &Facts) -> Part<User> {
    let Some((file, listed)) = facts.users else {
        return unknown(
            "The user list is missing",
            "Add the output of `cloudhsm-cli user list`.",
        );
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

fn from_key_lists<T>(facts: &Facts, items: impl IntoIterator<Item = T>) -> Part<T> {
    let keys = &facts.keys;
    let reason = match keys.undescribed() {
        0 if keys.is_complete || !keys.files.is_empty() => None,
        0 => Some("The key lists are missing".to_owned()),
        missing => Some(format!(
            "The key lists describe only {} of at least {} keys",
            keys.total - missing,
            keys.total
        )),
    };
    from_cli(facts, keys.files.iter().copied(), items)
        .with_gaps(reason.map(|reason| Gap::new(reason, ADD_KEYS)))
        .incomplete(gap_if(
            !keys.is_complete,
            "The key lists might not include every key",
            ADD_KEYS,
        ))
}

pub(super) fn has_keys(facts: &Facts) -> Part<bool> {
    let has_keys = facts.keys.total > 0;
    from_key_lists(
        facts,
        (has_keys || facts.keys.is_complete).then_some(has_keys),
    )
}

pub(super) fn key_quorums(facts: &Facts) -> Part<KeyQuorum> {
    let keys = facts.keys.listed.iter().filter(|(_, key)| key.is_token);
    let quorums = keys.filter_map(|(reference, key)| {
        let required = key.quorum.map(|it| it.usage.max(it.management));
        let users = (key
            .shared_with
            .iter()
            .map(|(name, is_full)| (name, *is_full)))
        .chain([(&key.owner, true)])
        .map(|(name, is_full)| (name.to_ascii_lowercase(), everywhere_if(is_full)));
        Some(KeyQuorum {
            reference: *reference,
            required: Required::Same(required.filter(|it| *it > 1)?),
            label: plain(&key.label),
            users: Vec::from_iter(BTreeMap::from_iter(users)),
            is_everywhere: key.is_on_every_hsm,
        })
    });
    from_key_lists(facts, quorums).with_gaps(gap_if(
        facts.keys.tokens().any(|key| key.quorum.is_none()),
        "The key lists don't have every key's quorum values",
        "Save the key lists again with a current version of CloudHSM CLI.",
    ))
}

pub(super) fn uneven_keys(facts: &Facts) -> Part<UnevenKey> {
    let listed = (facts.keys.listed.iter()).filter(|(_, key)| key.is_token && key.has_drift());
    let listed = listed.map(|(reference, key)| UnevenKey {
        reference: *reference,
        label: plain(&key.label),
        is_missing: !key.is_on_every_hsm,
        differs: key.has_differing_attributes || (key.is_on_every_hsm && key.has_uneven_sharing()),
    });
    let others = (facts.keys.other_uneven.iter()).map(|(reference, label)| UnevenKey {
        reference: *reference,
        label: label.clone(),
        is_missing: false,
        differs: true,
    });
    from_key_lists(facts, listed.chain(others))
}

pub(super) fn enforcement(facts: &Facts) -> Part<Extent> {
    match facts.enforcement {
        _ if facts.cluster.is_hsm1() => Part::known([Extent::Nowhere]),
        Some((file, extent)) => from_cli(facts, [file], [*extent]),
        None => unknown(
            "The files don't show whether mutual TLS is enforced",
            "Add the output of `cluster mtls get-enforcement`, which needs an admin's login.",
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
