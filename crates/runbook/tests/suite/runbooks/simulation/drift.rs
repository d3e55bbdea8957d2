//! A production cluster, and the ways that it can differ from the one that a runbook expects.

use std::rc::Rc;

use dojo_cluster::{
    cloud::{Cluster, Fault},
    hsm::{Hsm, Key, PublicKey, UserType},
    secret::Secret,
};

use super::operator::{CLI, Operator};

/// Kinds of drift, in the order that they're applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Drift {
    /// The trust anchor has another name, and CloudHSM CLI lists one HSM and has other options.
    ClientSettings,
    NewUser,
    NewKey,
    ChangedSharing,
    ChangedAttribute,
    DeletedKey,
    DeletedUser,
    ChangedPassword,
    MutualTls,
    KeyStore,
    ChangedAdminPassword,
    Quorum,
    OwnerMfa,
    AdminMfa,
    /// The cluster has one HSM, so the key availability check is off.
    OneHsm,
    /// The newest backup has everything above.
    FreshBackup,
    /// The account has a clone, which the client doesn't use.
    Neighbor,
    /// A key owner never hands over a file.
    MissingOwnerFile,
    /// A key owner's file is from before the runbook.
    StaleOwnerFile,
    /// CloudHSM CLI is configured for a clone that has as many HSMs.
    Lookalike,
    UserMissingFromOneHsm,
    KeyMissingFromOneHsm,
    OldSharingOnOneHsm,
    OldPasswordOnOneHsm,
    HsmDown,
}

const NEW_PASSWORD: &str = "Newer-Passw0rd";

/// Builds three HSMs with two admins, several crypto users, and a backup of them all.
pub(super) fn production() -> Operator {
    let mut operator = Operator::new();
    for name in ["restore_test", "orders", "refunds", "intern"] {
        operator.create_user(name);
    }
    operator.cli(
        "restore_test",
        "key generate-asymmetric-pair ec --curve secp256r1 --public-label restore-test-public \
         --private-label restore-test --private-attributes sign=true",
    );
    operator.create_key("orders", "order-data --share-crypto-users refunds");
    operator.create_key("orders", "retired");
    operator.run(&format!(
        "echo 'CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=$(cat ~/.billing-pin) {CLI} crypto sign ecdsa \
         --key-filter attr.label=invoices --hash-function sha256 --data dGVzdA==' > sign-report.sh
         chmod 755 sign-report.sh
         for name in admin deputy; do openssl genrsa -out $name.key 2048; done
         for name in admin deputy; do openssl rsa -in $name.key -pubout -out $name.pub; done"
    ));
    operator.force_backup();
    operator
}

impl Drift {
    /// The states in which a runbook has to finish.
    pub(super) const HEALTHY: [Self; 16] = [
        Self::ClientSettings,
        Self::NewUser,
        Self::NewKey,
        Self::ChangedSharing,
        Self::ChangedAttribute,
        Self::DeletedKey,
        Self::DeletedUser,
        Self::ChangedPassword,
        Self::MutualTls,
        Self::ChangedAdminPassword,
        Self::Quorum,
        Self::OwnerMfa,
        Self::AdminMfa,
        Self::OneHsm,
        Self::FreshBackup,
        Self::Neighbor,
    ];

    /// The states in which a runbook may stop.
    pub(super) const HAZARDS: [Self; 9] = [
        Self::KeyStore,
        Self::MissingOwnerFile,
        Self::StaleOwnerFile,
        Self::Lookalike,
        Self::UserMissingFromOneHsm,
        Self::KeyMissingFromOneHsm,
        Self::OldSharingOnOneHsm,
        Self::OldPasswordOnOneHsm,
        Self::HsmDown,
    ];

