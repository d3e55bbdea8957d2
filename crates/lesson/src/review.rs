//! The names that lessons use for the production readiness review's checks and their results.

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, VariantArray, VariantNames};

/// One check in the readiness review. The variants are in display order.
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
    VariantArray,
    VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum ReviewCheck {
    /// The cluster is `ACTIVE`.
    Activated,
    /// The cluster uses only private subnets.
    PrivateSubnets,
    /// The cluster has HSMs in at least two Availability Zones.
    TwoZones,
    /// Only client instances can reach the HSMs, and the client instance isn't open to everyone.
    SecurityGroups,
    /// The CA certificate won't expire soon.
    CaLifetime,
    /// The cluster certificate won't expire soon.
    CertificateLifetime,
    /// The CA's private key is encrypted and isn't on the client instance.
    CaKey,
    /// No user has a default, placeholder, or example password.
    Passwords,
    /// At least two admins can log in.
    SecondAdmin,
    /// Every quorum has more approvers than it needs.
    Approvers,
    /// Every HSM has the same users and quorum settings.
    UsersInSync,
    /// Every HSM has the same token keys.
    KeysInSync,
    /// CloudHSM CLI's key availability check is on.
    KeyAvailability,
    /// Backups are kept long enough to recover from a mistake.
    BackupRetention,
    /// No two admins have the same password.
    DistinctPasswords,
    /// Managing users takes more than one admin's approval.
    AdminQuorum,
    /// The HSMs accept only clients that have a trusted certificate.
    MutualTls,
    /// A newly started client can use a key while any one HSM or Availability Zone is down.
    SurvivesFailure,
    /// Every client that's configured for the cluster can connect to it.
    ClientsConnect,
    /// No user is locked out.
    LockedUsers,
    /// The cluster has a backup that isn't pending deletion.
    Backups,
    /// No password follows a predictable pattern.
    PasswordStrength,
    /// No mutual TLS private key is readable by every account on the client instance.
    ClientKeys,
    /// Every HSM responds, and AWS doesn't report the cluster or an HSM as degraded.
    HsmHealth,
    /// No secret or private key can be exported with a wrapping key that isn't trusted.
    KeyExport,
    /// No key can both wrap and decrypt.
    KeyPurpose,
    /// No key uses an algorithm or a size that NIST has retired.
    KeyAlgorithms,
    /// No label selects more than one key of a class for any user.
    KeyLabels,
}

/// The result of a [`ReviewCheck`]. The variants are ordered from most to least urgent.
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
    VariantArray,
    VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum ReviewStatus {
    /// The cluster isn't safe for production until this is fixed.
    MustFix,
    /// There's a risk that some organizations accept.
    Warning,
    /// The check found nothing wrong.
    Passed,
    /// There's nothing to check, or the simulator never saw the data that the check needs.
    NotApplicable,
}

impl ReviewCheck {
    /// Returns `true` if the result is never [`ReviewStatus::MustFix`], so the check can be skipped
    /// when deciding whether a cluster passes.
    pub const fn only_warns(self) -> bool {
        matches!(
            self,
            Self::KeysInSync
                | Self::BackupRetention
                | Self::DistinctPasswords
                | Self::AdminQuorum
                | Self::MutualTls
                | Self::SurvivesFailure
                | Self::LockedUsers
                | Self::Backups
                | Self::PasswordStrength
                | Self::ClientKeys
                | Self::KeyExport
                | Self::KeyPurpose
                | Self::KeyAlgorithms
                | Self::KeyLabels
        )
    }

    /// Returns the ID of the built-in lesson that teaches how to fix a problem with this check.
    pub const fn lesson(self) -> Option<&'static str> {
        match self {
            Self::MutualTls | Self::ClientKeys => Some("mutual-tls"),
            Self::SurvivesFailure => Some("hsm-failure"),
            Self::AdminQuorum => Some("quorum-cloudhsm-cli"),
            _ => None,
        }
    }
}
