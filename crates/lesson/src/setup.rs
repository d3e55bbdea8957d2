//! The milestones and stages of cluster setup (called `road` in lesson files). A goal can check for
//! a milestone, and a lesson can have the simulator complete stages for the learner.

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, VariantNames};

/// A condition that marks progress in setting up the current cluster.
///
/// In variant names, `Saved` means the file is somewhere in the learner's home directory on the
/// client instance. `InPlace` means it also has the name used in AWS's guide.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Milestone {
    /// The account has a cluster that isn't being deleted.
    Cluster,
    /// A change to the cluster or one of its HSMs is in progress.
    Waiting,
    /// The cluster has an HSM that's either `ACTIVE` or still being created.
    HsmOrdered,
    /// An HSM is `ACTIVE`.
    HsmReady,
    /// An HSM is `DEGRADED`.
    HsmDegraded,
    /// There are `ACTIVE` HSMs in two Availability Zones.
    TwoZones,
    /// The cluster's current CSR is saved somewhere in the learner's home directory.
    RequestSaved,
    /// The cluster's current CSR is saved as `<cluster ID>_ClusterCsr.csr`.
    RequestInPlace,
    /// The HSM certificate and the AWS and manufacturer hardware certificates are saved in the
    /// learner's home directory.
    IdentitySaved,
    /// The learner's home directory contains a private key.
    KeySaved,
    /// The learner's home directory contains their CA's root certificate.
    RootSaved,
    /// The root certificate is saved as `customerCA.crt` and is no older than `customerCA.key`.
    RootInPlace,
    /// The learner has signed the cluster certificate and saved it in their home directory.
    Signed,
    /// The signed cluster certificate is saved as `<cluster ID>_CustomerHsmCertificate.crt` and is
    /// no older than the root certificate.
    SignedInPlace,
    /// AWS CloudHSM has accepted the signed certificate and trust anchor for initialization.
    Claimed,
    /// `customerCA.crt` in the learner's home directory contains the cluster's trust anchor.
    AnchorInPlace,
    /// CloudHSM CLI is installed.
    ClientInstalled,
    /// The cluster's security group allows traffic from the client instance.
    PortsOpen,
    /// CloudHSM CLI's key availability check is on, so it rejects keys that exist on only one HSM.
    AvailabilityChecked,
    /// The account has a custom key store.
    KeyStore,
    /// The account's newest custom key store is `CONNECTED`.
    KeyStoreConnected,
    /// The account's newest custom key store is `FAILED`.
    KeyStoreFailed,
    /// The newest key store is `CONNECTING`.
    KeyStoreConnecting,
    /// The account's newest custom key store has the password that `kmsuser` has on an HSM.
    KeyStorePassword,
    /// The client instance's security groups let the learner connect from their local computer.
    RemoteAccess,
    /// CloudHSM CLI is configured with the trust anchor and one of the cluster's HSMs.
    Configured,
    /// The account has a `READY` backup in the lab's Region.
    BackupReady,
    /// The newest `READY` backup in the lab's Region is set to never expire.
    BackupKept,
    /// A backup has been copied to another Region, or is being copied.
    BackupCopied,
    /// The PKCS #11 library and `pkcs11-tool` are installed.
    Pkcs11Installed,
    /// The PKCS #11 library is configured with the trust anchor and one of the cluster's HSMs.
    Pkcs11Configured,
    /// The PKCS #11 library's key availability check is on.
    Pkcs11AvailabilityChecked,
    /// The cluster is in FIPS mode.
    Fips,
    /// The cluster has private subnets in at least three Availability Zones.
    ThreeSubnets,
    /// Each of the cluster's subnets has an `ACTIVE` HSM.
    EveryZone,
    /// CloudHSM CLI is configured with the trust anchor and all of the cluster's HSMs.
    AllConfigured,
    /// The local computer has the trust anchor and an encrypted copy of the CA key.
    CaCopied,
    /// The lab's Region has a backup of a cluster other than the original one.
    TestBackup,
    /// The lab's Region has several backups of clusters other than the original one.
    SeveralTestBackups,
    /// Another Region has a backup of a cluster other than the original one.
    TestBackupCopied,
    /// The home directory on the local computer has `customerCA.key` and `customerCA.crt`.
    CaCopyInPlace,
    /// The local computer has an encrypted copy of each key in the cluster's CA chain.
    CaKeyKept,
    /// The local computer has the cluster's trust anchor.
    CaCertificateCopied,
    /// One of the original cluster's backups has been deleted.
    OriginalBackupDeleted,
    /// The client instance is in its own security group and no other.
    OnlyOwnGroup,
    /// Every HSM has a trust anchor for mutual TLS.
    MtlsAnchor,
    /// Every HSM enforces mutual TLS.
    MtlsEnforced,
    /// CloudHSM CLI's configuration names a client certificate and key that the learner can read.
    ClientCertificate,
    /// CloudHSM CLI's configuration names a client key that other users can read.
    ClientKeyExposed,
    /// Any of the clusters in CloudHSM CLI's configuration lists one of this cluster's HSMs.
    Listed,
    /// CloudHSM CLI is configured to allow ECDSA with a hash function that's weaker than the key.
    WeakHashesAllowed,
}

