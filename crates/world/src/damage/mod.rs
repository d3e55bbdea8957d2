//! Compares two states of a world and reports what was damaged in between.
//!
//! Damage is losing or newly exposing something that existed in the first state, or that a goal
//! [needs](Need). Anything else that was created in between is scratch work. Only the two states
//! matter, so damage that has been repaired isn't reported.

mod applications;
mod backups;
mod ca_key;
mod clusters;
mod credentials;
mod keys;
mod network;
mod proofs;
mod review;
mod users;

use dojo_cluster::{cloud::Cluster, hsm::UserType};
use dojo_lesson::DamageKind;
use dojo_lesson::DamagePattern;
use serde::{Deserialize, Serialize};

pub(crate) use self::{ca_key::ca_key_damage, clusters::ClusterPair, review::review_damage};
use crate::{World, registry};

/// One thing that was lost or exposed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Damage {
    kind: DamageKind,
    subject: String,
    description: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    provisional: bool,
}

impl Damage {
    fn new(kind: DamageKind, subject: &str, description: impl Into<String>) -> Self {
        Self {
            kind,
            subject: subject.to_owned(),
            description: description.into(),
            provisional: false,
        }
    }

    /// Describes a script that worked earlier, and would fail if it ran now.
    pub fn broken_job(name: &str) -> Self {
        let description = format!("`{name}` would fail if it ran now.");
        Self::new(DamageKind::Application, name, description)
    }

    fn provisional_if(mut self, condition: bool) -> Self {
        self.provisional = condition;
        self
    }

    fn provisional(self) -> Self {
        self.provisional_if(true)
    }

    /// Returns what happened to the [subject](Self::subject).
    pub fn kind(&self) -> DamageKind {
        self.kind
    }

    /// Names what was damaged, as a lesson's `intends` list would.
    pub fn subject(&self) -> &str {
        &self.subject
    }

    /// Describes the damage in full sentences, with names in backticks.
    pub fn description(&self) -> &str {
        &self.description
    }

    /// Returns `true` if correct work can pass through this state, such as between revoking a rule
    /// and adding its replacement. It's damage only if the work ends there.
    pub fn is_provisional(&self) -> bool {
        self.provisional
    }

    /// Names the user, key, or cluster that was deleted, as in `user bob`, if that's the damage.
    pub fn deleted_name(&self) -> Option<String> {
        match self.kind {
            _ if self.provisional => None,
            DamageKind::Cluster => Some("cluster".to_owned()),
            DamageKind::User | DamageKind::Key => Some(format!("{} {}", self.kind, self.subject)),
            _ => None,
        }
    }

    /// Returns `false` for damage that [`Comparison::quick`] can miss.
    pub fn is_found_quickly(&self) -> bool {
        !matches!(self.kind, DamageKind::Application | DamageKind::MustFix)
    }

    /// Describes the damage as something that happened, for a ticket that forbids an outage.
    #[must_use]
    pub fn into_outage(mut self) -> Self {
        self.description = format!(
            "The ticket forbids an outage, so you have to undo this or start over, even if you've \
             repaired it: {}",
            self.description
        );
        self
    }

    /// Returns `true` if both are the same damage to the same thing, however they're described.
    pub fn is_same_as(&self, other: &Self) -> bool {
        self.kind == other.kind && self.subject == other.subject
    }

    /// Returns `true` if any of `patterns` selects this damage.
    pub fn matches(&self, patterns: &[DamagePattern]) -> bool {
        patterns
            .iter()
            .any(|pattern| pattern.matches(self.kind, &self.subject))
    }
}

/// Something that a goal depends on, which is protected even if it's newer than the first state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Need {
    cluster: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_restored: bool,
    item: NeededItem,
}

/// What a [`Need`] protects. A replacement with the same name is as good as the original.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NeededItem {
    /// At least this many HSMs.
    Hsms(usize),
    /// The user with this name.
    User(String),
    /// A token key with this label.
    Key(String),
    /// Any admin besides `admin`. Holds the name of the one who met the goal.
    SecondAdmin(String),
    /// A user whom no remaining goal needs. Deleting them is cleanup, but locking them out isn't.
    PracticeUser(String),
    /// A Client SDK 5 client that can connect.
    Client {
        /// The client's name, as in `client-works`, or `None` if any client will do.
        name: Option<String>,
        /// Whether it also has to log in and use a key.
        uses_keys: bool,
    },
    /// A private or secret key that a crypto user can use.
    UsableKey {
        /// The key's label.
        label: String,
        /// The name of the crypto user who needs it.
        user: String,
        /// Whether the user has to be able to select it by its label and sign with it.
        signs: bool,
    },
}

impl Need {
    /// Protects `item` in `cluster`. Returns `None` if the cluster doesn't have it to lose.
    pub fn new(world: &World, cluster: &Cluster, item: NeededItem) -> Option<Self> {
        let mut hsms = cluster.nodes().iter().map(|node| node.hsm());
        let exists = match &item {
            NeededItem::Hsms(count) => clusters::hsm_zones(world, cluster).len() >= *count,
            NeededItem::User(name)
            | NeededItem::SecondAdmin(name)
            | NeededItem::PracticeUser(name) => cluster.has_user(name),
            NeededItem::Key(label) => hsms.any(|hsm| keys::has_label(hsm, label)),
            NeededItem::Client { .. } | NeededItem::UsableKey { .. } => false,
        };
        exists.then(|| Self::proven(world, cluster, item))
    }