    /// Returns the drift that can't happen together with this one.
    pub(super) fn excludes(self) -> &'static [Self] {
        match self {
            Self::KeyStore => &[Self::MutualTls, Self::OneHsm],
            // The quota is six HSMs.
            Self::Lookalike => &[Self::Neighbor],
            Self::UserMissingFromOneHsm
            | Self::KeyMissingFromOneHsm
            | Self::OldSharingOnOneHsm
            | Self::OldPasswordOnOneHsm
            | Self::HsmDown => &[Self::OneHsm],
            _ => &[],
        }
    }

    /// `odd_hsm` is the index of the HSM that's down or that missed a change.
    pub(super) fn apply(self, operator: &mut Operator, odd_hsm: usize) {
        const KEY: &str = "--filter attr.label=order-data";
        let now = operator.world().clock;
        let salt = operator.world().salt.clone();
        let add_key = |hsm: &mut Hsm, handle, owner: &str| {
            let key = Key {
                handle,
                label: format!("{owner}-late"),
                owner: owner.to_owned(),
                created: now,
                ..order_key(hsm)
            };
            assert!(hsm.put_key(&Rc::new(key)));
        };
        match self {
            Self::ClientSettings => operator.change_client_settings(),
            Self::OwnerMfa => operator.enable_mfa("orders", "crypto-user"),
            Self::AdminMfa => operator.enable_mfa("admin", "admin"),
            Self::OneHsm => operator.shrink_to_one_hsm(),
            Self::MissingOwnerFile => _ = operator.reader.absent.insert("orders"),
            Self::StaleOwnerFile => {
                operator.list_keys_as("refunds");
                operator.run("sleep 5");
                operator.reader.absent.insert("refunds");
            }
            Self::NewUser => {
                operator.create_user("reports");
                operator.create_key("reports", "report-data");
            }
            Self::NewKey => operator.create_key("refunds", "refund-data"),
            Self::ChangedSharing => {
                for (action, name) in [("unshare", "refunds"), ("share", "restore_test")] {
                    operator.cli(
                        "orders",
                        &format!("key {action} {KEY} --username {name} --role crypto-user"),
                    );
                }
            }
            Self::ChangedAttribute => operator.cli(
                "orders",
                &format!("key set-attribute {KEY} --name extractable --value false"),
            ),
            Self::DeletedKey => operator.cli("orders", "key delete --filter attr.label=retired"),
            Self::DeletedUser => {
                operator.cli("admin", "user delete --username intern --role crypto-user");
            }
            Self::ChangedPassword => operator.change_password("refunds", "crypto-user"),
            Self::ChangedAdminPassword => operator.change_password("admin", "admin"),
            Self::MutualTls => operator.follow(&super::find("mutual-tls")).unwrap(),
            Self::KeyStore => operator.connect_key_store(),
            Self::Quorum => operator.require_quorum(),
            Self::FreshBackup => operator.force_backup(),
            Self::Neighbor => operator.restore("Backups[-1]", 1),
            Self::Lookalike => {
                operator.restore("Backups[-1]", 3);
                operator.configure("$clone", "us-west-2");
            }
            Self::UserMissingFromOneHsm => operator.change_other_hsms(odd_hsm, |hsm| {
                hsm.set_user_password(UserType::Cu, "payments", Secret::new(&salt, "Daitokuji2"));
                add_key(hsm, 100, "payments");
            }),
            Self::KeyMissingFromOneHsm => {
                operator.change_other_hsms(odd_hsm, |hsm| add_key(hsm, 101, "orders"));
            }
            Self::OldSharingOnOneHsm => operator.change_other_hsms(odd_hsm, |hsm| {
                let mut key = order_key(hsm);
                key.shared_with.clear();
                hsm.remove_keys(|other| other.handle == key.handle);
                assert!(hsm.put_key(&Rc::new(key)));
            }),
            Self::OldPasswordOnOneHsm => {
                operator.change_other_hsms(odd_hsm, |hsm| {
                    hsm.set_user_password(UserType::Cu, "orders", Secret::new(&salt, NEW_PASSWORD));
                });
                operator.reader.new_passwords.insert("orders", NEW_PASSWORD);
            }
            Self::HsmDown => operator.take_down(odd_hsm),
        }
    }
}

pub(super) fn order_key(hsm: &Hsm) -> Key {
    Key::clone(
        hsm.keys()
            .iter()
            .find(|key| key.label == "order-data")
            .unwrap(),
    )
}

impl Operator {
    fn create_user(&mut self, name: &str) {
        self.cli(
            "admin",
            &format!("user create --username {name} --role crypto-user --password Daitokuji2"),
        );
    }

    fn create_key(&mut self, owner: &str, label: &str) {
        self.cli(
            owner,
            &format!("key generate-symmetric aes --key-length-bytes 32 --label {label}"),
        );
    }