impl Milestone {
    /// Returns the Markdown message that the learner sees until this milestone is reached.
    #[expect(clippy::too_many_lines, reason = "one arm for each milestone")]
    pub(crate) const fn unmet_message(self) -> &'static str {
        match self {
            Self::Cluster => "Your AWS account doesn't have a cluster.",
            Self::Waiting => "No cluster operation is in progress.",
            Self::HsmOrdered => "The cluster doesn't have an HSM that's ready or being created.",
            Self::HsmReady => "The cluster doesn't have an `ACTIVE` HSM.",
            Self::HsmDegraded => "The cluster doesn't have a `DEGRADED` HSM.",
            Self::TwoZones => {
                "The cluster doesn't have two `ACTIVE` HSMs in different Availability Zones."
            }
            Self::RequestSaved => {
                "You haven't saved the cluster's current CSR in your home directory."
            }
            Self::RequestInPlace => {
                "`{cluster}_ClusterCsr.csr` doesn't contain the cluster's current CSR."
            }
            Self::IdentitySaved => {
                "Your home directory is missing the HSM certificate or one of the two hardware \
                 certificates."
            }
            Self::KeySaved => "There's no private key in your home directory.",
            Self::RootSaved => "Your CA's root certificate isn't in your home directory.",
            Self::RootInPlace => {
                "`customerCA.crt` is missing, isn't a certificate, or is older than \
                 `customerCA.key`."
            }
            Self::Signed => {
                "Your home directory doesn't contain a cluster certificate that you signed."
            }
            Self::SignedInPlace => {
                "`{cluster}_CustomerHsmCertificate.crt` doesn't contain a certificate issued by \
                 your current CA for the cluster's current CSR."
            }
            Self::Claimed => {
                "AWS CloudHSM hasn't accepted your certificates to initialize the cluster."
            }
            Self::AnchorInPlace => {
                "The `customerCA.crt` file in your home directory isn't the cluster's trust anchor."
            }
            Self::ClientInstalled => "CloudHSM CLI isn't installed.",
            Self::PortsOpen => {
                "The cluster's security group doesn't allow traffic from the client instance."
            }
            Self::AvailabilityChecked => {
                "CloudHSM CLI is configured to allow keys that exist on only one HSM."
            }
            Self::KeyStore => "Your AWS account doesn't have a custom key store.",
            Self::KeyStoreConnected => {
                "Your custom key store isn't in the `CONNECTED` state. Check it with \
                 `describe-custom-key-stores`, and repeat that while it's `CONNECTING`."
            }
            Self::KeyStoreConnecting => "Your custom key store isn't in the `CONNECTING` state.",
            Self::KeyStoreFailed => "Your custom key store isn't in the `FAILED` state.",
            Self::KeyStorePassword => {
                "The password that you gave AWS KMS isn't the password for `kmsuser`."
            }
            Self::RemoteAccess => {
                "The client instance's security groups no longer let you connect to it from your \
                 local computer."
            }
            Self::Configured => "CloudHSM CLI isn't configured to connect to the cluster.",
            Self::BackupReady => "Your AWS account doesn't have a `READY` backup.",
            Self::BackupKept => "Your newest backup isn't set to never expire.",
            Self::BackupCopied => "You haven't copied a backup to another Region.",
            Self::Fips => "The cluster isn't in FIPS mode.",
            Self::ThreeSubnets => {
                "The cluster doesn't have private subnets in three Availability Zones."
            }
            Self::EveryZone => {
                "One of the cluster's Availability Zones doesn't have an `ACTIVE` HSM."
            }
            Self::AllConfigured => "CloudHSM CLI isn't configured with every HSM's IP address.",
            Self::CaCopied => {
                "Your local computer doesn't have both `customerCA.key` and `customerCA.crt`."
            }
            Self::TestBackup => "Your AWS account doesn't have a backup of a test cluster.",
            Self::TestBackupCopied => "No other Region has a backup of a test cluster.",
            Self::SeveralTestBackups => {
                "Your AWS account has at most one backup of a test cluster."
            }
            Self::CaCertificateCopied => "Your local computer doesn't have your CA certificate.",
            Self::CaKeyKept => "Your local computer doesn't have an encrypted copy of your CA key.",
            Self::OriginalBackupDeleted => "None of the cluster's backups has been deleted.",
            Self::OnlyOwnGroup => "The client instance should be in only its own security group.",
            Self::MtlsAnchor => "At least one HSM has no trust anchor for mutual TLS.",
            Self::MtlsEnforced => "At least one HSM doesn't enforce mutual TLS.",
            Self::ClientCertificate => {
                "CloudHSM CLI isn't configured with a client certificate and key that you can read."
            }
            Self::ClientKeyExposed => "Other users can't read CloudHSM CLI's client key.",
            Self::Listed => "CloudHSM CLI's configuration doesn't include the cluster.",
            Self::WeakHashesAllowed => "CloudHSM CLI isn't configured to allow weak ECDSA hashes.",
            Self::CaCopyInPlace => {
                "The CA files aren't in your home directory on your local computer."
            }
            Self::Pkcs11Installed => "You need both the `cloudhsm-pkcs11` and `opensc` packages.",
            Self::Pkcs11Configured => {
                "The PKCS #11 library isn't configured to connect to the cluster."
            }
            Self::Pkcs11AvailabilityChecked => {
                "The PKCS #11 library is configured to allow keys that exist on only one HSM."
            }
        }
    }
}

