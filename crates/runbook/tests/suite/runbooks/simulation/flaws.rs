//! The ways to give a cluster each of the readiness review's findings.

use std::rc::Rc;

use dojo_base::crypto::keys::Algorithm;
use dojo_cluster::hsm::UserType;
use dojo_world::Preset;

use super::{
    LAST_HSM,
    drift::{Drift, order_key},
    operator::{CLI, Operator},
};
use crate::support::{Terminal, clusters::ClusterPlan};

const CLUSTER_GROUP: &str = "$(aws cloudhsmv2 describe-clusters --filters clusterIds=$production \
    --output text --query 'Clusters[0].SecurityGroup')";

#[derive(Clone, Copy, Debug)]
pub(super) enum Flaw {
    OpenHsmPorts,
    HsmPortsOpenToVpc,
    OpenSsh,
    ShortRetention,
    NoBackup,
    NoAvailabilityCheck,
    StaleApplication,
    LockedUser,
    LockedOnOneHsm,
    LockedAdmin,
    ReadableClientKey,
    SharedAdminPassword,
    PredictablePassword,
    KeyQuorumWithoutApprovers,
    /// Two keys with one label, which can be exported and can both wrap and decrypt.
    LooseKeys,
    RetiredAlgorithm,
    Drifted(Drift),
    /// The account has only [`ClusterPlan::DANGEROUS`].
    BadlyBuilt,
    NeverActivated,
}

impl Flaw {
    /// The flaws that can follow any drift.
    pub(super) const SETTINGS: [Self; 9] = [
        Self::OpenHsmPorts,
        Self::HsmPortsOpenToVpc,
        Self::OpenSsh,
        Self::ShortRetention,
        Self::NoBackup,
        Self::NoAvailabilityCheck,
        Self::StaleApplication,
        Self::LockedUser,
        Self::LockedAdmin,
    ];

    /// The flaws that one cluster can have together, in an order that works.
    pub(super) const MISTAKES: [Self; 19] = [
        Self::LooseKeys,
        Self::RetiredAlgorithm,
        Self::ReadableClientKey,
        Self::SharedAdminPassword,
        Self::PredictablePassword,
        Self::KeyQuorumWithoutApprovers,
        Self::Drifted(Drift::Quorum),
        Self::Drifted(Drift::KeyMissingFromOneHsm),
        Self::Drifted(Drift::UserMissingFromOneHsm),
        Self::LockedOnOneHsm,
        Self::OpenHsmPorts,
        Self::HsmPortsOpenToVpc,
        Self::OpenSsh,
        Self::ShortRetention,
        Self::NoBackup,
        Self::NoAvailabilityCheck,
        Self::StaleApplication,
        Self::LockedUser,
        Self::LockedAdmin,
    ];

    /// The flaws that replace the cluster.
    pub(super) const REPLACEMENTS: [Self; 2] = [Self::BadlyBuilt, Self::NeverActivated];

    pub(super) fn apply(self, operator: &mut Operator) {
        match self {
            Self::OpenHsmPorts => operator.admit(CLUSTER_GROUP, 2223, "0.0.0.0/0"),
            Self::HsmPortsOpenToVpc => operator.admit(CLUSTER_GROUP, 2225, "10.0.0.0/16"),
            Self::OpenSsh => operator.admit("sg-1a7d3e58", 22, "0.0.0.0/0"),
            Self::ShortRetention => operator.run(
                "aws cloudhsmv2 modify-cluster --cluster-id $production \
                 --backup-retention-policy Type=DAYS,Value=7 > /dev/null",
            ),
            Self::NoBackup => operator.run(
                "for id in $(aws cloudhsmv2 describe-backups --output text \
                 --query 'Backups[].BackupId'); do \
                 aws cloudhsmv2 delete-backup --backup-id $id > /dev/null; done",
            ),
            Self::NoAvailabilityCheck => operator
                .run("sudo /opt/cloudhsm/bin/configure-pkcs11 --disable-key-availability-check"),
            Self::StaleApplication => {
                operator.run("sudo /opt/cloudhsm/bin/configure-pkcs11 -a 10.9.9.9");
            }
            Self::LockedUser => operator.lock_out(UserType::Cu, "refunds", 0),
            Self::LockedOnOneHsm => operator.lock_out(UserType::Cu, "intern", LAST_HSM),
            Self::LockedAdmin => operator.lock_out(UserType::Co, "deputy", 0),
            Self::ReadableClientKey => {
                Drift::MutualTls.apply(operator, LAST_HSM);
                operator.run("sudo chmod 644 /opt/cloudhsm/etc/ssl-client.key");
            }
            Self::SharedAdminPassword => operator.set_password("deputy", "admin", "Kiyomizu7"),
            Self::PredictablePassword => {
                operator.set_password("intern", "crypto-user", "Intern2027!");
            }
            Self::KeyQuorumWithoutApprovers => operator.cli(
                "orders",
                "key generate-symmetric aes --key-length-bytes 32 --label guarded \
                 --share-crypto-users refunds --manage-key-quorum-value 2 \
                 --use-key-quorum-value 2",
            ),
            Self::LooseKeys => {
                let line = "key generate-symmetric aes --key-length-bytes 32 --label loose \
                            --attributes wrap=true decrypt=true";
                operator.cli("orders", line);
                operator.cli("orders", line);
            }
            // CloudHSM CLI can't generate a Triple DES key.
            Self::RetiredAlgorithm => operator.change_production(|cluster| {
                for hsm in cluster.hsms_mut() {
                    let mut key = order_key(hsm);
                    (key.handle, key.label) = (102, "legacy".to_owned());
                    Rc::make_mut(&mut key.material).algorithm = Algorithm::Des3;
                    assert!(hsm.put_key(&Rc::new(key)));
                }
            }),
            Self::Drifted(drift) => drift.apply(operator, LAST_HSM),
            Self::BadlyBuilt => {
                operator.start_over(&ClusterPlan::DANGEROUS.commands());
                operator.reader.new_passwords.insert("admin", "password");
            }
            Self::NeverActivated => {
                let mut commands = ClusterPlan::SAFE.commands();
                let activate = format!("{CLI} cluster activate");
                let end = commands.iter().position(|it| it.starts_with(&activate));
                commands.truncate(end.unwrap());
                operator.start_over(&commands);
            }
        }
    }
}

impl Operator {
    fn admit(&mut self, group: &str, port: u16, cidr: &str) {
        self.run(&format!(
            "aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp \
             --port {port} --cidr {cidr} > /dev/null"
        ));
    }

    fn set_password(&mut self, name: &'static str, role: &str, password: &'static str) {
        self.cli(
            "admin",
            &format!(
                "user change-password --username {name} --role {role} --password '{password}'"
            ),
        );
        self.reader.new_passwords.insert(name, password);
    }

    /// Locks a user out of the HSMs from `first_hsm` on. They then don't try to log in.
    fn lock_out(&mut self, user_type: UserType, name: &'static str, first_hsm: usize) {
        self.change_production(|cluster| {
            for hsm in cluster.hsms_mut().skip(first_hsm) {
                hsm.set_login_failures(user_type, name, 99);
            }
        });
        self.reader.absent.insert(name);
    }

    fn start_over(&mut self, commands: &[String]) {
        let mut terminal = Terminal::sandbox(Preset::EmptyAccount);
        terminal.play(commands);
        self.reader.terminals.lab = terminal.lab;
    }
}
