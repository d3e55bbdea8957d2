//! Says what a copy of a real cluster doesn't know, for `hsm-dojo check` and rehearsals.

use dojo_lesson::ReviewCheck;

use super::{Extent, Gap, Program, Record, Required};
use crate::{Import, probe::Component};

/// Something that a condition or a command can depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic<'a> {
    /// The users.
    Users,
    /// The admins' quorum values.
    Quorums,
    /// The keys that the lists are known to cover.
    ListedKeys,
    /// That there are no other keys.
    AllKeys,
    /// That the user has no other keys.
    KeysOf(&'a str),
    /// Whether each HSM responds.
    Responses,
    /// Which HSM is the one that differs or doesn't respond.
    OddHsm,
    /// Whether mutual TLS is enforced.
    Enforcement,
    /// The mutual TLS trust anchors.
    Anchors,
    /// Which of two trust anchors the clients use.
    AnchorInUse,
    /// One client's configuration.
    Client(Component),
    /// The CA certificate.
    Ca,
    /// The backups.
    Backups,
    /// The backup retention policy.
    Retention,
    /// The custom key stores.
    KeyStores,
    /// The cluster's security group.
    Rules,
    /// That no rule has a source that the copy can't represent.
    AllRules,
    /// The client instance.
    Instance,
}

impl Import {
    /// Returns what the files didn't show about `topic`, if anything.
    pub fn gap(&self, topic: Topic) -> Option<Gap> {
        match self.record() {
            Some(record) => record.gap(topic),
            None => self.older_gap(match topic {
                Topic::Users => ReviewCheck::LockedUsers,
                Topic::Quorums => ReviewCheck::AdminQuorum,
                Topic::ListedKeys | Topic::AllKeys | Topic::KeysOf(_) => ReviewCheck::KeysInSync,
                Topic::Backups => ReviewCheck::Backups,
                _ => return None,
            }),
        }
    }
}

impl Record {
    fn gap(&self, topic: Topic) -> Option<Gap> {
        let shown = &self.shown;
        let gap = match topic {
            Topic::Users => shown.users.gap(),
            Topic::Quorums => {
                let mut quorums = shown.admin_quorums.items.iter();
                if quorums.any(|it| it.required == Required::Inconsistent) {
                    return Some(Gap::new(
                        "The HSMs disagree on a quorum value, and the files don't say how",
                        "Set the value again, and then save the files again.",
                    ));
                }
                shown.admin_quorums.gap()
            }
            Topic::ListedKeys => shown.uneven_keys.gaps.first(),
            Topic::AllKeys => shown.uneven_keys.gap(),
            Topic::KeysOf(name) => {
                let is_real =
                    (shown.users.items.iter()).any(|it| it.name.eq_ignore_ascii_case(name));
                let is_listed = shown.listed_key_owners.contains(&name.to_ascii_lowercase());
                shown.uneven_keys.gap().filter(|_| is_real && !is_listed)
            }
            Topic::Responses => shown.silence.gap(),
            Topic::OddHsm => {
                return self.has_odd_hsm().then(|| {
                    Gap::new(
                        "The files say that an HSM differs or doesn't respond, but not which one",
                        "Fix that, and then save the files again.",
                    )
                });
            }
            Topic::Enforcement => shown.enforcement.gap(),
            Topic::Anchors => shown.anchors.gap(),
            Topic::AnchorInUse if shown.anchors.items.len() < 2 => None,
            Topic::AnchorInUse => shown.client_certificates.gap(),
            Topic::Client(component) => {
                let mut clients = shown.clients.items.iter();
                let is_shown = clients.any(|it| {
                    it.config.is_simulated && it.config.program == Program::Simulated(component)
                });
                return (!is_shown).then(|| {
                    Gap::new(
                        format!("The files have no configuration for {}", component.name()),
                        "Add its `.cfg` file from `/opt/cloudhsm/etc`.",
                    )
                });
            }
            Topic::Ca => shown.ca_chain.gap(),
            Topic::Backups => shown.backups.gap(),
            Topic::Retention => shown.retention_days.gap(),
            Topic::KeyStores => shown.key_stores.gap(),
            Topic::Rules => {
                let settings = shown.description.items.first()?.settings.as_ref()?;
                let mut ids = shown.groups.items.iter().map(|it| Some(&it.id));
                let is_shown = ids.any(|id| id == settings.security_group.as_ref());
                shown.groups.gap().filter(|_| !is_shown)
            }
            Topic::AllRules => {
                let mut rules = shown.rules.items.iter();
                let rule = rules.find(|it| !self.copied.rules.contains(it))?;
                return Some(Gap::new(
                    format!(
                        "The copy can't represent the rule for `{}`",
                        rule.traffic.source
                    ),
                    "Read the security group's rules in the files instead.",
                ));
            }
            Topic::Instance => (shown.instances.gap()).filter(|_| shown.instances.items.is_empty()),
        };
        gap.cloned()
    }

    fn has_odd_hsm(&self) -> bool {
        let shown = &self.shown;
        let mut extents = (shown.users.items.iter())
            .flat_map(|user| [user.administers, user.approves])
            .chain(shown.enforcement.items.iter().copied());
        extents.any(|it| it == Extent::Somewhere)
            || (shown.users.items.iter()).any(|user| !user.differences.is_empty())
            || !shown.uneven_keys.items.is_empty()
            || shown.anchors.items.iter().any(|it| !it.is_everywhere)
            || shown.silence.items.iter().any(|it| it.count > 0)
    }
}