/// Identifies one cluster when the account has several.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, EnumString, VariantNames)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum ClusterOrigin {
    /// The oldest cluster that wasn't created from a backup.
    Original,
    /// The oldest cluster that was created from a backup.
    Restored,
    /// The cluster that was created most recently.
    Newest,
}

/// A part of cluster setup that the simulator does for the learner.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum Stage {
    /// Creates a cluster in two Availability Zones.
    Cluster,
    /// Creates the cluster's first HSM.
    Hsm,
    /// Creates an HSM that ends up `DEGRADED`. If the first HSM has been requested, that one does.
    FailedHsm,
    /// Deletes the cluster's first HSM and creates a replacement.
    ReplacedHsm,
    /// Saves the current CSR in the learner's home directory.
    Request,
    /// Saves a CA's key and root certificate in the learner's home directory.
    Ca,
    /// Saves a signed cluster certificate in the learner's home directory. It matches the CSR from
    /// the cluster's first HSM.
    Signed,
    /// Initializes the cluster with the signed certificate and the CA's root certificate.
    Initialized,
    /// Installs CloudHSM CLI.
    Client,
    /// Installs the trust anchor on the client instance.
    Certificate,
    /// Configures the tools with the first HSM's IP address.
    Configured,
    /// Attaches the cluster's security group to the client instance.
    Ports,
    /// Encrypts the CA's key in the learner's home directory with the passphrase `Ginkakuji9`.
    CaKeyEncrypted,
    /// Deletes the CA's key from the learner's home directory.
    CaKeyRemoved,
    /// Adds an HSM to an active cluster, in its second Availability Zone.
    SecondHsm,
    /// Copies the newest backup to `us-east-1`.
    BackupCopied,
    /// Deletes an active cluster's second HSM and reconfigures the tools on the client instance.
    OneHsm,
    /// Creates a custom key store with the password `password1`.
    KeyStore,
    /// Calls `ConnectCustomKeyStore`. The connection can still fail, so the key store might not end
    /// up connected.
    KeyStoreConnected,
    /// Installs the PKCS #11 library and `pkcs11-tool` on Amazon Linux 2023, and configures the
    /// library with the first HSM's IP address.
    Pkcs11,
    /// Creates a cluster in three Availability Zones.
    ThreeZoneCluster,
    /// Adds an HSM to an active cluster, in its third Availability Zone.
    ThirdHsm,
    /// Configures the tools with every HSM's IP address.
    AllConfigured,
}

/// A problem with the issuing certificate on the client instance. A correct copy is always
/// available in the home directory.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantNames,
)]
#[serde(rename_all = "kebab-case")]
#[strum(serialize_all = "kebab-case")]
pub enum CertificateProblem {
    /// No issuing certificate is installed.
    Missing,
    /// The installed issuing certificate is from the wrong CA.
    Foreign,
    /// No issuing certificate is installed, and the copy in the home directory is named
    /// `customerRootCA.crt`, as in AWS's current guide, instead of `customerCA.crt`.
    ToInstall,
}
