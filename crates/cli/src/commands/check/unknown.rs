//! Finds a condition whose result depends on something that a copy of a real cluster doesn't know.

use dojo_cluster::{cloud::Cluster, secret::Secret};
use dojo_lesson::{AwsFact, Comparison, Fact, Quantifier};
use dojo_world::{
    COPY_PASSWORD, World,
    probe::Component,
    review::evidence::{Gap, Topic},
};

use super::Condition;

/// Returns what the files didn't show, if `condition` needs it. `is_found` is whether the copy has
/// what the condition describes, ignoring any `not`. Finding a key or a rule settles it, even in a
/// partial list.
pub(super) fn gap(
    condition: &Condition,
    is_found: bool,
    world: &World,
    cluster: &Cluster,
) -> Option<Gap> {
    let import = world.import.as_ref()?;
    let fact = condition.facts.first()?;
    let mut pairs = condition.key_conditions.iter();
    let owner = pairs.find_map(|pair| pair.strip_prefix("owner="));
    let mut topics = match fact {
        Fact::ClusterState(_) | Fact::AllSimulated | Fact::ProductionReady => Vec::new(),
        Fact::PasswordIs { name, .. } if has_made_up_password(name, world, cluster) => {
            return Some(Gap::new(
                format!("The copy's password for `{name}` is made up"),
                "",
            ));
        }
        Fact::UserExists { .. }
        | Fact::PasswordIs { .. }
        | Fact::NoOtherUsers(_)
        | Fact::Officers { .. }
        | Fact::LockedOut { .. }
        | Fact::KeyRegistered { .. }
        | Fact::HsmsInSync {
            comparison: Comparison::Users,
            ..
        } => vec![Topic::Users],
        Fact::Failures { .. } | Fact::OfficerLoggedIn(_) if is_found => vec![Topic::Users],
        Fact::KeyWith { .. } if is_found => vec![Topic::Responses],
        Fact::KeyWith { .. } => vec![owner.map_or(Topic::AllKeys, Topic::KeysOf)],
        Fact::MValue { .. } => vec![Topic::Quorums],
        Fact::EnoughApprovers => vec![Topic::Users, Topic::Quorums],
        Fact::AllHealthy if is_found => vec![Topic::Responses, Topic::Health],
        Fact::AllHealthy => Vec::new(),
        Fact::CliConfigured => vec![Topic::Client(Component::Cli), Topic::Ca],
        Fact::CertificateInstalled => vec![Topic::Ca],
        Fact::Aws(fact) => of_account(fact, is_found),
        _ => return Some(Gap::new("No file shows that about a real cluster", "")),
    };
    if matches!(fact.on(), Some(Quantifier::At(_))) {
        topics.push(Topic::OddHsm);
    }
    let is_about_hsms = !topics.is_empty() && !matches!(fact, Fact::Aws(_));
    (topics.into_iter().find_map(|topic| import.gap(topic)))
        .or_else(|| import.gap_after_deletion(cluster).filter(|_| is_about_hsms))
}

fn has_made_up_password(name: &str, world: &World, cluster: &Cluster) -> bool {
    let made_up = Secret::new(&world.salt, COPY_PASSWORD);
    let mut users = cluster.nodes().iter().flat_map(|node| node.hsm().users());
    users.any(|user| user.name().eq_ignore_ascii_case(name) && user.has_password(&made_up))
}

fn of_account(fact: &AwsFact, is_found: bool) -> Vec<Topic<'_>> {
    match fact {
        AwsFact::Ingress(traffic) | AwsFact::NoIngress(traffic) => {
            let is_open = is_found == matches!(fact, AwsFact::Ingress(_));
            let rules = Topic::Rules(traffic.group.as_deref());
            [rules]
                .into_iter()
                .chain((!is_open).then_some(Topic::AllRules))
                .collect()
        }
        AwsFact::GroupAttached(id) => vec![Topic::Instance, Topic::Rules(id.as_deref())],
        AwsFact::Retention { .. } => vec![Topic::Retention],
        AwsFact::Backups { region, .. } => vec![Topic::Backups(region.as_deref())],
        AwsFact::KeyStore { .. } if !is_found => vec![Topic::KeyStores],
        _ => Vec::new(),
    }
}
