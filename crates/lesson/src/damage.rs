//! The kinds of damage that an exercise is checked for, and the exceptions that a lesson declares.

use std::str::FromStr;

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, VariantNames};

use crate::parse_value;

/// A way to lose or expose something. The variants are ordered from most to least serious.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    Display,
    EnumString,
    VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum DamageKind {
    /// A cluster was deleted.
    Cluster,
    /// A cluster has no HSMs left.
    LastHsm,
    /// None of a cluster's admins can log in to every HSM.
    LastAdmin,
    /// A key is gone from some or all of the HSMs.
    Key,
    /// A user is gone from some or all of the HSMs.
    User,
    /// A user is locked out.
    Lockout,
    /// A crypto user's password was changed.
    Password,
    /// A cluster has fewer HSMs, or has them in fewer Availability Zones.
    Hsm,
    /// A key was renamed or lost one of its uses.
    KeyAttribute,
    /// A user gained or lost access to a key.
    Sharing,
    /// A backup was deleted before it expired.
    Backup,
    /// The private key of one of the cluster's CAs is gone.
    CaKey,
    /// The private key of one of the cluster's CAs has no passphrase.
    UnencryptedCaKey,
    /// A security group admits more than it did.
    OpenPort,
    /// A security group blocks the HSMs or the client instance.
    ClosedPort,
    /// A client or custom key store stopped working.
    Application,
    /// No copy of a cluster's trust anchor is left.
    TrustAnchor,
    /// The private key that a user needs for multi-factor authentication is gone.
    MfaKey,
    /// The private key that a user approves quorum requests with is gone.
    QuorumKey,
    /// The private key of a CA that issues mutual TLS client certificates is gone.
    ClientCaKey,
    /// The readiness review has a new must-fix finding that no other kind describes.
    MustFix,
}

/// Selects damage by its kind and, optionally, by what was damaged, as in `user old_app`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DamagePattern {
    kind: DamageKind,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    subject: String,
}

impl DamagePattern {
    /// Creates a pattern. An empty `subject` selects all damage of this kind.
    pub fn new(kind: DamageKind, subject: &str) -> Self {
        Self {
            kind,
            subject: subject.to_owned(),
        }
    }

    /// Returns the kind of damage that the pattern selects.
    pub fn kind(&self) -> DamageKind {
        self.kind
    }

    /// Returns `true` if the kinds are the same and `subject` starts with the pattern's words.
    pub fn matches(&self, kind: DamageKind, subject: &str) -> bool {
        let mut words = subject.split_whitespace();
        self.kind == kind
            && self
                .subject
                .split_whitespace()
                .all(|word| words.next() == Some(word))
    }
}

impl FromStr for DamagePattern {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        let (kind, subject) = text.split_once(' ').unwrap_or((text, ""));
        Ok(Self::new(parse_value("kind of damage", kind)?, subject))
    }
}

/// How an exercise departs from the default, which is that any damage counts until it's repaired.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DamageRules {
    /// Changes that the exercise asks for or accepts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub intended: Vec<DamagePattern>,
    /// Changes that the exercise asks for and later reverses. They count only at the end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub temporary: Vec<DamagePattern>,
    /// Damage that still counts after it's repaired, because the ticket forbids an outage.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub forbidden: Vec<DamagePattern>,
    /// Whether new must-fix findings and lost credentials count too. Built-in exercises always
    /// count them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub uses_review: bool,
}

impl DamageRules {
    /// The rules with no exceptions.
    pub const DEFAULT: &Self = &Self {
        intended: Vec::new(),
        temporary: Vec::new(),
        forbidden: Vec::new(),
        uses_review: false,
    };
}
