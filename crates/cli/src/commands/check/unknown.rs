//! Finds a condition whose result depends on something that a copy of a real cluster doesn't know.

use dojo_lesson::{AwsFact, Fact, Quantifier};
use dojo_world::{
    Import,
    probe::Component,
    review::evidence::{Gap, Topic},
};

use super::Condition;

/// Returns what the files didn't show, if `condition` needs it. `is_found` is whether the copy has
/// what the condition describes, ignoring any `not`. Finding a key or a rule settles it, even in a
/// partial list.
pub(super) fn gap(condition: &Condition, is_found: bool, import: &Import) -> Option<Gap> {
    let fact = condition.facts.first()?;
    let mut pairs = condition.key_conditions.iter();
    let owner = pairs.find_map(|pair| pair.strip_prefix("owner="));
    let mut topics = match fact {
        Fact::UserExists { .. }
        | Fact::NoOtherUsers(_)
        | Fact::Officers { .. }
        | Fact::PasswordIs { .. }
        | Fact::LockedOut { .. }
        | Fact::Failures { .. }
        | Fact::HsmsInSync { .. }
        | Fact::KeyRegistered { .. } => vec![Topic::Users],
        Fact::KeyWith { .. } if is_found => vec![Topic::Responses],
        Fact::KeyWith { .. } => vec![owner.map_or(Topic::AllKeys, Topic::KeysOf)],
        Fact::MValue { .. } => vec![Topic::Quorums],
        Fact::EnoughApprovers => vec![Topic::Users, Topic::Quorums],
        Fact::AllHealthy => vec![Topic::Responses],
        Fact::CliConfigured => vec![Topic::Client(Component::Cli), Topic::Ca],
        Fact::CertificateInstalled => vec![Topic::Ca],
        Fact::Aws(AwsFact::NoIngress(_)) if is_found => vec![Topic::Rules, Topic::AllRules],
        Fact::Aws(AwsFact::Ingress(_)) if !is_found => vec![Topic::Rules, Topic::AllRules],
        Fact::Aws(AwsFact::Ingress(_) | AwsFact::NoIngress(_)) => vec![Topic::Rules],
        Fact::Aws(AwsFact::GroupAttached(_)) => vec![Topic::Instance, Topic::Rules],
        Fact::Aws(AwsFact::Retention { .. }) => vec![Topic::Retention],
        Fact::Aws(AwsFact::Backups { .. }) => vec![Topic::Backups],
        Fact::Aws(AwsFact::KeyStore { .. }) if !is_found => vec![Topic::KeyStores],
        _ => Vec::new(),
    };
    if matches!(fact.on(), Some(Quantifier::At(_))) {
        topics.push(Topic::OddHsm);
    }
    topics.into_iter().find_map(|topic| import.gap(topic))
}
