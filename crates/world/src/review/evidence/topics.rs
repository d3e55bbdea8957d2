//! Says what a copy of a real cluster doesn't know, for `hsm-dojo check` and rehearsals.

use dojo_cluster::cloud::Cluster;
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
    /// The backups in a Region, or in the cluster's.
    Backups(Option<&'a str>),
    /// That nothing is degraded, which the copy doesn't count as a fault.
    Health,
    /// The subnets' settings.
    Subnets,
    /// The VPC's settings.
    Vpc,
    /// The backup retention policy.
    Retention,
    /// The custom key stores.
    KeyStores,
    /// The security group with this ID, or the cluster's.
    Rules(Option<&'a str>),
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
                Topic::Backups(_) => ReviewCheck::Backups,
                _ => return None,
            }),
        }
    }

    /// Says so if the HSMs' contents now depend on which one the copy picked as the odd one out.
    pub fn gap_after_deletion(&self, cluster: &Cluster) -> Option<Gap> {
        self.record()?.gap_after_deletion(cluster)
    }
}

impl Record {
    pub(super) fn gap_after_deletion(&self, cluster: &Cluster) -> Option<Gap> {
        let hsms = self.copied.hsms.as_ref().unwrap_or(&self.shown.hsms.items);
        let mut active = hsms.iter().filter(|hsm| hsm.state == "ACTIVE");
        let is_gone = active.any(|hsm| cluster.nodes().iter().all(|it| it.hsm().id() != hsm.id));
        (is_gone && cluster.id() == self.cluster_id && self.has_odd_hsm()).then(|| {
            Gap::new(
                "An HSM was deleted on the copy, but the files don't say whether it's the one that \
                 differs or doesn't respond",
                "Find out which HSM that is before you delete a real one.",
            )
        })
    }

    fn gap(&self, topic: Topic) -> Option<Gap> {
        let shown = &self.shown;
        let settings = (shown.description.items.first()).and_then(|it| it.settings.as_ref());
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
            Topic::Backups(Some(region))
                if region != settings?.region
                    && shown.backups.items.iter().all(|it| it.region != region) =>
            {
                return Some(Gap::new(
                    format!("The files show no backups in `{region}`"),
                    "Add the output of `aws cloudhsmv2 describe-backups` for that Region.",
                ));
            }
            Topic::Backups(_) => shown.backups.gap(),
            Topic::Health => {
                let mut states = (shown.hsms.items.iter().map(|it| &it.state))
                    .chain(shown.description.items.iter().map(|it| &it.reported_state));
                return states.any(|state| state == "DEGRADED").then(|| {
                    Gap::new(
                        "AWS reported the cluster or an HSM as `DEGRADED`",
                        "Read the review's `hsm-health` finding.",
                    )
                });
            }
            Topic::Subnets => {
                return (!shown.has_every_subnet).then(|| {
                    Gap::new(
                        "The files don't describe all of the cluster's subnets",
                        "Add the output of `aws ec2 describe-subnets` for the cluster's VPC.",
                    )
                });
            }
            Topic::Vpc => shown.vpc_blocks.gap(),
            Topic::Retention => shown.retention_days.gap(),
            Topic::KeyStores => shown.key_stores.gap(),
            Topic::Rules(id) => {
                let id = id.or(settings?.security_group.as_deref());
                let is_shown = shown.groups.items.iter().any(|it| Some(&*it.id) == id);
                shown.groups.gap().filter(|_| !is_shown)
            }
            Topic::AllRules => {
                let mut rules = shown.rules.items.iter();
                let copied = self.copied.rules.as_ref()?;
                let rule = rules.find(|it| !copied.contains(it))?;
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
