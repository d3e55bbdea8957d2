//! Where each check comes from. `docs/reference/best-practices.md` has the details.

use dojo_lesson::ReviewCheck;

const USER_GUIDE: &str = "https://docs.aws.amazon.com/cloudhsm/latest/userguide";

/// The advice that a check is based on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Guidance {
    /// The publication and the topic in it.
    pub name: String,
    /// Where to read it, or `None` if the rule is HSM Dojo's own.
    pub url: Option<String>,
}

impl Guidance {
    /// Returns the guidance for `check`.
    pub fn of(check: ReviewCheck) -> Self {
        use ReviewCheck as Check;

        let aws = |topic: &str, page: &str| Self {
            name: format!("AWS CloudHSM User Guide, {topic}"),
            url: Some(format!("{USER_GUIDE}/{page}.html")),
        };
        let nist = |name: &str, number: &str| Self {
            name: format!("NIST SP {name}"),
            url: Some(format!("https://doi.org/10.6028/NIST.SP.{number}")),
        };
        match check {
            Check::Activated => aws("activating a cluster", "activate-cluster"),
            Check::PrivateSubnets | Check::TwoZones => {
                aws("cluster management best practices", "bp-cluster-management")
            }
            Check::SecurityGroups => aws("the cluster's security group", "configure-sg"),
            Check::CaLifetime | Check::CertificateLifetime | Check::CaKey => {
                aws("initializing a cluster", "initialize-cluster")
            }
            Check::Passwords | Check::SecondAdmin | Check::Approvers | Check::AdminQuorum => {
                aws("user management best practices", "bp-hsm-user-management")
            }
            Check::UsersInSync | Check::KeysInSync => {
                aws("cluster synchronization", "cluster-synchronization")
            }
            Check::KeyAvailability => aws("key durability settings", "working-client-sync"),
            Check::BackupRetention => aws("backup retention", "manage-backup-retention"),
            Check::Backups => aws("backups", "manage-backups"),
            Check::MutualTls => aws("mutual TLS", "getting-started-setup-mtls"),
            Check::SurvivesFailure => {
                aws("application best practices", "bp-application-integration")
            }
            Check::KeyExport => aws("key management best practices", "bp-hsm-key-management"),
            Check::KeyPurpose => nist("800-57 Part 1 Rev. 5, section 5.2", "800-57pt1r5"),
            Check::KeyAlgorithms => nist("800-131A Rev. 2", "800-131Ar2"),
            Check::DistinctPasswords
            | Check::PasswordStrength
            | Check::ClientsConnect
            | Check::ClientKeys
            | Check::LockedUsers
            | Check::HsmHealth
            | Check::KeyLabels => Self {
                name: "HSM Dojo's own rule".to_owned(),
                url: None,
            },
        }
    }
}