    fn change_password(&mut self, name: &'static str, role: &str) {
        self.cli(
            "admin",
            &format!(
                "user change-password --username {name} --role {role} --password {NEW_PASSWORD}"
            ),
        );
        self.reader.new_passwords.insert(name, NEW_PASSWORD);
    }

    fn change_client_settings(&mut self) {
        self.run(
            "cd /opt/cloudhsm; sudo mv etc/customerCA.crt etc/customerRootCA.crt; cd
             anchor='--hsm-ca-cert /opt/cloudhsm/etc/customerRootCA.crt'
             sudo /opt/cloudhsm/bin/configure-pkcs11 $anchor
             sudo /opt/cloudhsm/bin/configure-cli $anchor -a 10.0.1.12 --log-level debug \
                 --disable-key-availability-check",
        );
    }

    fn shrink_to_one_hsm(&mut self) {
        self.run(
            "for hsm in $(aws cloudhsmv2 describe-clusters --filters clusterIds=$production \
                 --output text --query 'Clusters[0].Hsms[1:].HsmId'); do \
                 aws cloudhsmv2 delete-hsm --cluster-id $production --hsm-id $hsm; sleep 300; done
             for tool in cli pkcs11; do sudo /opt/cloudhsm/bin/configure-$tool -a 10.0.1.12 \
                 --disable-key-availability-check; done",
        );
    }

    fn enable_mfa(&mut self, name: &'static str, role: &str) {
        let password = self.reader.password_of(name);
        self.reader.type_lines(&format!(
            "CLOUDHSM_ROLE={role} CLOUDHSM_PIN={name}:{password} {CLI} user change-mfa token-sign \
             --username {name} --role {role} --change-password {password} --token token.json"
        ));
        self.reader.sign_mfa_token();
        self.run("admin.pub");
        let hsm = self.world().cluster.current().nodes()[0].hsm();
        assert!(
            hsm.users()
                .iter()
                .any(|user| user.name() == name && user.has_two_factor())
        );
        self.reader.mfa_users.insert(name);
    }

    /// Has a crypto user write their file, using whichever cluster the client is configured for.
    pub(super) fn list_keys_as(&mut self, name: &str) {
        let runbook = super::find("tear-down");
        let step = runbook.steps().find(|step| step.is_for_each_owner);
        self.reader
            .perform_as(step.unwrap(), name, "crypto-user")
            .unwrap();
    }

    fn connect_key_store(&mut self) {
        self.create_user("kmsuser");
        self.run(
            "store=$(aws kms create-custom-key-store --custom-key-store-name payments \
                 --cloud-hsm-cluster-id $production --key-store-password Daitokuji2 \
                 --trust-anchor-certificate file://customerCA.crt --output text)
             aws kms connect-custom-key-store --custom-key-store-id $store
             sleep 600
             aws kms create-key --origin AWS_CLOUDHSM --custom-key-store-id $store > /dev/null",
        );
    }

    fn require_quorum(&mut self) {
        for name in ["admin", "deputy"] {
            let pem = self.world().home_file(&format!("{name}.pub")).unwrap();
            let key = PublicKey::new(String::from_utf8_lossy(pem));
            self.change_production(|cluster| {
                for hsm in cluster.hsms_mut() {
                    assert!(hsm.register_quorum_key(UserType::Co, name, key.clone()));
                }
            });
        }
        for service in ["user", "cluster", "quorum"] {
            self.cli(
                "admin",
                &format!("quorum token-sign set-quorum-value --service {service} --value 2"),
            );
        }
    }

    pub(super) fn take_down(&mut self, hsm: usize) {
        self.change_production(|cluster| {
            let address = cluster.nodes()[hsm].eni_ip.clone();
            cluster.set_fault(&address, Fault::Unreachable);
        });
    }

    fn change_other_hsms(&mut self, skipped: usize, change: impl Fn(&mut Hsm)) {
        self.change_production(|cluster| {
            for (index, hsm) in cluster.hsms_mut().enumerate() {
                if index != skipped {
                    change(hsm);
                }
            }
        });
    }

    pub(super) fn change_production(&mut self, change: impl FnOnce(&mut Cluster)) {
        let mut world = self.world().clone();
        change(&mut world.cluster.account_mut().unwrap().clusters[0].cluster);
        self.reader.terminals.lab.set_world(world);
    }
}