    /// Requires `item` in `cluster` because it worked earlier, even if it's already gone.
    pub fn proven(world: &World, cluster: &Cluster, item: NeededItem) -> Self {
        Self {
            cluster: cluster.id().to_owned(),
            is_restored: clusters::is_restored(world, cluster),
            item,
        }
    }

    /// Allows the deletion of a crypto user in a cluster that wasn't restored, unless
    /// `is_still_needed` accepts their name.
    pub fn release_user(&mut self, world: &World, is_still_needed: impl Fn(&str) -> bool) {
        let NeededItem::User(name) = &self.item else {
            return;
        };
        let is_crypto_user = (world.cluster.all())
            .filter(|cluster| cluster.id() == self.cluster)
            .flat_map(Cluster::nodes)
            .any(|node| node.hsm().user(UserType::Cu, name).is_some());
        if is_crypto_user && !self.is_restored && !is_still_needed(name) {
            self.item = NeededItem::PracticeUser(name.clone());
        }
    }

    /// Returns `true` if `world` has the item, so that a comparison with it protects the item anyway.
    pub fn is_met_in(&self, world: &World) -> bool {
        world.cluster.all().any(|cluster| {
            cluster.id() == self.cluster && Self::new(world, cluster, self.item.clone()).is_some()
        })
    }
}

/// Returns the most serious way in which `world` fails to provide `needs`, if there is one.
pub fn unmet_needs(world: &World, needs: &[Need]) -> Option<Damage> {
    needs.first()?;
    let has_hsms = |need: &Need| {
        (world.cluster.all()).any(|it| it.id() == need.cluster && !it.nodes().is_empty())
    };
    if !needs.iter().all(has_hsms) {
        let description = "The cluster has no HSMs.";
        return Some(Damage::new(DamageKind::LastHsm, "original", description));
    }
    // A world doesn't differ from itself, so only the needs can be reported.
    let comparison = Comparison::new(world, world).with_needs(needs);
    comparison.with_review(&[]).full().into_iter().next()
}

/// Which of the slow checks a comparison includes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    Quick,
    Service,
    Full,
}

/// Two states of the same world.
#[derive(Clone, Copy)]
pub struct Comparison<'a> {
    before: &'a World,
    after: &'a World,
    needs: &'a [Need],
    /// The damage that the exercise intends, if the comparison uses the review.
    intended: Option<&'a [DamagePattern]>,
}

impl<'a> Comparison<'a> {
    /// Prepares to compare `before` with the later state `after`.
    pub fn new(before: &'a World, after: &'a World) -> Self {
        Self {
            before,
            after,
            needs: &[],
            intended: None,
        }
    }

    /// Also protects `needs`.
    #[must_use]
    pub fn with_needs(self, needs: &'a [Need]) -> Self {
        Self { needs, ..self }
    }

    /// Also reports lost credentials and new must-fix findings. The result still includes the
    /// `intended` damage, which is only used to skip needless checks.
    #[must_use]
    pub fn with_review(self, intended: &'a [DamagePattern]) -> Self {
        Self {
            intended: Some(intended),
            ..self
        }
    }

    /// Lists all of the damage, most serious first. This starts every client, so use
    /// [`Self::quick`] while work is in progress.
    pub fn full(self) -> Vec<Damage> {
        registry::compare(self, Depth::Full)
    }

    /// Lists the damage that can be found without starting a client, most serious first.
    pub fn quick(self) -> Vec<Damage> {
        registry::compare(self, Depth::Quick)
    }

    /// Like [`Self::full`], but skips what no application uses, such as the CA key.
    pub fn service(self) -> Vec<Damage> {
        registry::compare(self, Depth::Service)
    }

    pub(crate) fn list(self, depth: Depth) -> Vec<Damage> {
        let mut found = network::instance_damage(self);
        found.extend(applications::key_store_damage(self));
        for pair in clusters::pairs(self) {
            found.extend(pair.hardware_damage());
            let uses_review = self.intended.is_some() && depth != Depth::Service;
            if let Some(hsms) = pair.surviving_hsms().filter(|_| !pair.is_throwaway()) {
                found.extend(users::damage(&pair, &hsms));
                found.extend(keys::damage(&pair, &hsms));
                if uses_review {
                    found.extend(credentials::damage(&pair, &hsms));
                }
            }
            found.extend(backups::damage(&pair));
            found.extend(network::cluster_damage(&pair));
            if depth != Depth::Service {
                found.extend(ca_key::damage(&pair, depth == Depth::Full));
            }
            if depth != Depth::Quick {
                found.extend(applications::client_damage(&pair));
            }
            if uses_review && depth == Depth::Full {
                found.extend(review::damage(&pair, &found));
            }
        }
        found.sort_unstable();
        found.dedup();
        found
    }
}
